/** Rewrites times in a format that the user gives, such as `DD.MM.YYYY HH:mm`, as ISO 8601. */
import { findMonth } from './calendar-names.ts';
import { type Grid, type Row, TableError, textAt } from './table.ts';
import { isDated, parseTimeCell } from './timestamps.ts';

export interface RewrittenRow extends Row {
  /** The file's own cells. */
  readonly original?: Row['cells'];
}

type Field = 'year' | 'month' | 'day' | 'hour' | 'minute' | 'second' | 'half' | 'offset' | 'unix';
type Fields = Partial<Record<Field, string>>;

/** Each token, also as `strftime` writes it, with its field and the text that it matches. */
const TOKENS: readonly (readonly [token: RegExp, field: Field, text: string])[] = [
  [/^(?:YYYY|yyyy|%Y)$/, 'year', '\\d{4}'],
  [/^(?:YY|yy|%y)$/, 'year', '\\d\\d'],
  [/^(?:MMMM?|%[bB])$/, 'month', '\\p{L}{3,}\\.?'],
  [/^(?:MM?|%m)$/, 'month', '\\d\\d?'],
  [/^(?:DD?|dd?|%d)$/, 'day', '\\d\\d?'],
  [/^(?:HH?|hh?|%[HI])$/, 'hour', '\\d\\d?'],
  [/^(?:mm?|%M)$/, 'minute', '\\d\\d?'],
  [/^(?:ss?|%S)$/, 'second', '\\d\\d?(?:[.,]\\d+)?'],
  [/^(?:[Aa]|%p)$/, 'half', '[ap]\\.?m\\.?'],
  [/^(?:ZZ?|%z)$/, 'offset', 'Z|[+-]\\d\\d(?::?\\d\\d)?'],
  [/^(?:X|%s)$/, 'unix', '\\d{10}(?:\\.?\\d+)?'],
];
const ANY_TEXT = /^(?:\*+|dddd?|EEEE?|%[aA])$/;
const EXAMPLE = 'give a format such as "DD.MM.YYYY HH:mm" (* skips text, [text] is literal)';
const SAMPLE_ROWS = 100;
const SAMPLE_COLUMNS = 30;
/** Year, month, day, hour, minute and second may each have a column. */
const MAX_JOINED_CELLS = 6;
const MAX_LENGTH = 100;
const MAX_WILDCARDS = 3;

const wrongFormat = (problem: string): TableError => new TableError(0, problem, EXAMPLE, 'timeFormat');

function writeTime(fields: Fields): string {
  const { year = '', month = '', day = '', hour, minute = '', second = '', half = '', offset = '' } = fields;
  if (fields.unix !== undefined) return new Date(Number(fields.unix.slice(0, 10)) * 1000).toISOString();

  const pad = (digits: string | number) => String(digits).padStart(2, '0');
  const date = `${year.padStart(4, '20')}-${pad(/\d/.test(month) ? month : findMonth(month))}-${pad(day)}`;
  return hour === undefined ? date : `${date} ${pad(hour)}:${pad(minute)}:${pad(second)}${half}${offset}`;
}

/** Returns a function that gives the ISO form of a matching text. A field that occurs again is the end of a range. */
function compileFormat(format: string): (text: string) => string | undefined {
  const fields: Field[] = [];
  const isDigits = (neighbour = '') => /[YMDHdhmsy%]/.test(neighbour);
  const source = format
    .trim()
    .replace(/\[([^\]]*)\]|%.|(.)\2*/gsu, (token, literal, _, at: number, whole: string) => {
      if (ANY_TEXT.test(token)) return '.*?';
      const [, field, text] = TOKENS.find(([pattern]) => pattern.test(token)) ?? [];
      if (field === undefined)
        return (literal ?? token).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/\s+/g, ' ');

      fields.push(field);
      // Without separators, only the first number may lack its leading zero.
      const follows = isDigits(whole[at - 1]);
      return follows ? `(${text!.replace('\\d?', '\\d')})` : `(?<!\\d(?=\\d))(${text})`;
    });

  const absent = (['year', 'month', 'day'] as const).find((field) => !fields.includes(field));
  if (absent !== undefined && !fields.includes('unix'))
    throw wrongFormat(`the time format "${format}" has no ${absent}`);
  const isRange = fields.indexOf('hour') !== fields.lastIndexOf('hour');
  const twice = fields.find((field, i) => fields.indexOf(field) < i);
  if (twice !== undefined && !isRange)
    throw wrongFormat(`the time format "${format}" has the ${twice} twice`);

  // Each further wildcard multiplies the time that a mismatch takes.
  if (source.split('.*?').length > MAX_WILDCARDS + 1)
    throw wrongFormat(`the time format skips text more than ${MAX_WILDCARDS} times`);

  const pattern = new RegExp(`^${source}$`, 'iu');
  return (text) => {
    const match = text.length > MAX_LENGTH ? null : pattern.exec(text);
    if (match === null) return undefined;

    const start: Fields = {};
    const end: Fields = {};
    for (const [i, field] of fields.entries()) (field in start ? end : start)[field] = match[i + 1]!;
    if (!isRange) return writeTime(start);
    const endText = writeTime({ ...start, ...end });
    return `${writeTime(start)} - ${end.day === undefined ? endText.split(' ')[1] : endText}`;
  };
}

/** Neighbouring cells that hold one time. */
interface Span {
  readonly column: number;
  readonly width: number;
}

const joinCells = ({ cells }: Row, { column, width }: Span): string =>
  cells.slice(column, column + width).join(' ');

/** The narrowest spans that fit about as many rows as any other does, without overlaps. */
function findSpans({ rows }: Grid, fits: (text: string) => unknown): Span[] {
  const sample = rows.slice(0, SAMPLE_ROWS);
  const candidates = Array.from({ length: MAX_JOINED_CELLS * SAMPLE_COLUMNS }, (_, i) => {
    const span = { column: i % SAMPLE_COLUMNS, width: 1 + Math.floor(i / SAMPLE_COLUMNS) };
    return { ...span, count: sample.filter((row) => fits(joinCells(row, span))).length };
  });
  const most = Math.max(...candidates.map(({ count }) => count));

  const spans: Span[] = [];
  for (const span of candidates.filter(({ count }) => 2 * count > most)) {
    const overlaps = ({ column, width }: Span) =>
      span.column < column + width && column < span.column + span.width;
    if (!spans.some(overlaps)) spans.push(span);
  }
  return spans;
}

/** A space in the format also matches the border between two cells. Throws TableError. */
export function applyTimeFormat(grid: Grid, format: string): Grid {
  const toIso = compileFormat(format);
  // A column of numbers may match a format of digits, but gives no calendar dates.
  const spans = findSpans(grid, (text) => parseTimeCell(toIso(text))?.start.date?.ymd);
  if (spans.length === 0) throw wrongFormat(`no cell has the time format "${format}"`);

  const first = grid.rows.findIndex((row) => toIso(joinCells(row, spans[0]!)));
  const rewrite = (row: Row, index: number): RewrittenRow => {
    const cells = [...row.cells];
    for (const span of spans) {
      const iso = toIso(joinCells(row, span));
      if (iso !== undefined) cells.fill('', span.column, span.column + span.width)[span.column] = iso;
      // Detection might read this date in another order than the user's.
      else if (index > first && cells.length > 1 && isDated(cells[span.column])) {
        const problem = `"${textAt(row, span.column)}" does not have the time format "${format}"`;
        throw new TableError(row.line, problem, 'write it as in the other rows');
      }
    }
    return { ...row, cells, original: row.cells };
  };
  return { ...grid, rows: grid.rows.map(rewrite) };
}
