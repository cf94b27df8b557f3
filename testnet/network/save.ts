/** Saves a running testnet with its chain time, and copies a saved one for a new start. The kit and the commands share it. */
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { listStopped, markSaved, takeSaveMark } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readToken } from '../../node/inputs/config/running-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { copyTestnet } from '../launcher/copy.ts';
import { requireWholeDatabases, writeGitFiles } from '../launcher/saved-folder.ts';
import { findTestnet, readClock, type Testnet, writeClock } from '../launcher/state.ts';
import type { UpNode } from '../launcher/up.ts';
import type { Network } from './network.ts';

export const FAULT_REFUSAL = 'cannot save a testnet that has a fault or a stopped node';

export function isOccupied(path: string): boolean {
  return existsSync(path) && (!statSync(path).isDirectory() || readdirSync(path).length > 0);
}

/** Requires the target of a save to be absent or an empty folder. Throws TESTNET_EXISTS. */
export function requireUnused(target: string): void {
  if (!isOccupied(target)) return;

  throw new WattmeshError({
    code: 'TESTNET_EXISTS',
    message: `${target} is not ${statSync(target).isDirectory() ? 'empty' : 'a folder'}`,
    remedy: 'save into a new folder',
  });
}

/** Reads the running nodes' tokens, by data folder. A node deletes its token when it stops. */
function readTokens({ dir, manifest }: Testnet): Map<string, string | null> {
  const folders = manifest.nodes.map(({ name }) => nodeFolder(dir, name));
  return new Map(folders.map((folder) => [folder, readToken(folder)]));
}

/**
 * Marks each node as saved and restores its token, which a node with the mark goes on using. Copies leave out that
 * file.
 */
function handBackTokens(tokens: ReadonlyMap<string, string | null>): void {
  for (const [folder, token] of tokens) {
    markSaved(folder, process.pid);
    if (token !== null) writeFileAtomic(dataFolder(folder).token, `${token}\n`, { mode: 0o600 });
  }
}

/**
 * Removes the mark and token of each node that did not return. It gets a new token at its next start, and has been
 * down.
 */
function withdrawUnusedTokens(folders: Iterable<string>): void {
  for (const folder of folders) {
    if (takeSaveMark(folder, process.pid)) rmSync(dataFolder(folder).token, { force: true });
  }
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
    throw usageError(
      FAULT_REFUSAL,
      'first undo it with heal, start, resume, skew, mining_start or net_unbanPeer',
    );

  const copy = async (): Promise<void> => {
    await copyTestnet(testnet.dir, target);
    writeGitFiles(target);
    writeClock(target, clock.pacer?.latestMs() ?? clock.nowMs());
  };

  const tokens = readTokens(testnet);
  try {
    // Only after the copy, so that no token is on the disk while files are copied.
    return await network.whileHalted(() => around(copy).finally(() => handBackTokens(tokens)));
  } finally {
    withdrawUnusedTokens(tokens.keys());
  }
}

/** Copies a saved testnet into `dir`, and returns its chain time. Throws USAGE, and the errors of `copyTestnet`. */
export async function copySaved(from: string, dir: string, portBase?: number): Promise<number> {
  const saved = findTestnet(from);
  const startMs = readClock(saved.dir);
  if (startMs === null) {
    throw usageError(
      `${from} has no saved chain time`,
      'pass a folder that net.save() or "testnet save" wrote',
    );
  }

  requireWholeDatabases(saved);
  const { manifest } = await copyTestnet(from, dir, { portBase });

  // Releases up to 0.9.0 saved no marks. A node that a command had stopped was really down.
  const stopped = listStopped(dir, manifest.nodes);
  for (const { name } of manifest.nodes) if (!stopped.includes(name)) markSaved(nodeFolder(dir, name));

  return startMs;
}
