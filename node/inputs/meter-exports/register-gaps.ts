/**
 * Energy that a register counted while its values are zero or missing is a gap with a known total. A gap in which it
 * counted nothing is zero.
 */
import { sumBy } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { computePowerW, findHighest, findLimitW, listOverloads } from './connection.ts';
import {
  computeCapacityWh,
  findDigit,
  findNextEnergyMs,
  joinRegister,
  type MeterRegister,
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
  overlaps,
  type Period,
  periodOf,
  periodText,
  ROUNDING_WH,
  replaceIntervals,
  resolutionsOf,
  type Series,
  seriesOf,
  sliceSeries,
  totalWh,
  withoutIntervals,
} from './series.ts';
import { FINE_DIGIT_WH, findMismatch, listMismatches } from './sum-check.ts';

export interface FilledSeries {
  /** With the register's totals in the gaps, which are `interpolated`. */
  readonly series: Series;
  readonly register?: MeterRegister | undefined;
  /** Those gaps. */
  readonly counted?: readonly Period[] | undefined;
}

interface Comparison extends MeterRegister {
  readonly stepMs: number;
  readonly valueDigitWh: number;
  readonly meanW: number;
  readonly highestW: number;
  /** Where the sum check misses energy. */
  readonly lacking: readonly Period[];
  estimate(fromMs: number): number;
}

/** A reading that is taken a moment late has this share of the values too. */
const LATE_SHARE = 0.03;
/** Rounding excuses values that are there. Beyond this, it does not show that missing ones were zero. */
const MAX_IDLE_WH = 1000;

const sumHours = (periods: readonly Period[]): number =>
  sumBy(periods, (own) => own.endMs - own.startMs) / HOUR_MS;

/** The intervals of a period, with 0 in those that are missing. */
function listRows({ values, stepMs, rows }: Comparison, period: Period) {
  const startMs = Math.max(period.startMs, rows.startMs);
  const endMs = Math.min(period.endMs, rows.endMs);
  const near = sliceSeries(values, { startMs, endMs });
  const given = (near ? intervalsOf(near) : []).filter((own) => startMs <= own.startMs && own.endMs <= endMs);
  const gaps = near ? missingIn(near, { startMs, endMs }) : [{ startMs, endMs }];
  const missing = gaps.flatMap((gap) => rebin([{ ...gap, wh: 0 }], stepMs, gap.startMs));

  const all = [...given, ...missing].sort((a, b) => a.startMs - b.startMs);
  return { all, missing, holes: all.filter(({ wh }) => wh === 0) };
}

/** Adjacent steps as one. It `differs` if rounding does not explain what it lacks, which is negative for an excess. */
function sumSteps(comparison: Comparison, steps: readonly RegisterStep[]) {
  const period = { startMs: steps[0]!.startMs, endMs: steps.at(-1)!.endMs };
  const rows = listRows(comparison, period);
  const riseWh = sumBy(steps, (step) => step.riseWh);
  const valuesWh = sumBy(steps, (step) => step.valuesWh);
  const isOwn = steps.every((step) => step.isOwn);

  const count = Math.max(1, rows.all.length - rows.holes.length);
  const roundingWh = isOwn ? ROUNDING_WH : count * comparison.valueDigitWh + LATE_SHARE * valuesWh;
  const lackingWh = riseWh - valuesWh;
  const differs =
    Math.abs(lackingWh) >
    comparison.digitWh + (lackingWh > 0 ? Math.min(MAX_IDLE_WH, roundingWh) : roundingWh);
  return { ...period, ...rows, riseWh, valuesWh, lackingWh, isOwn, differs };
}

type Sum = ReturnType<typeof sumSteps>;
type Stretch = Sum & { readonly parts: readonly Sum[] };

/** Runs of steps that differ from their values, and runs of others with missing rows. */
function listStretches(comparison: Comparison): Stretch[] {
  // What a step counted long before the first row, or after the last, belongs to no gap.
  const { rows } = comparison;
  const steps = comparison.steps.filter(
    ({ startMs, endMs, isChange }) =>
      !isChange && rows.startMs <= startMs + HOUR_MS && endMs - HOUR_MS <= rows.endMs,
  );
  const sums = steps.map((step) => sumSteps(comparison, [step]));
  const isOff = (own?: Sum) => own !== undefined && (own.differs || own.valuesWh === 0);

  // A coarse digit hides what the first and the last step of an outage lack.
  const kinds = sums.map((own, i) => {
    const isCoarse = comparison.digitWh > 10 * FINE_DIGIT_WH && !own.isOwn;
    const hasGap = (isCoarse ? own.holes : own.missing).length > 0;
    if (isOff(own) || (hasGap && (isOff(sums[i - 1]) || isOff(sums[i + 1])))) return 'off';
    return hasGap ? 'gap' : 'sound';
  });

  const stretches: Stretch[] = [];
  for (let first = 0, end = 1; first < steps.length; first = end++) {
    while (kinds[end] === kinds[first] && steps[end]!.startMs === steps[end - 1]!.endMs) end++;
    if (kinds[first] !== 'sound')
      stretches.push({ ...sumSteps(comparison, steps.slice(first, end)), parts: sums.slice(first, end) });
  }
  return stretches;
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
  return fits ? shaped : divide(lengths);
}

/** The intervals that replace those of a stretch which differs. Values that are there stay as they are. */
function placeLacking(comparison: Comparison, stretch: Stretch): Interval[] {
  const { values, digitWh, limitW, highestW, lacking } = comparison;
  const { endMs, all, holes, missing, lackingWh, riseWh, valuesWh } = stretch;
  const canHold = (rows: readonly Interval[], powerW: number) =>
    lackingWh > 0 && lackingWh <= powerW * sumHours(rows);

  // A register's own series may have counted a corrected reading twice.
  if (stretch.isOwn)
    return canHold(holes, limitW) ? spread(comparison, holes, lackingWh) : spread(comparison, all, riseWh);
  if (missing.length === 0 && !lacking.some((own) => overlaps(own, stretch))) return [];

  // If the values of whole days are too small, the hours in which a roof supplies the home are no outage.
  const powerW = missing.length > 0 || valuesWh <= highestW ? limitW : highestW;

  // A portal may fill an outage with the reading that follows it.
  const following = listRows(comparison, { startMs: endMs, endMs: findNextEnergyMs(values, endMs) }).holes;
  const isAhead = following.length > 0 && !canHold(holes, highestW);
  const chosen = isAhead ? [...holes, ...following] : holes;
  if (!canHold(chosen, powerW)) return [];

  // A meter is often replaced during an outage, and the new one's reading is no energy.
  if (lackingWh > computeCapacityWh(values, limitW, sumHours(chosen) * HOUR_MS)) return [];

  // A register that went on counting shows when the energy flowed.
  const weigh = (part: Sum) => (part.holes.length > 0 ? Math.max(0, part.lackingWh) : 0);
  const weight = sumBy(stretch.parts, weigh);
  if (isAhead || weight === 0 || stretch.parts.length === 1) return spread(comparison, chosen, lackingWh);

  return stretch.parts.flatMap((part) => {
    const wh = (lackingWh * weigh(part)) / weight;
    const last = part.holes.slice(-1);
    const isLive = digitWh <= FINE_DIGIT_WH && part.missing.length === 0 && wh <= highestW * sumHours(last);
    return spread(comparison, isLive ? last : part.holes, wh);
  });
}

/** Whether a still register shows that missing values were zero. A coarse one stands still in a short gap anyway. */
function provesZero({ digitWh, meanW }: Comparison, { missing }: Stretch): boolean {
  return digitWh <= FINE_DIGIT_WH || meanW * sumHours(missing) > 2 * digitWh;
}

const isUndirected = ({ register }: FileSeries): boolean =>
  register?.kind === 'undirected' && register.readings.length > 0;

function clipUndirected(file: FileSeries, { startMs, endMs }: Period): FileSeries {
  if (!isUndirected(file)) return file;
  const all = file.register!.readings;
  const within = all.filter(({ atMs }) => startMs <= atMs && atMs <= endMs);

  // A file that only touches the period says nothing about it.
  const readings = within.length === 1 && all.length > 1 ? [] : within;
  return { ...file, register: { ...file.register!, readings } };
}

/**
 * `series` is the merged one of the files. Intervals above the limit count as missing. Without `fillsIdle`, a gap in which
 * the register counted nothing, within its rounding, stays a gap.
 */
export function fillFromRegister(
  series: Series,
  files: readonly FileSeries[],
  limitW: number,
  { fillsIdle = true, billed }: { fillsIdle?: boolean; billed?: Period | undefined } = {},
): FilledSeries {
  const overloads = files.some(({ register }) => register) ? listOverloads(series, limitW) : [];
  if (overloads.length === series.wh.length) return { series };

  const values = withoutIntervals(series, overloads);
  const register = joinRegister(files, values, limitW);
  if (register === undefined) return { series };

  // A register that may count the other direction corrects nothing. It need agree only in the billed time.
  const mismatches = listMismatches(values, register);
  if (mismatches.length > 0 && files.some(isUndirected)) {
    const clipped = billed && files.map((file) => clipUndirected(file, billed));
    return clipped ? fillFromRegister(series, clipped, limitW, { fillsIdle }) : { series };
  }

  const { startMs, endMs } = periodOf(values);
  const stepMs = resolutionsOf(values)[0]!.lengthMs;
  const comparison = {
    ...register,
    stepMs,
    valueDigitWh: findDigit(values.wh),
    meanW: (totalWh(values) * HOUR_MS) / measure(values, startMs, endMs).coveredMs,
    highestW: computePowerW(findHighest(intervalsOf(values))),
    lacking: mismatches.filter(({ isLacking }) => isLacking),
    estimate: createEstimator(values, stepMs),
  };

  const idle: Interval[][] = [];
  const placed: Interval[][] = [];
  for (const stretch of listStretches(comparison)) {
    const { missing, lackingWh, differs } = stretch;
    const hasOverload = overloads.some((own) => overlaps(own, stretch));

    if (differs) placed.push(placeLacking(comparison, stretch));
    else if (!hasOverload && provesZero(comparison, stretch)) idle.push(fillsIdle ? missing : []);
    else if (hasOverload || fillsIdle) placed.push(spread(comparison, missing, Math.max(0, lackingWh)));
  }

  // The standstill after an outage may have received its energy, although it seems idle by itself.
  const rounded = placed.flatMap((own) => (own.length > 0 ? intervalsOf(seriesOf(own)) : []));
  const filled = replaceIntervals(replaceIntervals(series, idle.flat()), rounded);
  const counted = joinPeriods(rounded);
  return { series: { ...filled, interpolated: [...series.interpolated, ...counted] }, register, counted };
}

/** For readers that only warn. */
export function describeMismatch(series: Series, files: readonly FileSeries[]): string | undefined {
  if (!files.some(({ register }) => register?.kind === 'beside')) return undefined;

  const register = joinRegister(files, series, findLimitW(series));
  const found = register && findMismatch(series, register, periodOf(series));
  if (found === undefined) return undefined;

  const format = (wh: number) => `${(wh / 1000).toFixed(3)} kWh`;
  return `the register counted ${format(found.riseWh)} from ${periodText(found)}, but the values add up to ${format(found.valuesWh)}`;
}
