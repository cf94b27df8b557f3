/** Energy from cumulative registers and from readings at irregular times. */
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { HOUR_MS, MINUTE_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { type Interval, isoTime, type Period, type RegisterReading } from './series.ts';
import { usualDistance } from './timeline.ts';

/** Readings that are closer together are regrouped into quarter hours. */
const FINEST_GRID_MS = 5 * MINUTE_MS;

/** Whether sorted times are off any grid of whole minutes. */
export function isIrregular(times: readonly number[]): boolean {
  const stepMs = usualDistance(times);
  const onGrid = (gridMs: number) => times.every((ms) => (ms - times[0]!) % gridMs === 0);
  return stepMs % MINUTE_MS !== 0 || !(onGrid(stepMs) || onGrid(FINEST_GRID_MS));
}

const MAX_PIECES_PER_INTERVAL = 50;
const FREE_PIECES = 20_000;

/**
 * Recuts sorted intervals at multiples of `stepMs` from `originMs`, joining the pieces within a step. Long intervals
 * stay whole if the pieces would be out of proportion to the input.
 */
export function rebin(intervals: readonly Interval[], stepMs: number, originMs = 0): Interval[] {
  const bins: Interval[] = [];
  const pieces = intervals.reduce((sum, { startMs, endMs }) => sum + (endMs - startMs) / stepMs, 0);
  const isTooMany = pieces > FREE_PIECES + MAX_PIECES_PER_INTERVAL * intervals.length;

  for (const interval of intervals) {
    if (isTooMany && interval.endMs - interval.startMs > MAX_PIECES_PER_INTERVAL * stepMs) {
      bins.push(interval);
      continue;
    }

    for (let startMs = interval.startMs; startMs < interval.endMs;) {
      const binMs = originMs + Math.floor((startMs - originMs) / stepMs) * stepMs;
      const endMs = Math.min(interval.endMs, binMs + stepMs);
      const wh = (interval.wh * (endMs - startMs)) / (interval.endMs - interval.startMs);

      const last = bins.at(-1);
      const open = last?.endMs === startMs && last.startMs >= binMs ? bins.pop() : undefined;
      bins.push({ startMs: open?.startMs ?? startMs, endMs, wh: wh + (open?.wh ?? 0) });
      startMs = endMs;
    }
  }
  return bins;
}

export const MIN_JUMP_WH = 100_000;
const JUMP_PER_MEDIAN_RISE = 100;

/** The change from each reading to the next. */
export const listSteps = (readings: readonly RegisterReading[]): Interval[] =>
  readings
    .slice(1)
    .map((to, i) => ({ startMs: readings[i]!.atMs, endMs: to.atMs, wh: to.wh - readings[i]!.wh }));

/** An increase that is far above the usual ones. */
function jumpLimitWh(readings: readonly RegisterReading[]): number {
  const rises = listSteps(readings).flatMap(({ wh }) => (wh > 0 ? wh : []));
  return Math.max(MIN_JUMP_WH, rises.length < 2 ? 0 : JUMP_PER_MEDIAN_RISE * nearestRankQuantile(rises, 0.5));
}

/** Whether a lower reading is that of a reset or another meter, and no correction. */
export const isReplaced = (beforeWh: number, afterWh: number): boolean =>
  afterWh < beforeWh / 2 || beforeWh - afterWh > MIN_JUMP_WH;

/** Adds a reading that is lower than the last. If it corrects those that ran ahead of it, they are dropped. */
function addLower(kept: RegisterReading[], reading: RegisterReading): void {
  let last = kept.length - 1;
  while (last > 0 && kept[last]!.wh > reading.wh && kept[last - 1]!.wh <= kept[last]!.wh) last--;

  const soundWh = kept[last]!.wh;
  const highestWh = kept.at(-1)!.wh;
  const undoesJump =
    soundWh > 0 && soundWh <= reading.wh && kept[last + 1]!.wh - soundWh > (highestWh - reading.wh) / 2;
  if (isReplaced(highestWh, reading.wh) && !undoesJump) {
    kept.push(reading);
    return;
  }

  // The energy up to a file's first reading has been counted before, so the register must pass that one again.
  kept.length = last + 1;
  if (soundWh <= reading.wh) kept.push(reading);
}

/**
 * Drops spikes, dips after which the register continues where it was, zeros before the first true reading, and readings
 * that a later one corrects downwards.
 */
export function withoutGlitches(readings: readonly RegisterReading[]): RegisterReading[] {
  const limitWh = jumpLimitWh(readings);
  const kept: RegisterReading[] = [];
  let nextChange = 0;
  for (const [i, reading] of readings.entries()) {
    // A glitch may last several readings, so each is compared with the next different one.
    while (nextChange <= i || readings[nextChange]?.wh === reading.wh) nextChange++;
    const { wh } = reading;
    const before = kept.at(-1)?.wh;
    const after = readings[nextChange]?.wh ?? Number.NaN;

    const isGlitch =
      before === undefined
        ? wh === 0 && after > limitWh
        : after >= before && (wh < before || (wh > after && before > 0));
    if (isGlitch) continue;
    if (before === undefined || wh >= before) kept.push(reading);
    else addLower(kept, reading);
  }
  return kept;
}

/** `jumps` are the upward ones whose energy is dropped. */
function describeResets(resets: readonly Interval[], jumps: readonly Interval[]): string {
  const text = `register resets or meter changes: ${resets.length}, the first at ${isoTime(resets[0]!.endMs)}`;
  if (jumps.length === 0) return text;

  const kwh = (sumBy(jumps, ({ wh }) => wh) / 1000).toFixed(3);
  return `${text}; the register jumps up by ${kwh} kWh${jumps.length > 1 ? ' in all' : ''}, which is not counted`;
}

/** Halfway between a punctual reading and one after a missed reading. */
const MISSED_READING_FACTOR = 1.5;

/** Differences of readings in order of time. */
export function registerIntervals(
  all: readonly RegisterReading[],
  reportsChangesOnly: boolean,
  { notify, isQuiet }: { notify(notice: string): void; readonly isQuiet?: boolean | undefined },
) {
  const distinct = all.filter(({ atMs }, i) => atMs !== all[i + 1]?.atMs);
  const readings = withoutGlitches(distinct);
  if (readings.length < distinct.length)
    notify(`register readings ignored as spikes or dips: ${distinct.length - readings.length}`);

  const steps = listSteps(readings);
  const times = distinct.map(({ atMs }) => atMs);
  const usualMs = usualDistance(times);
  const limitWh = jumpLimitWh(readings);

  // The limit grows with the gap, because a long gap holds more energy.
  const isReset = ({ startMs, endMs, wh }: Interval) =>
    wh < 0 || wh > limitWh * Math.max(1, (endMs - startMs) / Math.max(HOUR_MS, usualMs));
  const largestWh = steps.reduce((most, step) => (isReset(step) ? most : Math.max(most, step.wh)), 0);
  // After a restart from zero the reading is the energy since then. After any other jump the energy is unknown.
  const intervals = steps
    .map((step, i) => (isReset(step) ? { ...step, wh: readings[i + 1]!.wh } : step))
    .filter(({ wh }) => wh >= 0 && wh <= largestWh);

  const resets = steps.filter(isReset);
  const jumps = steps.filter((step, i) => isReset(step) && step.wh > 0 && readings[i + 1]!.wh > largestWh);
  // Billing may still count a jump, and names those that it does not.
  if (resets.length > 0 && !isQuiet) notify(describeResets(resets, jumps));

  const isRegular = !isIrregular(times) && usualMs >= FINEST_GRID_MS;
  const binMs = usualMs < 2 * QUARTER_MS ? QUARTER_MS : HOUR_MS;

  // Energy counts as interpolated where a reading was missed, and always where readings are hours apart.
  // A register that reports only its changes may be silent for an hour without missing any.
  const irregularGapMs = reportsChangesOnly ? HOUR_MS : Math.max(usualMs, binMs);
  const expectedGapMs = Math.min(HOUR_MS, isRegular ? usualMs : irregularGapMs);
  const longestMs = MISSED_READING_FACTOR * expectedGapMs;
  const interpolated: Period[] = intervals.filter(
    ({ startMs, endMs, wh }) => wh > 0 && endMs - startMs > longestMs,
  );

  const binned = isRegular ? rebin(intervals, usualMs, times[0]) : rebin(intervals, binMs);
  return { intervals: binned, interpolated };
}
