/** Persists the simulated meter's state across restarts. */
import { existsSync, readFileSync } from 'node:fs';
import type { HouseholdSnapshot } from '../../../home/household/household.ts';
import { removeTemporaryFiles, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

export interface SavedHousehold {
  /** The last step that was read. */
  step: number;
  snapshot: HouseholdSnapshot;
}

/** The record of one step of a simulated home. */
export interface HomeDelivery {
  readonly step: number;
  /** Includes `flexibleWh`, the charge of cars and water heaters. */
  readonly loadWh: number;
  readonly flexibleWh: number;
  /** Excludes `curtailedWh`. */
  readonly pvWh: number;
  readonly curtailedWh: number;
  /** What the connection did not let cars and water heaters charge in time; absent: 0. */
  readonly shortfallWh?: number | undefined;
  /** At the end of the step. */
  readonly storedWh: number;
  /** The meter's totals; journals of earlier releases lack them. */
  readonly importRegisterWh?: number | undefined;
  readonly exportRegisterWh?: number | undefined;
}

export interface HouseholdFile {
  load(): SavedHousehold | null;
  save(saved: SavedHousehold): void;
  /** Optional: reports a save that met a full disk. */
  noteUnsaved?(error: unknown): void;
  /** Optional: records a step's load, PV and stored energy behind the meter. */
  noteDelivery?(delivered: HomeDelivery): void;
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null;
}

/** Null if there is no file. Throws HOUSEHOLD_FILE. */
export function readHouseholdFile(path: string): SavedHousehold | null {
  if (!existsSync(path)) return null;

  try {
    const saved = JSON.parse(readFileSync(path, 'utf8')) as SavedHousehold | null;
    const isWhole = Number.isSafeInteger(saved?.step) && saved!.step >= 0 && isObject(saved!.snapshot);
    if (!isWhole) throw new TypeError('missing step or meter state');
    return saved;
  } catch (cause) {
    throw new WattmeshError({
      code: 'HOUSEHOLD_FILE',
      message: `${path} is corrupt: ${(cause as Error).message}`,
      remedy: 'move the file away: the meter resets and is settled as a replaced meter',
      cause,
    });
  }
}

export function createHouseholdFile(path: string): HouseholdFile {
  return {
    load() {
      removeTemporaryFiles(path);
      return readHouseholdFile(path);
    },
    save: (saved) => writeFileAtomic(path, `${JSON.stringify(saved)}\n`),
  };
}
