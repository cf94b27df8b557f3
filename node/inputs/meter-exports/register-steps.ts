/** Compares a series with its register, from each movement of the register to the next. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { AGREEING_SHARE, findDigit, listMoves } from './register-factor.ts';
import { FINE_DIGIT_WH, type MatchedRegister } from './register-match.ts';
import { MIN_JUMP_WH } from './registers.ts';
import { measure, type Period, type Series } from './series.ts';

/** A standstill, if any, and the movement that ends it. */
export interface RegisterStep extends Period {
  /** At its end, before the factor. */
  readonly readingWh: number;
  readonly riseWh: number;
  readonly valuesWh: number;
  /** What the values' own rounding can explain. The register's last digit comes on top. */
  readonly roundingWh: number;
  readonly hasGap: boolean;
  /** Whether the series was computed from the register here. */
  readonly isOwn: boolean;
  /** Whether the meter was reset or replaced, so that the rise is no energy. */
  readonly isChange: boolean;
}

export interface PowerBounds {
  readonly limitW: number;
  readonly usualPeakW: number;
}

/** A home that was vacant so far may begin to heat with this much. */
const MIN_LASTING_W = 3000;
/** Fewer steps that differ from their values are outages, and no noise. */
const MIN_NOISY_STEPS = 12;
const MIN_NOISY_SHARE = 0.05;
/** A minute and a half of a quarter of an hour. */
const LATE_SHARE = 0.1;

/** The most energy that a meter can have counted in a time: a car's charge, and its usual peak throughout. */
export function computeCapacityWh({ limitW, usualPeakW }: PowerBounds, lengthMs: number): number {
  const hours = lengthMs / HOUR_MS;
  return Math.min(limitW * hours, MIN_JUMP_WH + Math.max(MIN_LASTING_W, usualPeakW) * hours);
}

/** The start of the first interval with energy from an instant on, or else the end of the series. */
export function findNextEnergyMs({ startMs, endMs, wh }: Series, fromMs: number): number {
  let i = partitionPoint(0, wh.length, (k) => startMs[k]! < fromMs);
  while (i < wh.length && wh[i] === 0) i++;
  return startMs[i] ?? Math.max(fromMs, endMs.at(-1)!);
}

function selectValues({ startMs, endMs, wh }: Series, period: Period): Float64Array {
  const first = partitionPoint(0, wh.length, (k) => endMs[k]! <= period.startMs);
  const end = partitionPoint(first, wh.length, (k) => startMs[k]! < period.endMs);
  return wh.subarray(first, end);
}

/** A register that is read a moment late has some of the next interval's energy. An exact one gets no such allowance. */
function allowForLateReadings(steps: RegisterStep[], digitsWh: number): RegisterStep[] {
  const active = steps.filter(({ valuesWh, isOwn }) => valuesWh > 0 && !isOwn);
  const noisy = active.filter(({ riseWh, valuesWh }) => Math.abs(riseWh - valuesWh) > digitsWh).length;
  if (noisy < Math.max(MIN_NOISY_STEPS, MIN_NOISY_SHARE * active.length)) return steps;

  return steps.map((step, i) => {
    const besideWh = (steps[i - 1]?.valuesWh ?? 0) + (steps[i + 1]?.valuesWh ?? 0);
    return { ...step, roundingWh: step.roundingWh + LATE_SHARE * besideWh };
  });
}

/** The time after the register's last movement has no step, because nothing can be said of it yet. */
export function listSteps(series: Series, register: MatchedRegister, bounds: PowerBounds): RegisterStep[] {
  const { readings, factor, digitWh, ownPeriods } = register;
  const valueDigitWh = findDigit(series.wh);
  const moves = listMoves(readings);

  const steps = moves.slice(1).map(({ atMs: endMs, wh: readingWh }, i) => {
    const startMs = moves[i]!.atMs;
    const riseWh = factor * (readingWh - moves[i]!.wh);
    const { wh: valuesWh, coveredMs } = measure(series, startMs, endMs);
    const isOwn = ownPeriods.some((own) => own.startMs < endMs && startMs < own.endMs);
    const values = selectValues(series, { startMs, endMs });
    const roundingWh = isOwn
      ? 2
      : valueDigitWh * Math.max(1, values.filter(Boolean).length) + AGREEING_SHARE * valuesWh;

    // A portal may also fill an outage with the reading that follows it.
    const lackingWh = riseWh - valuesWh - digitWh - roundingWh;
    const untilMs = isOwn || lackingWh <= 0 ? endMs : findNextEnergyMs(series, endMs);
    const isChange = riseWh < 0 || lackingWh > computeCapacityWh(bounds, untilMs - startMs);

    // A coarse digit hides what the first and the last step of an outage lack, so their zeros count as a gap.
    const hasGap = coveredMs < endMs - startMs || (!isOwn && digitWh > FINE_DIGIT_WH && values.includes(0));
    return { startMs, endMs, readingWh, riseWh, valuesWh, roundingWh, hasGap, isOwn, isChange };
  });
  return allowForLateReadings(steps, digitWh + valueDigitWh);
}

/** Consecutive steps whose values may be wrong or incomplete. */
export interface Episode extends Period {
  /** The register's rise less the values; 0 within rounding. */
  readonly lackingWh: number;
  readonly riseWh: number;
  readonly valuesWh: number;
  readonly isOwn: boolean;
  readonly followsChange: boolean;
}

function sumSteps(steps: readonly RegisterStep[], before: RegisterStep | undefined, digitWh: number) {
  const [riseWh, valuesWh] = [sumBy(steps, (step) => step.riseWh), sumBy(steps, (step) => step.valuesWh)];
  const roundingWh = digitWh + sumBy(steps, (step) => step.roundingWh);
  return {
    startMs: steps[0]!.startMs,
    endMs: steps.at(-1)!.endMs,
    lackingWh: Math.abs(riseWh - valuesWh) > roundingWh ? riseWh - valuesWh : 0,
    riseWh,
    valuesWh,
    roundingWh,
    isOwn: steps.every(({ isOwn }) => isOwn),
    followsChange: before?.isChange === true,
  };
}

/**
 * A home with PV has zeros or gaps in most steps, and the allowance of such a long run would hide an outage. So only the
 * steps next to a difference are judged with it. The others form runs of their own, in which small losses add up.
 */
function classifySteps(steps: readonly RegisterStep[], digitWh: number): ('sound' | 'gap' | 'difference')[] {
  const differ = (...run: RegisterStep[]) =>
    Math.abs(sumBy(run, (own) => own.riseWh - own.valuesWh)) > digitWh + sumBy(run, (own) => own.roundingWh);
  const isOff = steps.map((step) => !step.isChange && (step.valuesWh === 0 || differ(step)));
  const hasGap = steps.map((step) => !step.isChange && step.hasGap);

  return steps.map((step, i) => {
    if (isOff[i]) return 'difference';
    if (!hasGap[i]) return 'sound';

    const isBeside = [i - 1, i + 1].some((k) => isOff[k] || (hasGap[k] && differ(step, steps[k]!)));
    return isBeside ? 'difference' : 'gap';
  });
}

export function listEpisodes(steps: readonly RegisterStep[], digitWh: number): Episode[] {
  const classes = classifySteps(steps, digitWh);

  const episodes: ReturnType<typeof sumSteps>[] = [];
  for (let first = 0, end = 1; first < steps.length; first = end++) {
    while (classes[end] === classes[first]) end++;
    if (classes[first] !== 'sound')
      episodes.push(sumSteps(steps.slice(first, end), steps[first - 1], digitWh));
  }

  // A register that was off by some amount for a while, and was put right, has counted nothing more.
  const open: typeof episodes = [];
  for (const episode of episodes.filter(({ lackingWh, isOwn }) => lackingWh !== 0 && !isOwn)) {
    const undone = open.findLastIndex(
      (other) =>
        other.lackingWh * episode.lackingWh < 0 &&
        Math.abs(other.lackingWh + episode.lackingWh) <= other.roundingWh + episode.roundingWh,
    );
    if (undone < 0) open.push(episode);
    else for (const own of [episode, ...open.splice(undone, 1)]) own.lackingWh = 0;
  }
  return episodes;
}
