/** Charts of the savings report. */
import { COLOURS } from '../../../outputs/charts/palette.ts';
import { drawChart, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import type { ShownSavings } from './shown.ts';

export function drawSharedEnergy({ sharedEnergy, timeZone }: ShownSavings): ReportChart[] {
  const months = sharedEnergy.map(({ month }) => month);
  const values = sharedEnergy.map(({ byHourWh }) => byHourWh.map((wh) => wh / 1000));
  const points = values.map((hours, x) => ({ x, y: hours.reduce((sum, kwh) => sum + kwh, 0) }));
  const darkest = Math.max(0, ...values.flat()).toFixed(1);
  return [
    drawChart('shared-by-month', 'Shared energy by month', 'The first and last month may be incomplete.', {
      kind: 'xy',
      x: { name: 'month', categories: months },
      y: { name: 'kWh' },
      series: [{ name: 'shared', shape: 'bar', colour: COLOURS.shared, points }],
      zero: true,
    }),
    drawChart(
      'shared-by-hour',
      'Shared energy by month and hour',
      `White is none; the darkest cell is ${darkest} kWh.`,
      {
        kind: 'heat-map',
        x: `hour (${timeZone})`,
        y: 'month',
        names: months,
        columns: Array.from({ length: 24 }, (_, hour) => String(hour)),
        values,
      },
    ),
  ];
}
