/** Numbers with either decimal mark, thousands separators and currency signs. */
import { type Cell, type Grid, TableError, textAt } from './table.ts';

export type DecimalMark = 'point' | 'comma';

const MISSING = /^(?:|[-–—]+|#?n[/.]?[adev]\.?|nan|null|none|unavailable|unknown|<na>|\\N)$/i;
const CURRENCY =
  /^([-+(]?) ?(?:([€$£]|EUR) ?)+|(?<=\d) ?((?:c?€|[$£]|EUR|ct)(?:\/[kM]Wh)?)(?: ?\3)?(?=\)?$)/i;
const PLAIN = /^-?\d+(?:\.\d+)?$/;
const PATTERNS = {
  point: /^[-+]?(?:(?:\d+|[1-9]\d{0,2}(?:[, '’]\d{3})+)(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i,
  comma: /^[-+]?(?:(?:\d+|[1-9]\d{0,2}(?:[. '’]\d{3})+)(?:,\d+)?|,\d+)(?:e[-+]?\d+)?$/i,
};

/** Whether a cell is empty or a placeholder such as `-`, `n/e` or `NaN`. */
export const isMissing = (text: string): boolean => MISSING.test(text);

/** The currency or price unit written beside a number, or ''. */
export function currencyBeside(text: string): string {
  const match = CURRENCY.exec(text);
  return match?.[2] ?? match?.[3] ?? '';
}

/** NaN unless the cell is a number with this decimal mark. */
export function parseNumber(cell: Cell | undefined, mark: DecimalMark): number {
  if (typeof cell !== 'string') return cell ?? Number.NaN;
  if (mark === 'point' && PLAIN.test(cell)) return Number(cell);
  const text = cell
    .replace(/[−–]/, '-')
    // The currency may stand on both sides of the minus or of the digits.
    .replace(CURRENCY, '$1')
    .replace(CURRENCY, '$1')
    .replace(/^\((.+)\)$|^(.+)-$/, '-$1$2');
  if (!PATTERNS[mark].test(text)) return Number.NaN;
  return Number(text.replace(mark === 'point' ? /[, '’]/g : /[. '’]/g, '').replace(',', '.'));
}

export const isNumeric = (cell: Cell | undefined): boolean =>
  !Number.isNaN(parseNumber(cell, 'point')) || !Number.isNaN(parseNumber(cell, 'comma'));

/** One-pass fast path for plain numbers whose point is unambiguously a decimal mark in some cell; otherwise null. */
function plainNumbers({ rows }: Pick<Grid, 'rows'>, column: number): (number | null)[] | null {
  const numbers: (number | null)[] = [];
  let hasPoint = false;
  let isProven = false;
  for (const { cells } of rows) {
    const cell = cells[column];
    if (typeof cell !== 'string' || (cell !== '' && !PLAIN.test(cell))) return null;
    numbers.push(cell === '' ? null : Number(cell));
    if (isProven || !cell.includes('.')) continue;
    hasPoint = true;
    isProven = Number.isNaN(parseNumber(cell, 'comma'));
  }
  return isProven || !hasPoint ? numbers : null;
}

const groupedMarks = new WeakMap<object, DecimalMark | undefined>();

/** The decimal mark of a table that shows its thousands separator beyond doubt, as in `8,123,400` or `1.234,5`. */
function findMarkByThousands({ rows }: Grid): DecimalMark | undefined {
  if (!groupedMarks.has(rows)) {
    const has = (pattern: RegExp) =>
      rows.some(({ cells }) => cells.some((cell) => pattern.test(String(cell))));
    const [point, comma] = [/^-?\d{1,3},\d{3}(?:,\d{3}|\.\d+)$/, /^-?\d{1,3}\.\d{3}(?:\.\d{3}|,\d+)$/].map(
      has,
    );
    groupedMarks.set(rows, point === comma ? undefined : point ? 'point' : 'comma');
  }
  return groupedMarks.get(rows);
}

/**
 * The numbers of a column, null where missing. A cell such as `1.234` follows the column's unambiguous cells, or else
 * the thousands in the `whole` table. Without either, its mark is the decimal mark, unless whole hundreds beside it
 * suggest thousands. Throws TableError.
 */
export function readNumbers(
  { rows, separator }: Grid,
  column: number,
  given?: DecimalMark,
  whole?: Grid,
): (number | null)[] {
  const plain = given === 'comma' ? null : plainNumbers({ rows }, column);
  if (plain !== null) return plain;
  const readings = rows.map(({ cells }) => ({
    point: given === 'comma' ? Number.NaN : parseNumber(cells[column], 'point'),
    comma: given === 'point' ? Number.NaN : parseNumber(cells[column], 'comma'),
  }));
  const usesPoint = readings.some(({ point, comma }) => !Number.isNaN(point) && Number.isNaN(comma));
  const usesComma = readings.some(({ point, comma }) => Number.isNaN(point) && !Number.isNaN(comma));
  const hasHundreds = rows.some((row) => /^-?\d{3}$/.test(textAt(row, column)));
  return rows.map((row, i) => {
    const text = textAt(row, column);
    if (isMissing(text)) return null;
    const { point, comma } = readings[i]!;
    if (Number.isNaN(point) && Number.isNaN(comma)) {
      const form = given === undefined ? '' : ` with a decimal ${given}`;
      throw new TableError(
        row.line,
        `"${text}" is not a number${form}`,
        'correct the cell, or leave it empty',
      );
    }
    if (Number.isNaN(point)) return comma;
    if (Number.isNaN(comma) || point === comma) return point;
    if (usesPoint !== usesComma) return usesPoint ? point : comma;
    const mark = usesPoint ? undefined : whole && findMarkByThousands(whole);
    if (mark !== undefined) return readings[i]![mark];
    const hasPoint = text.includes('.');
    if (!usesPoint && (!hasHundreds || (hasPoint && separator === ','))) return hasPoint ? point : comma;
    throw new TableError(
      row.line,
      `"${text}" can mean ${point} or ${comma}`,
      'set the decimal mark',
      'decimalMark',
    );
  });
}
