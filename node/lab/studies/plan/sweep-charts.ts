/** Charts of a sweep: value against size. */
import type { Series } from '../../../outputs/charts/spec.ts';
import { colourAt, drawChart, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import type { PlanCases, PlanSweep, SweepPoint } from './types.ts';

/** Lines beyond this number cannot be told apart. */
const MAX_LINES = 6;

function drawBySize(
  { points }: PlanSweep,
  name: string,
  title: string,
  unit: string,
  of: (point: SweepPoint) => PlanCases<number>,
) {
  const sizes = (key: 'pvKwp' | 'batteryKwh') => [...new Set(points.map((point) => point[key]))];
  const [x, other] =
    sizes('pvKwp').length > 1 ? (['pvKwp', 'batteryKwh'] as const) : (['batteryKwh', 'pvKwp'] as const);

  const all = sizes(other);
  const count = Math.min(MAX_LINES, all.length);
  const shown = Array.from(
    { length: count },
    (_, i) => all[Math.round((i * (all.length - 1)) / Math.max(1, count - 1))]!,
  );

  const series = shown.flatMap((size, i): Series[] => {
    const label = other === 'batteryKwh' ? `${size} kWh` : `${size} kWp`;
    const own = points.filter((point) => point[other] === size);
    const line = (each: keyof PlanCases<number>) => ({
      colour: colourAt(i),
      points: own.map((point) => ({ x: point[x], y: of(point)[each] })),
    });

    if (own.every((point) => of(point).netted === of(point).optimum))
      return [{ name: label, ...line('netted') }];
    return [
      { name: `${label}, optimum`, ...line('optimum') },
      { name: `${label}, netted`, ...line('netted'), dashed: true },
    ];
  });

  const caption = `One colour for each size of the ${other === 'batteryKwh' ? 'battery' : 'plant'}. A dashed line is the netted case, where it differs from the optimum.`;
  const axis = x === 'pvKwp' ? 'added PV, kWp' : 'added battery, kWh';
  return drawChart(name, title, caption, {
    kind: 'xy',
    x: { name: axis },
    y: { name: unit },
    series,
    zero: true,
  });
}

export function drawSweep(sweep: PlanSweep, currency: string): ReportChart[] {
  const gain = drawBySize(
    sweep,
    'sweep-gain',
    'Gain against today',
    `${currency} a year`,
    (point) => point.yearlyGain,
  );
  if (sweep.points[0]!.netPresentValue === null) return [gain];
  return [
    drawBySize(
      sweep,
      'sweep-value',
      'Net present value for all members together',
      currency,
      (point) => point.netPresentValue!,
    ),
    gain,
  ];
}
