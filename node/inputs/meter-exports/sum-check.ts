/** Between any two readings of a register, the values beside it must add up to its rise. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { findDigit, type MeterRegister, type RegisterStep } from './register-steps.ts';
import { overlaps, type Period, resolutionsOf, type Series } from './series.ts';

export const MIN_TOLERANCE_WH = 2000;
export const TOLERATED_SHARE = 0.01;
/** Values with up to this last digit may be cut off, so that their errors add up. Coarser ones must cancel out. */
export const FINE_DIGIT_WH = 10;

type SumMismatch = Pick<RegisterStep, 'startMs' | 'endMs' | 'riseWh' | 'valuesWh'>;

/** The rounding of the register, and that of a month's values. */
export function computeToleranceWh({ values, digitWh }: MeterRegister): number {
  const rows = Math.min(values.wh.length, (31 * DAY_MS) / resolutionsOf(values)[0]!.lengthMs);
  return Math.max(MIN_TOLERANCE_WH, digitWh) + findDigit(values.wh) * Math.sqrt(rows);
}

/** Returns the sum of the values up to an instant, with their tolerance added or taken off. */
function accumulate({ startMs, endMs, wh }: Series, sign: number, cutWh: number): (ms: number) => number {
  const amounts = wh.map((own) => own && own + sign * (TOLERATED_SHARE * own + cutWh));
  const before = [0];
  for (const amount of amounts) before.push(before.at(-1)! + amount);

  return (ms) => {
    const i = partitionPoint(0, wh.length - 1, (k) => endMs[k]! <= ms);
    const share = Math.min(1, Math.max(0, (ms - startMs[i]!) / (endMs[i]! - startMs[i]!)));
    return before[i]! + share * amounts[i]!;
  };
}

/** The times in which a series has less energy than the register counted, or more. A long mismatch comes in pieces. */
export function listMismatches(series: Series, register: MeterRegister, steps = register.steps) {
  const toleranceWh = computeToleranceWh(register);
  const cutWh = Math.min(FINE_DIGIT_WH, findDigit(register.values.wh)) / 2;
  const most = accumulate(series, 1, cutWh);
  const least = accumulate(series, -1, cutWh);

  // A reading counts give or take an hour. Beyond the rows, an hour may be like the highest, and so may each day.
  const findPeakWh = (ms: number) =>
    series.startMs.reduce((peak, own) => Math.max(peak, most(own + ms) - most(own)), 0);
  const hourWh = findPeakWh(HOUR_MS);
  const dayWh = findPeakWh(DAY_MS + HOUR_MS);
  const beyond = (ms: number) =>
    Math.min(dayWh * Math.max(1, ms / DAY_MS), (hourWh * Math.max(0, ms)) / HOUR_MS);
  const { rows } = register;

  // Of all earlier readings, only those at which the register was furthest behind the values, and ahead, can differ most.
  const found: (Period & { isLacking: boolean })[] = [];
  let behind = { wh: 0, atMs: 0 };
  let ahead = behind;
  let countedWh = 0;
  let lastMs = Number.NaN;
  for (const { startMs, endMs, riseWh } of steps.filter(({ isChange }) => !isChange)) {
    const lowWh = countedWh - most(startMs - HOUR_MS) + beyond(rows.startMs - startMs + HOUR_MS);
    const highWh = countedWh - least(startMs + HOUR_MS);
    if (startMs !== lastMs || lowWh < behind.wh) behind = { wh: lowWh, atMs: startMs };
    if (startMs !== lastMs || highWh > ahead.wh) ahead = { wh: highWh, atMs: startMs };

    countedWh += riseWh;
    const isLacking =
      countedWh - most(endMs + HOUR_MS) - beyond(endMs + HOUR_MS - rows.endMs) - behind.wh > toleranceWh;
    const isOff = isLacking || ahead.wh - (countedWh - least(endMs - HOUR_MS)) > toleranceWh;
    if (isOff) found.push({ startMs: (isLacking ? behind : ahead).atMs, endMs, isLacking });
    lastMs = isOff ? Number.NaN : endMs;
  }
  return found;
}

/** Judges only the readings within a period and next to it, and no gap with a known total. The totals are those of the register's own `values`. */
export function findMismatch(
  series: Series,
  register: MeterRegister,
  period: Period,
): SumMismatch | undefined {
  const select = (times: Period): RegisterStep[] =>
    register.steps.filter((step) => !step.isChange && !step.isOwn && overlaps(step, times));
  const measured = select(period).filter((step) => !series.interpolated.some((gap) => overlaps(gap, step)));
  const found = listMismatches(series, register, measured);
  if (found.length === 0) return undefined;

  // A later mismatch in the other direction would cancel this one in the totals.
  const reversal = found.findIndex(({ isLacking }) => isLacking !== found[0]!.isLacking);
  const times = { startMs: found[0]!.startMs, endMs: found.at(reversal < 0 ? -1 : reversal - 1)!.endMs };
  const steps = select(times);
  return {
    ...times,
    riseWh: Math.round(sumBy(steps, (step) => step.riseWh)),
    valuesWh: sumBy(steps, (step) => step.valuesWh),
  };
}
