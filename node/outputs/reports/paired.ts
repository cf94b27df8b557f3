/** What policies changed over several seeds, each paired with a run of the same homes and weather. */
import type { Measure } from '../../home/analytics/kpi/measures.ts';
import type { EffectVerdict } from '../../home/analytics/kpi/placebo.ts';
import type { Summary } from '../../home/analytics/kpi/statistics.ts';
import { PLAIN_NAMES, signed } from './effect.ts';
import { terminalWidth, wrapText } from './terminal/paragraph.ts';
import { tableLines } from './terminal/table.ts';

export type PairedFigure = Measure | 'saving' | 'losers';

/** In Wh, nanoEUR, shares of 1 or homes. */
export interface PairedRow {
  figure: PairedFigure;
  /** The mean of the runs that it is compared with. */
  before: number | null;
  difference: Summary;
}

export interface PairedBlock {
  title: string;
  rows: readonly PairedRow[];
}

export const VERDICT_TEXTS: Readonly<Record<EffectVerdict, string>> = {
  intended: 'right direction',
  adverse: 'wrong direction',
  unclear: 'no clear effect',
};

/** A comparison is pasted into reports, so it keeps this width in a file or pipe too. */
export const findComparisonWidth = (): number => Math.min(80, terminalWidth());

const NAMES = { ...PLAIN_NAMES, saving: 'saving', losers: 'homes that lost' };

function findUnit(figure: PairedFigure, currency: string): { unit: string; divisor: number } {
  if (figure === 'losers') return { unit: '', divisor: 1 };
  if (figure === 'cost' || figure === 'saving') return { unit: ` (${currency})`, divisor: 1e9 };
  if (figure === 'local-share' || figure === 'self-consumption') return { unit: ' (%)', divisor: 0.01 };
  return { unit: figure === 'peak-import' ? ' (kWh a step)' : ' (kWh)', divisor: 1000 };
}

export const PAIRED_COLUMNS = ['before', 'change', '95 % interval'];

/** The figure's name, then a cell for each of `PAIRED_COLUMNS`. */
export function formatPairedRow({ figure, before, difference }: PairedRow, currency: string): string[] {
  const { unit, divisor } = findUnit(figure, currency);
  const { mean, ci95Low, ci95High } = difference;

  // The verdict depends on a bound's sign, which rounding must not hide.
  const formatChange = (value: number) =>
    signed(value / divisor, value !== 0 && Math.abs(value / divisor) < 0.005 ? 4 : 2);

  return [
    NAMES[figure].replace(/^the /, '') + unit,
    before === null ? 'n/a' : (before / divisor).toFixed(2),
    mean === null ? 'n/a' : formatChange(mean),
    ci95Low === null || ci95High === null ? 'n/a' : `${formatChange(ci95Low)} to ${formatChange(ci95High)}`,
  ];
}

/** One table for the terminal, with each block's title above its rows. */
export function formatPairedBlocks(blocks: readonly PairedBlock[], currency: string): string[] {
  const cells = blocks.flatMap(({ rows }) => rows.map((row) => formatPairedRow(row, currency)));
  const titles = ['', ...PAIRED_COLUMNS.map((title) => `>${title}`)];
  const [heading, ...lines] = tableLines(titles, cells, Number.POSITIVE_INFINITY).map((line) => `  ${line}`);

  return [
    heading!,
    ...blocks.flatMap(({ title, rows }) => [
      ...wrapText(title, findComparisonWidth()),
      ...lines.splice(0, rows.length),
    ]),
  ];
}
