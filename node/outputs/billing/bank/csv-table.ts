/** Finds the rows and columns of a bank's table: by the user's options, then by its headings, then by its values. */
import type { BankOptions } from '../../../inputs/community/file/bank-choices.ts';
import { BANK_ROLES } from '../../../inputs/community/file/bank-columns.ts';
import { findHeadingRow, listExamples } from '../../../inputs/tables/layout-name.ts';
import { isMissing, isNumeric } from '../../../inputs/tables/numbers.ts';
import { type Grid, listOf, type Row, TableError, textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { refuseWideRows } from '../list-rows.ts';
import { isBalanceRow } from './csv-balance-rows.ts';
import {
  findBookingDayColumn,
  findKnownLayout,
  isDate,
  nameByPositions,
  recogniseLayout,
} from './csv-headerless.ts';
import {
  type Columns,
  countColumns,
  findColumns,
  findHeader,
  HEADING_SETS,
  hasAmounts,
  hasEntries,
} from './csv-headings.ts';
import { findMergedHeader, resolveMergedRows } from './merged-rows.ts';

export interface BankTable {
  /** Entries with the same text here are compared word for word, so it must not change between releases. */
  readonly layout: string;
  readonly warning?: string | undefined;
  /** Its line is 0 if the file has none. */
  readonly header: Row;
  readonly columns: Columns;
  readonly above: readonly Row[];
  readonly below: readonly Row[];
}

/** In `Columns`: the role has no column. */
const NO_COLUMN = -1;
const MAX_COLUMNS = 100;
const POSITION = /^(?:column )?(\d{1,3})$/i;
/** Headings of numbers that are no entries, as `wordsOf` gives them. */
const NO_ENTRY = /saldo|balance|solde|kontostand|kurs\b|zinssatz|\b(?:rate|taux|tasso)\b/;
const NO_HEADER: Row = { line: 0, cells: [] };

export const listPositions = (rows: readonly Row[]): number[] =>
  Array.from({ length: Math.min(MAX_COLUMNS, countColumns(rows)) }, (_, column) => column);

/** Its heading if that is unique, or else its number. */
export function nameColumn(header: Row, column: number): string {
  const heading = header.line > 0 ? textAt(header, column) : '';
  return heading !== '' && locate(header, heading) === column ? heading : `column ${column + 1}`;
}

/** The column that an option names by its number, its heading or "none". Null if the row lacks that heading. */
function locate({ cells }: Row, name: string): number | null {
  if (name === 'none') return NO_COLUMN;
  const position = POSITION.exec(name)?.[1];
  if (position !== undefined) return Number(position) - 1;

  const plain = (text: string) => text.normalize().trim().toLowerCase();
  const column = cells.findIndex((cell) => plain(String(cell)) === plain(name));
  return column < 0 ? null : column;
}

/** The headings that the options name and the row lacks. */
function listUnknownHeadings(header: Row, options: BankOptions): string[] {
  const names = BANK_ROLES.flatMap((role) => options[`${role}Column`] ?? []);
  return names.filter((name) => locate(header, name) === null);
}

const choosesByHeading = (options: BankOptions): boolean =>
  listUnknownHeadings(NO_HEADER, options).length > 0;

/** The chosen columns, and for the other roles what is `found`. The row must have every chosen heading. */
function applyChoices(header: Row, found: Columns, options: BankOptions): Columns {
  const chosen = BANK_ROLES.flatMap((role) => {
    const name = options[`${role}Column`];
    return name === undefined ? [] : [[role, locate(header, name)!] as const];
  });

  // A chosen column loses its other role, and a chosen credit or debit column replaces the amount column.
  const taken = chosen.map(([, column]) => column);
  const isSplit = chosen.some(
    ([role, column]) => (role === 'credit' || role === 'debit') && column !== NO_COLUMN,
  );
  const rest = BANK_ROLES.map((role) => {
    const isReplaced = taken.includes(found[role]) || (role === 'amount' && isSplit);
    return [role, isReplaced ? NO_COLUMN : found[role]];
  });
  return Object.fromEntries([...rest, ...chosen]);
}

const listDated = (rows: readonly Row[]): Row[] =>
  rows.filter(({ cells }) => cells.some((cell) => isDate(String(cell))));

const countFilled = (rows: readonly Row[], ...columns: number[]): number =>
  rows.filter((row) => columns.some((column) => /[1-9]/.test(textAt(row, column)))).length;

/** Replaces a date or amount column that is empty where another one is filled. */
function preferFilled(header: Row, columns: Columns, below: readonly Row[]): Columns {
  const rows = listDated(below).filter((row) => !isBalanceRow(row));
  const cells = header.cells.map((cell, i) => ([columns.date, columns.amount].includes(i) ? '' : cell));
  let best = columns;

  for (const known of HEADING_SETS) {
    const { date, amount, credit, debit } = findColumns({ ...header, cells }, known);
    if (countFilled(rows, best.date) === 0 && countFilled(rows, date) > 0) best = { ...best, date };
    if (best.amount === NO_COLUMN) continue;

    const filled = countFilled(rows, best.amount);
    if (credit !== NO_COLUMN && debit !== NO_COLUMN && countFilled(rows, credit, debit) > filled)
      best = { ...best, amount: NO_COLUMN, credit, debit };
    else if (filled === 0 && countFilled(rows, amount) > 0) best = { ...best, amount };
  }
  return best;
}

/** Every row would be read as zero, although the amounts seem to stand elsewhere. */
export function checkFilled({ header, columns }: BankTable, rows: readonly Row[]): void {
  const { amount, credit, debit, balance } = columns;
  const used = amount === NO_COLUMN ? [credit, debit] : [amount];
  if (rows.some((row) => used.some((column) => !isMissing(textAt(row, column))))) return;

  const isAmount = (text: string) =>
    isNumeric(text) && /[.,]\d/.test(text) && /[1-9]/.test(text) && !isDate(text);
  const isNoEntry = (column: number) => column === balance || NO_ENTRY.test(wordsOf(textAt(header, column)));
  const others = listPositions(rows).filter(
    (column) => !isNoEntry(column) && rows.some((row) => isAmount(textAt(row, column))),
  );
  if (others.length === 0) return;

  const [empty, filled] = [used, others].map((some) =>
    listOf(some.map((column) => nameColumn(header, column))),
  );
  throw new TableError(
    header.line,
    `there are no amounts under ${empty}, but numbers under ${filled}`,
    'choose with --amount-column, or with --credit-column and --debit-column',
  );
}

function findWithHeader({ rows }: Grid, options: BankOptions): BankTable | null {
  // A heading that the user names can identify any row as the header; a column number cannot.
  const likely = findHeader(rows) ?? findHeadingRow(rows);
  const candidates = [
    findMergedHeader(rows) ?? [],
    likely ?? [],
    choosesByHeading(options) ? rows : [],
  ].flat();

  for (const header of candidates) {
    if (listUnknownHeadings(header, options).length > 0) continue;

    const columns = HEADING_SETS.map((known) =>
      applyChoices(header, findColumns(header, known), options),
    ).find(hasEntries);
    if (!columns) continue;

    const position = rows.findIndex(({ line }) => line === header.line);
    const layout = header.cells.map((cell) => wordsOf(String(cell))).join('|');
    const above = rows.slice(0, position);
    const below = rows.slice(position + 1);
    const chosen = applyChoices(header, preferFilled(header, columns, below), options);
    return { layout, header, columns: chosen, above, below };
  }
  return null;
}

function findWithoutHeader({ rows }: Grid, options: BankOptions): BankTable | null {
  if (choosesByHeading(options)) return null;
  const chosen = applyChoices(NO_HEADER, findColumns(NO_HEADER), options);

  // A known bank's layout still names the other columns if the user chose the same booking day.
  const known = findKnownLayout(rows);
  const isConfirmed = known !== undefined && findBookingDayColumn(known) === chosen.date;
  const byChoice = isConfirmed ? known : nameByPositions(chosen.date, chosen.amount);
  const layout = hasEntries(chosen) ? byChoice : recogniseLayout(rows);
  if (layout === null) return null;

  const header = { line: 0, cells: layout.headings };
  const columns = applyChoices(NO_HEADER, findColumns(header), options);
  if (!hasEntries(columns)) return null;
  return { layout: layout.name, warning: layout.warning, header, columns, above: [], below: rows };
}

/** Lists the columns with examples, and asks for everything that is missing at once. */
function askForColumns({ rows }: Grid, options: BankOptions): TableError {
  const header = findHeader(rows) ?? findHeadingRow(rows) ?? NO_HEADER;
  const below = rows.slice(rows.indexOf(header) + 1);
  const dated = listDated(below);
  const examples = dated.length > 0 ? dated : below;
  const listed = listPositions([header, ...below])
    .map((column) => `${column + 1} "${textAt(header, column)}": ${listExamples(examples, column)}`)
    .map((line) => line.replace(' "":', ':'))
    .join('\n  ');

  const unknown = listUnknownHeadings(header, options);
  if (unknown.length > 0) {
    const problem = `there is no column ${listOf(unknown)}. The columns are:\n  ${listed}`;
    return new TableError(header.line, problem, 'give one of these headings or numbers');
  }

  const found = applyChoices(header, findColumns(header, HEADING_SETS.at(-1)), options);
  const missing = [
    found.date === NO_COLUMN && ['date', '--date-column'],
    !hasAmounts(found) && ['amount', '--amount-column (or --credit-column and --debit-column)'],
  ].filter((need) => need !== false);
  return new TableError(
    header.line,
    `nothing shows which is the ${missing.map(([what]) => what).join(' and which the ')} column. The columns are:\n  ${listed}`,
    `give a heading or a number with ${missing.map(([, flags]) => flags).join(' and ')}, or download CAMT.053`,
  );
}

/** Throws TableError. */
export function findBankTable(grid: Grid, options: BankOptions): BankTable {
  const table = findWithHeader(grid, options) ?? findWithoutHeader(grid, options);
  if (table === null) throw askForColumns(grid, options);

  // Only Livebank's last column runs on by design.
  const runsOn = grid.separator !== ',' && wordsOf(String(table.header.cells.at(-1))) === 'umsatztext';
  if (!runsOn) refuseWideRows(table.below, table.header);

  const width = listPositions(grid.rows).length;
  const { date, amount, direction } = table.columns;
  const absent = [date, amount, direction].find((column) => column >= width);
  if (absent !== undefined)
    throw new TableError(0, `there is no column ${absent + 1}`, `give a number from 1 to ${width}`);

  return { ...table, below: resolveMergedRows(table.below, table.columns) };
}
