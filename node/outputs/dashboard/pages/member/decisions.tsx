/** The plans and negotiations of this node's agent, with its reasons. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { COLOURS } from '../../../charts/palette.ts';
import { Await } from '../../app/parts.tsx';
import { type Range, useRange } from '../../app/range.tsx';
import { ENERGY_AXIS, rangeAxis } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines, traceRows } from '../../charts/lines.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { describeReason, Negotiations, useDecisions } from './negotiations.tsx';

const text = messages.member;

type StepDecision = Result<'prosumer_getDecisions'>['steps'][number];

export function Decisions() {
  const range = useRange();
  return (
    <>
      <Await query={useDecisions()}>{({ steps }) => range && <Curves decided={steps} range={range} />}</Await>
      <h3>{text.negotiations}</h3>
      <Negotiations />
    </>
  );
}

function Curves({ decided, range }: { decided: readonly StepDecision[]; range: Range }) {
  const { fromStep, toStep, latest } = range;
  const steps = decided.filter(({ step }) => step >= fromStep && (step <= toStep || toStep >= latest));
  if (steps.length === 0) return <p className="quiet">{text.noDecisions}</p>;
  const curve = traceRows(steps, ({ step }) => range.startOf(step));
  return (
    <Chart
      caption={text.planned}
      rows={[...steps].reverse()}
      columns={[
        { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
        { title: text.load, unit: 'kWh', value: ({ loadWh }) => loadWh },
        { title: text.sun, unit: 'kWh', value: ({ pvWh }) => pvWh },
        { title: text.stored, unit: 'kWh', value: ({ storedAfterWh }) => storedAfterWh },
        { title: text.side, cell: ({ side }) => text.sides[side] },
        { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
        { title: messages.market.limit, unit: 'ct/kWh', value: (row) => row.limitMicroEurPerKwh },
        { title: text.reason, wrap: true, cell: describeReason },
      ]}
    >
      <Lines
        label={text.planned}
        series={[
          curve(text.load, COLOURS.load, ({ loadWh }) => loadWh),
          curve(text.sun, COLOURS.solar, ({ pvWh }) => pvWh),
          curve(text.stored, COLOURS.battery, ({ storedAfterWh }) => storedAfterWh),
        ]}
        x={rangeAxis(range, true)}
        y={ENERGY_AXIS}
        zero
      />
    </Chart>
  );
}
