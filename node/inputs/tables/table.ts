/** Types, limits and the error shared by the table reader. */

/** Trimmed text, or the value of a numeric workbook cell. Workbook dates are ISO 8601 text. */
export type Cell = string | number;

/** A whole number of a workbook whose format adds zeros or text. */
export interface ShownNumber {
  readonly value: number;
  readonly shown: string;
}

/** A block of merged cells. Lines count from 1 and columns from 0; the first cell holds the value. */
export interface MergedRange {
  readonly line: number;
  readonly lastLine: number;
  readonly column: number;
  readonly lastColumn: number;
}

export interface Row {
  /** Line of the file or row of the sheet, from 1; 0 if the source has neither. */
  readonly line: number;
  /** Without trailing empty cells. */
  readonly cells: readonly Cell[];
  /** In a CSV file, the number of fields including empty ones. */
  readonly fields?: number;
  /** The cells as they were written, if one has a line break. */
  readonly multiline?: readonly (Cell | undefined)[];
  /** By column, for a reader that knows which columns hold identifiers. */
  readonly shownNumbers?: readonly (ShownNumber | undefined)[];
  /** The columns of a workbook whose number has more than the two decimals that its format shows. */
  readonly roundedColumns?: readonly number[];
  /** By column, the range that a cell belongs to. Its cells share one object; see `fillMerged`. */
  readonly merged?: readonly (MergedRange | undefined)[] | undefined;
}

export interface Sheet {
  readonly name: string;
  readonly isVisible: boolean;
  readRows(): readonly Row[];
}

/** A sheet that the reader chose. */
interface ChosenSheet {
  readonly name: string;
  /** Whether its name decided. */
  readonly isDefault: boolean;
  /** The other sheets that hold data. They are opened on demand. */
  listUnread(): readonly Sheet[];
}

/** The non-empty rows of a CSV file or a sheet. */
export interface Grid {
  readonly rows: readonly Row[];
  /** Container, encoding and separator in words. */
  readonly description: string;
  readonly separator?: string;
  /** Set for a workbook, unless the user chose the sheet. */
  readonly sheets?: ChosenSheet;
}

export const MAX_ROWS = 1_048_576;
export const MAX_CELLS = 8_000_000;

/** A choice that the importer can offer when a file is ambiguous. */
export type TableOption =
  'timeZone' | 'timeFormat' | 'dateOrder' | 'decimalMark' | 'sheet' | 'column' | 'unit' | 'series';

/** A fault in a file's content. Each importer adds the path, its error code and its name for `option`. */
export class TableError extends Error {
  /** From 1; 0 for the file as a whole. */
  readonly line: number;
  readonly remedy: string;
  readonly option: TableOption | undefined;

  constructor(line: number, problem: string, remedy: string, option?: TableOption) {
    super(problem);
    this.line = line;
    this.remedy = remedy;
    this.option = option;
  }
}

/** The result of `read`, or the fault that it found in the file. */
export function attempt<T>(read: () => T): T | TableError {
  try {
    return read();
  } catch (error) {
    if (error instanceof TableError) return error;
    throw error;
  }
}

export const tooLarge = (limit: string, remedy = 'export a shorter period'): TableError =>
  new TableError(0, `the file is too large: its size is more than ${limit}`, remedy);

export function checkGridSize(rows: number, cells: number): void {
  if (rows > MAX_ROWS) throw tooLarge(`${MAX_ROWS} rows`);
  if (cells > MAX_CELLS) throw tooLarge(`${MAX_CELLS} cells`);
}

export function checkRowWidth(row: Row, header: Row): void {
  if (row.cells.length <= header.cells.length) return;
  const problem = `the row has ${row.cells.length} columns but the header has ${header.cells.length}`;
  throw new TableError(
    row.line,
    problem,
    'name every column, and put numbers that contain a comma in quotes',
  );
}

export const textAt = (row: Row, column: number): string => String(row.cells[column] ?? '');
export const listFilled = ({ cells }: Row): Cell[] => cells.filter((cell) => cell !== '');

export function mapCells<T extends Grid>(grid: T, change: (cell: Cell, column: number) => Cell): T {
  return { ...grid, rows: grid.rows.map((row) => ({ ...row, cells: row.cells.map(change) })) };
}

/** Longer text cannot be a name, date or number; truncating it bounds the cost of pattern matching. */
const MAX_CELL_LENGTH = 500;

/** Normalizes white space and removes control characters and Excel's text markers (`="..."`, a leading `'`). */
export function cleanText(text: string): string {
  if (/^[\w.,:+-]{0,40}$/.test(text)) return text;
  return text
    .trim()
    .slice(0, MAX_CELL_LENGTH)
    .replace(/\p{Cf}/gu, '')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .replace(/^="(.*)"$|^'(.*?)'?$/, '$1$2')
    .trim();
}

/** Null if every cell is empty. */
export function rowOf(line: number, raw: readonly (Cell | undefined)[]): Row | null {
  const cells = [...raw].map((cell = '') => (typeof cell === 'string' ? cleanText(cell) : cell));
  while (cells.at(-1) === '') cells.pop();
  if (cells.length === 0) return null;

  const isMultiline = raw.some((cell) => typeof cell === 'string' && cell.includes('\n'));
  return isMultiline ? { line, cells, multiline: raw } : { line, cells };
}

/** As a spreadsheet names a column: 0 is A, and 26 is AA. */
export const columnLetters = (index: number): string =>
  (index < 26 ? '' : columnLetters(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26));

/** Lower-case words without accents, for matching names: `SpotPrice_€/MWh` gives `spot price eur mwh`. */
export function wordsOf(name: string): string {
  return name
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .replace(/[kmg]wh|\b[kmg] wh\b/gi, (unit) => ` ${unit.replace(' ', '').toLowerCase()} `)
    .replace(/€|a‚¬/g, ' eur ')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, ' ')
    .trim();
}

const MAX_LISTED = 30;

/** Quoted names for a message. */
export function listOf(names: readonly string[]): string {
  const listed = names.slice(0, MAX_LISTED).map((name) => `"${name}"`);
  return [...listed, ...(names.length > MAX_LISTED ? ['...'] : [])].join(', ');
}
