/** Notices the files that other processes put into a folder, at once and without frequent polls. */
import { type FSWatcher, watch } from 'node:fs';

/** Real ms between two looks at a watched folder, because some file systems report no changes. */
const BACKUP_POLL_MS = 1000;

/**
 * Calls `look` soon, and after every change of the folder, which must exist. A system that refuses the watch, as Linux
 * does at its limit of inotify instances, gets a call every `pollMs` instead.
 */
export function followFolder(dir: string, pollMs: number, look: () => void): Disposable {
  let timer = setInterval(look, BACKUP_POLL_MS);
  let pending: NodeJS.Immediate | undefined;
  let watcher: FSWatcher | undefined;

  // One look serves all changes of a turn.
  const lookSoon = (): void => {
    clearImmediate(pending);
    pending = setImmediate(look);
  };
  const poll = (): void => {
    clearInterval(timer);
    timer = setInterval(look, pollMs);
  };

  try {
    watcher = watch(dir, lookSoon).on('error', poll);
  } catch {
    poll();
  }
  lookSoon();

  return {
    [Symbol.dispose]() {
      watcher?.close();
      clearInterval(timer);
      clearImmediate(pending);
    },
  };
}

export interface FolderChanges extends Disposable {
  /** Resolves when the folder needs a look, at once if it has needed one since the last call. */
  next(): Promise<void>;
}

/** As `followFolder`, for a loop that awaits the changes. */
export function awaitChanges(dir: string, pollMs: number): FolderChanges {
  let change = Promise.withResolvers<void>();

  return {
    ...followFolder(dir, pollMs, () => change.resolve()),
    async next() {
      await change.promise;
      change = Promise.withResolvers();
    },
  };
}
