/** The prices of the step in delivery and the next, with their levies. */
import { LeviedPrice, LevyNote } from '../../app/levied-price.tsx';
import { Figure } from '../../app/parts.tsx';
import { isAnswered, UnknownFigure } from '../../app/unknown.tsx';
import { calendar, price, wholesalePrice } from '../../format.ts';
import { messages } from '../../messages.ts';
import { mapLevies } from '../../rpc/levies.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.live;

/** `known` is undefined until the node has answered every request. */
function useCurrentPrices() {
  const current = useRpc('market_getStep', {});
  const forecast = useRpc('price_getForecast', {}, { fresh: 'step' });
  const announced = useRpc('regulator_listIncentives', {});
  const requests = [current, forecast, announced];
  if (current.data === undefined || announced.data === undefined || !isAnswered(forecast))
    return { requests };

  const { step, wholesaleMicroEurPerKwh: wholesale } = current.data;
  const points = forecast.data?.points ?? [];
  const now = points.find((point) => point.step === step);
  const next = points.find((point) => point.step === step + 1);
  const predicted = now && next && { now, next };
  return { requests, known: { step, wholesale, predicted, levies: mapLevies(announced.data) } };
}

/** The chain's predictions, or the reference price until there is one. */
export function CurrentPrices() {
  const { requests, known } = useCurrentPrices();
  if (known === undefined) return <UnknownFigure label={text.priceNow} requests={requests} />;

  const { step, wholesale, predicted, levies } = known;
  if (predicted === undefined) {
    const value = <LeviedPrice price={wholesalePrice(wholesale)} levies={levies.get(step)} />;
    return <Figure label={text.wholesale} value={value} hint={text.wholesaleHint} />;
  }

  const { now, next } = predicted;
  return (
    <>
      <Figure
        label={text.priceNow}
        value={<LeviedPrice price={price(now.priceMicroEurPerKwh)} levies={levies.get(now.step)} />}
        hint={wholesale === null ? calendar(now.calendarMs) : text.wholesaleNow(wholesalePrice(wholesale))}
        href={`/prices?explain=${now.step}`}
      />
      <Figure
        label={text.priceNext}
        value={<LeviedPrice price={price(next.priceMicroEurPerKwh)} levies={levies.get(next.step)} />}
        hint={calendar(next.calendarMs)}
        href={`/prices?explain=${next.step}`}
      />
    </>
  );
}

export function CurrentLevyNote() {
  const { known } = useCurrentPrices();
  if (known === undefined) return null;

  const { step, predicted, levies } = known;
  return <LevyNote steps={[levies.get(step), predicted && levies.get(predicted.next.step)]} />;
}
