/** The cheapest predicted steps compared with the current price, for scheduling appliances. */

import { Link } from 'wouter';
import { Await, Table } from '../../app/parts.tsx';
import { calendar, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { Whose } from './subject.ts';

const text = messages.prices;
const ROWS = 5;

export function Cheapest({ member }: { member: Whose }) {
  const asked = member === undefined ? {} : { member };
  const current = useRpc('price_getCurrent', asked, { fresh: 'step' });
  const forecast = useRpc('price_getForecast', asked, { fresh: 'step' });
  const nowStep = current.data?.now.step ?? 0;
  const nowCosts = current.data?.now.priceMicroEurPerKwh ?? null;
  return (
    <Await query={forecast}>
      {({ points }) => (
        <Table
          caption={text.cheapest}
          rows={points
            .filter(({ step }) => step >= nowStep)
            .sort((a, b) => a.priceMicroEurPerKwh - b.priceMicroEurPerKwh)
            .slice(0, ROWS)}
          keyOf={({ step }) => step}
          columns={[
            {
              title: messages.member.begin,
              cell: ({ step, calendarMs }) => (
                <Link href={`/prices?explain=${step}`}>{calendar(calendarMs)}</Link>
              ),
            },
            { title: text.predicted, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
            {
              title: text.againstNow,
              numeric: true,
              cell: ({ priceMicroEurPerKwh }) =>
                nowCosts === null || nowCosts <= 0
                  ? '–'
                  : share((10_000 * (priceMicroEurPerKwh - nowCosts)) / nowCosts),
            },
          ]}
        />
      )}
    </Await>
  );
}
