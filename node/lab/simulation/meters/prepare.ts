/** Builds the homes, clock and saved state of a meter simulation. */

import { dirname, resolve } from 'node:path';
import { durationMs } from '../../../platform/util/duration-option.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { type SimulatedMeter, simulatedMeters } from './homes.ts';
import type { SimulateMetersArguments, SimulateMetersPorts } from './interface.ts';
import { homesKey, loadMetersState, type MetersState, saveMetersState } from './state.ts';
import { createStepNotes } from './steps.ts';
import {
  GENESIS_KEY_PREFIX,
  type HomeBroker,
  type NodeHome,
  type NodeHomes,
  nodeHome,
  testnetHomes,
} from './testnet.ts';

/** Throws USAGE. */
function instantMs(text: string): number {
  const ms = Date.parse(text);
  if (ms >= 0) return ms;
  throw usageError(
    `invalid --from ${text}: expected a timestamp`,
    'use, for example, --from 2025-08-15T07:00Z',
  );
}

/** Maps wall-clock time to simulated time; with speed 0 it does not advance. */
export interface Clock {
  readonly speed: number;
  simulatedMs(wallMs: number): number;
  wallMs(simulatedMs: number): number;
}

function createClock(anchor: { wallMs: number; simulatedMs: number }, speed: number): Clock {
  return {
    speed,
    simulatedMs: (wallMs) => Math.floor(anchor.simulatedMs + (wallMs - anchor.wallMs) * speed),
    wallMs: (simulatedMs) => anchor.wallMs + (simulatedMs - anchor.simulatedMs) / speed,
  };
}

function restoreAll(meters: readonly SimulatedMeter[], saved: MetersState | null): void {
  for (const { meterId, meter } of meters) {
    const snapshot = saved?.snapshots[meterId];
    if (snapshot !== undefined) meter.restore(snapshot);
  }
}

/** Version 0.3 and earlier keyed the state by the path of `dir`. State inside `dir` has moved along with it. */
function isEarlierKey(key: string, dir: string, stateFolder: string): boolean {
  if (key.startsWith(GENESIS_KEY_PREFIX)) return false;
  return key === homesKey([dir]) || dirname(resolve(stateFolder)) === resolve(dir);
}

/** Prepares the nodes' homes on their chain's calendar: a restart resumes at the current calendar time. */
function prepareNodes(
  dir: string,
  { key: homes, homes: meters, feeder, anchor, speed, stepMs, refresh }: NodeHomes,
  args: SimulateMetersArguments,
  ports: SimulateMetersPorts,
) {
  const clock = createClock(anchor, speed);
  const intervalMs = Math.max(1, Math.round(durationMs('interval', args.interval) * speed));

  const { state: folder } = args;
  const saved =
    folder === undefined
      ? null
      : loadMetersState(folder, (key) => key === homes || isEarlierKey(key, dir, folder));
  restoreAll(meters, saved);

  const originMs = anchor.simulatedMs;
  const readMs = Math.max(
    originMs,
    clock.simulatedMs(ports.nowMs()),
    ...meters.map(({ meter }) => meter.snapshot().untilMs),
  );
  const firstMs = originMs + Math.ceil((readMs - originMs) / intervalMs) * intervalMs;

  // A node needs up to two readings after a step's end to close it.
  const runEndMs = originMs + (args.steps ?? Number.POSITIVE_INFINITY) * stepMs + 2 * intervalMs;
  const untilMs = args.for === undefined ? runEndMs : firstMs + durationMs('for', args.for);

  const save = (): void => {
    if (folder === undefined) return;
    const nowMs = ports.nowMs();
    const simulatedMs = Math.max(0, clock.simulatedMs(nowMs));
    saveMetersState(folder, { homes, originMs, wallMs: nowMs, simulatedMs }, meters);
  };

  return { meters, feeder, clock, intervalMs, firstMs, untilMs, save, refresh };
}

export interface Prepared {
  readonly meters: readonly (SimulatedMeter & Partial<NodeHome>)[];
  readonly feeder: HomeBroker | null;
  readonly clock: Clock;
  readonly intervalMs: number;
  /** Simulated times of the first and the last reading. */
  readonly firstMs: number;
  readonly untilMs: number;
  readonly save: (nextMs: number) => void;
  /** Adopts the readings that a test has set; absent outside a testnet. */
  readonly refresh?: NodeHomes['refresh'];
  /** Records the homes' flows for the steps that end by `untilMs`; absent if not needed. */
  readonly noteSteps?: (untilMs: number) => void;
}

/** Prepares the homes, clock and saved state; nothing is connected yet. */
export function prepare(args: SimulateMetersArguments, ports: SimulateMetersPorts): Prepared {
  const { testnet, dataDir } = args;
  if (testnet !== undefined) {
    const homes = testnetHomes(testnet);
    const prepared = prepareNodes(testnet, homes, args, ports);
    return args.state === undefined
      ? prepared
      : { ...prepared, noteSteps: createStepNotes(args.state, homes) };
  }
  if (dataDir !== undefined) return prepareNodes(dataDir, nodeHome(dataDir, args.broker), args, ports);

  const { speed, preset, config, meters: count, seed, cars, state: folder } = args;
  const intervalMs = durationMs('interval', args.interval);
  if (!(speed >= 0 && Number.isFinite(speed)))
    throw usageError(`invalid --speed ${speed}`, 'give 1, 120, or 0');

  const homes = homesKey([preset, config ?? null, seed, cars]);
  const saved = folder === undefined ? null : loadMetersState(folder, (key) => key === homes);

  const wallMs = ports.nowMs();
  const fromMs = args.from === undefined ? wallMs : instantMs(args.from);
  const originMs = saved?.originMs ?? fromMs;
  const clock = createClock(saved ?? { wallMs, simulatedMs: fromMs }, speed);

  const meters = simulatedMeters({ preset, config, meters: count, seed, cars }, originMs);
  restoreAll(meters, saved);

  // The computer's clock may have been set back since.
  const readMs = Math.max(clock.simulatedMs(wallMs), ...meters.map(({ meter }) => meter.snapshot().untilMs));
  const firstMs = Math.ceil(readMs / intervalMs) * intervalMs;
  const untilMs = args.for === undefined ? Number.POSITIVE_INFINITY : firstMs + durationMs('for', args.for);

  const save = (nextMs: number): void => {
    if (folder === undefined) return;
    const nowMs = ports.nowMs();
    const simulatedMs = speed === 0 ? nextMs : clock.simulatedMs(nowMs);
    saveMetersState(folder, { homes, originMs, wallMs: nowMs, simulatedMs }, meters);
  };

  return { meters, feeder: null, clock, intervalMs, firstMs, untilMs, save };
}
