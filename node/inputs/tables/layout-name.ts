/** Names a table's layout, so that saved choices find its later downloads, and describes a guessed one. */
import { monthOf } from './calendar-names.ts';
import { isNumeric } from './numbers.ts';
import { type Grid, type Row, textAt } from './table.ts';
import { isDated } from './timestamps.ts';

/** How a file was read that has no built-in or confirmed layout. */
export interface GuessedLayout {
  readonly path: string;
  readonly columns: readonly Record<'name' | 'examples' | 'role' | 'total', string>[];
  /** What was found or assumed about the whole file, in sentences. */
  readonly notes: readonly string[];
  /** The entry of the community file that confirms this reading. */
  readonly choice: { readonly layout: string; readonly readAs?: string };
}

const SAMPLE_ROWS = 40;
const EXAMPLE_LENGTH = 22;
/** W is left out, because it is also a status. */
const UNIT = /(?<![a-z])(?:[kM]?Wh|[kM]W)(?![a-z])/g;

const isData = ({ cells }: Row): boolean => cells.some((cell) => isNumeric(cell) || isDated(cell));

/** The row of headings in any language: of the rows without a number or date, the last with the most names. */
export function findHeadingRow(rows: readonly Row[]): Row | undefined {
  const sample = rows.slice(0, SAMPLE_ROWS);
  const width = Math.max(3, ...sample.map(({ cells }) => cells.length));
  const countNames = ({ cells }: Row) => new Set(cells).size;

  return sample
    .filter((row) => !isData(row) && 2 * row.cells.length >= width)
    .sort((a, b) => countNames(a) - countNames(b))
    .at(-1);
}

/** The headings, or the shape of a table without any. */
export function nameLayout({ rows }: Grid): string {
  const first = rows.slice(0, SAMPLE_ROWS).find((row) => row.cells.length > 1 && isData(row));
  const date = (first?.cells.findIndex(isDated) ?? -1) + 1;
  const shape = `${first?.fields ?? first?.cells.length ?? 1} columns without headings`;
  return findHeadingRow(rows)?.cells.join(' | ') ?? (date > 0 ? `${shape}, date in column ${date}` : shape);
}

/** Adds the units of energy that stand outside the headings, so that a choice does not outlive a change of unit. */
export function nameEnergyLayout(grid: Grid): string {
  const name = nameLayout(grid);
  const listUnits = (text: string): string[] => text.match(UNIT) ?? [];
  const stated = grid.rows.slice(0, SAMPLE_ROWS).flatMap(({ cells }) => listUnits(cells.join(' ')));

  const units = [...new Set(stated)].filter((unit) => !listUnits(name).includes(unit)).sort();
  return units.length > 0 ? `${name} (in ${units.join(', ')})` : name;
}

export const isSameLayout = (one: string, other: string): boolean =>
  one.normalize().toLowerCase() === other.normalize().toLowerCase();

const YEAR = String.raw`20[1-3]\d`;
const TIME = String.raw`(?:,? |T)\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d(?![\d./-]))?`;
/** A day, or a month by its name: "2019-01" may be a meter's id. A short year needs all six digits, unlike an OBIS code. */
const DATE_FORMS = [
  String.raw`(?:\d\d?[./-]){2}${YEAR}`,
  String.raw`${YEAR}(?:[./-]\d\d?){2}`,
  String.raw`\d\d[./]\d\d[./]\d\d`,
  String.raw`(?:\d\d?\.? )?(?<month>\p{L}{3,})\.? (?:\d\d?, )?${YEAR}(?![./-]\d)`,
];
const DATE = new RegExp(
  String.raw`(?<![\p{L}\d.])(?:${DATE_FORMS.join('|')})(?:${TIME})?(?![\p{L}\d])`,
  'gu',
);

const maskDates = (text: string): string =>
  text
    .normalize()
    .replace(DATE, (date, month?: string) => (month === undefined || monthOf(month) > 0 ? '<date>' : date));

/** Compares headings that may state when their download begins or ends, as "Energy from 01.10.2026 00:15" does. */
export const isSameButForDates = (one: string, other: string): boolean =>
  isSameLayout(maskDates(one), maskDates(other));

interface LayoutEntry {
  readonly layout?: string | readonly string[] | undefined;
  readonly unit?: string | undefined;
  readonly direction?: string | undefined;
}

export const namesLayout = (
  { layout: named = [] }: LayoutEntry,
  layout: string,
  isSame = isSameLayout,
): boolean => [named].flat().some((own) => isSame(own, layout));

/** Whether the entries give their layouts different values of a key. Of those for one layout, the last counts. */
function disagree(entries: readonly LayoutEntry[], key: 'unit' | 'direction'): boolean {
  const values = entries.flatMap(({ layout = [], [key]: value }) =>
    value === undefined ? [] : [layout].flat().map((name) => [name, value] as const),
  );
  return new Set(new Map(values).values()).size > 1;
}

/**
 * The entries that name this layout, or none. Those with other dates apply only if no entry names it exactly, and they
 * agree on the unit and the direction.
 */
export function selectByLayout<T extends LayoutEntry>(entries: readonly T[], layout: string): T[] {
  const alike = entries.filter((entry) => namesLayout(entry, layout, isSameButForDates));
  const isExact =
    alike.some((entry) => namesLayout(entry, layout)) ||
    disagree(alike, 'unit') ||
    disagree(alike, 'direction');
  const isSame = isExact ? isSameLayout : isSameButForDates;
  return entries.filter((entry) => entry.layout === undefined || namesLayout(entry, layout, isSame));
}

/** The first two different values of a column, shortened. */
export function listExamples(rows: readonly Row[], column: number): string {
  const texts = new Set(rows.slice(0, 10 * SAMPLE_ROWS).map((row) => textAt(row, column)));
  return [...texts]
    .filter(Boolean)
    .slice(0, 2)
    .map((text) => (text.length > EXAMPLE_LENGTH ? `${text.slice(0, EXAMPLE_LENGTH - 3)}...` : text))
    .join(' | ');
}
