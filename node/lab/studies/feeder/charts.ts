/** The report's drawings of a feeder: its worst step, and loading and voltage over time. */
import { COLOURS } from '../../../outputs/charts/palette.ts';
import type { Series, TreeChart, XyChart } from '../../../outputs/charts/spec.ts';
import { voltageText } from '../../../outputs/reports/feeder.ts';
import { colourAt, drawChart, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import { shareText } from '../../../platform/util/text.ts';
import type { DrawnBus, DrawnPeriod, FeederDrawing } from './drawing-data.ts';
import { rateVoltage, VOLTAGE_BAND_PU } from './limits.ts';

const BLUE = colourAt(0);
const ORANGE = colourAt(1);
const GREEN = colourAt(2);

/** By the used share of a limit. */
const GROUPS = [
  { name: 'up to 70 % of its limit', colour: BLUE, most: 0.7 },
  { name: '70 to 100 %', colour: ORANGE, most: 1 },
  { name: 'beyond its limit', colour: COLOURS.loss, most: Number.POSITIVE_INFINITY },
];
/** A larger feeder labels only the member whose voltage is furthest from nominal. */
const MAX_LABELLED_BUSES = 12;

const findGroup = (share: number): number => GROUPS.findIndex(({ most }) => share <= most);

function drawTree(buses: readonly DrawnBus[]): TreeChart {
  const rate = ({ voltagePu }: DrawnBus) => rateVoltage(voltagePu ?? 1);
  const furthest = buses.reduce((a, b) => (b.members > 0 && rate(b) >= rate(a) ? b : a));
  const isSmall = buses.length <= MAX_LABELLED_BUSES;

  const nodes = buses.map((bus): TreeChart['nodes'][number] => {
    const { name, parent, fedBy, metres, members, voltagePu, loading } = bus;
    const voltage = voltagePu === null ? '–' : voltageText(voltagePu);
    const isTransformer = fedBy === 'transformer';
    const isShown = voltagePu !== null && (isSmall || members > 0 || bus === furthest);
    const isLabelled = isTransformer || (isShown && (isSmall || bus === furthest));

    return {
      parent,
      x: metres,
      linkGroup: findGroup(loading),
      group: findGroup(isTransformer ? Math.max(loading, rate(bus)) : rate(bus)),
      symbol: isTransformer ? 'rect' : isShown ? 'circle' : null,
      label: isLabelled ? (isTransformer ? `transformer\n${shareText(loading)}` : `${name}\n${voltage}`) : '',
      cells: [
        name,
        String(Math.round(metres)),
        String(members),
        voltage,
        fedBy ? `${fedBy}, ${shareText(loading)}` : '–',
      ],
    };
  });

  return {
    kind: 'tree',
    unit: 'metres from the source',
    groups: GROUPS.map(({ name, colour }) => ({ name, colour })),
    columns: ['bus', 'metres', 'members', 'voltage', 'fed by, and its loading'],
    nodes,
  };
}

type Line = [name: string, key: keyof DrawnPeriod, colour: string];

function drawOverTime(
  drawing: FeederDrawing,
  y: { name: string; scale: number; limits: number[] },
  lines: Line[],
): XyChart {
  const { metered, unplanned, timeZone } = drawing;
  // A time axis names no months, so a long run counts its days.
  const isDaily = metered[0]!.steps > 1;
  const locate = (i: number) => (isDaily ? i + 1 : metered[i]!.startMs);

  const trace = (periods: DrawnPeriod[], [name, key, colour]: Line, dashed: boolean): Series => ({
    name: dashed ? `${name}, unplanned` : name,
    colour,
    dashed,
    points: periods.map((period, i) => ({
      x: locate(i),
      y: period[key] === null ? null : y.scale * period[key],
    })),
  });

  const ends = [0, metered.length - 1];
  const limits = y.limits.map((limit) => ({
    name: y.limits.length === 1 ? 'limit' : `${limit < 1 ? 'lower' : 'upper'} limit`,
    colour: COLOURS.reference,
    points: ends.map((i) => ({ x: locate(i), y: limit })),
  }));

  const series = lines
    .flatMap((line) => [trace(metered, line, false), trace(unplanned, line, true)])
    .filter(({ points }) => points.some((point) => point.y !== null));
  return {
    kind: 'xy',
    x: isDaily ? { name: 'day of the run', integer: true } : { name: `time (${timeZone})`, timeZone },
    y: { name: y.name },
    series: [...series, ...limits],
  };
}

export function drawFeeder(drawing: FeederDrawing): ReportChart[] {
  const { worst, metered } = drawing;
  if (worst === null) return [];

  const period = metered[0]!.steps > 1 ? 'day' : 'step';
  const dashes = drawing.unplanned.length > 0 ? ' Dashed lines show the same homes without planning.' : '';
  const loading = drawOverTime(drawing, { name: '% of rated current', scale: 100, limits: [100] }, [
    ['most loaded line', 'highestLineLoading', BLUE],
    ['transformer', 'transformerLoading', ORANGE],
  ]);
  const band = [1 - VOLTAGE_BAND_PU, 1 + VOLTAGE_BAND_PU];
  const voltage = drawOverTime(drawing, { name: 'per unit', scale: 1, limits: band }, [
    ['lowest', 'lowestVoltagePu', BLUE],
    ['highest', 'highestVoltagePu', GREEN],
  ]);

  return [
    drawChart(
      'feeder',
      `The feeder at its worst: step ${worst.step}, ${worst.time} ${drawing.timeZone}`,
      'The step that comes closest to a limit, or exceeds it most. Lines are coloured by their current against the rated current, and buses by their voltage against the band of 10 %.',
      drawTree(worst.buses),
    ),
    drawChart(
      'feeder-loading',
      'Loading of the feeder',
      `The highest loading of each ${period}.${dashes}`,
      loading,
    ),
    drawChart(
      'feeder-voltage',
      'Voltage on the feeder',
      `The extremes of all buses in each ${period}.${dashes}`,
      voltage,
    ),
  ];
}
