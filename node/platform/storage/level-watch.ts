/**
 * Watches the files on which an open LevelDB's next start depends. LevelDB keeps their descriptors, so its writes still
 * succeed after one was deleted, replaced or overwritten.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DatabaseLoss, watchDatabaseFile } from '../files/folder-watch.ts';
import { type ListLive, watchTables } from './level-tables.ts';

/** Runs an operation that may start a new write-ahead log. `appends`: it adds a record if it succeeds. */
type FollowLog = (operation: () => Promise<void>, appends: boolean) => Promise<void>;

const followers = new WeakMap<object, FollowLog>();

/** The previous log remains until its records are in a table. */
function findNewestLog(data: string): string {
  const logs = readdirSync(data).filter((name) => /^\d+\.log$/.test(name));
  return logs.sort((a, b) => Number.parseInt(b, 10) - Number.parseInt(a, 10))[0] ?? '';
}

/** Watches the open `db`, whose files are in `data`, until the returned function is called. */
export function watchLevel(
  db: object,
  { dir, data, listLive }: { dir: string; data: string; listLive: ListLive },
  loss: DatabaseLoss,
): () => void {
  // LOCK is left out, because closing a descriptor of it would release the lock.
  const watch = (name: string) => watchDatabaseFile(dir, join(data, name), loss);
  const manifestName = readFileSync(join(data, 'CURRENT'), 'utf8').trim();
  let logName = findNewestLog(data);

  const current = watch('CURRENT');
  const manifest = watch(manifestName);
  let log = watch(logName);
  // The manifest lists the tables, so it is of no use without one of them.
  const unwatchTables = watchTables(data, listLive, () => manifest.setState('lost'));

  // A log that grew is still the live one, whatever a restored copy has put beside it.
  function findRecord(): boolean {
    const hasGrown = log.hasGrown();
    if (hasGrown) return true;

    // This waits for a folder that is away for a moment, and explains one that is gone.
    current.require();
    const newest = findNewestLog(data);
    if (Number.parseInt(newest, 10) > Number.parseInt(logName, 10)) logName = newest;
    else if (hasGrown === false) return false;

    // It is a new log, or one that could not be opened before.
    log.release();
    log = watch(logName);
    return true;
  }

  followers.set(db, async (operation, appends) => {
    // LevelDB may delete this log before the operation returns.
    log.setState('paused');
    let mustBeFound = false;
    try {
      await operation();
      mustBeFound = appends;
    } finally {
      // If the search fails, the log stays paused, because it may no longer be the live one.
      const isLost = !findRecord() && mustBeFound;
      log.setState(isLost ? 'lost' : 'watched');
    }

    // A log that was lost during the write must not get its acknowledgement.
    log.require();
  });

  return () => {
    followers.delete(db);
    unwatchTables();
    for (const file of [current, manifest, log]) file.release();
  };
}

/** Call it for every write and manual compaction, one at a time. */
export function followLog(db: object, operation: () => Promise<void>, appends: boolean): Promise<void> {
  return followers.get(db)?.(operation, appends) ?? operation();
}
