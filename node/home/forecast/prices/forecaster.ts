/** Online price forecasts for agents, with integer inputs and outputs. */
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';
import { mean } from '../../../platform/util/statistics.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import type { ModelOptions } from './calibration.ts';
import { type HolidayCalendar, holidaysOf } from './holidays.ts';
import { createLiveTable } from './live-table.ts';
import { centralEuropeanClock, HOURS, type LocalPeriod, type PriceTable, slotMeans } from './market-days.ts';
import { createPriceModel, historyDays, LIVE_OPTIONS } from './model.ts';
import { shippedForecast } from './shipped.ts';

/** Hourly decay of the last known hour's error over the rest of its day. */
const ERROR_DECAY = 0.85;
/** Unused history is pruned in batches of at least this many days, because pruning forces a recalibration. */
const PRUNE_BATCH_DAYS = 91;
/** Days of observations used to shift the typical profile to the current level. */
const LEVEL_DAYS = 7;

/** A price that has become known. */
export interface ObservedPrice {
  readonly startUtcMs: number;
  /** 900 000, 1 800 000 or 3 600 000. */
  readonly lengthMs: number;
  /** Integer, may be negative. */
  readonly priceMicroEurPerKwh: number;
}

/** Forecast for one hour. */
export interface PriceForecast {
  readonly startUtcMs: number;
  readonly priceMicroEurPerKwh: number;
}

export interface PriceForecasterOptions {
  /** Default: Italy. */
  readonly holidays?: HolidayCalendar;
  /** A typical price of an instant, EUR/MWh, for the time before 7 days have been seen. */
  readonly typicalEurPerMwh?: (utcMs: number) => number;
  /** Recalibrated daily; `[]` uses only the shipped weights. */
  readonly models?: readonly ModelOptions[];
}

export interface PriceForecaster {
  /**
   * Accepts prices in any order; a duplicate replaces the earlier price, and gaps are filled. Returns false for an
   * invalid time, length or price, a time more than 40 days ahead, or a finished day.
   */
  observe(price: ObservedPrice): boolean;
  /** The 24 hours after the last observed period; empty before the first. Cached until the next observation. */
  forecast(): readonly PriceForecast[];
}

const LENGTHS_MS = new Set([900_000, 1_800_000, HOUR_MS]);
const LENGTH_MIN_MS = 900_000;
/** No prices are published further ahead, so such a time is an error. */
const MAX_AHEAD_MS = 40 * 24 * HOUR_MS;
/** 20 EUR/kWh exceeds any auction's price cap and indicates a unit error. */
const MAX_MICRO_EUR_PER_KWH = 20_000_000;

function isUsable({ startUtcMs, lengthMs, priceMicroEurPerKwh }: ObservedPrice): boolean {
  return (
    Number.isSafeInteger(startUtcMs) &&
    startUtcMs % LENGTH_MIN_MS === 0 &&
    LENGTHS_MS.has(lengthMs) &&
    Number.isSafeInteger(priceMicroEurPerKwh) &&
    Math.abs(priceMicroEurPerKwh) <= MAX_MICRO_EUR_PER_KWH
  );
}

/** Mean price per hour so far; null for hours without prices. */
function knownHours(periods: readonly LocalPeriod[]): (number | null)[] {
  const slots = slotMeans(periods);
  return Array.from({ length: HOURS }, (_, hour) => {
    const traded = [...slots.subarray(4 * hour, 4 * hour + 4)].filter((price) => !Number.isNaN(price));
    return traded.length === 0 ? null : mean(traded);
  });
}

const microEur = (eurPerMwh: number): number => Math.round(1000 * eurPerMwh);

/** Fallback for the first week: the typical profile shifted to the current level, or else past days. */
function simpleHours(
  table: PriceTable,
  row: number,
  finished: number,
  typical: ((day: number, hour: number) => number) | null,
): number[] | null {
  if (finished === 0)
    return typical === null ? null : Array.from({ length: HOURS }, (_, h) => typical(row, h));

  const past = (day: number, hour: number) => table.hourly[day * HOURS + hour]!;
  const hours = Array.from({ length: HOURS }, (_, hour) => hour);
  if (typical === null) {
    const yesterday = finished - 1;
    const lastWeek = row - 7 >= 0 && row - 7 < finished ? row - 7 : finished - 1;
    return hours.map((hour) => (past(yesterday, hour) + past(lastWeek, hour)) / 2);
  }

  // The hours before the first observation are filled in, and say nothing about the level.
  const firstHour = knownHours(table.periods[0]!).findIndex((price) => price !== null);

  let difference = 0;
  let count = 0;
  for (let day = Math.max(0, finished - LEVEL_DAYS); day < finished; day++) {
    for (const hour of day === 0 ? hours.slice(firstHour) : hours) {
      difference += past(day, hour) - typical(day, hour);
      count += 1;
    }
  }
  return hours.map((hour) => typical(row, hour) + difference / count);
}

function typicalByRow(table: PriceTable, typicalAt: PriceForecasterOptions['typicalEurPerMwh']) {
  if (typicalAt === undefined) return null;
  return (row: number, hour: number): number => {
    const localMs = (table.firstDay + row) * 24 * HOUR_MS + hour * HOUR_MS;
    // Approximates the UTC offset by that of an hour earlier; this matters only on the two DST nights.
    return typicalAt(localMs - centralEuropeanTime(localMs - HOUR_MS).offsetMs);
  };
}

/**
 * An online forecaster of hourly prices by local day (Central European time). It uses the shipped weights after a week,
 * and retrains daily once it has 63 finished days. The rest of today is corrected by the last known hour's error, and
 * tomorrow's forecast treats today's as known. Prices are floats internally and integers in the interface. Their last
 * digits may differ between machines, so chain data must not be derived from them without agreement on the result.
 */
export function createPriceForecaster(options: PriceForecasterOptions = {}): PriceForecaster {
  const live = createLiveTable(centralEuropeanClock);
  const holidays = holidaysOf(options.holidays ?? 'italy');
  const models = options.models ?? LIVE_OPTIONS;
  const newModel = () => (models.length === 0 ? null : createPriceModel(live.table, holidays, models));
  let model = newModel();
  let endMs: number | null = null;
  let today: { readonly row: number; readonly hours: readonly number[] } | null = null;
  /** Cached forecast; null until requested. */
  let coming: readonly PriceForecast[] | null = null;

  const typical = typicalByRow(live.table, options.typicalEurPerMwh);

  /** Closes days before `row` and drops the forecast of such a day. */
  const finishDays = (row: number): void => {
    live.finish(row);
    if (today !== null && today.row < row) today = null;
  };

  const forgetOldDays = (): void => {
    const days = live.finished - historyDays(models);
    if (days < PRUNE_BATCH_DAYS) return;
    live.forget(days);
    today &&= { ...today, row: today.row - days };
    model = newModel();
  };

  const forecast = (): PriceForecast[] => {
    if (endMs === null) return [];

    const row = centralEuropeanClock(endMs).day - live.table.firstDay;
    finishDays(row);

    const simple = (of: number, finished: number) =>
      shippedForecast(live.table, of, holidays) ?? simpleHours(live.table, of, finished, typical);
    const known = knownHours(live.table.periods[row] ?? []);
    const lastKnown = known.findLastIndex((price) => price !== null);
    const fallback = known[lastKnown] ?? live.table.hourly[Math.max(0, row * HOURS - 1)]!;
    today ??= { row, hours: model?.forecast(row) ?? simple(row, row) ?? Array(HOURS).fill(fallback) };

    const base = today.hours;
    const error = lastKnown < 0 ? 0 : known[lastKnown]! - base[lastKnown]!;

    const expected = base.map((price, hour) =>
      hour > lastKnown ? price + error * ERROR_DECAY ** (hour - lastKnown) : (known[hour] ?? price + error),
    );

    live.supposeHours(row, expected);
    const next = model?.forecastNext(row) ?? simple(row + 1, row + 1) ?? expected;

    return Array.from({ length: 24 }, (_, i): PriceForecast => {
      const startUtcMs = endMs! + i * HOUR_MS;
      const { day, msOfDay } = centralEuropeanClock(startUtcMs);
      const hour = Math.floor(msOfDay / HOUR_MS);
      const isToday = day - live.table.firstDay === row;
      const point = (isToday ? expected : next)[hour]!;
      return { startUtcMs, priceMicroEurPerKwh: microEur(point) };
    });
  };

  return {
    observe(price) {
      if (!isUsable(price)) return false;
      const { startUtcMs, lengthMs, priceMicroEurPerKwh } = price;
      if (endMs !== null && startUtcMs > endMs + MAX_AHEAD_MS) return false;
      if (!live.put({ startUtcMs, lengthMs, eurPerMwh: priceMicroEurPerKwh / 1000 })) return false;

      endMs = Math.max(endMs ?? startUtcMs, startUtcMs + lengthMs);
      const row = centralEuropeanClock(startUtcMs).day - live.table.firstDay;
      finishDays(row);
      forgetOldDays();

      coming = null;
      return true;
    },
    forecast() {
      coming ??= forecast();
      return coming;
    },
  };
}
