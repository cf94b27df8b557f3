/** Tables of fields by path, kept short enough for one screen. */
import { terminalWidth } from '../../../outputs/reports/terminal/paragraph.ts';
import { sum } from '../../../platform/util/sums.ts';
import { countText } from '../../../platform/util/text.ts';

const GAP = '  ';
const MAX_ROWS = 12;
/** A whole hash is longer, and does not widen its column. */
const MAX_CELL_WIDTH = 48;
const SHORT_HASH_DIGITS = 12;

export const shortenHash = (hash: string): string => hash.slice(0, SHORT_HASH_DIGITS);

/** A dash stands for a field that does not exist. */
export function formatValue(value: string | null, { full }: { full: boolean }): string {
  if (value === null) return '-';
  return full || !/^[\da-f]{64,}$/.test(value) ? value : `${shortenHash(value)}…`;
}

export interface FieldRow {
  path: string;
  cells: string[];
}

/** Pads the columns of indented rows. A path for which the terminal has no room stands above its values. */
function alignRows(rows: readonly FieldRow[]): string[] {
  const widths: number[] = [];
  let longestPath = 0;
  for (const { path, cells } of rows) {
    longestPath = Math.max(longestPath, path.length);
    for (const [i, { length }] of cells.entries()) {
      widths[i] = Math.max(widths[i] ?? 0, length > MAX_CELL_WIDTH ? 0 : length);
    }
  }

  const room = terminalWidth() - GAP.length - sum(widths.map((width) => GAP.length + width));
  const pathWidth = Math.max(0, Math.min(longestPath, room));
  return rows.flatMap(({ path, cells }) => {
    const values = cells.map((cell, i) => cell.padEnd(widths[i]!));
    const formatLine = (first: string) => ['', first.padEnd(pathWidth), ...values].join(GAP).trimEnd();
    return path.length > pathWidth ? [GAP + path, formatLine('')] : [formatLine(path)];
  });
}

const nameTopField = ({ path }: FieldRow): string => path.split(/[.[]/)[0]!;

/** Takes turns among the top-level fields, so that a long list of trades does not hide the settlements. */
function chooseGroups(groups: readonly FieldRow[][]): Set<FieldRow[]> {
  const byTopField = [...Map.groupBy(groups, ([first]) => nameTopField(first!)).values()];
  const ranked = byTopField.flatMap((own) => own.map((group, turn) => ({ group, turn })));
  ranked.sort((a, b) => a.turn - b.turn);
  return new Set(ranked.slice(0, MAX_ROWS).map(({ group }) => group));
}

function summariseGroup([first, ...alike]: readonly FieldRow[]): FieldRow {
  const { path, cells } = first!;
  return { path, cells: alike.length === 0 ? cells : [...cells, `+${alike.length} more`] };
}

/**
 * Unless `full`, one row stands for the same field of all entries of a list, such as every member's balance.
 * `isAbridged` tells whether a field is left out.
 */
export function formatFieldRows(
  rows: readonly FieldRow[],
  { full }: { full: boolean },
): { lines: string[]; isAbridged: boolean } {
  if (full) return { lines: alignRows(rows), isAbridged: false };

  const groups = [...Map.groupBy(rows, ({ path }) => path.replace(/\[\d+\]/g, '[]')).values()];
  const chosen = chooseGroups(groups);
  const lines = alignRows(groups.filter((group) => chosen.has(group)).map(summariseGroup));

  const hidden = groups.filter((group) => !chosen.has(group)).flat();
  const places = [...new Set(hidden.map(nameTopField))].join(', ');
  if (hidden.length > 0) lines.push(`${GAP}and ${countText(hidden.length, 'other field')} in ${places}`);

  return { lines, isAbridged: chosen.size < rows.length };
}
