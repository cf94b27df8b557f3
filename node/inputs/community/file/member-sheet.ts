/** Reads a spreadsheet with a row per member into the entries of `members`, which the schema then checks. */
import { WattmeshError } from '../../../platform/util/errors.ts';
import { isMissing } from '../../tables/numbers.ts';
import { readGrid } from '../../tables/read.ts';
import {
  type Cell,
  cleanText,
  columnLetters,
  type Grid,
  listOf,
  type Row,
  TableError,
  textAt,
  wordsOf,
} from '../../tables/table.ts';
import { DATE_ORDERS, type DateOrder, parseTimeCell } from '../../tables/timestamps.ts';
import type { KeyPath } from './issues.ts';
import { CELL_READERS, findMemberColumn, MEMBER_COLUMNS, type MemberColumn } from './member-columns.ts';
import { MAX_LISTED_MEMBERS } from './schema.ts';

interface MemberSheet {
  readonly members: readonly object[];
  readonly warnings: readonly string[];
  /** A CONFIG_INVALID error that names the row and column of a member's key. */
  fail(member: number, keyPath: KeyPath, problem: string, remedy: string): WattmeshError;
}

type Column = MemberColumn & { readonly index: number };

interface Table {
  readonly path: string;
  readonly header: Row;
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

const MAX_TITLE_ROWS = 50;
const REMARKS = /^#|^(?:not[ei]|comment|remark|[abe]+n?merkung|(?:tele)?phone|tel|mobil)/i;
const TOTAL = /^(?:(?:grand )?totale?|sum|summe|gesamt)$/;

const isName = ({ key }: Column): boolean => key === 'name' || key === 'lastName';
const isList = ({ kind }: Column): boolean => kind === 'ids' || kind === 'lines';

function invalid(path: string, line: number, place: string, problem: string, remedy: string): WattmeshError {
  const message = `${[path, line > 0 && `row ${line}`, place].filter(Boolean).join(', ')}: ${problem}`;
  return new WattmeshError({ code: 'CONFIG_INVALID', message, remedy, details: { path, line } });
}

const nameColumn = (header: Row, index: number): string =>
  `column ${columnLetters(index)} ("${textAt(header, index)}")`;

/** Numbers rows as a spreadsheet shows them: a CSV cell with line breaks takes several lines, but one row. */
function numberRows({ rows, separator }: Grid): readonly Row[] {
  if (separator === undefined) return rows;

  let breaks = 0;
  return rows.map((row) => {
    breaks += (row.multiline ?? []).join('').split('\n').length - 1;
    return { ...row, line: row.line - breaks };
  });
}

function findTable(path: string, grid: Grid): Table {
  const all = numberRows(grid);
  const candidates = all.slice(0, MAX_TITLE_ROWS).map((header) => ({
    header,
    columns: header.cells.flatMap((cell, index) => {
      const column = findMemberColumn(cell);
      return column ? { ...column, index } : [];
    }),
  }));
  const [found] = candidates
    .filter(({ columns }) => columns.some(isName))
    .sort((a, b) => b.columns.length - a.columns.length);
  if (found === undefined)
    throw new TableError(
      0,
      'no column has the heading "Name"',
      'add a row of headings, such as Name, Meters, Address, IBAN',
    );

  const { header, columns } = found;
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

  // "Total" with a meter is a member.
  const isTotal = (row: Row) =>
    TOTAL.test(wordsOf(String(row.cells.find(Boolean)))) &&
    !columns.some(({ key, index }) => key === 'meter' && row.cells[index]);
  const isFilled = (row: Row) =>
    columns.some(({ key, index }) => key !== 'number' && wordsOf(textAt(row, index)) !== '');
  const rows = all
    .slice(all.indexOf(header) + 1)
    .filter((row) => isFilled(row) && !isTotal(row) && row.cells.join() !== header.cells.join());
  if (rows.length === 0 || rows.length > MAX_LISTED_MEMBERS)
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

/** Member numbers fix the order, however the rows are sorted. Rows without one follow. */
function sortRows({ path, header, columns, rows }: Table): readonly Row[] {
  const index = columns.find(({ key }) => key === 'number')?.index ?? -1;
  const { compare } = new Intl.Collator('en', { numeric: true });
  const numbered = rows
    .filter((row) => textAt(row, index) !== '')
    .sort((a, b) => compare(textAt(a, index), textAt(b, index)));

  const twice = numbered.find((row, i) => i > 0 && textAt(row, index) === textAt(numbered[i - 1]!, index));
  if (twice)
    throw invalid(
      path,
      twice.line,
      nameColumn(header, index),
      'another member has this number',
      'give a new member the next unused one',
    );

  return [...numbered, ...rows.filter((row) => textAt(row, index) === '')];
}

/** The order that a heading states, or else those in which all dates exist. Unlike readings, they form no sequence. */
function listDateOrders({ header, columns, rows }: Table): DateOrder[] {
  const dated = columns.filter(({ kind }) => kind === 'date');
  const headings = dated.map(({ index }) => textAt(header, index)).join();
  if (/(?:dd|tt|gg)\Wmm/i.test(headings)) return ['dmy'];
  if (/mm\Wdd\Wyy/i.test(headings)) return ['mdy'];

  const dates = rows
    .flatMap(({ cells }) => dated.flatMap(({ index }) => parseTimeCell(cells[index])?.start.date ?? []))
    .filter((date) => Object.values(date).some(Number.isFinite));
  const possible = DATE_ORDERS.filter((order) => dates.every((date) => Number.isFinite(date[order])));
  return possible.length > 0 ? possible : [...DATE_ORDERS];
}

function readDate(cell: Cell, orders: readonly DateOrder[]): string {
  const date = parseTimeCell(cell)?.start.date;
  const own: readonly DateOrder[] =
    /^\d\d?\./.test(String(cell)) && orders.includes('dmy') ? ['dmy'] : orders;
  const [day, other] = new Set(
    own.flatMap((order) => (date?.[order] ? new Date(date[order]).toISOString().slice(0, 10) : [])),
  );

  if (day === undefined) throw new TableError(0, `"${cell}" is not a date`, 'write it like 2027-03-15');
  if (other === undefined) return day;
  throw new TableError(
    0,
    `"${cell}" can mean ${day} or ${other}`,
    'write it in that form, or add (DD/MM/YYYY) or (MM/DD/YYYY) to the heading',
  );
}

/** The row's values by key. */
function readCells(
  { path, header, columns }: Table,
  row: Row,
  orders: readonly DateOrder[],
): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  for (const column of columns) {
    const { key, kind, index } = column;
    const cell = row.cells[index] ?? '';
    if (cell === '' || (!/name$/i.test(key) && isMissing(String(cell)) && !String(cell).startsWith('#')))
      continue;

    try {
      if (/^#(?:N\/?[AVD]|[A-Z/0]+[!?])$/.test(String(cell)))
        throw new TableError(0, `its formula gives ${cell}`, 'enter the value');

      const lines = String(row.multiline?.[index] ?? cell)
        .split('\n')
        .map(cleanText);
      const value = kind === 'date' ? readDate(cell, orders) : CELL_READERS[kind](cell, lines);
      values[key] = isList(column) ? [values[key] ?? [], value].flat() : value;
    } catch (error) {
      if (!(error instanceof TableError)) throw error;
      throw invalid(path, row.line, nameColumn(header, index), error.message, error.remedy);
    }
  }
  return values;
}

function buildMember(values: Record<string, unknown>): object {
  const { number: _, firstName, lastName, houseNumber, postCode, town, other, ...keys } = values;
  const joinWords = (...words: unknown[]) => words.filter(Boolean).join(' ') || undefined;
  keys.name = joinWords(firstName, keys.name, lastName);

  const [street, ...lines] = [keys.address ?? []].flat();
  if (houseNumber) keys.address = [joinWords(street, houseNumber), ...lines];
  if (postCode || town) keys.address = [keys.address ?? [], joinWords(postCode, town)].flat();

  const member: Record<string, unknown> = { ...(other as object) };
  for (const [path, value] of Object.entries(keys)) {
    const [key = '', inner] = path.split('.');
    const single = Array.isArray(value) && value.length === 1 ? value[0] : value;
    member[key] = inner === undefined ? single : { ...(member[key] as object), [inner]: single };
  }
  return member;
}

/** A misspelt heading would otherwise lose its dates or balances silently. */
function warnOfUnread({ path, header, columns, rows }: Table): string[] {
  const filled = new Set(
    rows.flatMap(({ cells }) => [...cells.keys()].filter((index) => cells[index] !== '')),
  );
  const unread = [...filled]
    .filter(
      (index) => !columns.some((column) => column.index === index) && !REMARKS.test(textAt(header, index)),
    )
    .map((index) => textAt(header, index) || `column ${columnLetters(index)}`);

  return unread.length === 0
    ? []
    : [
        `${path}: not read: ${listOf(unread)}; use a heading of docs/guides/community-file.md, or start it with # to ignore it`,
      ];
}

function placeKey({ header, columns }: Table, keyPath: KeyPath): string {
  const key = keyPath.filter((part) => typeof part === 'string').join('.');
  const column = columns.find((own) => own.key === key);
  if (column) return nameColumn(header, column.index);

  const absent = MEMBER_COLUMNS.find((own) => own.key === key);
  return absent ? `column "${absent.title}"` : key;
}

/** Throws CONFIG_INVALID, and `missing` if the file cannot be opened. */
export function readMemberSheet(path: string, missing: (cause: unknown) => Error): MemberSheet {
  let table: Table;
  try {
    table = findTable(
      path,
      readGrid(path, {
        missing,
        defaultSheet: 'Members',
        isHeading: (cell) => findMemberColumn(cell) !== undefined,
      }),
    );
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    throw invalid(path, error.line, '', error.message, error.remedy);
  }

  const [rows, orders] = [sortRows(table), listDateOrders(table)];
  return {
    members: rows.map((row) => buildMember(readCells(table, row, orders))),
    warnings: warnOfUnread(table),
    fail: (member, keyPath, ...text) => invalid(path, rows[member]!.line, placeKey(table, keyPath), ...text),
  };
}
