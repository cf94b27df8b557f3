/** Finds the date and time columns of a table. */

import { timeZoneNamedIn } from '../../platform/time/time-zone.ts';
import { type Table, valuesOf } from './layout.ts';
import { isNumeric } from './numbers.ts';
import { textAt, wordsOf } from './table.ts';
import { parseTimeCell } from './timestamps.ts';

/** Column indexes; -1 where the table has none. */
export interface TimeColumns {
  readonly date: number;
  /** Time of day, if `date` has none. */
  readonly clock: number;
  readonly end: number;
  /** Numbered hours and periods, if there is no time of day. */
  readonly hour: number;
  readonly period: number;
  /** Whether the only timestamp is named as the end of its period. */
  readonly marksEnd: boolean;
  /** All time-related columns, used or not. */
  readonly all: readonly number[];
}

const SAMPLE_ROWS = 200;
const END = /\b(?:end|ending|ende|to|until|till?|bis|fine?|hasta|tot|eind|cas do)\b/;
const START = /\b(?:start|from|von|van|inizio|debut|desde)\b/;
const METADATA = /\b(?:creat|updat|publi|fetch|export|modif|revis|trad(?:e|ing) date|auction)/;
const DAY = /^(?:date|day|datum|tag|data|giorno|fecha|jour|dato|dag)$/;
const HOUR = /^(?:delivery )?(?:hours?|or[ae]|hora|stunde|heure|uur)\b/;
const PERIOD = /^(?:settlement |delivery )?(?:period[eo]?|quarto|quarter|viertelstunde|intervall?o?|mtu)\b/;
const QUANTITY = /\b(?:[km]?wh|eur|price)\b/;

/** Whether a heading names an hour or a period, and not what was measured in it. */
export const namesNumberedPeriod = (heading: string): boolean =>
  [HOUR, PERIOD].some((pattern) => pattern.test(wordsOf(heading))) && !QUANTITY.test(wordsOf(heading));

const WORKBOOK_DATE = /^[\d-]{10}T[\d:]{8}$/;

/** Whether a workbook's times were copied from one day to the others, which a date column on their left gives. */
function hasCopiedDay({ rows, names, dateColumn }: Table, column: number): boolean {
  if (column <= dateColumn || !DAY.test(wordsOf(names[dateColumn]!))) return false;

  const stamps = rows.map((row) => textAt(row, column));
  if (!stamps.every((stamp) => WORKBOOK_DATE.test(stamp))) return false;

  const pairs = new Set(rows.map((row, i) => `${textAt(row, dateColumn)} ${stamps[i]}`));
  const count = new Set(stamps).size;
  return count > 1 && pairs.size > 1.25 * count;
}

function describeColumns(table: Table) {
  const sample = { ...table, rows: table.rows.slice(0, SAMPLE_ROWS) };
  return table.names.map((name, index) => {
    const texts = valuesOf(sample, index);
    const cells = texts.map(parseTimeCell).filter((cell) => cell !== null);
    const isTime = index === table.dateColumn || 2 * cells.length > texts.length;
    const words = wordsOf(name);
    const hasOffset = cells.some(({ start }) => start.offsetMs !== undefined);
    return {
      index,
      words,
      isTime,
      isNumber: !isTime && (texts.length === 0 || texts.some((text) => isNumeric(text.replace(/^H/i, '')))),
      isEnd: END.test(words) && !START.test(words),
      hasDate: isTime && cells.some(({ start }) => start.date !== undefined) && !hasCopiedDay(sample, index),
      // Spreadsheets and pandas write a plain date as midnight.
      hasClock: new Set(cells.map(({ start }) => start.timeMs ?? 0)).size > 1,
      hasOffset,
      zone: timeZoneNamedIn(name),
    };
  });
}

/** Applies each preference in turn, skipping those that no candidate meets. */
export function narrow<T>(
  candidates: readonly T[],
  ...preferences: ((candidate: T) => boolean)[]
): readonly T[] {
  return preferences.reduce(
    (left, prefers) => (left.some(prefers) ? left.filter(prefers) : left),
    candidates,
  );
}

export function findTimeColumns(table: Table): TimeColumns {
  const columns = describeColumns(table);
  type Column = (typeof columns)[number];
  const best = (candidates: readonly Column[]) =>
    narrow(
      candidates,
      ({ words }) => !METADATA.test(words),
      ({ hasClock }) => hasClock,
      ({ isEnd }) => !isEnd,
      ({ hasOffset, zone }) => hasOffset || zone === 'UTC',
      ({ zone }) => zone !== undefined,
    )[0];
  const date = best(columns.filter(({ hasDate }) => hasDate))!;
  const clock = date.hasClock ? undefined : best(columns.filter(({ isTime, hasDate }) => isTime && !hasDate));
  const start = clock ?? date;
  const ends = narrow(
    columns.filter(
      ({ isTime, isEnd, hasClock, hasOffset, zone = start.zone }) =>
        isTime &&
        isEnd &&
        hasClock === start.hasClock &&
        hasOffset === start.hasOffset &&
        zone === start.zone,
    ),
    ({ hasDate }) => hasDate === start.hasDate,
  );
  const numbered = (pattern: RegExp) =>
    columns.findIndex(({ words, isNumber }) => isNumber && pattern.test(words) && !QUANTITY.test(words));
  const hour = numbered(HOUR);
  const period = numbered(PERIOD);
  const usesNumbers = !date.hasClock && !date.hasOffset && clock === undefined;
  return {
    date: date.index,
    clock: clock?.index ?? -1,
    end: start.isEnd ? -1 : (ends[0]?.index ?? -1),
    hour: usesNumbers ? hour : -1,
    period: usesNumbers ? period : -1,
    marksEnd: start.isEnd,
    all: columns
      .filter(({ isTime, index }) => isTime || index === hour || index === period)
      .map(({ index }) => index),
  };
}
