/** Opens the readings folder, recovering from damage if necessary. */
import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { resolve } from 'node:path';
import { openGuardedDb, warnOfLoss } from '../../platform/storage/level-open.ts';
import type { StoreFolders } from '../../platform/storage/level-recovery.ts';
import type { Db } from '../../platform/storage/level-walk.ts';
import { causesOf, storeError } from '../../platform/storage/store-errors.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export type ReadingsDb = Db;

/** The logger interface that metering uses. */
export interface MeteringLog {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

const LOSS = {
  contents: 'the stored meter readings',
  remedy:
    'the old readings cannot be replaced, but no energy is lost, because meter registers are cumulative',
};

/** Maps an error to METER_STORE_LOCKED, or to METER_STORE_DAMAGED or METER_STORE_FAILED with the system's message. */
export function readingsError(error: unknown, dir: string): WattmeshError {
  const named = storeError(error, dir);
  if (!named.code.startsWith('STORE_')) return named;

  const { text } = causesOf(named.cause ?? named);
  if (named.code === 'STORE_LOCKED') {
    return new WattmeshError({
      code: 'METER_STORE_LOCKED',
      message: `the readings in ${dir} are in use by another process`,
      remedy: 'stop the node that uses them, or choose a separate data folder',
      details: { dir },
      cause: error,
    });
  }

  const isDamaged = named.code === 'STORE_DAMAGED';
  return new WattmeshError({
    code: isDamaged ? 'METER_STORE_DAMAGED' : 'METER_STORE_FAILED',
    message: `the readings in ${dir} cannot be ${isDamaged ? 'read' : 'written'} (${text})`,
    remedy: isDamaged
      ? 'move the folder away; meter registers are cumulative, so no energy is lost'
      : 'check disk space and permissions; meters resend readings that were not stored',
    details: { dir },
    cause: named,
  });
}

function unusedAsidePath(dir: string, nowMs: number): string {
  const path = `${dir}.damaged-${nowMs}`;
  return existsSync(path) ? unusedAsidePath(dir, nowMs + 1) : path;
}

/**
 * Opens or creates the folder. A damaged one is replaced by its recoverable records, or else by an empty one: registers
 * are cumulative, so the next reading includes the lost ones' energy. The original is kept as `{dir}.damaged-{ms}`.
 */
export async function openReadings(
  dir: string,
  { log, nowMs, isReopened }: { log: MeteringLog; nowMs: () => number; isReopened?: boolean },
): Promise<ReadingsDb> {
  let root = '';
  let aside = '';

  function keepDamagedAs(): string {
    aside = unusedAsidePath(root, nowMs());
    return aside;
  }

  /** The folder is the LevelDB itself, so the others are its siblings. */
  function foldersOf(data: string): StoreFolders {
    root = data;
    const lock = `${resolve(dir)}.lock`;
    return { data, lock, rebuilt: `${data}.rebuilt`, damaged: `${data}.damaged`, keepDamagedAs };
  }

  try {
    const { db, losses } = await openGuardedDb(dir, foldersOf, { log, loss: LOSS, isReopened });
    if (losses.length > 0) {
      warnOfLoss(
        log,
        { dir, aside },
        'the readings were recovered from a corrupt folder: some may be missing',
      );
    }
    return db;
  } catch (error) {
    const named = readingsError(error, dir);
    if (named.code !== 'METER_STORE_DAMAGED' || !existsSync(root)) throw named;
    const fields = { dir, aside: keepDamagedAs(), err: named };
    warnOfLoss(log, fields, 'the readings are set aside as unreadable: earlier readings are missing');
  }

  try {
    await rename(root, aside);
    // `dir` may be a link to it.
    await mkdir(root);
    return (await openGuardedDb(dir, foldersOf, { log, loss: LOSS })).db;
  } catch (error) {
    throw readingsError(error, dir);
  }
}
