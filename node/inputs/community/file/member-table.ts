/** Finds the header, the known columns and the members' rows of a spreadsheet. */
import { WattmeshError } from '../../../platform/util/errors.ts';
import { isCovered } from '../../tables/merged-cells.ts';
import { columnLetters, type Grid, type Row, TableError, textAt, wordsOf } from '../../tables/table.ts';
import { describeUnreadColumns, describeUnreadSheets, listUnreadColumns } from '../../tables/unread.ts';
import { findMemberColumn, MEMBER_COLUMNS, type MemberColumn } from './member-columns.ts';
import { fillMemberRows, joinHeaderRows } from './member-merges.ts';
import { MAX_LISTED_MEMBERS } from './schema.ts';

export type Column = MemberColumn & {
  readonly index: number;
  /** Release 0.4.0 billed such a list without this column, so a fault in it only warns. */
  readonly isOptional: boolean;
};

export interface Table {
  readonly path: string;
  readonly header: Row;
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

/** By the key of their columns. */
export type Values = Record<string, unknown> & {
  number?: string;
  name?: string;
  company?: string;
  meter?: string[];
  joined?: string;
  left?: string;
  iban?: string;
  other?: { iban?: string };
};

export interface ReadRow {
  readonly line: number;
  /** Equal in rows that share a merged name. */
  readonly nameLine: number;
  readonly values: Values;
  /** Whether it can only add to another row's member. */
  readonly isOptional: boolean;
}

const MAX_TITLE_ROWS = 50;
/** A member can have a row for each meter. */
const MAX_ROWS = 3 * MAX_LISTED_MEMBERS;
const TOTAL = /^(?:(?:grand )?totale?|sum|summe|gesamt)$/;
/** What only a member's row holds, by column. A row of totals may have a count there. */
const PERSONAL: Readonly<Record<string, RegExp>> = { meter: /./, email: /@/, iban: /^[a-z]{2}\d\d/i };
/** EEGFaktura's template marks its help rows like this. */
const HELP_MARK = /^\[#+ .* #+\]$/;

const isName = ({ key }: MemberColumn): boolean => ['name', 'lastName', 'company'].includes(key);
export const isList = ({ kind }: MemberColumn): boolean => kind === 'ids' || kind === 'lines';

export function invalid(
  path: string,
  line: number,
  place: string,
  problem: string,
  remedy: string,
): WattmeshError {
  const message = `${[path, line > 0 && `row ${line}`, place].filter(Boolean).join(', ')}: ${problem}`;
  return new WattmeshError({ code: 'CONFIG_INVALID', message, remedy, details: { path, line } });
}

export const nameColumn = (header: Row, index: number): string =>
  `column ${columnLetters(index)} ("${textAt(header, index)}")`;

/** The sheet's own heading for a key, or else the one to add. */
export function quoteHeading({ header, columns }: Table, key: string): string {
  const column = columns.find((own) => own.key === key);
  return `"${column ? textAt(header, column.index) : MEMBER_COLUMNS.find((own) => own.key === key)!.title}"`;
}

/** Numbers rows as a spreadsheet shows them: a CSV cell with line breaks takes several lines, but one row. */
function numberRows({ rows, separator }: Grid): readonly Row[] {
  if (separator === undefined) return rows;

  let breaks = 0;
  return rows.map((row) => {
    breaks += (row.multiline ?? []).join('').split('\n').length - 1;
    return { ...row, line: row.line - breaks };
  });
}

/** A heading added after 0.4.0 yields to one that 0.4.0 knew, and changes no name that it read. */
function listColumns({ cells }: Row): Column[] {
  const known = cells.flatMap((cell, index) => {
    const column = findMemberColumn(cell);
    return column ? { ...column, index } : [];
  });
  const released = known.filter(({ isAdded }) => !isAdded);
  const wasRead = released.some(isName);

  const releasedKeys = new Set(released.map(({ key }) => key));
  const firstByKey = new Map(known.toReversed().map((column) => [column.key, column]));
  const yields = (column: MemberColumn) =>
    releasedKeys.has(column.key) ||
    (wasRead && /name$/i.test(column.key)) ||
    (!isList(column) && firstByKey.get(column.key) !== column);

  return known
    .filter((column) => !column.isAdded || !yields(column))
    .map((column) => ({ ...column, isOptional: wasRead && column.isAdded === true }));
}

type Heading = Pick<Table, 'header' | 'columns'>;

const countReleased = ({ columns }: Heading): number => columns.filter(({ isAdded }) => !isAdded).length;

/** Of headings in two languages, release 0.4.0 took the lower row if it did not know those of the upper one. */
function preferReleased(found: Heading, candidates: readonly Heading[]): Heading {
  const { index } = found.columns.find(isName)!;
  const translation = candidates.find(
    (other) =>
      other.header.line > found.header.line &&
      countReleased(other) > Math.max(1, countReleased(found)) &&
      other.columns.some((column) => isName(column) && !column.isAdded && column.index === index),
  );
  return translation ?? found;
}

/** Whether `found` is a help row, below which the real headings would become a member. */
function isHelpRow(found: Heading, { header, columns }: Heading): boolean {
  return (
    header.line > found.header.line &&
    new Set(columns.map(({ key }) => key)).size > Math.max(found.columns.length, 1) &&
    found.columns.some((column) => isName(column) && textAt(header, column.index) !== '')
  );
}

/** The row with the most known headings. Titles and help rows above it have fewer. */
function findHeader(all: readonly Row[]): Heading {
  const candidates = all
    .slice(0, MAX_TITLE_ROWS)
    .map((header) => ({ header, columns: listColumns(header) }))
    .sort((a, b) => b.columns.length - a.columns.length);

  const best = candidates[0];
  const found = candidates.find(({ columns }) => columns.some(isName));
  if (found !== undefined && !isHelpRow(found, best!)) return preferReleased(found, candidates);

  const line = best !== undefined && best.columns.length > 1 ? best.header.line : 0;
  throw new TableError(
    line,
    'no column has the heading "Name"',
    line > 0
      ? "write it above the members' names in this row"
      : 'add a row of headings, such as Name, Meters, Address, IBAN',
  );
}

const listFilled = (row: Row, columns: readonly Column[]): Column[] =>
  columns.filter(({ key, index }) => key !== 'number' && wordsOf(textAt(row, index)) !== '');

/** Release 0.4.0 skipped such a row, which may hold the main meter or a signature. It is no member by itself. */
export const isOptionalRow = (row: Row, columns: readonly Column[]): boolean =>
  listFilled(row, columns).every(
    (column) => column.isOptional || (isCovered(row, column.index) && !isName(column)),
  );

function isMemberRow(row: Row, { header, columns }: Heading): boolean {
  const first = String(row.cells.find(Boolean));
  const filled = listFilled(row, columns);

  // "Total" and "Sum" are also names.
  const isPersonal = filled.some(({ key, index }) => PERSONAL[key]?.test(textAt(row, index)));
  const isTotal = TOTAL.test(wordsOf(first)) && !isPersonal;

  // The header may be repeated, also in another language.
  const isHeader =
    row.cells.join() === header.cells.join() ||
    filled.filter(({ key, index }) => findMemberColumn(textAt(row, index))?.key === key).length >
      Math.max(2, filled.length / 2);

  const isFilled = filled.some(({ isOptional, key }) => !isOptional || key === 'company' || key === 'meter');
  return isFilled && !isTotal && !isHeader && !HELP_MARK.test(first);
}

/** Throws TableError and CONFIG_INVALID. */
export function findTable(path: string, grid: Grid): Table {
  const all = numberRows(grid);
  const header = joinHeaderRows(all, findHeader(all).header);
  const columns = listColumns(header);

  const twice = columns.find(
    (column) => !isList(column) && columns.find(({ key }) => key === column.key) !== column,
  );
  if (twice)
    throw invalid(
      path,
      header.line,
      nameColumn(header, twice.index),
      `an earlier column also gives "${twice.title}"`,
      'remove one, or start its heading with # to ignore it',
    );

  // A merged cell alone makes no row a member.
  const below = all.filter(({ line }) => line > header.line);
  const rows = fillMemberRows(below, columns).filter((_, i) => isMemberRow(below[i]!, { header, columns }));
  if (rows.length === 0 || rows.length > MAX_ROWS)
    throw new TableError(
      0,
      `it lists ${rows.length} members`,
      `give 1 to ${MAX_LISTED_MEMBERS} rows below the headings`,
    );

  const wide = rows.find(({ cells }) => cells.length > (header.fields ?? Number.POSITIVE_INFINITY));
  if (wide)
    throw new TableError(
      wide.line,
      'the row has more cells than the header',
      'quote cells that contain the separator',
    );

  return { path, header, columns, rows };
}

/** A misspelt heading would otherwise lose its dates or balances silently, and a second sheet its members. */
export function warnOfUnread({ path, header, columns, rows }: Table, grid: Grid): string[] {
  const unread = listUnreadColumns(header.cells, rows, (column) =>
    columns.some(({ index }) => index === column),
  );

  return [
    ...describeUnreadSheets(grid, 'if a sheet lists members, move its rows to the one that is read'),
    ...describeUnreadColumns(unread, 'give a column a heading of docs/guides/community-file.md'),
  ].map((text) => `${path}: ${text}`);
}
