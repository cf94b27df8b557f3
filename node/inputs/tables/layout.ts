/** Separates the title, header, data and footer rows of a time series. */
import { isTimeZone } from '../../platform/time/time-zone.ts';
import { fillMerged, isCovered } from './merged-cells.ts';
import { isNumeric, parseNumber } from './numbers.ts';
import { cleanText, type Grid, type Row, TableError, textAt, tooLarge, wordsOf } from './table.ts';
import { isDated } from './timestamps.ts';

/** A grid whose `rows` are data only; there is at least one. */
export interface Table extends Grid {
  /** The text of each row above the header. */
  readonly titles: readonly string[];
  /** One per column, '' if it has none. A row of units is joined to the names above it. */
  readonly names: readonly string[];
  /** By column, whether the user has marked its heading to be ignored. */
  readonly marked: readonly boolean[];
  /** The row directly above the header, which may label groups of columns. */
  readonly rowAbove: Row | undefined;
  /** 0 without a header. */
  readonly headerLine: number;
  /** A column with a date in every row. */
  readonly dateColumn: number;
  /** Lines of comments, totals and footers below the header. */
  readonly skippedLines: readonly number[];
}

const SAMPLE_ROWS = 200;
const MAX_COLUMNS = 1000;
const DATE_LIKE = /^\d+[-/.]\w|^\d{4}/;
const SUMMARY =
  /^(?:grand |sub)?(?:total\w*|totaal|sum|summe|somma|gesamt\w*|average|avg|mean|medi[ao]|moyenne|mittel\w*|durchschnitt|min|max|m(?:in|ax|ass)im\w+|base\w*|(?:off )?peak\w*)\b/;
const TEXT_COLUMN = /note|comment|remark|status|source|zone|currency|unit/i;
const TIME_UNIT = /^(?:|[[(].*[\])]|units?|einheit|utc|ces?t|(?:yyyy|dd|mm)\W.*)$/i;
const TIME_HEADING = /^(?:date|datum|data|fecha|time|zeit|tijd|start|end|from|von)/i;
const VALUE_UNIT = /^(?:\S{1,4} ?\/ ?)?[km]?w[hp]?$|^(?:€|eur|[[(].*[\])])$/i;

/** Whether the user has marked a column or sheet to be ignored. */
export const isMarked = (name: string): boolean => name.startsWith('#');

const filled = (row: Row) => row.cells.filter((cell) => cell !== '');
const isComment = (row: Row): boolean => /^(?:#(?![#A-Z/]+!?$)|\/\/|[-=]{3})/.test(textAt(row, 0));

/** The words that label a row as a total, an average or the like: its first text, or the one in place of its date. */
export function findSummaryLabel(row: Row, dateColumn: number): string | undefined {
  const first = wordsOf(String(filled(row)[0]));
  if (SUMMARY.test(first)) return first;

  // Further right, only a bare label beside a number counts: a title may hold a name that begins with "Max".
  const words = wordsOf(textAt(row, dateColumn));
  return SUMMARY.exec(words)?.[0] === words && hasValue(row, dateColumn) ? words : undefined;
}

export const isSummaryRow = (row: Row, dateColumn = 0): boolean =>
  findSummaryLabel(row, dateColumn) !== undefined;

const hasValue = (row: Row, dateColumn: number): boolean =>
  row.cells.some((cell, i) => i !== dateColumn && isNumeric(cell));

const notADate = (row: Row, column: number): TableError =>
  new TableError(
    row.line,
    `"${textAt(row, column)}" is not a date`,
    'correct or remove the row, or give the format of the times, such as "DD.MM.YYYY HH:mm",',
    'timeFormat',
  );

const missingDate = (row: Row): TableError =>
  new TableError(row.line, '"" is not a date', 'write the date in every row, or remove this row');

/** The column with the most dates, or -1. */
export function findDateColumn(rows: readonly Row[]): number {
  const counts = new Array<number>(MAX_COLUMNS).fill(0);
  for (const { cells } of rows.slice(0, SAMPLE_ROWS)) {
    for (const [i, cell] of cells.slice(0, MAX_COLUMNS).entries()) if (isDated(cell)) counts[i]!++;
  }
  return counts.indexOf(Math.max(1, ...counts));
}

export function hasDatedRows({ rows }: Pick<Grid, 'rows'>): boolean {
  const column = findDateColumn(rows);
  return rows.some((row) => isDated(row.cells[column]) && hasValue(row, column));
}

/** Whether a row has units below names, and cannot be the header itself: a unit repeats, or its time is only a zone. */
function holdsOnlyUnits(row: Row, names: Row, timeLabel: string): boolean {
  const columns = [...row.cells.keys()].filter((column) => VALUE_UNIT.test(textAt(row, column)));
  const areNamed = columns.length > 0 && columns.every((column) => /\p{L}/u.test(textAt(names, column)));
  const repeats = new Set(columns.map((column) => row.cells[column])).size < columns.length;
  const isZone =
    /^(?:UTC|GMT|CES?T)\b|^[+-]\d\d:/.test(timeLabel) ||
    (/^\w+\/\w/.test(timeLabel) && isTimeZone(timeLabel.split(' ')[0]!));
  return areNamed && names.cells.length >= row.cells.length && (repeats || isZone);
}

/** Whether the upper row divides the lower one's columns into groups. One merged cell above all of them is a title. */
function groupsColumns(upper: Row, lower: Row, dateColumn: number): boolean {
  const named = [...lower.cells.keys()].filter(
    (column) => column > dateColumn && textAt(lower, column) !== '',
  );
  const groups = named.map((column) => upper.merged?.[column]?.column ?? column);
  const hasOneTimeLabel = [upper, lower].some((row) => textAt(row, dateColumn) === '');

  return (
    hasOneTimeLabel &&
    upper.line === lower.line - 1 &&
    named.some((column) => isCovered(upper, column)) &&
    new Set(groups.filter((column) => column > dateColumn && /[^:]$/.test(textAt(upper, column)))).size > 1
  );
}

/** A heading that is merged across columns applies to each that the header's other row names. */
function joinHeadings(header: readonly Row[], column: number, dateColumn: number): string {
  if (header.every((row) => textAt(row, column) === '')) return '';

  const texts = header.map((row) => {
    const first = row.merged?.[column]?.column ?? column;
    return textAt(row, first > dateColumn ? first : column).replace(/^-$/, '');
  });
  return texts.join(' ').trim();
}

/** A row that starts with # is a comment, unless no other row could name the data's columns. */
function findMarkedHeader(above: readonly Row[], data: readonly Row[], dateColumn: number): Row | undefined {
  const width = Math.max(...data.map(({ cells }) => cells.length));

  const couldBeHeader = (row: Row): boolean => {
    const label = textAt(row, dateColumn);
    // Rows of units or groups accompany a header, and a header may lack the last columns' names.
    if (dateColumn > 0 && TIME_UNIT.test(label)) return false;
    return (
      row.cells.length >= width ||
      (row.cells.length > 1 && TIME_HEADING.test(label) && !/\d/.test(row.cells.join()))
    );
  };
  if (above.some((row) => !isComment(row) && couldBeHeader(row))) return undefined;

  return above.findLast((row) => isMarked(textAt(row, 0)) && row.cells.length >= width);
}

/** Selects the header among the rows above the data: none, the names, or the names and their units. */
function headerRows(above: readonly Row[], dateColumn: number, markedHeader: Row | undefined): Row[] {
  const wide = above.filter((row) => row.cells.length > 1);
  const uncommented = wide.filter((row) => !isComment(row) || row.cells[0] === '#' || row === markedHeader);
  const [last, before] = (uncommented.length > 0 ? uncommented : wide).toReversed();
  if (last === undefined) return [];
  const label = textAt(last, dateColumn);
  // A first row with a broken date must not be mistaken for the header. pandas names a lone column `0`.
  const hasData =
    hasValue(last, dateColumn) &&
    (DATE_LIKE.test(label) ||
      (before !== undefined &&
        filled(last).join() !== '0' &&
        last.cells.every((cell, i) => i === dateColumn || isNumeric(cell))));
  if (hasData) throw notADate(last, dateColumn);
  if (before === undefined) return [last];
  const isRemark = /\d:\d\d/.test(textAt(before, dateColumn));
  const hasUnits = (label === '' && !isRemark) || last.cells.some((cell) => VALUE_UNIT.test(String(cell)));
  const isUnitRow = TIME_UNIT.test(label) && hasUnits && before.cells.length >= last.cells.length;
  if (isUnitRow || holdsOnlyUnits(last, before, label) || groupsColumns(before, last, dateColumn))
    return [before, last];

  return fillMerged([before, last], () => true).slice(1);
}

/** By column, whether a heading is marked. Several such as "#1" and "#2" are only numbered. */
function findMarks(header: readonly Row[], names: readonly string[]): boolean[] {
  const texts = names.map((name, i) => [name, ...header.map((row) => textAt(row, i))]);
  const isNumber = (text: string) => /^#\d{1,3}(?: |$)/.test(text);
  const areNumbered = texts.filter((own) => own.some(isNumber)).length > 1;

  return texts.map((own) => own.some((text) => isMarked(text) && !(areNumbered && isNumber(text))));
}

/** Refuses surplus cells that may have moved a value to another column. A trailing remark is harmless. */
function checkWidth(row: Row, header: Row, dateColumn: number, separator: string | undefined): void {
  const width = header.cells.length;
  // A trailing separator is harmless unless it shows that digits have moved into a column meant for text.
  const isShifted =
    (row.fields ?? 0) > (header.fields ?? 0) && TEXT_COLUMN.test(textAt(header, row.cells.length - 1));
  if ((row.cells.length <= width && !isShifted) || separator === undefined) return;
  const isSplit =
    separator === ',' && /,[-+−]?\d+(?:\.\d{3})?,(?:\d+|\d{3}\.\d+)(?: ?€)?,/.test(`,${row.cells.join()},`);
  if (!isSplit && (dateColumn === 0 || !row.cells.slice(width).some(isNumeric))) return;
  throw new TableError(
    row.line,
    `the row has ${row.fields} columns but the header has ${width}`,
    isSplit
      ? 'put numbers that contain a comma in quotes, or separate columns with semicolons'
      : 'name every column in the header',
  );
}

/** Whether a row without any label holds, in some column, the sum of the rows above it. */
function isUnlabelledTotal(row: Row, rows: readonly Row[], dateColumn: number): boolean {
  if (textAt(row, dateColumn) !== '' || rows.length < 2) return false;
  return row.cells.some((cell, column) =>
    (['point', 'comma'] as const).some((mark) => {
      const total = parseNumber(cell, mark);
      if (!total) return false;
      const sum = rows.reduce((sofar, { cells }) => sofar + (parseNumber(cells[column], mark) || 0), 0);
      return Math.abs(sum / total - 1) < 0.001;
    }),
  );
}

/** Throws TableError if there is no data, or a row has values without a date or does not fit the header. */
export function findTable(grid: Grid): Table {
  const dateColumn = findDateColumn(grid.rows);
  if (dateColumn < 0) {
    const row = grid.rows.find((candidate) => hasValue(candidate, 0)) ?? grid.rows[1];
    if (row !== undefined) throw notADate(row, 0);
    throw new TableError(0, 'no rows with a date follow the header', 'export a period that has data');
  }
  const dated = grid.rows.map((row) => isDated(row.cells[dateColumn]));
  let first = grid.rows.findIndex((row, i) => dated[i] && hasValue(row, dateColumn));
  if (first < 0) first = dated.lastIndexOf(true);
  while (dated[first - 1]) first--;
  const above = grid.rows.slice(0, first);
  const sample = grid.rows.slice(first, first + SAMPLE_ROWS).filter((_, i) => dated[first + i]);
  const markedHeader = findMarkedHeader(above, sample, dateColumn);
  const header = headerRows(above, dateColumn, markedHeader);
  const headerWidth = header[0] && Math.max(...header.map(({ cells }) => cells.length));
  const repeated = new Set(above.map(({ cells }) => cells.join()));
  const last = dated.lastIndexOf(true);
  const rows: Row[] = [];
  const skippedLines: number[] = [];
  for (let i = first; i < grid.rows.length; i++) {
    const row = grid.rows[i]!;
    if (dated[i]) {
      if (header[0] !== undefined) checkWidth(row, header[0], dateColumn, grid.separator);
      rows.push(row);
    } else if (!repeated.has(row.cells.join())) {
      // A different header between data rows may change the unit or the columns, so it is not a remark.
      const isRemark =
        !DATE_LIKE.test(textAt(row, dateColumn)) &&
        !hasValue(row, dateColumn) &&
        (i > last || filled(row).length === 1);
      const isTotal = () =>
        isSummaryRow(row, dateColumn) || (i === last + 1 && isUnlabelledTotal(row, rows, dateColumn));
      if (!isRemark && !isComment(row) && !isTotal())
        throw textAt(row, dateColumn) === '' ? missingDate(row) : notADate(row, dateColumn);
      skippedLines.push(row.line);
    }
  }
  const width = headerWidth ?? rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  if (width > MAX_COLUMNS) throw tooLarge(`${MAX_COLUMNS} columns`, 'export fewer columns');

  const names = Array.from({ length: Math.max(width, dateColumn + 1) }, (_, i) =>
    joinHeadings(header, i, dateColumn),
  );
  return {
    ...grid,
    rows,
    titles: above
      .filter((row) => !header.some(({ line }) => line === row.line))
      .map((row) => cleanText(filled(row).join(' '))),
    names,
    marked: findMarks(header, names),
    rowAbove: header[0] && above.findLast(({ line }) => line < header[0]!.line),
    headerLine: header[0]?.line ?? 0,
    dateColumn,
    skippedLines,
  };
}

/** The first column whose name, as `wordsOf` gives it, matches; -1 if none does. */
export const findColumn = ({ names }: Table, pattern: RegExp): number =>
  names.findIndex((name) => pattern.test(wordsOf(name)));

/** The distinct non-empty texts of a column. */
export const valuesOf = ({ rows }: Grid, column: number): string[] =>
  [...new Set(rows.map((row) => textAt(row, column)))].filter(Boolean);
