/** Tables of fields by path, kept short enough for one screen. */
import { countText } from '../../../platform/util/text.ts';

const MAX_ROWS = 12;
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

/** Pads the columns of indented rows, which have no heading. */
function alignRows(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, cell.length);
  }
  return rows.map((row) => `  ${row.map((cell, i) => cell.padEnd(widths[i]!)).join('  ')}`.trimEnd());
}

const nameTopField = ({ path }: FieldRow): string => path.split(/[.[]/)[0]!;

/** Takes turns among the top-level fields, so that a long list of trades does not hide the settlements. */
function chooseGroups(groups: readonly FieldRow[][]): Set<FieldRow[]> {
  const byTopField = [...Map.groupBy(groups, ([first]) => nameTopField(first!)).values()];
  const ranked = byTopField.flatMap((own) => own.map((group, turn) => ({ group, turn })));
  ranked.sort((a, b) => a.turn - b.turn);
  return new Set(ranked.slice(0, MAX_ROWS).map(({ group }) => group));
}

/** Unless `full`, one row stands for the same field of all entries of a list, such as every member's balance. */
export function formatFieldRows(rows: readonly FieldRow[], { full }: { full: boolean }): string[] {
  if (full) return alignRows(rows.map(({ path, cells }) => [path, ...cells]));

  const groups = [...Map.groupBy(rows, ({ path }) => path.replace(/\[\d+\]/g, '[]')).values()];
  const chosen = chooseGroups(groups);
  const lines = alignRows(
    groups
      .filter((group) => chosen.has(group))
      .map(([first, ...alike]) => [
        first!.path,
        ...first!.cells,
        alike.length === 0 ? '' : `+${alike.length} more`,
      ]),
  );

  const hidden = groups.filter((group) => !chosen.has(group)).flat();
  if (hidden.length === 0) return lines;

  const places = [...new Set(hidden.map(nameTopField))].join(', ');
  return [...lines, `  and ${countText(hidden.length, 'other field')} in ${places}`];
}

/** Whether `formatFieldRows` leaves out any of these fields. */
export function isAbridged(rows: readonly FieldRow[], options: { full: boolean }): boolean {
  return formatFieldRows(rows, options).length < rows.length || (!options.full && rows.length > MAX_ROWS);
}
