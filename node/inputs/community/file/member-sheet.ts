/** Reads a spreadsheet of members into the entries of `members`, which the schema then checks. */
import { isDeepStrictEqual } from 'node:util';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { isCovered } from '../../tables/merged-cells.ts';
import { isMissing } from '../../tables/numbers.ts';
import { readGrid } from '../../tables/read.ts';
import { type Cell, cleanText, type Grid, type Row, TableError, textAt } from '../../tables/table.ts';
import { meterKey } from './billing-schema.ts';
import type { KeyPath } from './issues.ts';
import {
  CELL_READERS,
  cellError,
  findMemberColumn,
  MEMBER_COLUMNS,
  normaliseHeading,
} from './member-columns.ts';
import { createDateReader } from './member-dates.ts';
import { findNameLine, listUnusedMerges } from './member-merges.ts';
import { type JoinedRows, joinRows, type RowNotes } from './member-rows.ts';
import type { MemberSection } from './member-schema.ts';
import {
  findTable,
  holdsSignatures,
  invalid,
  isList,
  isOptionalRow,
  nameColumn,
  type ReadRow,
  type Table,
  type Values,
  warnOfUnread,
} from './member-table.ts';
import { listNewerCopies } from './newer-copy.ts';

interface SheetOptions {
  readonly timeZone: string;
  /** The error for a file that cannot be opened. */
  missing(cause: unknown): Error;
}

type PrintedDetails = Pick<MemberSection, 'address' | 'vatId'>;

/** What a spreadsheet says beyond the members' entries. */
export interface SheetNotes {
  /** In the order of the members: what earlier releases read. */
  readonly releasedDetails: readonly PrintedDetails[][];
  /** In the order of the members. */
  readonly rowNotes: readonly RowNotes[];
  readonly warnings: readonly string[];
}

interface MemberSheet extends SheetNotes {
  readonly members: readonly object[];
  /** A CONFIG_INVALID error that names the row and column of a member's key. */
  fail(member: number, keyPath: KeyPath, problem: string, remedy: string): WattmeshError;
}

type Warn = (warning: string) => void;

/** Not meters: their ids must match the downloads, which a sheet's label would not. */
const IDENTIFIER_KEYS = ['number', 'mandate.id', 'vatId', 'postCode', 'houseNumber'];

const TICK = /^(?:x|yes|no|ja|nein|oui|non|s[iì]|true|false|wahr|falsch|privat|private|[01jny✓✔])$/i;

const NAMELESS_REMEDY = "write the member's name, or delete the row if it is a total";

const joinWords = (...words: unknown[]) => words.filter(Boolean).join(' ') || undefined;

/** Member numbers fix the order, however the rows are sorted. Rows without one follow. */
function sortRows(rows: readonly JoinedRows[]): JoinedRows[] {
  const { compare } = new Intl.Collator('en', { numeric: true });
  const numbered = rows
    .filter(({ values }) => values.number !== undefined)
    .sort((a, b) => compare(a.values.number!, b.values.number!));

  return [...numbered, ...rows.filter(({ values }) => values.number === undefined)];
}

/** The column may hold signatures, or ticks that only say who is a company. */
function checkCompany(table: Table, company: string, warn: Warn): boolean {
  const { path, header, columns } = table;
  const column = columns.find(({ key }) => key === 'company')!;
  const isSignature = holdsSignatures(column, table);
  if (!isSignature && !TICK.test(company)) return true;

  const [what, remedy] = isSignature
    ? ['may hold signatures, and', 'rename it to "Company"']
    : [`"${company}"`, "write the company's name or nothing"];
  warn(
    `${path}, ${nameColumn(header, column.index)}: ${what} is not read; ${remedy}, or start the heading with # to ignore it`,
  );
  return false;
}

function joinNames(table: Table, { firstName, lastName, company, ...values }: Values, warn: Warn): Values {
  const contact = joinWords(firstName, values.name, lastName);
  const name = contact ?? company;
  const hasCompany = company !== undefined && (contact === undefined || checkCompany(table, company, warn));

  return { ...values, ...(name !== undefined && { name }), ...(hasCompany && { company }) };
}

function readRow(
  table: Table,
  row: Row,
  readDate: (cell: Cell, column: number) => string,
  warn: Warn,
): ReadRow {
  const { path, header, columns } = table;
  const values: Values = {};
  for (const column of columns) {
    const { key, kind, index } = column;
    const shown = IDENTIFIER_KEYS.includes(key) ? row.shownNumbers?.[index]?.shown : undefined;
    const cell = shown === undefined ? (row.cells[index] ?? '') : cleanText(shown);
    if (cell === '' || (!/name$/i.test(key) && isMissing(String(cell)) && !String(cell).startsWith('#')))
      continue;

    try {
      if (/^#(?:N\/?[AVD]|[A-Z/0]+[!?])$/.test(String(cell)))
        throw cellError(`its formula gives ${cell}`, 'enter the value');

      const lines = String(row.multiline?.[index] ?? cell)
        .split('\n')
        .map(cleanText);
      const value = kind === 'date' ? readDate(cell, index) : CELL_READERS[kind](cell, lines);
      values[key] = isList(column) ? [values[key] ?? [], value].flat() : value;
    } catch (error) {
      if (!(error instanceof TableError)) throw error;

      throw invalid(path, row.line, nameColumn(header, index), error.message, error.remedy);
    }
  }

  return {
    line: row.line,
    nameLine: findNameLine(row, columns),
    isOptional: isOptionalRow(row, table),
    values: joinNames(table, values, warn),
  };
}

/** Adds each row's feed-in meters to its others. An id that the list already has as a meter stays with that row alone. */
function addFeedInMeters(rows: readonly ReadRow[]): ReadRow[] {
  const listed = new Set(rows.flatMap(({ values }) => values.meter ?? []).map(meterKey));
  const isFurther = (id: string) => !listed.has(meterKey(id)) && !TICK.test(id) && !/^keine?r?$/i.test(id);

  return rows.map(({ values: { feedInMeter = [], ...values }, ...row }) => {
    const meter = [...(values.meter ?? []), ...feedInMeter.filter(isFurther)];
    return { ...row, values: meter.length > 0 ? { ...values, meter } : values };
  });
}

function buildMember({ houseNumber, postCode, town, other, name, company, ...keys }: Values): object {
  const [street, ...lines] = [keys.address ?? []].flat();
  if (houseNumber) keys.address = [joinWords(street, houseNumber), ...lines];
  if (postCode || town) keys.address = [keys.address ?? [], joinWords(postCode, town)].flat();

  const member: Record<string, unknown> = { ...other, name };
  if (company !== undefined && company !== name) member.company = company;

  for (const [path, value] of Object.entries(keys)) {
    const [key = '', inner] = path.split('.');
    const single = Array.isArray(value) && value.length === 1 && key !== 'meterDates' ? value[0] : value;
    member[key] = inner === undefined ? single : { ...(member[key] as object), [inner]: single };
  }
  return member;
}

const PRINTED_KEYS = ['address', 'houseNumber', 'postCode', 'town', 'vatId', 'other'];

/** Headings of printed keys whose cells are on no invoice of release 0.4.0. */
const UNPRINTED_HEADING =
  /rue|postale?$|^stra(?:ss|ß)e.|^(?:npa|cp)|ville|commune|localit|lieu|.ort$|ortschaft|tva|^(?:umsatzsteuer|mwst)/;

/**
 * The recipient as stored invoices may have it, so that a revision does not reissue them. No release up to 0.5.0
 * repeated merged cells, and 0.4.0 also ignored a number's format.
 */
function readReleasedDetails(table: Table, rows: readonly Row[], warn: Warn): PrintedDetails[] {
  const read = (row: Row, columns: Table['columns']) => {
    const own = columns.filter(({ key, index }) => PRINTED_KEYS.includes(key) && !isCovered(row, index));
    return readRow({ ...table, columns: own }, row, String, warn).values;
  };

  const { shownNumbers, ...first } = rows[0]!;
  const cells = first.cells.map((cell, index) => shownNumbers?.[index]?.value ?? cell);
  const oldest = table.columns.filter(
    ({ index }) => !UNPRINTED_HEADING.test(normaliseHeading(textAt(table.header, index))),
  );

  return [
    buildMember(read({ ...first, cells }, oldest)),
    buildMember(Object.assign({}, ...rows.map((row) => read(row, table.columns)))),
  ];
}

function placeKey({ header, columns }: Table, keyPath: KeyPath): string {
  const key = keyPath.filter((part) => typeof part === 'string').join('.');
  const column = columns.find((own) => own.key === key);
  if (column) return nameColumn(header, column.index);

  const absent = MEMBER_COLUMNS.find((own) => own.key === key);
  return absent ? `column "${absent.title}"` : key;
}

/** Throws CONFIG_INVALID, and `missing`. */
export function readMemberSheet(path: string, { missing, timeZone }: SheetOptions): MemberSheet {
  let grid: Grid;
  let table: Table;
  try {
    const isHeading = (cell: Cell) => findMemberColumn(cell) !== undefined;
    grid = readGrid(path, { missing, defaultSheet: 'Members', isHeading });
    table = findTable(path, grid);
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    throw invalid(path, error.line, '', error.message, error.remedy);
  }

  const warnings = new Set(warnOfUnread(table, grid));
  const warn: Warn = (warning) => void warnings.add(warning);
  const readDate = createDateReader(table, timeZone, warn);
  const read = table.rows.map((row) => readRow(table, row, readDate, warn));
  const rows = sortRows(joinRows(table, addFeedInMeters(read), warn));

  const byLine = new Map(table.rows.map((row) => [row.line, row]));
  const listRows = ({ lines }: JoinedRows) => lines.map((line) => byLine.get(line)!);
  for (const member of rows)
    for (const row of listRows(member))
      for (const warning of listUnusedMerges(row, table.columns, member.lines)) warn(`${path}: ${warning}`);

  return {
    members: rows.map(({ values }) => buildMember(values)),
    releasedDetails: rows.map((member) => readReleasedDetails(table, listRows(member), warn)),
    rowNotes: rows.map(({ notes }) => notes),
    warnings: [...warnings],
    fail: (member, keyPath, problem, remedy) => {
      const { lines, values } = rows[member]!;
      const isNameless = keyPath[0] === 'name' && values.name === undefined;
      return invalid(
        path,
        lines[0]!,
        placeKey(table, keyPath),
        problem,
        isNameless ? NAMELESS_REMEDY : remedy,
      );
    },
  };
}

/** Warns of a newer copy in another format, unless it has the same members. */
export function warnOfNewerCopy(path: string, members: readonly object[], timeZone: string): string[] {
  const isSame = (copy: string) => {
    try {
      const missing = () => invalid(copy, 0, '', 'cannot be opened', 'check its permissions');
      return isDeepStrictEqual(readMemberSheet(copy, { missing, timeZone }).members, members);
    } catch (error) {
      // A copy that cannot be read may hold edits too.
      if (error instanceof WattmeshError) return false;
      throw error;
    }
  };

  return listNewerCopies(path)
    .filter((copy) => !isSame(copy))
    .map(
      (copy) =>
        `${copy} is newer than ${path}, and is not read. If it has your latest changes, name it under "members" in the community file; otherwise remove it`,
    );
}
