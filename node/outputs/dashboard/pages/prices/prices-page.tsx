/** Electricity prices, the chain's predictions, their accuracy and their explanation. */

import { LeviedPrice, LevyNote } from '../../app/levied-price.tsx';
import { MemberChoice } from '../../app/member-choice.tsx';
import { Await, Figure, Figures, Panel } from '../../app/parts.tsx';
import { RangeHeading, useRange } from '../../app/range.tsx';
import { Lacking } from '../../app/unknown.tsx';
import { setQuery, usePageQuery } from '../../app/urls.ts';
import { calendar, price, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useLevies } from '../../rpc/levies.ts';
import { useRpc } from '../../rpc/queries.ts';
import { Accuracy } from './accuracy.tsx';
import { Audit } from './audit.tsx';
import { Cheapest } from './cheapest.tsx';
import { Explanation } from './explanation.tsx';
import { ForecastChart } from './forecast-chart.tsx';
import { explanationHref, type Whose } from './subject.ts';

const text = messages.prices;

export default function PricesPage() {
  const query = usePageQuery();
  const range = useRange();
  const member: Whose = query.get('member') ?? undefined;
  return (
    <>
      <RangeHeading title={text.title} />
      <p className="steps">
        <MemberChoice
          label={text.whose}
          nobody={text.community}
          value={member ?? ''}
          onChange={(id) => setQuery({ member: id === '' ? null : id })}
        />
      </p>
      <Now member={member} />
      <div className="grid">
        <Panel title={text.history} wide>
          {range && <ForecastChart member={member} range={range} />}
        </Panel>
        <Panel title={text.cheapest} wide>
          <Cheapest member={member} />
        </Panel>
        <Panel title={text.accuracy} wide>
          <Accuracy member={member} />
        </Panel>
        <Panel title={text.explain} wide>
          <Explanation member={member} />
        </Panel>
        <Panel title={text.audit} wide>
          <Audit />
        </Panel>
      </div>
    </>
  );
}

function Now({ member }: { member: Whose }) {
  const current = useRpc('price_getCurrent', { member }, { fresh: 'step' });
  const { levies, requests } = useLevies(current.data && { toStep: current.data.settled.step, steps: 1 });
  return (
    <Await query={current}>
      {({ now, settled }) => (
        <div>
          <Lacking what={text.levies} requests={requests} />
          <Figures source={explanationHref(now.step, member)}>
            <Figure
              label={text.now}
              value={<LeviedPrice price={price(now.priceMicroEurPerKwh)} levies={levies.get(now.step)} />}
              hint={`${messages.app.step} ${now.step}, ${calendar(now.calendarMs)}`}
            />
            <Figure label={text.confidence} value={share(now.confidenceBps)} hint={text.confidenceHint} />
            <Figure
              label={text.settled}
              value={
                <LeviedPrice price={price(settled.priceMicroEurPerKwh)} levies={levies.get(settled.step)} />
              }
              hint={`${messages.app.step} ${settled.step}`}
              href={`/market?step=${settled.step}`}
            />
          </Figures>
          <LevyNote steps={[levies.get(now.step), levies.get(settled.step)]} />
        </div>
      )}
    </Await>
  );
}
