/** Decides whether a column writes the day or the month first. */

import { DAY_MS } from '../../platform/util/time.ts';
import { type Row, TableError, textAt } from './table.ts';
import { DATE_ORDERS, type DateOrder, type DateReadings } from './timestamps.ts';

interface DateColumn {
  readonly rows: readonly Row[];
  readonly column: number;
  readonly name: string;
  readonly dates: readonly DateReadings[];
}

/** The order implied by a pattern in the heading, by its language, or by dots between the numbers. */
function conventionalOrder(
  name: string,
  sample: string,
  usual: DateOrder | undefined,
): DateOrder | undefined {
  if (/yy\Wmm\Wdd/i.test(name)) return 'ymd';
  if (/mm\Wdd/i.test(name)) return 'mdy';
  if (/(?:dd|gg|tt|jj)\Wmm/i.test(name) || /^\d+\./.test(sample)) return 'dmy';
  if (/[ap]m\b/i.test(sample)) return undefined;
  return /\b(?:data|datum|fecha|giorno|jour|dato)\b/i.test(name) ? 'dmy' : usual;
}

/**
 * In turn: the user's choice, the only order in which all dates exist, the convention of the heading or the format
 * (`usual`), the only order that gives consecutive days. Throws TableError if none of these decides.
 */
export function detectDateOrder(
  { rows, column, name, dates }: DateColumn,
  given?: DateOrder,
  usual?: DateOrder,
): DateOrder {
  const orders = given === undefined ? DATE_ORDERS : [given];
  const firstInvalid = orders.map((order) => dates.findIndex((date) => Number.isNaN(date[order])));
  const valid = orders.filter((_, i) => firstInvalid[i]! < 0);
  if (valid.length === 0) {
    const row = rows[Math.max(...firstInvalid)]!;
    const problem = `"${textAt(row, column)}" is not a calendar date${given ? ` in the order ${given}` : ''}`;
    throw new TableError(row.line, problem, 'correct the date, and write all dates in the same order');
  }
  const ambiguous = rows[dates.findIndex((date) => valid.some((order) => date[order] !== date[valid[0]!]))];
  if (ambiguous === undefined) return valid[0]!;
  const sample = textAt(ambiguous, column);
  const conventional = conventionalOrder(name, sample, usual);
  if (conventional !== undefined && valid.includes(conventional)) return conventional;
  const consecutive = valid.filter((order) => {
    const days = [...new Set(dates.map((date) => date[order]))].sort((a, b) => a - b);
    return days.at(-1)! - days[0]! === (days.length - 1) * DAY_MS;
  });
  if (consecutive.length === 1) return consecutive[0]!;
  throw new TableError(
    ambiguous.line,
    `the date order of "${sample}" is ambiguous`,
    `choose ${valid.join(' or ')}`,
    'dateOrder',
  );
}
