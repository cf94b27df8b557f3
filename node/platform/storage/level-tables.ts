/**
 * Notices that a table of an open LevelDB was deleted. LevelDB goes on reading it from its descriptor, and misses it
 * only at the next start.
 */
import { readdir, stat } from 'node:fs/promises';
import { resolve, sep } from 'node:path';
import { requireFolder } from '../files/folder-watch.ts';

const POLL_MS = 1000;
/** A folder's time has a coarse resolution on some file systems, so a recent one may hide a further change. */
const SETTLED_MS = 3000;

/** The numbers of the tables that the database uses at that moment. */
export type ListLive = () => Set<number>;

const checks = new Set<{ data: string; check(): Promise<void> }>();
let isPolling = false;

/** One timer serves all databases of the process. It restarts after the checks, so a slow disk cannot pile them up. */
function schedulePoll(): void {
  isPolling = checks.size > 0;
  const poll = () => Promise.all([...checks].map(({ check }) => check()));
  if (isPolling) setTimeout(() => void poll().finally(schedulePoll), POLL_MS).unref();
}

async function lacksTable(data: string, listLive: ListLive): Promise<boolean> {
  const expected = listLive();
  const names = (await readdir(data)).filter((name) => /^\d+\.(?:ldb|sst)$/.test(name));
  const absent = expected.difference(new Set(names.map((name) => Number.parseInt(name, 10))));

  // A compaction deletes tables too, but only those that are no longer live.
  return absent.size > 0 && !absent.isDisjointFrom(listLive());
}

/** Watches the tables in `data` until the returned function is called. */
export function watchTables(data: string, listLive: ListLive, onLost: () => void): () => void {
  let checkedMs: number | null = null;

  async function check(): Promise<void> {
    try {
      const { mtimeMs } = await stat(data);
      if (mtimeMs === checkedMs) return;

      const isSettled = Math.abs(Date.now() - mtimeMs) > SETTLED_MS;
      if (await lacksTable(data, listLive)) onLost();
      checkedMs = isSettled ? mtimeMs : null;
    } catch (error) {
      // The watch of the other files reports a folder that is gone. No other failed system call shows a loss.
      if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    }
  }

  const entry = { data: resolve(data), check };
  checks.add(entry);
  if (!isPolling) schedulePoll();

  return () => void checks.delete(entry);
}

/** Checks the tables of the open databases in a watched folder now. Throws FOLDER_GONE. */
export async function requireTables(root: string): Promise<void> {
  for (const { data, check } of [...checks]) if (data.startsWith(resolve(root) + sep)) await check();
  requireFolder(root);
}
