/** Price forecasts for one local day: all its hours from the day before, or each hour from the one before it. */

import { meanBy } from '../../../platform/util/statistics.ts';
import {
  advance,
  type Calibration,
  calibrate,
  EPOCH_DAYS,
  featuresAt,
  kernelDay,
  type ModelOptions,
  outputColumn,
  writeEarlierHours,
  writeRow,
} from './calibration.ts';
import { createExpert } from './expert.ts';
import { FIRST_ROW, fromModel, SCALE_DAYS } from './features.ts';
import type { Holidays } from './holidays.ts';
import { HOURS, type PriceTable } from './market-days.ts';
import {
  correlationsOf,
  factorRidge,
  lassoForecast,
  lassoFrom,
  ridgeForecast,
  standardised,
} from './regression.ts';

const DAY_AHEAD: ModelOptions = {
  usesEarlierHours: false,
  frame: 'recent',
  ridgeWindows: [728],
  ridgePenalty: 0.1,
  lassoWindows: [728, 1456],
  kernelWindows: [1092],
  kernelWidth: 0.1,
  kernelNoise: 0.1,
  expertWindows: [364, 728, 1456],
};

const HOUR_AHEAD: ModelOptions = {
  usesEarlierHours: true,
  frame: 'recent',
  ridgeWindows: [],
  ridgePenalty: 0.03,
  lassoWindows: [728, 1456],
  kernelWindows: [364],
  kernelWidth: 0.1,
  kernelNoise: 0.1,
  expertWindows: [],
};

/** 24 hours ahead, for markets without exogenous forecasts. */
export const DAY_AHEAD_OPTIONS: readonly ModelOptions[] = [
  DAY_AHEAD,
  {
    ...DAY_AHEAD,
    frame: 'steady',
    ridgeWindows: [],
    lassoWindows: [1456],
    kernelWindows: [],
    expertWindows: [],
  },
];

const EXOGENOUS: ModelOptions = {
  ...DAY_AHEAD,
  ridgeWindows: [],
  lassoWindows: [1456],
  kernelNoise: 0.03,
  expertWindows: [],
};

/** 24 hours ahead with load and wind forecasts, which explain more variance and allow a lower noise term. */
export const EXOGENOUS_OPTIONS: readonly ModelOptions[] = [EXOGENOUS, { ...EXOGENOUS, frame: 'steady' }];

/** One hour ahead. */
export const HOUR_AHEAD_OPTIONS: readonly ModelOptions[] = [HOUR_AHEAD, { ...HOUR_AHEAD, frame: 'steady' }];

/** 24 hours ahead within a node: a tenth of the computation, a few per cent less accurate. */
export const LIVE_OPTIONS: readonly ModelOptions[] = [
  { ...DAY_AHEAD, ridgeWindows: [], lassoWindows: [728], kernelWindows: [364], expertWindows: [728] },
];

/** Minimum training days after the first row before a model forecasts. */
const MIN_TRAINING_DAYS = 35;
/** The first row that can be forecast. */
export const FIRST_FORECAST_ROW = FIRST_ROW + MIN_TRAINING_DAYS;

/** Days before a row on which its forecast can depend, under these models or the shipped weights. */
export function historyDays(options: readonly ModelOptions[]): number {
  const windows = options.flatMap((one) => [
    ...one.ridgeWindows,
    ...one.lassoWindows,
    ...one.kernelWindows,
    ...one.expertWindows,
    one.frame === 'steady' ? SCALE_DAYS : 0,
  ]);
  return FIRST_FORECAST_ROW + EPOCH_DAYS + Math.max(0, ...windows);
}

const ALL_HOURS = Array.from({ length: HOURS }, (_, hour) => hour);

export interface PriceModel {
  /**
   * Forecasts of each ensemble member by name, EUR/MWh, for the given wall-clock hours (0..23, default all) of a row. A
   * day-ahead model reads the prices of earlier rows; an hour-ahead model also reads the row's earlier hours. Exogenous
   * forecasts are read up to the row. Null with too little history.
   */
  members(row: number, hours?: readonly number[]): ReadonlyMap<string, readonly number[]> | null;
  /** The mean of the members, in the order of `hours`. */
  forecast(row: number, hours?: readonly number[]): number[] | null;
  /** Forecasts the day after `row`, trained on earlier rows. The caller fills in `row` as far as it is known. */
  forecastNext(row: number): number[] | null;
}

function ridgeMembers(
  calibration: Calibration,
  row: number,
  hours: readonly number[],
  options: ModelOptions,
): [string, number[]][] {
  const at = featuresAt(calibration, row);
  return options.ridgeWindows.map((window) => {
    const c = correlationsOf(calibration.moments.get(window)!);
    const usedBy = (hour: number) => calibration.writer.width + (options.usesEarlierHours ? hour : 0);
    const size = usedBy(HOURS - 1);
    const lower = { matrix: factorRidge(c, size, options.ridgePenalty), size };

    const outputs = hours.map((hour) => outputColumn(calibration, hour));
    const values = options.usesEarlierHours
      ? hours.flatMap((hour, i) =>
          ridgeForecast(c, lower, standardised(c, calibration.rows, at, usedBy(hour)), [outputs[i]!]),
        )
      : ridgeForecast(c, lower, standardised(c, calibration.rows, at, size), outputs);

    return [`ridge ${window}`, values];
  });
}

function lassoMembers(
  calibration: Calibration,
  row: number,
  hours: readonly number[],
  options: ModelOptions,
): [string, number[]][] {
  const at = featuresAt(calibration, row);
  return options.lassoWindows.map((window) => {
    const c = correlationsOf(calibration.moments.get(window)!);
    const older = calibration.lassos.get(window)!;
    const values = hours.map((hour) => {
      const lasso = lassoFrom(c, older[hour]!);
      return lassoForecast(c, lasso, standardised(c, calibration.rows, at, lasso.coefficients.length));
    });
    return [`lasso ${window}`, values];
  });
}

/** Forecasts of all members of one set of options, EUR/MWh, for a row whose features are written. */
function membersOf(
  calibration: Calibration,
  options: ModelOptions,
  row: number,
  hours: readonly number[],
): Map<string, readonly number[]> {
  const day = kernelDay(calibration, row);
  const all: [string, number[]][] = [
    ...ridgeMembers(calibration, row, hours, options),
    ...lassoMembers(calibration, row, hours, options),
    ...calibration.kernels.map(({ length, member }): [string, number[]] => [
      `kernel ${length} ${options.kernelNoise}`,
      hours.map((hour) => member.forecast(day, hour)),
    ]),
  ];
  const frame = calibration.frames[row]!;
  return new Map(
    all.map(([name, values]) => [`${options.frame} ${name}`, values.map((value) => fromModel(frame, value))]),
  );
}

/** Forecasts by member, or null. */
type Members = (
  row: number,
  hours: readonly number[],
  /** 1: forecast the day after `row`, trained on the rows before `row`. */
  ahead?: 0 | 1,
) => Map<string, readonly number[]> | null;

/** One set of options: rows in one frame. */
function createSingleFrame(table: PriceTable, holidays: Holidays, options: ModelOptions): Members {
  const expert = createExpert(table, holidays, options.expertWindows);
  let epoch: { readonly number: number; readonly calibration: Calibration } | null = null;

  const calibrationFor = (row: number): Calibration => {
    const number = Math.floor((table.firstDay + row) / EPOCH_DAYS);
    if (epoch?.number !== number || row < epoch.calibration.next - 1) {
      const start = Math.max(number * EPOCH_DAYS - table.firstDay, FIRST_FORECAST_ROW);
      epoch = { number, calibration: calibrate(table, holidays, start, options) };
    }

    advance(epoch.calibration, table, row);
    return epoch.calibration;
  };

  return (row, hours, ahead = 0) => {
    if (row < FIRST_FORECAST_ROW || row + ahead >= table.days) return null;

    const calibration = calibrationFor(row);
    if (ahead === 1) writeRow(calibration, row + 1);
    if (options.usesEarlierHours) writeEarlierHours(calibration, table, row + ahead, Math.max(...hours));

    const members = membersOf(calibration, options, row + ahead, hours);
    if (options.expertWindows.length === 0) return members;

    for (const [window, values] of expert.forecast(row + ahead, hours, row)) {
      members.set(`expert ${window}`, values);
    }
    return members;
  };
}

/**
 * A price model over a table, recalibrated daily: the mean of LEAR-style ridge and LASSO regressions (Lago, Marcjasz,
 * De Schutter and Weron 2021, Applied Energy 293, 116983) and kernel ridge regressions over several windows, on prices
 * normalised by level and spread. Coefficients are updated daily and windows grow by up to 27 days. Every 28 days the
 * windows are trimmed and LASSO penalties reselected by Akaike's criterion. A forecast depends only on the table's
 * earlier rows, not on previous calls.
 */
export function createPriceModel(
  table: PriceTable,
  holidays: Holidays,
  options: readonly ModelOptions[],
): PriceModel {
  const models = options.map((one) => createSingleFrame(table, holidays, one));

  const membersAhead = (row: number, hours: readonly number[], ahead: 0 | 1) => {
    const all = models.map((model) => model(row, hours, ahead));
    return all.includes(null) ? null : new Map(all.flatMap((one) => [...one!]));
  };

  const meanOf = (all: ReadonlyMap<string, readonly number[]> | null, count: number): number[] | null =>
    all && Array.from({ length: count }, (_, i) => meanBy([...all.values()], (values) => values[i]!));

  return {
    members: (row, hours = ALL_HOURS) => membersAhead(row, hours, 0),
    forecast: (row, hours = ALL_HOURS) => meanOf(membersAhead(row, hours, 0), hours.length),
    forecastNext: (row) => meanOf(membersAhead(row, ALL_HOURS, 1), HOURS),
  };
}
