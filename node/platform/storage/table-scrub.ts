/** Limits the startup check to the newest tables, and checks the others in the background. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Db, liveTables } from './level-walk.ts';
import { checkTable } from './table-check.ts';

const SCRUB_LIMITS = { startBytes: 32 * 1024 * 1024, pauseMs: 200 };

export type ScrubLimits = typeof SCRUB_LIMITS;

export interface TableScrub {
  /** Selects the tables to check at startup from all table paths. */
  select(paths: readonly string[]): Promise<string[]>;
  /** Checks the others, until the database closes. Resolves to the first corrupt one. */
  run(db: Db): Promise<string | null>;
  /** Makes the next start check every table. */
  requestFullCheck(): void;
}

export function createTableScrub(dir: string, limits = SCRUB_LIMITS): TableScrub {
  const request = join(dir, 'check-all-tables');
  const deferred: string[] = [];
  const requestFullCheck = (): void => {
    if (deferred.length > 0) writeFileSync(request, '');
  };
  return {
    requestFullCheck,
    async select(paths) {
      if (existsSync(request)) return [...paths];
      const tables = await Promise.all(paths.map(async (path) => ({ path, file: await stat(path) })));
      const selected: string[] = [];
      let bytes = 0;
      for (const { path, file } of tables.sort((a, b) => b.file.mtimeMs - a.file.mtimeMs)) {
        (bytes < limits.startBytes ? selected : deferred).push(path);
        bytes += file.size;
      }
      return selected;
    },
    async run(db) {
      rmSync(request, { force: true });
      for (const path of deferred) {
        await delay(limits.pauseMs, undefined, { ref: false });
        if (db.status !== 'open') break;
        const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
          // A compaction has replaced it.
          if (error.code === 'ENOENT') return null;
          throw error;
        });
        if (bytes === null || (bytes.length > 0 && checkTable(bytes).length === 0)) continue;
        if (db.status !== 'open' || !liveTables(db).has(Number.parseInt(basename(path), 10))) continue;
        requestFullCheck();
        return path;
      }
      return null;
    },
  };
}
