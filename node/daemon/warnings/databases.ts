/** Finds the databases that a folder had at its last start, and has lost since. */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { DataFolder } from '../../inputs/config/data-folder.ts';
import { DATABASES, type Database, readLastStart } from '../../inputs/config/last-start.ts';
import { followLinks } from '../../platform/files/atomic-write.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

const EFFECTS: Record<Database, { held: string; otherwise: string }> = {
  chain: {
    held: "the chain, and a miner's record of what it signed",
    otherwise: "peers supply the blocks again, but a sole miner's are lost",
  },
  headers: { held: "the chain's headers", otherwise: 'peers supply them again' },
  outbox: {
    held: 'unsent writes and all request ids, so a repeated request id now places a second order',
    otherwise: 'check "wattmesh market orders" before you repeat a write',
  },
  readings: {
    held: 'the stored meter readings',
    otherwise: 'no energy is lost, because meter registers are cumulative',
  },
};

const RECORDS_FILE = /^(?:CURRENT|\d+\.(?:log|ldb|sst))$/;

function holdsRecords(dir: string): boolean {
  try {
    return readdirSync(dir).some((name) => RECORDS_FILE.test(name));
  } catch (error) {
    // A folder that cannot be read is not lost, and opening it reports the cause.
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

/** A repair or a replacement that was interrupted leaves the records beside their place. The start finishes it. */
function isPresent(link: string): boolean {
  // A link to a disk that is not mounted fails the start with its own error.
  if (!existsSync(link) && lstatSync(link, { throwIfNoEntry: false }) !== undefined) return true;

  const dir = followLinks(link);
  const inside = ['data', 'rebuilt', 'damaged'].map((name) => join(dir, name));
  const beside = [`${dir}.rebuilt`, `${dir}.damaged`, join(`${dir}.next`, 'data')];
  return [dir, ...inside, ...beside].some(holdsRecords);
}

export const listDatabases = (folder: DataFolder): Database[] =>
  DATABASES.filter((name) => isPresent(folder[name]));

/** Call it before the databases are opened, which creates them anew. */
export function findMissingDatabases(folder: DataFolder, checkpoint: string | undefined): Warning[] {
  const last = readLastStart(folder);
  if (last === null) return [];

  // To start from a new checkpoint, the user is told to move the blocks away.
  const isStartingAnew = checkpoint !== undefined && checkpoint !== last.checkpoint;
  const unwanted: Database[] = isStartingAnew ? ['chain', 'headers'] : [];
  const missing = last.databases.filter((name) => !unwanted.includes(name) && !isPresent(folder[name]));

  return missing.map((name) => ({
    code: 'DATABASE_MISSING',
    message: `the database ${folder[name]} was deleted or moved since the previous start; it held ${EFFECTS[name].held}`,
    remedy: `if it was moved by mistake, put it back while the node is stopped; otherwise ${EFFECTS[name].otherwise}`,
  }));
}
