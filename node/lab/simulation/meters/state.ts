/** Persistent state of simulated meters: their clock and registers. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HomeMeterSnapshot } from '../../../home/household/home/meter.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { createFolder } from '../../../platform/files/folder-watch.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { SimulatedMeter } from './homes.ts';

export interface MetersState {
  readonly version: 1;
  /** Identifies the homes; saved registers are meaningless for others. */
  readonly homes: string;
  /** Simulated instant from which registers count. */
  readonly originMs: number;
  /** A wall-clock time and the corresponding simulated time. */
  readonly wallMs: number;
  readonly simulatedMs: number;
  readonly snapshots: Readonly<Record<string, HomeMeterSnapshot>>;
}

const FILE = 'meters.json';

export function homesKey(parts: readonly (string | number | null)[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);
}

function refuse(path: string, problem: string, cause?: unknown): never {
  throw new WattmeshError({
    code: 'METERS_STATE',
    message: `${path} cannot be used: ${problem}`,
    remedy: 'choose another folder with --state, or remove this one to restart the meters at 0',
    details: { path, problem },
    cause,
  });
}

const isTime = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

/** Null if the folder has no state. Throws METERS_STATE for a damaged file or different homes. */
export function loadMetersState(folder: string, isOwnKey: (homes: string) => boolean): MetersState | null {
  const path = join(folder, FILE);
  if (!existsSync(path)) return null;

  let state: MetersState | null;
  try {
    state = JSON.parse(readFileSync(path, 'utf8')) as MetersState | null;
  } catch (cause) {
    refuse(path, `invalid JSON: ${(cause as Error).message}`, cause);
  }

  const isWhole =
    state?.version === 1 &&
    [state.originMs, state.wallMs, state.simulatedMs].every(isTime) &&
    typeof state.snapshots === 'object' &&
    state.snapshots !== null;
  if (!isWhole) refuse(path, 'it contains no meter state');
  if (!isOwnKey(state!.homes)) refuse(path, 'it belongs to other homes');
  return state;
}

export function saveMetersState(
  folder: string,
  state: Omit<MetersState, 'version' | 'snapshots'>,
  meters: readonly SimulatedMeter[],
): void {
  createFolder(folder);
  const snapshots = Object.fromEntries(meters.map(({ meterId, meter }) => [meterId, meter.snapshot()]));
  writeFileAtomic(join(folder, FILE), `${JSON.stringify({ version: 1, ...state, snapshots })}\n`);
}
