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

/** What happened in an interval, all integers >= 0: load + export + change of stored + loss = PV + import. */
export interface Delivery {
  readonly loadWh: number;
  readonly pvWh: number;
  /** At the end of the interval. */
  readonly storedWh: number;
  readonly lossWh: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** Cumulative since the meter was built; never fall. */
  readonly importRegisterWh: number;
  readonly exportRegisterWh: number;
}

/** All that a house remembers, fit for JSON. */
export interface HouseholdSnapshot {
  readonly version: 1;
  /** The seed, as decimal text: a snapshot fits one house only. */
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
   * Lives through the interval and reads the meter. Time only goes forward: an interval that begins before the last one
   * ended throws HOUSEHOLD_INTERVAL_DELIVERED; after a gap the house first lives through the gap in intervals of the
   * same length, as it would have without a node, and only the registers show it.
   * Throws HOUSEHOLD_INTERVAL_INVALID, HOUSEHOLD_GAP_TOO_LONG (over 100 000 intervals).
   */
  deliver(interval: Interval): Delivery;
  snapshot(): HouseholdSnapshot;
  /** Takes up where a snapshot of the same house left off; throws HOUSEHOLD_SNAPSHOT_INVALID. */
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

/** Checks an interval against the meter's clock and returns the start of the time to live through, gap included. */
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
 * The physical house of a simulated member, step by step: its load around `expectedLoadW`, PV under the community's sky
 * (household-power.ts), a battery run by the given rule on the realised values of each interval, and a
 * two-register meter that sees an interval's balance. Everything follows from the seed and the sequence of intervals,
 * which should be long enough for the battery's power to reach 1 Wh in them; for a meter that is read every few seconds
 * there is `createHomeMeter`.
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
