/** The writer of every CSV file: RFC 4180 with line feeds, safe to open in a spreadsheet. */
import { stringify } from 'csv-stringify/sync';

/** Null is an empty cell. Exact amounts may be given as decimal strings, such as `-0.000000001`. */
export type CsvCell = string | number | bigint | boolean | null;

const NEGATIVE_DECIMAL = /^-\d+(\.\d+)?(e[+-]?\d+)?$/;
const FORMULA_ESCAPE = /^'(?=[-=+@\t\r\uFF1D\uFF0B\uFF0D\uFF20])/;

/** A header line and the rows. Text that a spreadsheet would evaluate gets a leading apostrophe; numbers never do. */
export function csvText(
  columns: readonly string[],
  rows: readonly (readonly CsvCell[])[],
  options: { alwaysQuote?: string; header?: boolean } = {},
): string {
  const quotedIndex = options.alwaysQuote === undefined ? -1 : columns.indexOf(options.alwaysQuote);
  return stringify([...rows], {
    header: options.header ?? true,
    columns: [...columns],
    escape_formulas: true,
    cast: {
      boolean: String,
      string(value, { header, index }) {
        if (!header && index === quotedIndex) return { value, quoted: true };
        return NEGATIVE_DECIMAL.test(value) ? { value, escape_formulas: false } : value;
      },
    },
  });
}

/** The original text of a parsed cell that `csvText` wrote. */
export function unescapeFormula(cell: string): string {
  return cell.replace(FORMULA_ESCAPE, '');
}
