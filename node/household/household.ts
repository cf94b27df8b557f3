import type { ErrorCode } from '../util/error-codes/registry.ts';
import { WattmeshError } from '../util/errors.ts';
import { HOUR_MS } from '../util/time.ts';
import type { HouseholdAttributes } from './home/attributes.ts';
import { type HouseholdOptions, type HouseholdWorld, homeBattery } from './options.ts';
import { createPower, integratePower } from './power.ts';
import { checkSnapshot } from './snapshot.ts';

/** A delivery interval of the nominal UTC calendar, `[startMs, startMs + durationMs)`. */
export interface Interval {
  readonly startMs: number;
  readonly durationMs: number;
}

/** Energy flows of an interval, all integers >= 0: load + export + change of stored + loss = PV + import. */
export interface Delivery {
  readonly loadWh: number;
  readonly pvWh: number;
  /** At the end of the interval. */
  readonly storedWh: number;
  readonly lossWh: number;
  readonly importWh: number;
  readonly exportWh: number;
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
  /** Cumulative load and PV in W x ms, so that no fraction of a Wh is lost between intervals. */
  readonly loadWattMs: number;
  readonly pvWattMs: number;
  readonly storedWh: number;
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
  deliver(interval: Interval): Delivery;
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

/**
 * Step-by-step physical model of a simulated member's house: load around `expectedLoadW`, PV under the community's
 * weather (power.ts), a battery controlled by the given rule on each interval's realised values, and a two-register
 * meter that records each interval's net flow. Deterministic given the seed and the sequence of intervals, which should
 * be long enough for the battery to move 1 Wh. For a meter read every few seconds, use `createHomeMeter`.
 */
export function createHousehold<Attributes extends HouseholdAttributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
): Household {
  const hourAt = createPower(options, world);
  const { capacityWh, powerW, efficiencyBps, initialWh } = homeBattery(options);
  let state: HouseholdSnapshot = {
    version: 1,
    seed: options.seed.toString(),
    nextStartMs: null,
    loadWattMs: 0,
    pvWattMs: 0,
    storedWh: initialWh,
    importRegisterWh: 0,
    exportRegisterWh: 0,
  };
  const live = (startMs: number, durationMs: number): Delivery => {
    const endMs = startMs + durationMs;
    const { load, pv } = integratePower(hourAt, startMs, endMs);
    const loadWattMs = state.loadWattMs + load;
    const pvWattMs = state.pvWattMs + pv;
    const loadWh = Math.floor(loadWattMs / HOUR_MS) - Math.floor(state.loadWattMs / HOUR_MS);
    const pvWh = Math.floor(pvWattMs / HOUR_MS) - Math.floor(state.pvWattMs / HOUR_MS);
    const result = world.battery({
      netLoadWh: loadWh - pvWh,
      storedWh: state.storedWh,
      capacityWh,
      powerW,
      durationMs,
      efficiencyBps,
    });
    const { storedWh, gridImportWh: importWh, gridExportWh: exportWh, lossWh } = result;
    const importRegisterWh = state.importRegisterWh + importWh;
    const exportRegisterWh = state.exportRegisterWh + exportWh;
    state = {
      ...state,
      nextStartMs: endMs,
      loadWattMs,
      pvWattMs,
      storedWh,
      importRegisterWh,
      exportRegisterWh,
    };
    return { loadWh, pvWh, storedWh, lossWh, importWh, exportWh, importRegisterWh, exportRegisterWh };
  };
  return {
    deliver(interval) {
      const { startMs, durationMs } = interval;
      let lifeMs = lifeStartMs(interval, state.nextStartMs);
      const rest = (startMs - lifeMs) % durationMs;
      if (rest > 0) live(lifeMs, rest);
      for (lifeMs += rest; lifeMs < startMs; lifeMs += durationMs) live(lifeMs, durationMs);
      return live(startMs, durationMs);
    },
    snapshot: () => ({ ...state }),
    restore(snapshot) {
      const { nextStartMs, loadWattMs, pvWattMs, storedWh, importRegisterWh, exportRegisterWh } = snapshot;
      const counters = [nextStartMs ?? 0, loadWattMs, pvWattMs, storedWh, importRegisterWh, exportRegisterWh];
      checkSnapshot(
        { ...snapshot, stored: storedWh, counters },
        { version: 1, seed: options.seed, capacity: capacityWh },
      );
      state = { ...snapshot };
    },
  };
}
