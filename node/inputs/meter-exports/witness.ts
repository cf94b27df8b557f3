/**
 * A register is the witness of its meter's values. Energy that it counted and that they lack is a gap with a known total,
 * and a gap in which it counted nothing is zero.
 */
import { sumBy } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { computePowerW, findLimitW, findUsualPeakW, listOverloads } from './connection.ts';
import { listDoubtedZeros } from './doubted-zeros.ts';
import { AGREEING_SHARE } from './register-factor.ts';
import {
  FINE_DIGIT_WH,
  findUnmatchedRegister,
  type MatchedRegister,
  matchRegister,
} from './register-match.ts';
import {
  type Episode,
  findNextEnergyMs,
  listEpisodes,
  listSteps,
  type PowerBounds,
  type RegisterStep,
} from './register-steps.ts';
import { rebin } from './registers.ts';
import { createEstimator } from './resample.ts';
import {
  type FileSeries,
  type Interval,
  intervalsOf,
  joinPeriods,
  measure,
  missingIn,
  type Period,
  periodOf,
  periodText,
  replaceIntervals,
  resolutionsOf,
  type Series,
  seriesOf,
  sliceSeries,
  totalWh,
  withoutIntervals,
} from './series.ts';

export interface Witness extends MatchedRegister, PowerBounds {
  readonly steps: readonly RegisterStep[];
}

export interface Witnessed {
  /** With the register's totals in the gaps, which are `interpolated`. */
  readonly series: Series;
  /** Absent if no register is known to count the series. */
  readonly witness?: Witness;
  /** Those gaps. */
  readonly counted: readonly Period[];
  /** Zeros that the register contradicts, by an amount that is unknown. They are gaps in `series`. */
  readonly doubted: readonly Period[];
  /** Times in which the values hold more than the register counted, with the excess. */
  readonly surplus: readonly Interval[];
}

interface Comparison extends Witness {
  /** Without the intervals above the limit. */
  readonly sound: Series;
  readonly overloads: readonly Interval[];
  readonly stepMs: number;
  readonly meanW: number;
  /** Whether late readings explain the small differences. */
  readonly isNoisy: boolean;
  estimate(fromMs: number): number;
}

/** Between values that all have energy, or beside a noisy register, a smaller difference is noise. */
export const MIN_DIFFERENCE_WH = 1000;
/** Fewer steps may hold false values. */
const MIN_STEPS_BEHIND = 3;

const isBehind = ({ valuesWh, riseWh, isOwn, isChange }: RegisterStep, digitWh: number): boolean =>
  !isOwn && !isChange && valuesWh - riseWh > digitWh + AGREEING_SHARE * valuesWh;

/** A late reading takes from one step what it gives to the next. Short outages are never behind, and add up. */
function isNoisy({ steps, digitWh }: Witness, episodes: readonly Episode[]): boolean {
  if (steps.filter((step) => isBehind(step, digitWh)).length < MIN_STEPS_BEHIND) return false;

  const large = episodes.filter(({ lackingWh }) => Math.abs(lackingWh) >= MIN_DIFFERENCE_WH);
  const totalLackingWh = sumBy(steps, (step) => (step.isChange ? 0 : step.riseWh - step.valuesWh));
  return totalLackingWh - sumBy(large, (own) => own.lackingWh) < digitWh + MIN_DIFFERENCE_WH;
}

const sumLengths = (periods: readonly Period[]): number => sumBy(periods, (own) => own.endMs - own.startMs);

function listMissing({ sound, stepMs }: Comparison, period: Period): Interval[] {
  const near = sliceSeries(sound, period);
  const gaps = near === undefined ? [period] : missingIn(near, period);
  return gaps.flatMap(({ startMs, endMs }) => rebin([{ startMs, endMs, wh: 0 }], stepMs, startMs));
}

function listValues({ sound }: Comparison, period: Period): Interval[] {
  const near = sliceSeries(sound, period);
  const all = near === undefined ? [] : intervalsOf(near);
  return all.filter(({ startMs, endMs }) => period.startMs <= startMs && endMs <= period.endMs);
}

/** The intervals without energy or without a value. */
function listHoles(comparison: Comparison, period: Period): Interval[] {
  const zeros = listValues(comparison, period).filter(({ wh }) => wh === 0);
  return [...zeros, ...listMissing(comparison, period)].sort((a, b) => a.startMs - b.startMs);
}

/** Divides energy as on the nearest measured days, or evenly if those cannot hold it. */
function spread(
  { estimate, stepMs, limitW }: Comparison,
  holes: readonly Interval[],
  wh: number,
): Interval[] {
  const divide = (weights: number[]) => {
    const sum = sumBy(weights, (weight) => weight);
    return holes.map((hole, i) => ({ ...hole, wh: (wh * weights[i]!) / sum }));
  };
  const lengths = holes.map(({ startMs, endMs }) => endMs - startMs);
  const shaped = divide(holes.map(({ startMs }, i) => (estimate(startMs) * lengths[i]!) / stepMs));

  const fits = shaped.every((interval) => computePowerW(interval) <= limitW);
  return intervalsOf(seriesOf(fits ? shaped : divide(lengths)));
}

/** Where the energy that an episode lacks belongs; none if the difference is noise. */
function placeLacking(comparison: Comparison, episode: Episode): Interval[] {
  const { startMs, endMs, lackingWh, riseWh, isOwn } = episode;
  const after = { startMs: endMs, endMs: findNextEnergyMs(comparison.sound, endMs) };
  const [own, following] = [episode, after].map((period) => listHoles(comparison, period));

  const isSmall = Math.abs(lackingWh) < MIN_DIFFERENCE_WH && !isOwn;
  if (isSmall && comparison.isNoisy && listMissing(comparison, episode).length === 0) return [];

  const holes = own!.length > 0 || isOwn ? own! : following!;
  const fits = lackingWh <= (comparison.limitW * sumLengths(holes)) / HOUR_MS;
  if (lackingWh > 0 && fits) return spread(comparison, holes, lackingWh);
  if (isSmall) return [];

  const whole = [...listValues(comparison, episode), ...listMissing(comparison, { startMs, endMs })];
  whole.sort((a, b) => a.startMs - b.startMs);
  return whole.length === 0 ? [] : spread(comparison, whole, riseWh);
}

/** The intervals that replace an episode's own, and whether they are measured zeros. */
function resolveEpisode(
  comparison: Comparison,
  episode: Episode,
  fillsIdle: boolean,
): { intervals: Interval[]; isIdle: boolean } {
  const { startMs, endMs, lackingWh, riseWh, valuesWh, isOwn, followsChange } = episode;

  // Values are billed even if they exceed the register. A register's own series has counted a corrected reading twice.
  if (lackingWh > 0 || (lackingWh < 0 && isOwn))
    return { intervals: placeLacking(comparison, episode), isIdle: false };

  const missing = listMissing(comparison, { startMs, endMs });
  if (missing.length === 0 || lackingWh < 0 || followsChange) return { intervals: [], isIdle: false };

  const { digitWh, meanW, overloads } = comparison;
  const hasOverload = overloads.some((own) => startMs < own.endMs && own.startMs < endMs);
  if (!fillsIdle && !hasOverload) return { intervals: [], isIdle: false };

  // A coarse register would have stood still in a short gap anyway.
  const wouldMove = digitWh <= FINE_DIGIT_WH || (meanW * sumLengths(missing)) / HOUR_MS > 2 * digitWh;

  // The allowance excuses values that are there. It does not show that missing ones were zero.
  const isIdle = wouldMove && !hasOverload && riseWh - valuesWh < digitWh + MIN_DIFFERENCE_WH;
  return {
    intervals: isIdle ? missing : spread(comparison, missing, Math.max(0, riseWh - valuesWh)),
    isIdle,
  };
}

/** A series keeps at least one interval, so the first of nothing but zeros stays. */
function dropZeros(series: Series, zeros: readonly Interval[]): Witnessed {
  const dropped = zeros.length < series.wh.length ? zeros : zeros.slice(1);
  return {
    series: withoutIntervals(series, dropped),
    counted: [],
    doubted: joinPeriods(dropped),
    surplus: [],
  };
}

/**
 * Compares a meter's merged series with the register in its files. Undefined if they have none. Without `fillsIdle`, a gap
 * in which the register counted nothing, within its rounding, stays a gap.
 */
export function consultRegister(
  series: Series,
  files: readonly FileSeries[],
  limitW: number,
  fillsIdle = true,
): Witnessed | undefined {
  const register = matchRegister(files, series);
  if (register === undefined) {
    const unmatched = findUnmatchedRegister(files, series);
    return unmatched && dropZeros(series, listDoubtedZeros(series, unmatched, unmatched.opposite));
  }

  const overloads = listOverloads(series, limitW);
  if (overloads.length === series.wh.length) return undefined;

  const sound = withoutIntervals(series, overloads);
  const bounds = { limitW, usualPeakW: findUsualPeakW(sound) };
  const witness = { ...register, ...bounds, steps: listSteps(sound, register, bounds) };

  // Behind a transformer of an unknown factor, the register can contradict zeros, but gives no total.
  if (register.isFactorAssumed && register.factor > 1)
    return { ...dropZeros(series, listDoubtedZeros(series, register)), witness };

  const { startMs, endMs } = periodOf(sound);
  const stepMs = resolutionsOf(sound)[0]!.lengthMs;
  const meanW = (totalWh(sound) * HOUR_MS) / measure(sound, startMs, endMs).coveredMs;
  const episodes = listEpisodes(witness.steps, register.digitWh);
  const comparison = {
    ...witness,
    sound,
    overloads,
    stepMs,
    meanW,
    isNoisy: isNoisy(witness, episodes),
    estimate: createEstimator(sound, stepMs),
  };

  const resolved = episodes.map((episode) => resolveEpisode(comparison, episode, fillsIdle));
  const select = (wanted: boolean) =>
    resolved.flatMap(({ intervals, isIdle }) => (isIdle === wanted ? intervals : []));

  // The standstill after an episode may have received its energy, although it seems idle by itself.
  const filled = replaceIntervals(replaceIntervals(series, select(true)), select(false));
  const counted = joinPeriods(select(false));

  return {
    series: { ...filled, interpolated: [...series.interpolated, ...counted] },
    witness,
    counted,
    doubted: [],
    surplus: episodes
      .filter(({ lackingWh, isOwn }) => !isOwn && -lackingWh >= MIN_DIFFERENCE_WH)
      .map((own) => ({ startMs: own.startMs, endMs: own.endMs, wh: -own.lackingWh })),
  };
}

/** For readers that only warn: the energy that a register beside the values shows them to lack. */
export function describeLacking(series: Series, files: readonly FileSeries[]): string | undefined {
  if (!files.some(({ registers }) => registers?.some(({ kind }) => kind !== 'own'))) return undefined;

  const found = consultRegister(series, files, findLimitW(series));
  const lackingWh = found === undefined ? 0 : totalWh(found.series) - totalWh(series);
  if (lackingWh <= 0) return undefined;

  const times = periodText({ startMs: found!.counted[0]!.startMs, endMs: found!.counted.at(-1)!.endMs });
  return `the register counted ${(lackingWh / 1000).toFixed(3)} kWh that the values lack, from ${times}`;
}
