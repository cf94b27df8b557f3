/** A member's settlements by step, which are public and provable. */

import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { COLOURS } from '../../../charts/palette.ts';
import { Await } from '../../app/parts.tsx';
import { useRange } from '../../app/range.tsx';
import { settlementHref } from '../../app/urls.ts';
import { ENERGY_AXIS, rangeAxis } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines, traceRows } from '../../charts/lines.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useStatement } from './use-statement.ts';

const text = messages.member;

type Reading = Result<'prosumer_getStatement'>['readings'][number];

export function Settled({ id }: { id: string }) {
  const statement = useStatement(id);
  return (
    <Await query={statement}>
      {({ readings }) =>
        readings.length === 0 ? (
          <p className="quiet">{text.nothingSettled}</p>
        ) : (
          <Curves id={id} readings={readings} />
        )
      }
    </Await>
  );
}

function Curves({ id, readings }: { id: string; readings: readonly Reading[] }) {
  const range = useRange()!;
  const curve = traceRows(readings, ({ step }) => range.startOf(step));
  return (
    <Chart
      caption={text.settledCaption}
      rows={[...readings].reverse()}
      columns={[
        {
          title: messages.app.step,
          numeric: true,
          cell: ({ step }) => <Link href={settlementHref(step, id)}>{count(step)}</Link>,
        },
        { title: text.imported, unit: 'kWh', value: ({ importWh }) => importWh },
        { title: text.exported, unit: 'kWh', value: ({ exportWh }) => exportWh },
        {
          title: messages.ledger.substituted,
          cell: ({ substituted }) => (substituted ? messages.ledger.yes : ''),
        },
      ]}
    >
      <Lines
        label={text.settled}
        series={[
          curve(text.imported, COLOURS.gridImport, ({ importWh }) => importWh),
          curve(text.exported, COLOURS.gridExport, ({ exportWh }) => exportWh),
        ]}
        x={rangeAxis(range)}
        y={ENERGY_AXIS}
        zero
      />
    </Chart>
  );
}
