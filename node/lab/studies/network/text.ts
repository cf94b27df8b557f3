/** The result of `simulate network` as a table, for the terminal and the report. */

import type { Table } from '../../../outputs/charts/spec.ts';
import { DEFAULTS } from './options.ts';
import type { NetworkEstimate, NetworkReport, NetworkRow, NetworkSetting } from './types.ts';

export type SettingName = keyof NetworkSetting;

export function formatSetting(setting: NetworkSetting, name: SettingName): string {
  if (name === 'authorSpacing') return setting.authorSpacing ? 'on' : 'off';
  return String(setting[name]);
}

/** How each option is shown: as a column or an axis, and within a sentence. */
export const SETTINGS: Record<SettingName, { title: string; describe(row: NetworkSetting): string }> = {
  delayMs: { title: 'delay, ms', describe: ({ delayMs }) => `${delayMs} ms links` },
  selfish: {
    title: 'selfish share',
    describe: ({ selfish }) => (selfish === 0 ? 'all honest' : `selfish share ${selfish}`),
  },
  miners: { title: 'miners', describe: ({ miners }) => `${miners} miners` },
  blockSeconds: { title: 'target, s', describe: ({ blockSeconds }) => `${blockSeconds} s blocks` },
  finalityDepth: { title: 'depth', describe: ({ finalityDepth }) => `finality depth ${finalityDepth}` },
  authorSpacing: {
    title: 'author spacing',
    describe: (row) => `author spacing ${formatSetting(row, 'authorSpacing')}`,
  },
  topology: {
    title: 'topology',
    describe: ({ topology }) => (topology === 'full' ? 'full mesh' : `${topology} topology`),
  },
};

/** The description of a sweep leaves out these values. */
const UNSPOKEN: Partial<NetworkSetting> = {
  selfish: 0,
  authorSpacing: false,
  finalityDepth: DEFAULTS.finalityDepth,
};

const NAMES = Object.keys(SETTINGS) as SettingName[];

/** The options that have several values; the delay if none has. */
export function listVaried(rows: readonly NetworkRow[]): SettingName[] {
  const varied = NAMES.filter((name) => rows.some((row) => row[name] !== rows[0]![name]));
  return varied.length > 0 ? varied : ['delayMs'];
}

/** What all rows have in common, and how to read their figures. */
export function describeSweep({ rows, blocks, seeds, hashShares }: NetworkReport): string[] {
  const varied = listVaried(rows);
  const fixed = NAMES.filter((name) => !varied.includes(name) && rows[0]![name] !== UNSPOKEN[name]);
  const parts = fixed.map((name) => SETTINGS[name].describe(rows[0]!));
  if (hashShares !== null)
    parts.push(`hash shares ${hashShares.map((share) => +share.toPrecision(2)).join(' ')}`);

  const runs =
    seeds.length === 1
      ? `One run of ${blocks} blocks for each row, with seed ${seeds[0]}.`
      : `Mean ± standard error of ${seeds.length} runs of ${blocks} blocks, with seeds ${seeds[0]} to ${seeds.at(-1)}.`;
  return parts.length === 0 ? [runs] : [`Network: ${parts.join(', ')}.`, runs];
}

function formatEstimate({ mean, standardError }: NetworkEstimate, factor: number, decimals: number): string {
  const values = standardError === null ? [mean] : [mean, standardError];
  return values.map((value) => (factor * value).toFixed(decimals)).join(' ± ');
}

const formatPercent = (share: number | null | undefined): string | null =>
  share == null ? null : (100 * share).toFixed(1);

const formatFinality = ({ timeToFinality }: NetworkRow, key: 'medianMs' | 'p95Ms'): string =>
  timeToFinality === null ? 'no finality' : formatEstimate(timeToFinality[key], 1e-3, 1);

/** Null: the figure does not apply to the row. */
type Column = [title: string, format: (row: NetworkRow) => string | null];

const FIGURES: Column[] = [
  ['stale, %', (row) => formatEstimate(row.staleShare, 100, 1)],
  ['formula', (row) => formatPercent(row.staleShareFormula)],
  ['deepest reorg', (row) => String(row.deepestReorganisation)],
  ['block time, s', (row) => formatEstimate(row.meanBlockMs, 1e-3, 2)],
  ['median finality, s', (row) => formatFinality(row, 'medianMs')],
  ['p95 finality, s', (row) => formatFinality(row, 'p95Ms')],
];

const SHARES: Column[] = [
  ['hash power, %', (row) => formatPercent(row.largestMiner?.hashShare)],
  ['chain, %', (row) => row.largestMiner && formatEstimate(row.largestMiner.chainShare, 100, 1)],
  ['formula', (row) => formatPercent(row.largestMiner?.chainShareFormula)],
];

/** Each row begins with the options that vary. A column without any figure is left out. */
function buildTable(rows: readonly NetworkRow[], varied: readonly SettingName[], figures: Column[]): Table {
  const columns = [
    ...varied.map((name): Column => [SETTINGS[name].title, (row) => formatSetting(row, name)]),
    ...figures.filter(([, format]) => rows.some((row) => format(row) !== null)),
  ];
  return {
    columns: columns.map(([title]) => title),
    rows: rows.map((row) => columns.map(([, format]) => format(row) ?? '-')),
  };
}

function buildMinerTable({ minerShares, selfish, largestMiner }: NetworkRow): Table {
  const formula = formatPercent(largestMiner?.chainShareFormula);
  return {
    columns: ['miner', 'hash power, %', 'chain, %', ...(formula === null ? [] : ['formula'])],
    rows: minerShares.map(({ hashShare, chainShare }, index) => [
      index === 0 && selfish > 0 ? '1 (selfish)' : String(index + 1),
      formatPercent(hashShare)!,
      formatEstimate(chainShare, 100, 1),
      ...(formula === null ? [] : [index === 0 ? formula : '-']),
    ]),
  };
}

export function buildTables({ rows }: NetworkReport): { heading: string | null; table: Table }[] {
  const varied = listVaried(rows);
  const main = { heading: null, table: buildTable(rows, varied, FIGURES) };

  // The shares of every miner in several rows would fill pages; `miners.csv` has them.
  if (rows.length === 1) return [main, { heading: "Each miner's share:", table: buildMinerTable(rows[0]!) }];

  const unequal = rows.filter(({ largestMiner }) => largestMiner !== null);
  if (unequal.length === 0) return [main];

  const heading = `The ${unequal[0]!.selfish > 0 ? 'selfish' : 'largest'} miner's share:`;
  return [main, { heading, table: buildTable(unequal, varied, SHARES) }];
}
