/** The cheapest coming steps compared with the current one, for scheduling appliances. A step's levy counts too. */

import { Link } from 'wouter';
import { LEVY_RULES } from '../../../../daemon/rpc/levy-text.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import type { Column } from '../../app/columns.ts';
import { Await, Table } from '../../app/parts.tsx';
import { calendar, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { type Levies, mapLevies, readExportLevy, readImportLevy } from '../../rpc/levies.ts';
import { useRpc } from '../../rpc/queries.ts';
import { explanationHref, type Whose } from './subject.ts';

const text = messages.prices;
const ROWS = 5;

type Point = Result<'price_getForecast'>['points'][number];

export function Cheapest({ member }: { member: Whose }) {
  const now = useRpc('price_getCurrent', { member }, { fresh: 'step' }).data?.now;
  const forecast = useRpc('price_getForecast', { member }, { fresh: 'step' });
  const announced = useRpc('regulator_listIncentives', {});

  return (
    <Await query={forecast}>
      {({ points }) => (
        <Await query={announced}>
          {(listed) => <Ranking points={points} now={now} levies={mapLevies(listed)} member={member} />}
        </Await>
      )}
    </Await>
  );
}

function Ranking(given: { points: readonly Point[]; now: Point | undefined; levies: Levies; member: Whose }) {
  const { points, now, levies, member } = given;
  const addLevy = (point: Point): number => point.priceMicroEurPerKwh + readImportLevy(levies, point.step);

  const ahead = points.filter(({ step }) => step >= (now?.step ?? 0));
  const rows = [...ahead].sort((a, b) => addLevy(a) - addLevy(b)).slice(0, ROWS);
  const hasLevy = ahead.some(({ step }) => readImportLevy(levies, step) > 0);
  const listsLevy = rows.some(({ step }) => readImportLevy(levies, step) > 0);
  const nowCosts = now === undefined ? 0 : addLevy(now);

  const levyColumns: Column<Point>[] = [
    { title: text.levy, unit: 'ct/kWh', value: ({ step }) => readImportLevy(levies, step) },
    { title: text.sum, unit: 'ct/kWh', value: addLevy },
  ];

  return (
    <>
      <Table
        caption={text.cheapest}
        rows={rows}
        keyOf={({ step }) => step}
        columns={[
          {
            title: messages.member.begin,
            cell: ({ step, calendarMs }) => (
              <Link href={explanationHref(step, member)}>{calendar(calendarMs)}</Link>
            ),
          },
          { title: text.predicted, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
          ...(listsLevy ? levyColumns : []),
          {
            title: text.exportLevy,
            unit: 'ct/kWh',
            value: ({ step }) => readExportLevy(levies, step) || undefined,
          },
          {
            title: text.againstNow,
            numeric: true,
            cell: (row) => (nowCosts <= 0 ? '–' : share((10_000 * (addLevy(row) - nowCosts)) / nowCosts)),
          },
        ]}
      />
      {hasLevy && (
        <p className="quiet">
          {text.rankedBySum} {listsLevy ? LEVY_RULES.import : text.noneLevied}
        </p>
      )}
    </>
  );
}
