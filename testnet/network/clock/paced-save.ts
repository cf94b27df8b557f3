/** `testnet save` and `testnet up --from`: a saved folder appears whole or not at all, and only its copies run. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { usageError } from '../../../node/platform/util/usage-error.ts';
import { resolveLinks } from '../../launcher/locate.ts';
import { readPacedMark, writePacedMark } from '../../launcher/paced-mark.ts';
import { findTestnet } from '../../launcher/state.ts';
import { nameNewFolder, testnetExistsError, type UpNode, type UpOptions } from '../../launcher/up.ts';
import type { Network } from '../network.ts';
import { copySaved, isOccupied, requireUnused, saveNetwork } from '../save.ts';

/** The real path of something that need not exist yet. */
function resolveFully(path: string): string {
  const whole = resolve(path);
  const isKnown = existsSync(whole) || dirname(whole) === whole;
  return isKnown ? resolveLinks(whole) : join(resolveFully(dirname(whole)), basename(whole));
}

/** Refuses a path inside the folder that is to be copied. Throws USAGE. */
function requireOutside(path: string, dir: string): void {
  if (!resolveFully(path).startsWith(resolveLinks(dir) + sep)) return;
  throw usageError(`${path} is inside the folder that is to be copied`, `choose a folder outside ${dir}`);
}

/** Whether a save by this pid is over. Ours has not begun, and in a container it often gets the pid of the last one. */
function hasEnded(pid: number): boolean {
  if (pid === process.pid) return true;

  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

/** Removes the unfinished copies of killed saves, which hold keys. Their names go on with the pid of the saving process. */
function removeLeftovers(prefix: string): void {
  const parent = dirname(prefix);
  const start = basename(prefix);

  for (const name of readdirSync(parent).filter((each) => each.startsWith(start))) {
    const pid = /^(\d+)-[0-9A-Za-z]{6}$/.exec(name.slice(start.length))?.[1];
    if (pid !== undefined && hasEnded(Number(pid)))
      rmSync(join(parent, name), { recursive: true, force: true });
  }
}

/** Saves the supervisor's testnet into a new folder, and returns the restarted nodes. Throws TESTNET_EXISTS, USAGE. */
export async function savePaced(network: Network, path: string): Promise<UpNode[]> {
  const { dir } = network.testnet;
  const target = resolveFully(path);
  requireUnused(target);
  requireOutside(target, dir);

  mkdirSync(dirname(target), { recursive: true });
  const prefix = `${target}.partial-`;
  try {
    removeLeftovers(prefix);
  } catch (error) {
    network.start.onNote?.(`cannot remove what a killed save has left: ${(error as Error).message}`);
  }

  const partial = mkdtempSync(`${prefix}${process.pid}-`);
  const discard = (): void => rmSync(partial, { recursive: true, force: true });
  let isSaved = false;

  const publish = async (copy: () => Promise<void>): Promise<void> => {
    try {
      await copy();
      writePacedMark(partial, { ...readPacedMark(dir)!, saved: true });

      // Windows renames nothing onto a folder, even an empty one.
      requireUnused(target);
      if (existsSync(target)) rmdirSync(target);
      renameSync(partial, target);
      isSaved = true;
    } finally {
      // A copy that has filled the disk must be gone before the nodes restart.
      discard();
    }
  };

  try {
    return await saveNetwork(network, partial, publish);
  } catch (error) {
    discard();
    if (!isSaved || !(error instanceof WattmeshError)) throw error;

    throw new WattmeshError({
      code: error.code,
      message: `saved in ${target}, but the restart failed: ${error.message}`,
      remedy: `${error.remedy}\nthen start the nodes: wattmesh testnet up`,
      details: error.details,
    });
  }
}

type RestoreOptions = Pick<UpOptions, 'dir' | 'portBase' | 'paced' | 'manualClock' | 'singleProcess'>;

/** Makes a new paced testnet from a saved one, and returns its folder. Throws TESTNET_EXISTS, USAGE, PORT_BUSY. */
export async function restorePaced(from: string, options: RestoreOptions): Promise<string> {
  const saved = findTestnet(from);
  const dir = resolve(options.dir ?? nameNewFolder(saved.manifest));
  if (isOccupied(dir)) throw testnetExistsError(dir, 'is not empty');
  requireOutside(dir, saved.dir);

  // The kit leaves no mark, and its clock stands between calls.
  const mark = readPacedMark(saved.dir) ?? { singleProcess: false, manualClock: !options.paced };
  const singleProcess = options.singleProcess || mark.singleProcess;
  const manualClock = options.manualClock || mark.manualClock;

  const wasThere = existsSync(dir);
  try {
    await copySaved(saved.dir, dir, options.portBase);
    writePacedMark(dir, { singleProcess, ...(manualClock && { manualClock }) });
    return dir;
  } catch (error) {
    if (!wasThere) rmSync(dir, { recursive: true, force: true });
    throw error;
  }
}
