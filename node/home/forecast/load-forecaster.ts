/** Online load forecast for one home, learnt from its meter. */
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import { assert } from '../../platform/util/errors.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { expectedLoadW, type HomeAttributes } from './load-profile.ts';

/** Decay time constant in hours, and the weight of the prior in hours of typical load. */
const SEASON = { hours: 1000, typicalHours: 36 } as const;
/** Tracked separately per hour of the day, so 7 hours span a week of workdays; measured homes change that fast. */
const HOUR_OF_DAY = { hours: 7, typicalHours: 0.5 } as const;
const TODAY = { hours: 12, typicalHours: 6 } as const;
/** Relative weight of the same hour on the other day type (workday or weekend). */
const OTHER_DAYS = 0.15;
/** Share of today's deviation, such as an empty house, that persists into the forecast. */
const TODAY_PERSISTENCE = 0.5;
/** Share of the latest hour's error that remains after each further hour. */
const ERROR_PERSISTENCE = 0.5;

export interface MeteredLoad {
  /** UTC ms. */
  readonly startMs: number;
  /** Consumption in the step, integer Wh >= 0. */
  readonly energyWh: number;
  readonly temperatureCentiC: number;
}

export interface LoadForecaster {
  /**
   * Records a delivered step. Steps arrive once each and in order, possibly with gaps. Returns false and ignores the
   * step if it is not after the last one or its energy is not an integer >= 0.
   */
  learn(delivered: MeteredLoad): boolean;
  /** Expected consumption of a step, integer Wh >= 0, rounded to nearest. Uses only delivered steps. */
  expectedWh(coming: { readonly startMs: number; readonly temperatureCentiC: number }): number;
}

export interface LoadForecasterOptions {
  readonly attributes: HomeAttributes;
  /** Length of a step, ms. */
  readonly stepMs: number;
  /** Connection capacity, W. Higher readings are meter errors and are clamped before learning. */
  readonly mostW: number;
  /** Default: Central European time. */
  readonly localTime?: (utcMs: number) => { hour: number; weekday: number; month: number };
}

/** Exponentially decaying sums of actual and expected energy. */
interface Ratio {
  used: number;
  expected: number;
}

const emptyRatio = (): Ratio => ({ used: 0, expected: 0 });

function remember(ratio: Ratio, kept: number, used: number, expected: number): void {
  ratio.used = ratio.used * kept + used;
  ratio.expected = ratio.expected * kept + expected;
}

/**
 * Scales the typical load of such a home (`expectedLoadW`) by this home's ratio to it over the season, at that hour of
 * workdays or weekends, and today. No wall clock, no randomness.
 */
export function createLoadForecaster(options: LoadForecasterOptions): LoadForecaster {
  const { attributes, stepMs, mostW, localTime = centralEuropeanTime } = options;
  assert(Number.isSafeInteger(stepMs) && stepMs > 0, 'steps of whole milliseconds');

  const stepHours = stepMs / HOUR_MS;
  const keptOf = ({ hours }: { readonly hours: number }) => Math.exp(-stepHours / hours);
  const kept = { season: keptOf(SEASON), hour: keptOf(HOUR_OF_DAY), today: keptOf(TODAY) };

  const season = emptyRatio();
  const today = emptyRatio();
  /** By hour of the day, workdays before weekends. */
  const hours = Array.from({ length: 48 }, emptyRatio);
  let knownUntilMs = Number.NEGATIVE_INFINITY;
  /** Mean over about the latest hour. */
  let errorW = 0;

  /** Expected power, W: for a typical home of this kind, and for this home on a normal day. */
  const usualAt = (startMs: number, temperatureCentiC: number) => {
    const { hour, weekday, month } = localTime(startMs);
    const typicalW = Math.max(
      1,
      expectedLoadW(attributes, { localHour: hour, weekday, month, temperatureCentiC }),
    );

    const isWeekend = weekday >= 6;
    const own = hours[hour + (isWeekend ? 24 : 0)]!;
    const other = hours[hour + (isWeekend ? 0 : 24)]!;

    const seasonWh = SEASON.typicalHours * typicalW;
    const level = (season.used + seasonWh) / (season.expected + seasonWh);
    const hourWh = HOUR_OF_DAY.typicalHours * typicalW;
    const share =
      (own.used + OTHER_DAYS * other.used + level * hourWh) /
      (own.expected + OTHER_DAYS * other.expected + hourWh);
    return { own, typicalW, usualW: typicalW * share };
  };

  return {
    learn({ startMs, energyWh, temperatureCentiC }) {
      if (!Number.isSafeInteger(energyWh) || energyWh < 0 || !Number.isSafeInteger(startMs)) return false;
      if (startMs < knownUntilMs) return false;
      knownUntilMs = startMs + stepMs;

      const usedWh = Math.min(energyWh, mostW * stepHours);
      const { own, typicalW, usualW } = usualAt(startMs, temperatureCentiC);

      errorW += Math.min(1, stepHours) * (usedWh / stepHours - usualW - errorW);
      remember(today, kept.today, usedWh, usualW * stepHours);
      remember(season, kept.season, usedWh, typicalW * stepHours);
      remember(own, kept.hour, usedWh, typicalW * stepHours);
      return true;
    },
    expectedWh({ startMs, temperatureCentiC }) {
      const { usualW } = usualAt(startMs, temperatureCentiC);
      const todayWh = TODAY.typicalHours * usualW;
      const deviation = todayWh === 0 ? 0 : (today.used + todayWh) / (today.expected + todayWh) - 1;
      const todayW = usualW * TODAY_PERSISTENCE * deviation;
      const stays = ERROR_PERSISTENCE ** (1 + Math.max(0, startMs - knownUntilMs) / HOUR_MS);
      return Math.round(Math.max(0, usualW + todayW + stays * (errorW - todayW)) * stepHours);
    },
  };
}
