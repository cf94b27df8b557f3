/** One predicted price, factor by factor, from the newest reference price. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { LeviedPrice } from '../../app/levied-price.tsx';
import { Await, HashLink, Table } from '../../app/parts.tsx';
import { Lacking } from '../../app/unknown.tsx';
import { setQuery, usePageQuery } from '../../app/urls.ts';
import { calendar, factor, inWords, price, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useLevies } from '../../rpc/levies.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { Whose } from './subject.ts';

const text = messages.prices;

/** A row's multiplier leads from the price above it to its own. `factorBps` does not: some factors are added. */
function listFactors({ baseMicroEurPerKwh: base, factors }: Result<'price_explain'>) {
  return [
    { name: text.base, before: 0, after: base, reason: text.baseReason, lacksHistory: false },
    ...factors.map((row, i) => ({
      name: row.factor,
      before: factors[i - 1]?.priceMicroEurPerKwh ?? base,
      after: row.priceMicroEurPerKwh,
      reason: row.reason,
      lacksHistory: row.lacksHistory === true,
    })),
  ];
}

function formatMultiplier({ before, after, lacksHistory }: ReturnType<typeof listFactors>[number]): string {
  if (lacksHistory) return text.noHistory;
  return before === 0 ? '' : factor((10_000 * after) / before, 3);
}

export function Explanation({ member }: { member: Whose }) {
  const query = usePageQuery();
  const step = query.get('explain');
  const explained = useRpc(
    'price_explain',
    { member, step: step === null ? undefined : Number(step) || 0 },
    { fresh: 'step' },
  );
  const { levies, requests } = useLevies(explained.data && { toStep: explained.data.step, steps: 1 });

  if (step !== null && explained.error?.code === 'PREDICTION_NOT_FOUND') {
    return (
      <p className="quiet" data-arrival={step}>
        {text.notPredicted(step)}{' '}
        <button type="button" className="link" onClick={() => setQuery({ explain: null })}>
          {text.showCurrent}
        </button>
      </p>
    );
  }

  return (
    <Await query={explained}>
      {(data) => (
        <>
          <Lacking what={text.levies} requests={requests} />
          <p data-arrival={step ?? undefined}>
            {text.explained(String(data.step), calendar(data.calendarMs))}{' '}
            <strong>{price(data.priceMicroEurPerKwh)}</strong> ({text.confidence} {share(data.confidenceBps)})
            <LeviedPrice price="" levies={levies.get(data.step)} />
          </p>
          <Table
            caption={text.explain}
            rows={listFactors(data)}
            keyOf={({ name }) => name}
            columns={[
              { title: text.factor, cell: ({ name }) => inWords(name) },
              { title: text.times, numeric: true, cell: formatMultiplier },
              { title: text.after, unit: 'ct/kWh', value: ({ after }) => after },
              { title: messages.member.reason, wrap: true, cell: ({ reason }) => reason },
            ]}
          />
          <p className="quiet">
            {text.issuedIn(String(data.issuedStep))} <HashLink what="block" hash={data.blockHash} />
          </p>
        </>
      )}
    </Await>
  );
}
