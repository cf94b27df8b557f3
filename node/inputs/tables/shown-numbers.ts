/** What a workbook shows for a number: 7 in the format `0000` is "0007", and 18.1667 in `0.00` is 18.17. */
import { type Cell, type Row, rowOf, type ShownNumber } from './table.ts';

const IDENTIFIER = /^(?!CHF|EUR|GBP|USD|Fr\b)(?:\p{L}+[-/. ]*)?\d+(?:[-/ ]\d+)*$/u;
/** A leading zero, or a fixed part as in `M-7`, `12-345` and `IT12345`. */
const ADDITION = /^\D*0 ?\d|.[-/]\d|\p{L}\d{4}/u;

/** Only groups the digits, or shows an exponent, an amount of money or a percentage. */
const QUANTITY =
  /^(?!0\d)[\d\s.,'’]*$|\dE[+-]\d|[\p{Sc}%]|^(?:CHF|EUR|GBP|USD|Fr\.?) | (?:CHF|EUR|GBP|USD)$/u;

/** A number that has more than the two decimals that are shown. */
interface RoundedNumber {
  readonly unrounded: number;
}

export type SheetCell = Cell | ShownNumber | RoundedNumber;

/** Rounds to a whole number as spreadsheets do: on 15 digits, and halves away from zero. */
export const roundAsShown = (value: number): number =>
  Math.sign(value) * Math.round(Number(Math.abs(value).toPrecision(15)));

const hasMoreDecimals = (value: number): boolean => Math.round(100 * value) / 100 !== value;

/** For a cell whose format shows two decimals. */
export const markRounded = (value: number): SheetCell =>
  hasMoreDecimals(value) ? { unrounded: value } : value;

/** Whether an .xlsx format without its texts shows two decimals of the number itself, whatever its sign. */
export const showsTwoDecimals = (code: string): boolean =>
  code
    .split(';')
    .slice(0, 2)
    .every((section) => /\.[0#?]{2}(?![0#?,])/.test(section) && !/%|E[+-]/i.test(section));

/** Whether a text is a number of more decimals, rounded to two. */
export const isShownRounded = (value: number, shown: string): boolean =>
  hasMoreDecimals(value) &&
  /[.,]\d\d\D*$/.test(shown) &&
  Number(shown.replace(/\D/g, '')) === Math.abs(roundAsShown(100 * value));

// A spreadsheet has rounded a longer number, and readers of ids refuse it.
const isExact = ({ value, shown }: ShownNumber): boolean =>
  Number.isInteger(value) && value >= 0 && value < 1e15 && shown.length <= 100;

/** The text where it is an identifier in any column. A quantity keeps its value, which the text may round. */
function preferIdentifier({ value, shown }: ShownNumber): Cell {
  if (!isExact({ value, shown }) || !ADDITION.test(shown) || !IDENTIFIER.test(shown)) return value;

  return shown.replace(/\D/g, '').endsWith(String(value)) ? shown : value;
}

/** Whether the text is what the number means in a column of identifiers. */
const isLabel = ({ value, shown }: ShownNumber): boolean =>
  isExact({ value, shown }) && !QUANTITY.test(shown) && shown.replace(/\D/g, '').includes(String(value));

export function readShownNumber(value: number, shown: string): SheetCell {
  const number = { value, shown };
  return isLabel(number) ? number : preferIdentifier(number);
}

const isShownNumber = (cell: SheetCell | undefined): cell is ShownNumber =>
  typeof cell === 'object' && 'shown' in cell;

function toCell(cell: SheetCell): Cell {
  if (typeof cell !== 'object') return cell;
  return isShownNumber(cell) ? preferIdentifier(cell) : cell.unrounded;
}

/** Null if every cell is empty. */
export function buildSheetRow(line: number, cells: readonly SheetCell[]): Row | null {
  const row = rowOf(line, cells.map(toCell));
  if (row === null || !cells.some((cell) => typeof cell === 'object')) return row;

  const roundedColumns = cells.flatMap((cell, i) =>
    typeof cell === 'object' && !isShownNumber(cell) ? i : [],
  );
  return {
    ...row,
    ...(cells.some(isShownNumber) && {
      shownNumbers: cells.map((cell) => (isShownNumber(cell) ? cell : undefined)),
    }),
    ...(roundedColumns.length > 0 && { roundedColumns }),
  };
}

const isPlaceholder = (token: string): boolean => token === '0' || token === '#';

/** Returns how an .xlsx number format shows a whole number. Null for a format that shows no identifier. */
export function compileNumberFormat(code: string): ((value: number) => string) | null {
  // Of several sections, the first is for positive numbers; after a condition, the last is for the others.
  const sections = code.match(/(?:"[^"]*"|\\.|[^;])+/g) ?? [];
  const [, limit] = /^\[<=(\d+)\]/.exec(code) ?? [];
  if (limit !== undefined && sections.length === 2) {
    const [short, long] = sections.map(compileNumberFormat);
    return (value) => (value <= Number(limit) ? short : long)?.(value) ?? String(value);
  }

  const tokens = (sections[0]?.match(/"[^"]*"|\[[^\]]*\]|[\\_*].|General|./g) ?? [])
    .filter((token) => !/^[[_*]/.test(token))
    .map((token) => (token === 'General' ? '0' : token));
  const first = tokens.findIndex(isPlaceholder);
  if (first < 0 || tokens.length === 1 || tokens.some((token) => /^[.,%?]$/.test(token))) return null;

  return (value) => {
    const digits = [...String(value)];
    const parts = tokens.toReversed().map((token, i) => {
      if (!isPlaceholder(token)) return token.replace(/^\\|^"|"$/g, '');
      const own = i === tokens.length - 1 - first ? digits.join('') : digits.pop();
      return own || (token === '0' ? '0' : '');
    });
    return parts.reverse().join('').trim();
  };
}

export const dropLeadingZeros = (id: string): string => id.replace(/^0+(?=\d+$)/, '');

/** Whether one text is the bare number behind the other, as releases up to 0.4.0 read it, or both are equal. */
function isSameNumber(one: string, other: string, isRead: (number: ShownNumber) => boolean): boolean {
  const shows = (shown: string, bare: string) =>
    String(Number(bare)) === bare &&
    isRead({ value: Number(bare), shown }) &&
    new RegExp(`(?:^|\\D)0*${[...bare].join('[-/ .]?')}(?!\\d)`).test(shown.replace(/(?<=^[0 ]*0) /g, ''));

  return one === other || shows(one, other) || shows(other, one);
}

/** For the cells of any column. */
export const isSameCell = (one: string, other: string): boolean =>
  isSameNumber(one, other, (number) => preferIdentifier(number) === number.shown);

/** For a column of identifiers. */
export const isSameIdentifier = (one: string, other: string): boolean =>
  isSameCell(one, other) || isSameNumber(one, other, isLabel);
