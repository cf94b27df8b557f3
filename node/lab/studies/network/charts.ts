/** Charts of `simulate network`: each figure against one option, with a colour for each combination of the others. */

import type { Axis, Band, Series } from '../../../outputs/charts/spec.ts';
import { colourAt, drawChart, type ReportChart } from '../../../outputs/reports/html/charts.ts';
import { formatSetting, listVaried, SETTINGS, type SettingName } from './text.ts';
import type { NetworkEstimate, NetworkRow } from './types.ts';

interface Plot {
  name: string;
  title: string;
  caption: string;
  unit: string;
  /** Turns a row's values into `unit`. */
  factor: number;
  /** The option on the x axis, if it varies. */
  prefers?: SettingName;
  main: { label: string; read(row: NetworkRow): NetworkEstimate | undefined };
  /** What it is compared with. */
  second: {
    label: string;
    style: Pick<Series, 'shape' | 'dashed'>;
    read(row: NetworkRow): number | null | undefined;
  };
}

const BAND = 'The band is one standard error on either side.';

const STALE: Plot = {
  name: 'stale-share',
  title: 'Stale blocks',
  caption:
    'The share of the mined blocks that are not on the chain. The dots are the formula, where it applies.',
  unit: '% of mined blocks',
  factor: 100,
  main: { label: 'simulated', read: (row) => row.staleShare },
  second: { label: 'formula', style: { shape: 'dots' }, read: (row) => row.staleShareFormula },
};

const FINALITY: Plot = {
  name: 'time-to-finality',
  title: 'Time to finality',
  caption:
    "From a block's mining until it is final on its miner's node. A row without finality has no point.",
  unit: 'seconds',
  factor: 1e-3,
  main: { label: 'median', read: (row) => row.timeToFinality?.medianMs },
  second: {
    label: '95th percentile (dashed)',
    style: { dashed: true },
    read: (row) => row.timeToFinality?.p95Ms.mean,
  },
};

const CHAIN_SHARE: Plot = {
  name: 'chain-share',
  title: "The selfish or largest miner's share of the chain",
  caption: 'A dashed line is its share of the hash power. Above that line, it gets more blocks than its due.',
  unit: '% of blocks',
  factor: 100,
  prefers: 'selfish',
  main: { label: 'chain', read: (row) => row.largestMiner?.chainShare },
  second: {
    label: 'hash power (dashed)',
    style: { dashed: true },
    read: (row) => row.largestMiner?.hashShare,
  },
};

export const CHART_FILES = [STALE, FINALITY, CHAIN_SHARE].map(({ name }) => `${name}.svg`);

/** Null if no row has the figure. */
function drawPlot(rows: readonly NetworkRow[], plot: Plot): ReportChart | null {
  const { factor, main, second } = plot;
  if (rows.every((row) => main.read(row) === undefined)) return null;

  const varied = listVaried(rows);
  const along = varied.find((name) => name === plot.prefers) ?? varied[0]!;
  const others = varied.filter((name) => name !== along);
  const isNamed = along === 'topology' || along === 'authorSpacing';
  const categories = [...new Set(rows.map((row) => formatSetting(row, along)))];
  const x: Axis = { name: SETTINGS[along].title, ...(isNamed && { categories }) };
  const readX = (row: NetworkRow): number =>
    isNamed ? categories.indexOf(formatSetting(row, along)) : row[along];

  const sorted = rows.toSorted((a, b) => readX(a) - readX(b));
  const groups = Map.groupBy(sorted, (row) =>
    others.map((name) => `${SETTINGS[name].describe(row)}, `).join(''),
  );

  const series: Series[] = [];
  const bands: Band[] = [];
  for (const [i, [prefix, own]] of [...groups].entries()) {
    const colour = colourAt(i);
    const trace = (label: string, read: Plot['second']['read']): Series => ({
      name: prefix + label,
      colour,
      points: own.map((row) => ({ x: readX(row), y: read(row) == null ? null : factor * read(row)! })),
    });
    series.push(
      trace(main.label, (row) => main.read(row)?.mean),
      { ...trace(second.label, second.read), ...second.style },
    );

    const points = own.flatMap((row) => {
      const { mean = 0, standardError: error = null } = main.read(row) ?? {};
      return error === null
        ? []
        : { x: readX(row), low: factor * (mean - error), high: factor * (mean + error) };
    });
    if (points.length > 1) bands.push({ name: `${prefix}± standard error`, colour, points });
  }

  return drawChart(plot.name, plot.title, bands.length === 0 ? plot.caption : `${plot.caption} ${BAND}`, {
    kind: 'xy',
    x,
    y: { name: plot.unit },
    series: series.filter(({ points }) => points.some(({ y }) => y !== null)),
    bands,
    zero: true,
  });
}

export function drawNetworkCharts(rows: readonly NetworkRow[]): ReportChart[] {
  const unequal = rows.filter(({ largestMiner }) => largestMiner !== null);
  const charts = [drawPlot(rows, STALE), drawPlot(rows, FINALITY), drawPlot(unequal, CHAIN_SHARE)];
  return charts.filter((chart) => chart !== null);
}
