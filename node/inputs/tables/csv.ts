/** Splits delimited text into cells, detecting the separator. */
import { CsvError, parse } from 'csv-parse/sync';
import { checkGridSize, cleanText, type Grid, type Row, rowOf, TableError } from './table.ts';
import { isDated } from './timestamps.ts';

/** In order of preference: commas also occur inside numbers and dates. */
const SEPARATORS: Readonly<Record<string, string>> = {
  '\t': 'tab',
  ';': 'semicolon',
  '|': 'pipe',
  ',': 'comma',
};
const SAMPLE_LINES = 100;
const SAMPLE_CELLS = 50;

/** The separator that isolates most known headings or, without any, a date in most lines; then the one that most lines contain. */
function detectSeparator(text: string, isHeading?: (cell: string) => boolean): string {
  const lines = text.trimStart().split('\n', SAMPLE_LINES);
  const scores = Object.keys(SEPARATORS).map((separator) => {
    const split = lines
      .map((line) =>
        line
          .trim()
          .replace(/"[^"]*"/g, (quoted) => quoted.replaceAll(separator, ' '))
          .split(separator, SAMPLE_CELLS),
      )
      .filter((cells) => cells.length > 1);
    if (isHeading) {
      const counts = split.map((cells) => cells.map(cleanText).filter(isHeading).length);
      return { separator, score: Math.max(0, ...counts) };
    }

    const dated = split.filter((cells) => cells.some((cell) => isDated(cleanText(cell).replaceAll('"', ''))));
    return { separator, score: 2 * dated.length + split.length };
  });
  return scores.reduce((best, next) => (next.score > best.score ? next : best)).separator;
}

function countOf(text: string, mark: string): number {
  let count = 0;
  for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1)) count++;
  return count;
}

/** Some banks quote every cell, and do not escape the quotes within. Null unless every line has that form. */
function splitQuotedLines(text: string, separator: string): string[][] | null {
  const lines = text.split('\n').map((line) => (line.endsWith(separator) ? line.slice(0, -1) : line));
  if (!lines.every((line) => line === '' || /^".*"$/.test(line))) return null;

  const records = lines.map((line) => line.slice(1, -1).split(`"${separator}"`));
  const hasUnquoted = (cell: string) => cell.includes(`"${separator}`) || cell.includes(`${separator}"`);
  return records.some((cells) => cells.some(hasUnquoted)) ? null : records;
}

/** Accepts any mix of line endings. Throws TableError. */
export function csvGrid(source: string, encoding: string, isHeading?: (cell: string) => boolean): Grid {
  checkGridSize(Math.max(countOf(source, '\n'), countOf(source, '\r')), 0);
  const text = source.replace(/\r{1,2}\n|\r/g, '\n').replace(/^"?sep=."?(?=\n)/i, '');
  const separator = detectSeparator(text, isHeading);
  checkGridSize(0, countOf(text, separator) + countOf(text, '\n'));
  const rows: Row[] = [];
  const addRow = (line: number, cells: string[]): null => {
    const row = rowOf(line, cells);
    if (row?.multiline) rows.push({ ...row, fields: cells.length });
    else if (row !== null) rows.push({ line, cells: row.cells, fields: cells.length });
    return null;
  };
  const grid = { rows, separator, description: `CSV, ${encoding}, ${SEPARATORS[separator]}-separated` };
  // Without quotes a line is a record, and splitting is several times faster than the parser.
  if (separator !== '\t' && !text.includes('"')) {
    for (const [i, line] of text.split('\n').entries()) addRow(i + 1, line.split(separator));
    return grid;
  }
  try {
    parse(text, {
      delimiter: separator,
      record_delimiter: '\n',
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
      trim: true,
      on_record: (cells, { lines }) => addRow(lines, cells),
    });
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    const records = splitQuotedLines(text, separator);
    const problem = `invalid CSV: ${cleanText(cause.message)}`;
    if (records === null) throw new TableError(Number(cause.lines), problem, 'check the quotation marks');

    rows.length = 0;
    for (const [i, cells] of records.entries()) addRow(i + 1, cells);
  }
  return grid;
}
