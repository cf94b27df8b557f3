import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { flexibleLimits } from './flexible.ts';
import type { HouseholdAttributes } from './home/attributes.ts';
import { type HouseholdOptions, type HouseholdWorld, homeBattery, homeCalendar } from './options.ts';
import { createPower, type HourTrace, integratePower } from './power.ts';
import { checkSnapshot, requireSnapshot } from './snapshot.ts';
import { type HomeGuide, type HomeResult, stepHome } from './step.ts';

/** A delivery interval of the nominal UTC calendar, `[startMs, startMs + durationMs)`. */
export interface Interval {
  readonly startMs: number;
  readonly durationMs: number;
}

/** Energy flows of an interval, all integers >= 0, and the meter's registers at its end. */
export interface Delivery extends HomeResult {
  /** Cumulative since the meter's creation; never decrease. */
  readonly importRegisterWh: number;
  readonly exportRegisterWh: number;
}

/** The complete state of a house, JSON-serialisable. */
export interface HouseholdSnapshot {
  readonly version: 1;
  /** The seed as decimal text: a snapshot is valid for one house only. */
  readonly seed: string;
  /** End of the last delivered interval, null before the first. */
  readonly nextStartMs: number | null;
  /** Cumulative load without devices and PV before curtailment, in W x ms, so that no fraction of a Wh is lost between intervals. */
  readonly loadWattMs: number;
  readonly pvWattMs: number;
  readonly storedWh: number;
  /** By flexible device; absent without devices. */
  readonly owedWh?: readonly number[];
  readonly importRegisterWh: number;
  readonly exportRegisterWh: number;
}

export interface Household {
  /**
   * Simulates the interval and reads the meter. An interval that begins before the previous one ended throws
   * HOUSEHOLD_INTERVAL_DELIVERED. A gap is simulated first, in intervals of the same length, as if the house had run
   * without a node; it shows only in the registers.
   * Throws HOUSEHOLD_INTERVAL_INVALID, HOUSEHOLD_GAP_TOO_LONG (over 100 000 intervals).
   */
  deliver(interval: Interval, guide?: HomeGuide): Delivery;
  snapshot(): HouseholdSnapshot;
  /** Resumes from a snapshot of the same house; throws HOUSEHOLD_SNAPSHOT_INVALID. */
  restore(snapshot: HouseholdSnapshot): void;
}

const MAX_GAP_INTERVALS = 100_000;

function invalid(
  code: ErrorCode,
  message: string,
  remedy: string,
  details: Record<string, unknown>,
): WattmeshError {
  return new WattmeshError({ code, message, remedy, details });
}

/** Checks an interval against the meter's clock and returns the start of the time to simulate, including any gap. */
function lifeStartMs({ startMs, durationMs }: Interval, nextStartMs: number | null): number {
  const details = { startMs, durationMs, nextStartMs };
  if (!Number.isSafeInteger(startMs) || startMs < 0 || !Number.isSafeInteger(durationMs) || durationMs < 1) {
    throw invalid(
      'HOUSEHOLD_INTERVAL_INVALID',
      'invalid interval: expected whole milliseconds and a positive duration',
      'pass startMs >= 0 and durationMs >= 1 as integers',
      details,
    );
  }

  if (nextStartMs === null) return startMs;
  if (startMs < nextStartMs) {
    throw invalid(
      'HOUSEHOLD_INTERVAL_DELIVERED',
      'the interval begins before the end of the last delivered one',
      'deliver each interval once, in order; restore an older snapshot to repeat it',
      details,
    );
  }

  if ((startMs - nextStartMs) / durationMs > MAX_GAP_INTERVALS) {
    throw invalid(
      'HOUSEHOLD_GAP_TOO_LONG',
      `the household simulation has a gap of more than ${MAX_GAP_INTERVALS} intervals`,
      'simulate the gap in longer intervals, or create a new household',
      details,
    );
  }

  return nextStartMs;
}

type Totals = Pick<HouseholdSnapshot, 'loadWattMs' | 'pvWattMs'>;

/** An interval's load and PV in whole Wh, and the totals after it. */
function draw(hourAt: (index: number) => HourTrace, before: Totals, { startMs, durationMs }: Interval) {
  const { load, pv } = integratePower(hourAt, startMs, startMs + durationMs);
  const loadWattMs = before.loadWattMs + load;
  const pvWattMs = before.pvWattMs + pv;
  const loadWh = Math.floor(loadWattMs / HOUR_MS) - Math.floor(before.loadWattMs / HOUR_MS);
  const pvWh = Math.floor(pvWattMs / HOUR_MS) - Math.floor(before.pvWattMs / HOUR_MS);
  return { loadWh, pvWh, loadWattMs, pvWattMs };
}

/**
 * Uncontrollable flows: the load of `createHousehold` without cars and water heaters, and its PV before
 * curtailment. Call the result with consecutive intervals.
 */
export function createHomeEnergy<Attributes extends HouseholdAttributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
): (interval: Interval) => { loadWh: number; pvWh: number } {
  const hourAt = createPower(options, world);
  let totals: Totals = { loadWattMs: 0, pvWattMs: 0 };
  return (interval) => {
    const drawn = draw(hourAt, totals, interval);
    totals = drawn;
    return { loadWh: drawn.loadWh, pvWh: drawn.pvWh };
  };
}

function checkHouseholdSnapshot(snapshot: HouseholdSnapshot, seed: bigint, capacity: number): void {
  const { nextStartMs, loadWattMs, pvWattMs, storedWh, owedWh = [] } = snapshot;
  requireSnapshot(Array.isArray(owedWh), 'owedWh is not a list');
  const registers = [snapshot.importRegisterWh, snapshot.exportRegisterWh];
  const counters = [nextStartMs ?? 0, loadWattMs, pvWattMs, storedWh, ...registers, ...owedWh];
  checkSnapshot({ ...snapshot, stored: storedWh, counters }, { version: 1, seed, capacity });
}

/**
 * Step-by-step physical model of a simulated member's house: load around `expectedLoadW`, PV under the community's
 * weather (power.ts), devices and a battery that follow the guide on each interval's realised values (step.ts), and a
 * two-register meter that records each interval's net flow. Deterministic given the seed, the intervals and the guides.
 * Intervals should be long enough for the battery to move 1 Wh; for a meter read every few seconds, use
 * `createHomeMeter`.
 */
export function createHousehold<Attributes extends HouseholdAttributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
): Household {
  const hourAt = createPower(options, world);
  const battery = homeBattery(options);
  const calendar = homeCalendar(options, world);
  const { flexible: devices = [], exportLimitW, connectionLimitW, start } = options.model ?? {};

  let state: HouseholdSnapshot = {
    version: 1,
    seed: options.seed.toString(),
    nextStartMs: null,
    loadWattMs: 0,
    pvWattMs: 0,
    storedWh: battery.initialWh,
    ...(start && devices.length > 0 && { owedWh: start.stores.flexible.map(({ owedWh }) => owedWh) }),
    importRegisterWh: 0,
    exportRegisterWh: 0,
  };

  const live = (startMs: number, durationMs: number, guide?: HomeGuide): Delivery => {
    const endMs = startMs + durationMs;
    const { loadWh, pvWh, loadWattMs, pvWattMs } = draw(hourAt, state, { startMs, durationMs });
    const limits = devices.map((device) => flexibleLimits(device, calendar, startMs, endMs));
    const before = { storedWh: state.storedWh, flexible: (state.owedWh ?? []).map((owedWh) => ({ owedWh })) };
    const equipment = { battery, exportLimitW, connectionLimitW, durationMs };
    const result = stepHome(equipment, before, { loadWh, pvWh, limits }, guide);

    const importRegisterWh = state.importRegisterWh + result.importWh;
    const exportRegisterWh = state.exportRegisterWh + result.exportWh;
    state = {
      ...state,
      nextStartMs: endMs,
      loadWattMs,
      pvWattMs,
      storedWh: result.storedWh,
      ...(devices.length > 0 && { owedWh: result.flexible.map(({ owedWh }) => owedWh) }),
      importRegisterWh,
      exportRegisterWh,
    };
    return { ...result, importRegisterWh, exportRegisterWh };
  };

  return {
    deliver(interval, guide) {
      const { startMs, durationMs } = interval;
      let lifeMs = lifeStartMs(interval, state.nextStartMs);

      // A gap since the last delivery is simulated without a guide, so that the registers keep counting.
      const rest = (startMs - lifeMs) % durationMs;
      if (rest > 0) live(lifeMs, rest);
      for (lifeMs += rest; lifeMs < startMs; lifeMs += durationMs) live(lifeMs, durationMs);

      return live(startMs, durationMs, guide);
    },
    snapshot: () => ({ ...state }),
    restore(snapshot) {
      checkHouseholdSnapshot(snapshot, options.seed, battery.capacityWh);
      state = { ...snapshot };
    },
  };
}
