/** Finds the header, the known columns and the members' rows of a spreadsheet. */
import { WattmeshError } from '../../../platform/util/errors.ts';
import { isCovered } from '../../tables/merged-cells.ts';
import { isMissing } from '../../tables/numbers.ts';
import { columnLetters, type Grid, type Row, TableError, textAt, wordsOf } from '../../tables/table.ts';
import { describeUnreadColumns, describeUnreadSheets, listUnreadColumns } from '../../tables/unread.ts';
import { findMemberColumn, MEMBER_COLUMNS, type MemberColumn, normaliseHeading } from './member-columns.ts';
import { fillMemberRows, joinHeaderRows } from './member-merges.ts';
import { MAX_LISTED_MEMBERS } from './schema.ts';

export type Column = MemberColumn & { readonly index: number };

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
  feedInMeter?: string[];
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
const ITALIAN_NAME = /nome|nominativo|socio/i;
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

function listColumns({ cells }: Row): Column[] {
  const known = cells.flatMap((cell, index) => {
    const column = findMemberColumn(cell);
    return column ? { ...column, index } : [];
  });

  const byKey = Map.groupBy(known, ({ key }) => key);
  const findPreferred = ({ key }: Column) =>
    byKey.get(key)!.find((own) => !own.isFallback) ?? byKey.get(key)![0];
  return known.filter(
    (column) =>
      (column.needs === undefined || byKey.has(column.needs)) &&
      (!column.isFallback || findPreferred(column) === column),
  );
}

type Heading = Pick<Table, 'header' | 'columns'>;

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
  if (found !== undefined && !isHelpRow(found, best!)) return found;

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

/** "Firma" is German for a company, and Italian for a signature. */
export const holdsSignatures = ({ index }: Column, { header, columns }: Heading): boolean =>
  /^firma\b/i.test(textAt(header, index)) &&
  columns.some((own) => /name$/i.test(own.key) && ITALIAN_NAME.test(textAt(header, own.index)));

/** A row with only a signature, or only the rest of merged cells, is no member by itself. */
export const isOptionalRow = (row: Row, heading: Heading): boolean =>
  listFilled(row, heading.columns).every(
    (column) => holdsSignatures(column, heading) || (isCovered(row, column.index) && !isName(column)),
  );

const repeatsHeader = (row: Row, header: Row): boolean => row.cells.join() === header.cells.join();

/** Whether a row has headings where a member's values belong, as a translation of the header has. */
function isHeadingRow(row: Row, columns: readonly Column[]): boolean {
  const filled = columns.filter(({ index }) => textAt(row, index) !== '');
  const headings = filled.filter(({ index }) => findMemberColumn(textAt(row, index)) !== undefined);
  const least = headings.some(isName) ? 2 : 3;
  return headings.length >= least && headings.length >= filled.length / 2;
}

function isMemberRow(row: Row, { header, columns }: Heading): boolean {
  const first = String(row.cells.find(Boolean));
  const filled = listFilled(row, columns);

  // "Total" and "Sum" are also names.
  const isPersonal = filled.some(({ key, index }) => PERSONAL[key]?.test(textAt(row, index)));
  const isTotal = TOTAL.test(wordsOf(first)) && !isPersonal;

  return filled.length > 0 && !isTotal && !repeatsHeader(row, header) && !HELP_MARK.test(first);
}

/** Either of two columns or rows could be the one that was meant, and each would give other invoices. */
function requireOneHeading(path: string, { header, columns }: Heading, below: readonly Row[]): void {
  for (const column of columns) {
    const first = columns.find(({ key }) => key === column.key)!;
    if (first === column || isList(column)) continue;

    throw invalid(
      path,
      header.line,
      nameColumn(header, column.index),
      `${nameColumn(header, first.index)} also gives "${column.title}"`,
      'remove one, or start its heading with # to ignore it',
    );
  }

  const second = below.find((row) => isMemberRow(row, { header, columns }) && isHeadingRow(row, columns));
  if (second !== undefined) {
    throw invalid(
      path,
      second.line,
      '',
      `it has headings, as row ${header.line} has`,
      'delete one of the two rows',
    );
  }
}

/** Whether two headings of a list name the same item in other words, as "Meter" and "POD" do, but not "Meter 2". */
function areRivals(header: Row, one: Column, other: Column): boolean {
  const split = ({ index }: Column) => {
    const [, words, digit] = /^(.*?)(\d?)$/s.exec(normaliseHeading(textAt(header, index)))!;
    return { words, position: digit || '1' };
  };
  const a = split(one);
  const b = split(other);
  return a.words !== b.words && a.position === b.position;
}

/** Such columns would be joined: a device's number would become a second meter, and a name would be printed twice. */
function requireOneValue({ path, header, columns, rows }: Table): void {
  const lists = columns.filter(isList);
  const rivals = lists.flatMap((column, i) =>
    lists
      .slice(0, i)
      .filter((first) => first.key === column.key && areRivals(header, first, column))
      .map((first) => ({ first, column })),
  );

  for (const row of rows) {
    const filled = listFilled(row, columns).filter(({ index }) => !isMissing(textAt(row, index)));
    const refuse = (column: Column, problem: string, remedy: string) =>
      invalid(path, row.line, nameColumn(header, column.index), problem, remedy);

    const both = rivals.find(({ first, column }) => filled.includes(first) && filled.includes(column));
    if (both !== undefined) {
      const { first, column } = both;
      throw refuse(
        column,
        `${nameColumn(header, first.index)} also gives "${column.title}"`,
        'start one heading with # to ignore it or, if both count, end the two with 1 and 2',
      );
    }

    const [name, first, last] = ['name', 'firstName', 'lastName'].map((key) =>
      filled.find((own) => own.key === key),
    );
    if (name && first && last) {
      throw refuse(
        name,
        `${nameColumn(header, first.index)} and ${nameColumn(header, last.index)} also give "Name"`,
        'start its heading with # to ignore it, or empty the cell',
      );
    }
  }
}

/** Throws TableError and CONFIG_INVALID. */
export function findTable(path: string, grid: Grid): Table {
  const all = numberRows(grid);
  const header = joinHeaderRows(all, findHeader(all).header);
  const columns = listColumns(header);
  const below = all.filter(({ line }) => line > header.line);
  requireOneHeading(path, { header, columns }, below);

  // A merged cell alone makes no row a member.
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

  const table = { path, header, columns, rows };
  requireOneValue(table);
  return table;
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
