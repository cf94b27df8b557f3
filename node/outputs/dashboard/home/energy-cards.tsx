/** Cards showing the sources of the home's electricity and its cheapest hours. */
import type { HomeDocument, HomeEnergy, HomeMonth, HomePrice } from '../../../daemon/rpc/home/document.ts';
import { bestHours, type Hours } from './best-hours.ts';
import { Card, Row } from './card.tsx';
import type { HomeLocale } from './locale.ts';

const QUARTERS_PER_LABEL = 24;

export function EnergyCard({
  voice,
  month,
  energy,
}: {
  voice: HomeLocale;
  month: HomeMonth;
  energy: HomeEnergy;
}) {
  const { words } = voice;
  const { sunWh, toNeighboursWh, toGridWh } = energy;
  const sources = [
    ...(typeof sunWh === 'number' ? [{ name: 'sun', wh: sunWh } as const] : []),
    { name: 'neighbours', wh: energy.fromNeighboursWh } as const,
    { name: 'grid', wh: energy.fromGridWh } as const,
  ];
  return (
    <Card title={words.energy(voice.month(month.month))}>
      {/* Without the sun's part the bar would show wrong shares. */}
      {sunWh !== 'unmeasured' && sunWh !== 'private' && (
        <div className="shares" aria-hidden="true">
          {sources.map(({ name, wh }) => (
            <span key={name} className={name} style={{ flexGrow: wh }} />
          ))}
        </div>
      )}
      <dl>
        {sources.map(({ name, wh }) => (
          <Row key={name} tone={name} label={words[name]} value={voice.energy(wh)} />
        ))}
      </dl>
      {toNeighboursWh + toGridWh > 0 && (
        <dl className="apart">
          <Row label={words.toNeighbours} value={voice.energy(toNeighboursWh)} />
          <Row label={words.toGrid} value={voice.energy(toGridWh)} />
        </dl>
      )}
      {month.hasEstimates && <p className="note">{words.estimates}</p>}
      {typeof sunWh === 'number' && <p className="note">{words.sunNote}</p>}
      {sunWh === 'unmeasured' && <p className="note">{words.sunUnmeasured}</p>}
      {sunWh === 'private' && (
        <p className="note">
          {words.sunPrivate} <code>wattmesh status</code>
        </p>
      )}
    </Card>
  );
}

/** Bars start at a price of zero. */
function PriceBars({
  voice,
  prices,
  cheapest,
}: {
  voice: HomeLocale;
  prices: readonly HomePrice[];
  cheapest: Hours;
}) {
  const values = prices.map(({ perKwh }) => perKwh);
  const top = Math.max(0, ...values);
  const bottom = Math.min(0, ...values);
  const scale = 100 / (top - bottom);
  return (
    <div aria-hidden="true">
      <svg
        className="bars"
        viewBox={`0 0 ${prices.length} 100`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        {prices.map(({ startMs, perKwh }, i) => (
          <rect
            key={startMs}
            className={startMs >= cheapest.fromMs && startMs < cheapest.untilMs ? 'best' : undefined}
            x={i}
            y={(top - Math.max(0, perKwh)) * scale}
            width={1}
            height={Math.abs(perKwh) * scale}
          />
        ))}
      </svg>
      <div className="times note">
        {prices
          .filter((_, i) => i % QUARTERS_PER_LABEL === 0)
          .map(({ startMs }) => (
            <span key={startMs}>{voice.time(startMs)}</span>
          ))}
      </div>
    </div>
  );
}

export function HoursCard({ voice, prices }: { voice: HomeLocale; prices: HomeDocument['prices'] }) {
  const { words } = voice;
  if (prices === 'private') {
    return (
      <Card title={words.hours}>
        <p>
          {words.privatePrices} <code>wattmesh member phone</code>
        </p>
      </Card>
    );
  }
  const best = bestHours(prices);
  if (best === null || 'flatPerKwh' in best) {
    return (
      <Card title={words.hours}>
        <p>{best === null ? words.noPrices : words.flat(voice.price(best.flatPerKwh))}</p>
      </Card>
    );
  }
  const { cheapest, highestPerKwh } = best;
  return (
    <Card title={words.hours}>
      <p className="headline small good">{voice.hours(cheapest.fromMs, cheapest.untilMs)}</p>
      <p>{words.cheapest(voice.price(cheapest.perKwh))}</p>
      <PriceBars voice={voice} prices={prices} cheapest={cheapest} />
      <p className="note">
        {words.forecast} {words.dearest(voice.price(highestPerKwh))}
      </p>
    </Card>
  );
}
