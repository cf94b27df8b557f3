/** One predicted price, factor by factor, from the newest reference price. */
import { Await, HashLink, Table } from '../../app/parts.tsx';
import { usePageQuery } from '../../app/urls.ts';
import { calendar, factor, inWords, price, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { Whose } from './subject.ts';

const text = messages.prices;

export function Explanation({ member }: { member: Whose }) {
  const query = usePageQuery();
  const step = query.get('explain');
  const explained = useRpc(
    'price_explain',
    {
      ...(member === undefined ? {} : { member }),
      ...(step === null ? {} : { step: Number(step) || 0 }),
    },
    { fresh: 'step' },
  );
  return (
    <Await query={explained}>
      {(data) => (
        <>
          <p>
            {text.explained(String(data.step), calendar(data.calendarMs))}{' '}
            <strong>{price(data.priceMicroEurPerKwh)}</strong> ({text.confidence} {share(data.confidenceBps)})
          </p>
          <Table
            caption={text.explain}
            rows={[
              { name: text.base, factorBps: null, after: data.baseMicroEurPerKwh, reason: text.baseReason },
              ...data.factors.map((row) => ({
                name: row.factor as string,
                factorBps: row.factorBps,
                after: row.priceMicroEurPerKwh,
                reason: row.reason,
              })),
            ]}
            keyOf={({ name }) => name}
            columns={[
              { title: text.factor, cell: ({ name }) => inWords(name) },
              {
                title: text.times,
                numeric: true,
                cell: ({ factorBps }) => (factorBps === null ? '' : factor(factorBps)),
              },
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
