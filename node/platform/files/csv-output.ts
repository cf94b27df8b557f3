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

const COMMA = 44;
const LINE_FEED = 10;
const QUOTE = 34;
const MINUS = 45;
const POINT = 46;
const ZERO = 48;
/** Room for any number and its separator. */
const NUMBER_BYTES = 32;
const KEPT_BYTES = 1 << 20;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Writes UTF-8 without a string per cell, because a study writes tens of millions of numbers. Each writer takes the
 * position in `bytes` and returns the next.
 */
let bytes = new Uint8Array(1 << 12);

function reserve(length: number): void {
  if (length <= bytes.length) return;
  const larger = new Uint8Array(2 * length);
  larger.set(bytes);
  bytes = larger;
}

/** `value` is below 2^31, and is padded with zeros to `digits`. */
function writeDigits(at: number, value: number, digits: number): number {
  let end = at + 1;
  for (let bound = 10; bound <= value || end - at < digits; bound *= 10) end++;
  for (let i = end - 1, rest = value | 0; i >= at; i--, rest = (rest / 10) | 0) bytes[i] = ZERO + (rest % 10);
  return end;
}

/** As `String(value)`. */
function writeNumber(start: number, value: number): number {
  const size = Math.abs(value);
  const micro = Math.round(size * 1e6);
  const isWhole = Number.isSafeInteger(value);
  if (!isWhole && !(size < 1e9 && micro / 1e6 === size)) return writeText(start, String(value));
  let at = start;
  if (value < 0) bytes[at++] = MINUS;
  if (isWhole) {
    if (size < 1e9) return writeDigits(at, size, 1);
    const low = size % 1e9;
    return writeDigits(writeDigits(at, (size - low) / 1e9, 1), low, 9);
  }
  const fraction = micro % 1e6;
  at = writeDigits(at, (micro - fraction) / 1e6, 1);
  bytes[at++] = POINT;
  at = writeDigits(at, fraction, 6);
  while (bytes[at - 1] === ZERO) at--;
  return at;
}

function writeText(at: number, text: string): number {
  reserve(at + 3 * text.length + NUMBER_BYTES);
  return at + encoder.encodeInto(text, bytes.subarray(at)).written;
}

/** Like `textField`, to which it delegates anything other than plain ASCII. */
function writeField(start: number, text: string, isQuoted: boolean): number {
  if (isQuoted || FORMULA.test(text)) return writeText(start, textField(text, isQuoted));
  reserve(start + 2 * text.length + NUMBER_BYTES);
  const out = bytes;
  const needsQuotes = NEEDS_QUOTES.test(text);
  let at = start;
  if (needsQuotes) out[at++] = QUOTE;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 127) return writeText(start, textField(text, false));
    if (code === QUOTE) out[at++] = QUOTE;
    out[at++] = code;
  }
  if (needsQuotes) out[at++] = QUOTE;
  return at;
}

function writeLine(
  start: number,
  cells: readonly (CsvCell | undefined)[],
  most: number,
  quoted: number,
): number {
  let at = start;
  for (let i = 0; i < cells.length && i < most; i++) {
    const cell = cells[i];
    reserve(at + NUMBER_BYTES);
    if (i > 0) bytes[at++] = COMMA;
    if (typeof cell === 'number') at = writeNumber(at, cell);
    else if (typeof cell === 'string') at = writeField(at, cell, i === quoted);
    else if (typeof cell === 'bigint' && Number.isSafeInteger(Number(cell)))
      at = writeNumber(at, Number(cell));
    else if (cell !== null && cell !== undefined) at = writeText(at, String(cell));
  }
  reserve(at + 1);
  bytes[at] = LINE_FEED;
  return at + 1;
}

/** A header line and the rows. Text that a spreadsheet would evaluate gets a leading apostrophe; numbers never do. */
export function csvText(
  columns: readonly string[],
  rows: readonly (readonly (CsvCell | undefined)[])[],
  options: { alwaysQuote?: string; header?: boolean } = {},
): string {
  const quotedIndex = options.alwaysQuote === undefined ? -1 : columns.indexOf(options.alwaysQuote);
  let end = options.header === false ? 0 : writeLine(0, columns, columns.length, -1);
  for (const row of rows) end = writeLine(end, row, columns.length, quotedIndex);
  const text = decoder.decode(bytes.subarray(0, end));
  if (bytes.length > KEPT_BYTES) bytes = new Uint8Array(KEPT_BYTES);
  return text;
}

/** The original text of a parsed cell that `csvText` wrote. */
export function unescapeFormula(cell: string): string {
  return cell.startsWith("'") && FORMULA.test(cell.slice(1)) ? cell.slice(1) : cell;
}
