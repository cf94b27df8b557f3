/**
 * Derives energy from one hardware counter that may reset, fall back or spike. Pure.
 *
 * A value that does not continue the series is a suspect and counts nothing. If a later value continues the suspect
 * instead of the series, the counter has restarted there, and only the rise from the suspect counts.
 */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';

export interface Point {
  readonly valueWh: number;
  readonly receivedMs: number;
  /** The device's own clock; null: none. */
  readonly clockMs: number | null;
}

export interface Limits {
  readonly maxPowerW: number;
  /** Messages closer together than this are one burst, such as a draining queue. */
  readonly burstMs: number;
  /** A 0 is known to be a measurement, for example because the meter's other counters are running. */
  readonly trustsZero?: boolean;
}

interface Series {
  /** When the value last changed: a device may repeat a stale value for hours and then catch up. */
  readonly point: Point;
  /** Energy counted since the first value. */
  readonly totalWh: number;
  /** The series before a recent jump (`fallWh` is negative for one upwards), which the counter may return to within `risesLeft` changes. */
  readonly former: { point: Point; totalWh: number; fallWh: number; risesLeft: number } | null;
}

/** Plain JSON, stored with each reading. */
export interface Counter {
  readonly series: Series;
  /** The series before its last rise, in case that rise was a small spike. */
  readonly previous: Series | null;
  readonly suspects: readonly Point[];
  /** Allowance left over from a silence, valid for the rest of the burst that ended it or until `spareUntilMs`. */
  readonly spareWh: number;
  readonly spareUntilMs: number;
}

/** `corrected`: the last rise was a spike and is reverted. `restarted`: a suspect was confirmed. */
export type CounterVerdict = 'counted' | 'corrected' | 'restarted' | 'backwards' | 'implausible';

/** A larger difference between two timestamps is a clock being set, unless the first message was queued. */
export const MAX_CLOCK_STEP_MS = 24 * HOUR_MS;
/** A timestamp that is older on arrival comes from a clock that was never set, not from a queue. */
const MAX_QUEUED_MS = 365 * DAY_MS;
/** A little above three phases of 63 A. */
export const DEFAULT_MAX_POWER_W = 45_000;
/** Allowed beyond the power limit: some meters count in whole kWh. */
export const IMPLAUSIBLE_SLACK_WH = 1000;
/** Falls up to this size are the device's floating-point rounding. */
const JITTER_WH = 2;
/** The first values after a silence may be old: a cache, or a broker's queue that dropped the newer ones. */
const CATCH_UP_MS = 15 * MINUTE_MS;
const MAX_SUSPECTS = 4;
const RETURN_WITHIN_RISES = 10;
/** A 0 often means "not read yet", so a rise from 0 gets a fraction of the power limit, for a bounded time. */
const FROM_ZERO = { powerShare: 1 / 4, maxMs: 4 * HOUR_MS };

export type Instant = Omit<Point, 'valueWh'>;

/** Whether a long step of the device's clock only makes up for the time that `from` waited in a queue. */
function catchesUp(from: Instant, to: Instant): boolean {
  return from.receivedMs - from.clockMs! <= MAX_QUEUED_MS && to.clockMs! - to.receivedMs <= MAX_CLOCK_STEP_MS;
}

export function elapsedMs(from: Instant, to: Instant): number {
  const byClock = from.clockMs === null || to.clockMs === null ? 0 : to.clockMs - from.clockMs;
  const byDevice = byClock > MAX_CLOCK_STEP_MS && !catchesUp(from, to) ? 0 : byClock;
  const byNode = to.receivedMs - from.receivedMs;

  // After the node's clock was set back the time is unknown, and too short a guess would refuse real energy.
  return byNode < 0 && byDevice <= 0 ? MAX_CLOCK_STEP_MS : Math.max(0, byNode, byDevice);
}

function fromZeroWh(ms: number, { maxPowerW }: Limits): number {
  const powerW = Math.min(maxPowerW, Math.max(maxPowerW, DEFAULT_MAX_POWER_W) * FROM_ZERO.powerShare);
  return Math.floor((powerW * Math.min(ms, FROM_ZERO.maxMs)) / HOUR_MS);
}

function allowanceWh(from: Point, to: Point, limits: Limits): number {
  const ms = elapsedMs(from, to);
  return from.valueWh === 0 && !limits.trustsZero
    ? fromZeroWh(ms, limits)
    : Math.floor((limits.maxPowerW * ms) / HOUR_MS);
}

function continues(from: Point, to: Point, limits: Limits): boolean {
  const riseWh = to.valueWh - from.valueWh;
  return riseWh >= 0 && riseWh <= allowanceWh(from, to, limits) + IMPLAUSIBLE_SLACK_WH;
}

function advance(series: Series, point: Point): Series {
  const { former } = series;
  const riseWh = point.valueWh - series.point.valueWh;
  const totalWh = series.totalWh + riseWh;
  if (former === null) return { point, totalWh, former };

  if (former.fallWh < 0 || point.valueWh < former.point.valueWh) {
    const risesLeft = former.risesLeft - 1;
    return { point, totalWh, former: risesLeft > 0 ? { ...former, risesLeft } : null };
  }

  // Regaining the whole fall at once is a return to the former series, not consumption.
  return riseWh >= former.fallWh
    ? advance({ ...former, former: null }, point)
    : { point, totalWh, former: null };
}

/** The series that begins at a confirmed suspect. */
function restartAt({ series, previous }: Counter, start: Point, limits: Limits): Series {
  const { point, totalWh, former } = series;
  // The counter has returned: the value is closer to the former series than to the present one, and continues it.
  if (
    former !== null &&
    start.valueWh - former.point.valueWh < Math.abs(start.valueWh - point.valueWh) &&
    continues(former.point, start, limits)
  ) {
    return advance({ ...former, former: null }, start);
  }
  const fallWh = point.valueWh - start.valueWh;
  // After a reset, the first value is what the device has counted since 0.
  const isFromZero =
    previous !== null &&
    start.valueWh * 10 < point.valueWh &&
    start.valueWh <= fromZeroWh(elapsedMs(point, start), limits);
  return {
    point: start,
    totalWh: totalWh + (isFromZero ? start.valueWh : 0),
    former: point.valueWh > 0 ? { point, totalWh, fallWh, risesLeft: RETURN_WITHIN_RISES } : null,
  };
}

/** Repetition alone confirms neither a 0, which broken sensors send for ever, nor a value that is too high. */
function confirmedSuspect({ series, suspects }: Counter, point: Point, limits: Limits): Point | undefined {
  return suspects
    .filter((suspect) => point.valueWh > 0 && continues(suspect, point, limits))
    .filter(
      ({ valueWh }) =>
        valueWh < point.valueWh || valueWh < series.point.valueWh || series.point.valueWh === 0,
    )
    .sort((a, b) => b.valueWh - a.valueWh)[0];
}

export const isRunning = ({ series, suspects }: Counter): boolean =>
  series.totalWh > 0 && suspects.length === 0;

export function openCounter(point: Point): Counter {
  return {
    series: { point, totalWh: 0, former: null },
    previous: null,
    suspects: [],
    spareWh: 0,
    spareUntilMs: 0,
  };
}

/** What is left of a silence's allowance when a value arrives. */
function findSpareWh({ series, spareWh, spareUntilMs }: Counter, point: Point, limits: Limits): number {
  const isBurst = Math.abs(point.receivedMs - series.point.receivedMs) < limits.burstMs;
  const spareMs = spareUntilMs - point.receivedMs;
  return isBurst || (spareMs > 0 && spareMs <= CATCH_UP_MS) ? spareWh : 0;
}

/**
 * Each 0 restarts the allowance, or a sensor that sends false zeros would save up for its lifetime total. But a 0 that
 * ends a silence may have been queued, so the time that its clock does not account for stays allowed for a while.
 */
function repeatZero(counter: Counter, point: Point, limits: Limits): Counter {
  const last = counter.series.point;
  const byClock =
    last.clockMs === null || point.clockMs === null ? 0 : Math.max(0, point.clockMs - last.clockMs);
  const queuedMs = limits.trustsZero ? point.receivedMs - last.receivedMs - byClock : 0;
  const queuedWh = Math.floor((limits.maxPowerW * queuedMs) / HOUR_MS);

  const spareWh = findSpareWh(counter, point, limits);
  const spare =
    queuedWh > spareWh ? { spareWh: queuedWh, spareUntilMs: point.receivedMs + CATCH_UP_MS } : { spareWh };
  return { ...counter, ...spare, series: { ...counter.series, point }, suspects: [] };
}

export function observe(
  counter: Counter,
  point: Point,
  limits: Limits,
): { counter: Counter; verdict: CounterVerdict } {
  const { series, previous, suspects } = counter;
  const riseWh = point.valueWh - series.point.valueWh;

  const from = (base: Series, spareWh = 0, spareUntilMs = 0) => ({
    series: advance(base, point),
    previous: base,
    suspects: [],
    spareWh,
    spareUntilMs,
  });

  if (riseWh <= 0 && riseWh >= -JITTER_WH) {
    const kept =
      series.point.valueWh === 0 ? repeatZero(counter, point, limits) : { ...counter, suspects: [] };
    return { counter: kept, verdict: 'counted' };
  }

  const start = confirmedSuspect(counter, point, limits);
  // The allowance grows with time, but a jump that was once too high never becomes consumption.
  const isAfterJump = suspects.some(
    ({ valueWh }) => valueWh > series.point.valueWh && valueWh <= point.valueWh,
  );

  const spareWh = findSpareWh(counter, point, limits);
  const allowedWh = Math.max(allowanceWh(series.point, point, limits), spareWh);
  if (riseWh > 0 && riseWh <= allowedWh + IMPLAUSIBLE_SLACK_WH && !isAfterJump) {
    const untilMs = allowedWh > spareWh ? point.receivedMs + CATCH_UP_MS : counter.spareUntilMs;
    return { counter: from(series, Math.max(0, allowedWh - riseWh), untilMs), verdict: 'counted' };
  }

  if (riseWh < 0 && start === undefined && previous !== null && point.valueWh >= previous.point.valueWh) {
    // Keeps the earlier time: if this value is the faulty one, the rise must be allowed again.
    const corrected = advance(previous, { ...previous.point, valueWh: point.valueWh });
    return { counter: { ...counter, series: corrected, suspects: [] }, verdict: 'corrected' };
  }

  if (start !== undefined) return { counter: from(restartAt(counter, start, limits)), verdict: 'restarted' };

  // The value fits no series: it counts nothing, and waits as a suspect for a later one to confirm it.
  const others = suspects.filter(({ valueWh }) => valueWh !== point.valueWh);
  return {
    counter: { ...counter, suspects: [...others, point].slice(-MAX_SUSPECTS) },
    verdict: riseWh < 0 ? 'backwards' : 'implausible',
  };
}
