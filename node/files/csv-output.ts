/** The writer of every CSV file: RFC 4180 with line feeds, safe to open in a spreadsheet. */

/** Null is an empty cell. Exact amounts may be given as decimal strings, such as `-0.000000001`. */
export type CsvCell = string | number | bigint | boolean | null;

const NEGATIVE_DECIMAL = /^-\d+(\.\d+)?(e[+-]?\d+)?$/;
const FORMULA = /^[-=+@\t\r\uFF1D\uFF0B\uFF0D\uFF20]/;
const NEEDS_QUOTES = /[",\r\n]/;

function textField(text: string, isQuoted: boolean): string {
  const safe = FORMULA.test(text) && (isQuoted || !NEGATIVE_DECIMAL.test(text)) ? `'${text}` : text;
  return (isQuoted && text !== '') || NEEDS_QUOTES.test(text) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Inspects text cells only. csv-stringify scans every number too, and a study writes tens of millions. */
function csvLine(cells: readonly CsvCell[], length: number, quotedIndex: number): string {
  const fields = cells.slice(0, length);
  for (let i = 0; i < fields.length; i++) {
    const cell = fields[i];
    if (typeof cell === 'string') fields[i] = textField(cell, i === quotedIndex);
  }
  return `${fields.join(',')}\n`;
}

/** A header line and the rows. Text that a spreadsheet would evaluate gets a leading apostrophe; numbers never do. */
export function csvText(
  columns: readonly string[],
  rows: readonly (readonly CsvCell[])[],
  options: { alwaysQuote?: string; header?: boolean } = {},
): string {
  const quotedIndex = options.alwaysQuote === undefined ? -1 : columns.indexOf(options.alwaysQuote);
  const header = options.header === false ? '' : csvLine(columns, columns.length, -1);
  return header + rows.map((row) => csvLine(row, columns.length, quotedIndex)).join('');
}

/** The original text of a parsed cell that `csvText` wrote. */
export function unescapeFormula(cell: string): string {
  return cell.startsWith("'") && FORMULA.test(cell.slice(1)) ? cell.slice(1) : cell;
}
