/** The rule for every table: a filled column or sheet is either read or named. */
import { findDateColumn, hasDatedRows, isMarked, isSummaryRow } from './layout.ts';
import { findHeadingRow } from './layout-name.ts';
import { isNumeric } from './numbers.ts';
import {
  attempt,
  type Cell,
  columnLetters,
  type Grid,
  listFilled,
  listOf,
  type Row,
  type Sheet,
  TableError,
  wordsOf,
} from './table.ts';
import { isDated } from './timestamps.ts';

/** Set for a list, whose rows need not have dates. */
export type IsHeading = ((cell: Cell) => boolean) | undefined;

/** Not "Notice date", "Teller" or "Mobility". */
const REMARKS =
  /^(?:not(?:e|iz|iti)|comment|remar[kq]|[abe]+n?merkung|(?:t[eé]l[eé])?phone|t[eé]l(?!l)|mobil(?!it)|natel)/i;
const NOTE_SHEET =
  /^(?:notes?|notizen|comments?|remar[kq]\w*|[abe]+n?merkung\w*|hinweise?|read ?me|info\w*|cover|deckblatt|legend[ae]?|help|instructions?)\b/;

export const HEADING_ROWS = 50;
/** A sheet of notes may mention a few dates and numbers. */
const MAX_DATED_NOTES = 10;
/** So many columns and rows make a table, whatever they hold. */
const MIN_TABLE_SIZE = 3;

const isRemark = (heading: string): boolean => isMarked(heading) || REMARKS.test(heading);

/** The headings of the filled columns that are neither read nor remarks. A column without one goes by its letter. */
export function listUnreadColumns(
  headings: readonly Cell[],
  rows: readonly Row[],
  isRead: (column: number) => boolean,
): string[] {
  const filled = new Set<number>();
  for (const { cells, merged } of rows) {
    for (const [column, cell] of cells.entries()) {
      // A cell that is merged across columns belongs to the first of them.
      if (cell !== '' && (merged?.[column]?.column ?? column) === column) filled.add(column);
    }
  }

  return [...filled]
    .filter((column) => !isRead(column))
    .sort((a, b) => a - b)
    .map((column) => String(headings[column] ?? '') || `column ${columnLetters(column)}`)
    .filter((heading) => !isRemark(heading));
}

/** One warning, or none. `remedy` says how to have a column read. */
export function describeUnreadColumns(headings: readonly string[], remedy: string): string[] {
  if (headings.length === 0) return [];
  return [`not read: ${listOf(headings)}; ${remedy}, or start its heading with # to ignore it`];
}

const countFilled = (row: Row): number => listFilled(row).length;
const hasNumber = ({ cells }: Row): boolean => cells.some(isNumeric);

/** The label alone does not show it, because a member may be called Max. */
const isEmptyTotal = (row: Row): boolean =>
  isSummaryRow(row) && !/[1-9\p{L}]/u.test(listFilled(row).slice(1).join());

/** Tells a table of unknown headings, or of none, from a cover with its labels and their values. */
function isTable(rows: readonly Row[]): boolean {
  const wide = rows.filter((row) => countFilled(row) >= MIN_TABLE_SIZE);
  if (wide.length >= MIN_TABLE_SIZE) return true;

  const pairs = rows.filter((row) => countFilled(row) === 2 && !isSummaryRow(row));
  if (pairs.length === 0) return wide.some((row) => hasNumber(row) && !isEmptyTotal(row));

  // Two columns need a heading, and a number in every row below it.
  const [header, ...below] = pairs;
  return !hasNumber(header!) && below.length >= MIN_TABLE_SIZE && below.every(hasNumber);
}

function countDatedRows(rows: readonly Row[]): number {
  const column = findDateColumn(rows);
  return rows.filter(({ cells }) => isDated(cells[column]) && cells.some(isNumeric)).length;
}

/** The position of the row with a list's known headings, or with those of the sheet that is read; -1 without one. */
function findHeadings(rows: readonly Row[], read: readonly Row[], isHeading: IsHeading): number {
  const headings = findHeadingRow(read)?.cells.join();

  return rows.slice(0, HEADING_ROWS).findIndex((row, i) => {
    if (row.cells.join() === headings) return true;

    // One known word is only a label, unless it tops a sheet by itself.
    const known = isHeading ? row.cells.filter(isHeading).length : 0;
    return known > 1 || (known === 1 && i === 0 && countFilled(row) === 1);
  });
}

/** False for notes, a cover, and an empty sheet. `read` are the rows of the chosen sheet. */
export function holdsData(sheet: Sheet, read: readonly Row[], isHeading: IsHeading): boolean {
  // A sheet that is too large or damaged may hold data too. It fails if it is chosen.
  const rows = attempt(sheet.readRows);
  if (rows instanceof TableError) return true;

  // A sheet that is prepared for a later month has only its headings and a total.
  const header = findHeadings(rows, read, isHeading);
  if (header >= 0) return !rows.slice(header + 1).every(isEmptyTotal);

  if (NOTE_SHEET.test(wordsOf(sheet.name))) return countDatedRows(rows) > MAX_DATED_NOTES;
  if (hasDatedRows({ rows })) return true;

  // Hidden tables of another kind serve formulas and drop-down lists.
  return isHeading !== undefined && sheet.isVisible && isTable(rows);
}

/** One warning, or none. `remedy` says how to have a sheet read. */
export function describeUnreadSheets({ sheets }: Pick<Grid, 'sheets'>, remedy: string): string[] {
  const unread = sheets?.listUnread() ?? [];
  if (sheets === undefined || unread.length === 0) return [];

  const names = listOf(unread.map(({ name }) => name));
  const hidden = unread.some(({ isVisible }) => !isVisible) ? ' (hidden sheets included)' : '';
  return [
    `sheet "${sheets.name}" is read, but not ${names}${hidden}; ${remedy}, or start its name with # to ignore it`,
  ];
}
