/** Warns of the databases that a folder has lost since its last start, wholly or in part. */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { DataFolder } from '../../inputs/config/data-folder.ts';
import { DATABASES, type Database, readLastStart } from '../../inputs/config/last-start.ts';
import { followLinks } from '../../platform/files/atomic-write.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

const EFFECTS: Record<Database, { held: string; remedy: string }> = {
  chain: {
    held: "the chain, and a miner's record of what it signed",
    remedy:
      'peers supply the blocks again, and a miner must sync before mining: until the node is ready, keep mining off with "wattmesh mine stop", or by starting with --set mining.enabled=false',
  },
  headers: { held: "the chain's headers", remedy: 'peers supply the headers again' },
  outbox: {
    held: 'unsent writes and all request ids, so a repeated request id can now place a second order',
    remedy: 'check "wattmesh market orders" before you repeat a write',
  },
  readings: {
    held: 'the stored meter readings',
    remedy: 'no energy is lost, because meter registers are cumulative',
  },
};

const RESTORE_CHAIN =
  'if no other node has the blocks, as may be so for a sole miner, stop the node and give the moved folder to wattmesh data resync --undo FOLDER, which keeps the later signatures';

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

function listMissing(folder: DataFolder): Database[] {
  return readLastStart(folder)?.databases.filter((name) => !isPresent(folder[name])) ?? [];
}

function warnOfMissing(folder: DataFolder, name: Database, remedy: string): Warning {
  const message = `the database ${folder[name]} was deleted or moved since the previous start; it held ${EFFECTS[name].held}`;
  return { code: 'DATABASE_MISSING', message, remedy };
}

/** For a stopped node. It has written nothing since, so a database that was moved is still up to date. */
export function findMissingWhileStopped(folder: DataFolder): Warning[] {
  const putBack = 'if it was only moved, put it back before the next start';
  return listMissing(folder).map((name) =>
    warnOfMissing(folder, name, `${putBack}; otherwise ${EFFECTS[name].remedy}`),
  );
}

/**
 * Call it before the databases are opened, which creates them anew. From then on, putting an old one back would discard
 * signatures or request ids.
 */
export function findMissingAtStart(folder: DataFolder): Warning[] {
  return listMissing(folder).map((name) => {
    const { remedy } = EFFECTS[name];
    return warnOfMissing(folder, name, name === 'chain' ? `${remedy}; ${RESTORE_CHAIN}` : remedy);
  });
}

/** Adds the warning that the database in `dir` was opened with losses, once. A temporary database gets none. */
export function addDamageWarning(warnings: Warning[], folder: DataFolder, dir: string): void {
  const name = DATABASES.find((database) => followLinks(folder[database]) === followLinks(dir));
  if (name === undefined) return;

  const { held, remedy } = EFFECTS[name];
  const message = `the database ${folder[name]} had lost or corrupt files, so records may be missing; it held ${held}`;
  if (!warnings.some((known) => known.message === message))
    warnings.push({ code: 'DATABASE_MISSING', message, remedy });
}
