/** Reads the dates of a members' spreadsheet. Unlike readings, they form no sequence that shows their order. */

import { createOrderFinder } from '../../tables/date-order.ts';
import { type Cell, textAt } from '../../tables/table.ts';
import { type DateOrder, parseTimeCell } from '../../tables/timestamps.ts';
import { cellError } from './member-columns.ts';
import { nameColumn, type Table } from './member-table.ts';

const ENGLISH_HEADING = /join|moved|since|left|\bsigned|mandate.?(?:signed|date)/i;

const DAY_FIRST_ZONE =
  /^(?:Europe\/|Australia\/|Pacific\/Auckland|Atlantic\/(?:Azores|Canary|Madeira|Reykjavik)|CET$)/;
const MONTH_FIRST_ZONE =
  /^(?:US\/|Pacific\/Honolulu|America\/(?:New_York|Chicago|Denver|Los_Angeles|Phoenix|Anchorage|Detroit|Boise|Indiana|Kentucky))/;
/** These countries also write the year first. */
const YEAR_FIRST_ZONE = /^Europe\/(?:Budapest|Stockholm|Vilnius)/;
const ENGLISH_ZONE = /^(?:Europe\/(?:London|Dublin)|Australia|Pacific|America|US)/;

/** German, French and Italian put the day first; English has both orders. */
function listUsualOrders(isEnglish: boolean, timeZone: string): DateOrder[] {
  if (MONTH_FIRST_ZONE.test(timeZone)) return isEnglish ? ['mdy'] : [];
  if (!isEnglish) return ['dmy'];
  if (YEAR_FIRST_ZONE.test(timeZone)) return ['dmy', 'ymd'];
  return DAY_FIRST_ZONE.test(timeZone) ? ['dmy'] : [];
}

function listDays(cell: Cell, orders: readonly DateOrder[]): string[] {
  const date = parseTimeCell(cell)?.start.date;
  const days = orders.flatMap((order) => (date?.[order] ? new Date(date[order]).toISOString() : []));
  return [...new Set(days.map((day) => day.slice(0, 10)))];
}

/** Returns a reader of the table's date cells, which throws TableError without a line. */
export function createDateReader(
  { path, header, columns, rows }: Table,
  timeZone: string,
  warn: (warning: string) => void,
): (cell: Cell, column: number) => string {
  const dated = columns.filter(({ kind }) => kind === 'date').map(({ index }) => index);
  const findOrders = createOrderFinder(header, rows, dated);

  const isEnglish = dated.some((index) => ENGLISH_HEADING.test(textAt(header, index)));
  const usualOrders = listUsualOrders(isEnglish, timeZone);
  const stateOrder = 'add (DD/MM/YYYY) or (MM/DD/YYYY) to the heading';

  // An American program may have saved an English sheet, wherever its user lives.
  let isInDoubt = isEnglish && !ENGLISH_ZONE.test(timeZone);

  return (cell, column) => {
    const possible = findOrders(cell, column);
    const [day, other] = listDays(cell, possible);
    if (day === undefined) throw cellError(`"${cell}" is not a date`, 'write it like 2027-03-15');
    if (other === undefined) return day;

    // In any country, 26-01-15 may be a shortened ISO date.
    const mayBeIso = /^\d\d-\d\d-\d\d(?!\d)/.test(String(cell)) && possible.includes('ymd');
    const usual = usualOrders.filter((order) => possible.includes(order));
    const [decided, rival] = mayBeIso ? [] : listDays(cell, usual);
    if (decided === undefined || rival !== undefined)
      throw cellError(`"${cell}" can mean ${day} or ${other}`, `write it in that form, or ${stateOrder}`);

    if (isInDoubt && possible.includes('mdy') && listDays(cell, ['mdy'])[0] !== decided) {
      warn(
        `${path}, ${nameColumn(header, column)}: "${cell}" is read as ${decided}, as is usual in ${timeZone}; to be sure, ${stateOrder}`,
      );
      isInDoubt = false;
    }
    return decided;
  };
}
