/** Saves a running testnet with its chain time, and copies a saved one for a new start. The kit and the commands share it. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { copyTestnet } from '../launcher/copy.ts';
import { findTestnet, readClock, writeClock } from '../launcher/state.ts';
import type { UpNode } from '../launcher/up.ts';
import type { Network } from './network.ts';

export const FAULT_REFUSAL = 'cannot save a testnet that has a fault or a stopped node';

export function isOccupied(path: string): boolean {
  return existsSync(path) && (!statSync(path).isDirectory() || readdirSync(path).length > 0);
}

/** Throws TESTNET_EXISTS. */
export function requireUnused(target: string): void {
  if (!isOccupied(target)) return;

  throw new WattmeshError({
    code: 'TESTNET_EXISTS',
    message: `${target} is not ${statSync(target).isDirectory() ? 'empty' : 'a folder'}`,
    remedy: 'save into a new folder',
  });
}

/** Stops the nodes, copies them, and starts them again. `around` wraps the copying. Throws TESTNET_EXISTS, USAGE. */
export async function saveNetwork(
  network: Network,
  target: string,
  around = (copy: () => Promise<void>) => copy(),
): Promise<UpNode[]> {
  const { testnet, clock, faults } = network;
  requireUnused(target);

  // The restart would end the faults unasked.
  if (faults.isActive())
    throw usageError(FAULT_REFUSAL, 'first undo it with heal, start, resume, skew or mining_start');

  const copy = async (): Promise<void> => {
    await copyTestnet(testnet.dir, target);
    writeClock(target, clock.pacer?.latestMs() ?? clock.nowMs());
  };
  return network.whileHalted(() => around(copy));
}

/** Copies a saved testnet into `dir`, and returns its chain time. Throws USAGE, and the errors of `copyTestnet`. */
export async function copySaved(from: string, dir: string, portBase?: number): Promise<number> {
  const startMs = readClock(findTestnet(from).dir);
  if (startMs === null) {
    throw usageError(
      `${from} has no saved chain time`,
      'pass a folder that net.save() or "testnet save" wrote',
    );
  }

  await copyTestnet(from, dir, { portBase });
  return startMs;
}
