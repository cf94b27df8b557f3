/** Files in the layout of the open benchmark `epftoolbox` (Lago et al. 2021): regular local hours, price, forecasts. */

import { HOUR_MS } from '../../../platform/util/time.ts';
import { findTable } from '../../tables/layout.ts';
import { readNumbers } from '../../tables/numbers.ts';
import { type Grid, TableError } from '../../tables/table.ts';
import { readTimeAxis } from '../../tables/time-axis.ts';
import { findTimeColumns } from '../../tables/time-columns.ts';
import { choosePriceColumn } from './columns.ts';
import { priceOf } from './interface.ts';
import type { PriceReadOptions } from './options.ts';
import { currencyIn, EUR_PER_MWH, statedUnit } from './units.ts';

export interface EpfHour {
  /** The local hour, read as if it were UTC: every day of these files has 24 hours. */
  readonly startMs: number;
  readonly priceMicroEurPerKwh: number;
  /** Forecasts known the day before, such as load and wind power, in the file's units. */
  readonly exogenous: readonly number[];
}

const REMEDY =
  'give the columns Date, Price, Exogenous 1, ... or local_hour, price_eur_mwh, ...: hours in order, 24 a day';

/** The price is the first column after the time, unless `priceColumn` names another. Throws TableError. */
export function epfHours(grid: Grid, options: PriceReadOptions): EpfHour[] {
  const table = findTable(grid);
  const columns = findTimeColumns(table);
  const valueColumns = [...table.names.keys()].filter(
    (column) => column > columns.date && !columns.all.includes(column),
  );
  if (table.headerLine === 0 || valueColumns.length === 0)
    throw new TableError(1, 'the header names no date and price', REMEDY);
  const axis = readTimeAxis(table, columns, { timeZone: 'UTC', dateOrder: options.priceDateOrder });
  if (axis.timeZone === null)
    throw new TableError(
      table.rows[0]!.line,
      'the times are not local hours like 2015-01-01 00:00:00',
      REMEDY,
    );
  const priceColumn =
    options.priceColumn === undefined
      ? valueColumns[0]!
      : choosePriceColumn(table, columns.all, options, undefined);
  // Nothing is settled at these prices, so a market in another currency is scored in its own unit.
  const labels = [table.names[priceColumn]!].filter((name) => currencyIn(name) === 'EUR');
  const factor = EUR_PER_MWH[statedUnit(labels, options.priceUnit, table.headerLine) ?? 'EUR/MWh'];
  const series = [priceColumn, ...valueColumns.filter((column) => column !== priceColumn)].map((column) =>
    readNumbers(table, column, options.priceDecimalMark),
  );
  return table.rows.map(({ line, cells }, i) => {
    const { startMs } = axis.periodAt(i);
    if (startMs % HOUR_MS !== 0) throw new TableError(line, 'the time is not a full hour', REMEDY);
    if (i > 0 && startMs - axis.periodAt(i - 1).startMs !== HOUR_MS) {
      throw new TableError(line, 'the hour does not follow that of the line before', REMEDY);
    }
    const values = series.flatMap((column) => column[i] ?? []);
    if (values.length < series.length || cells.length > table.names.length) {
      throw new TableError(line, `expected values in ${table.names.length} columns`, REMEDY);
    }
    return { startMs, priceMicroEurPerKwh: priceOf(values[0]! * factor, line), exogenous: values.slice(1) };
  });
}
