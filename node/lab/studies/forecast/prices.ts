/** `forecast evaluate --market pun|epf`: backtests price forecasts against naive ones, without look-ahead. */

import { type Evaluation, evaluate } from '../../../home/forecast/prices/evaluate.ts';
import { holidaysOf } from '../../../home/forecast/prices/holidays.ts';
import {
  centralEuropeanClock,
  type PricePeriod,
  type PriceTable,
  regularClock,
  tableOf,
} from '../../../home/forecast/prices/market-days.ts';
import {
  createPriceModel,
  DAY_AHEAD_OPTIONS,
  EXOGENOUS_OPTIONS,
  FIRST_FORECAST_ROW,
  HOUR_AHEAD_OPTIONS,
} from '../../../home/forecast/prices/model.ts';
import { priceBack } from '../../../home/forecast/prices/naive.ts';
import { loadEpfFile, loadWholesaleFile } from '../../../inputs/feeds/wholesale/load.ts';
import type { PriceReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { type NodeScores, type Series, scoreDefaultNode, startPriceForecaster } from './default-node.ts';
import { emptyPeriodError, findPeriod } from './period.ts';

export interface EvaluatePricesOptions extends PriceReadOptions {
  readonly market: 'pun' | 'epf';
  readonly prices: string;
  /** First and last local market day, YYYY-MM-DD, both included. */
  readonly from: string;
  readonly to: string;
  /** 1: from the prices up to the hour before; 24: a whole day from the prices up to the end of the day before. */
  readonly horizon: 1 | 24;
}

async function tableFor({ market, prices, ...options }: EvaluatePricesOptions): Promise<PriceTable> {
  if (market === 'pun') {
    const loaded = await loadWholesaleFile(prices, options);
    const periods = loaded.map(
      ({ startUtcMs, lengthMs, priceMicroEurPerKwh }): PricePeriod => ({
        startUtcMs,
        lengthMs,
        eurPerMwh: priceMicroEurPerKwh / 1000,
      }),
    );
    return tableOf({ periods, clock: centralEuropeanClock });
  }

  const hours = loadEpfFile(prices, options);
  const periods = hours.map(({ startMs, priceMicroEurPerKwh }) => ({
    startUtcMs: startMs,
    lengthMs: HOUR_MS,
    eurPerMwh: priceMicroEurPerKwh / 1000,
  }));
  const exogenous = new Map(hours.map((hour) => [hour.startMs, hour.exogenous]));
  return tableOf({ periods, clock: regularClock, exogenous });
}

/** The prices as a node learns them. It keeps Central European time, which an epf file's local hours are taken for. */
function toSeries(table: PriceTable, market: 'pun' | 'epf', fromRow: number): Series {
  const toUtcMs = (ms: number): number =>
    market === 'pun' ? ms : ms - centralEuropeanTime(ms - HOUR_MS).offsetMs;

  const days = table.periods.map((periods, row) =>
    periods.map((period) => ({
      startMs: toUtcMs(period.startUtcMs),
      lengthMs: period.lengthMs,
      value: period.eurPerMwh,
      lastWeek: row < fromRow ? Number.NaN : priceBack(table, row, period, 7),
    })),
  );
  return { days, startNode: startPriceForecaster };
}

/**
 * Forecasts every period from the data available at the time, and compares with the actual prices. Throws
 * PRICE_FILE_MISSING, PRICE_FILE_FORMAT, DATE_INVALID, FORECAST_PERIOD, FORECAST_HISTORY_SHORT.
 */
export async function evaluatePrices(options: EvaluatePricesOptions): Promise<Evaluation & NodeScores> {
  const table = await tableFor(options);
  const span = {
    path: options.prices,
    startDay: table.firstDay,
    days: table.days,
    needed: FIRST_FORECAST_ROW,
  };
  const { firstDay: fromRow, lastDay: toRow } = findPeriod(options, span);

  const holidays = holidaysOf(options.market === 'pun' ? 'italy' : 'europe');
  const dayAhead = table.exogenous.length > 0 ? EXOGENOUS_OPTIONS : DAY_AHEAD_OPTIONS;
  const settings = options.horizon === 1 ? HOUR_AHEAD_OPTIONS : dayAhead;

  const evaluation = evaluate({
    table,
    model: createPriceModel(table, holidays, settings),
    horizon: options.horizon,
    fromRow,
    toRow,
    cpuSeconds: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1e6;
    },
  });

  if (evaluation === null) throw emptyPeriodError(options, options.prices, 'prices');

  const period = { firstDay: fromRow, lastDay: toRow, horizon: options.horizon };
  return { ...evaluation, ...scoreDefaultNode([toSeries(table, options.market, fromRow)], period) };
}
