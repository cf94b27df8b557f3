/** Measured errors per horizon, beside two naive predictions on the same steps. */

import { COLOURS } from '../../../charts/palette.ts';
import { Await } from '../../app/parts.tsx';
import { countAxis, PRICE_AXIS } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines, traceRows } from '../../charts/lines.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { Whose } from './subject.ts';

const text = messages.prices;

export function Accuracy({ member }: { member: Whose }) {
  const accuracy = useRpc('price_getAccuracy', { member }, { fresh: 'step' });
  return (
    <Await query={accuracy}>
      {({ horizons, fromStep, toStep }) => {
        const compared = horizons.filter(({ predictions }) => predictions > 0);
        if (compared.length === 0 || fromStep === null)
          return <p className="quiet">{text.nothingCompared}</p>;
        const curve = traceRows(compared, ({ horizon }) => horizon);
        return (
          <Chart
            caption={text.accuracyCaption(String(fromStep), String(toStep))}
            rows={compared}
            columns={[
              { title: text.horizon, numeric: true, cell: ({ horizon }) => count(horizon) },
              { title: text.predictions, numeric: true, cell: ({ predictions }) => count(predictions) },
              { title: text.model, unit: 'ct/kWh', value: ({ model }) => model.maeMicroEurPerKwh },
              { title: text.naiveLast, unit: 'ct/kWh', value: ({ last }) => last.maeMicroEurPerKwh },
              { title: text.naiveDay, unit: 'ct/kWh', value: ({ sameTime }) => sameTime.maeMicroEurPerKwh },
            ]}
          >
            <Lines
              label={text.accuracy}
              series={[
                curve(text.model, COLOURS.forecast, ({ model }) => model.maeMicroEurPerKwh),
                curve(text.naiveLast, COLOURS.reference, ({ last }) => last.maeMicroEurPerKwh),
                curve(text.naiveDay, 'var(--ink)', ({ sameTime }) => sameTime.maeMicroEurPerKwh),
              ]}
              x={countAxis(text.horizon)}
              y={PRICE_AXIS}
              zero
            />
          </Chart>
        );
      }}
    </Await>
  );
}
