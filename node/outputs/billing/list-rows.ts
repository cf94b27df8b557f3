/** The widths and days of the rows of lists and bank tables. */

import { detectDateOrder } from '../../inputs/tables/date-order.ts';
import { type Row, TableError, textAt } from '../../inputs/tables/table.ts';
import { type DateOrder, parseTimeCell } from '../../inputs/tables/timestamps.ts';
import { localDateAt } from '../../platform/time/local-time.ts';

/** An unquoted separator shifts the cells after it. Throws TableError. */
export function refuseWideRows(rows: readonly Row[], header: Row | undefined): void {
  const wide = rows.find(({ cells }) => cells.length > (header?.fields ?? Number.POSITIVE_INFINITY));
  if (wide === undefined) return;

  const remedy = 'quote cells that contain the separator';
  throw new TableError(wide.line, 'the row has more cells than the header', remedy);
}

/** Each row's day as YYYY-MM-DD, and whether exchanging day and month would change one. Throws TableError. */
export function readDays(source: Omit<Parameters<typeof detectDateOrder>[0], 'dates'>, given?: DateOrder) {
  const dates = source.rows.map((row) => {
    const text = textAt(row, source.column);
    const date = parseTimeCell(text)?.start.date;
    if (date !== undefined) return date;
    throw new TableError(row.line, `"${text}" is not a date`, 'write it as 2027-04-15');
  });

  const order = detectDateOrder({ ...source, dates }, given);
  const days = dates.map((date) => localDateAt(date[order], 'UTC'));
  return { days, order, isAmbiguous: dates.some(({ dmy, mdy }) => dmy !== mdy) };
}
