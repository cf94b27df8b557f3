/** `last-start.json`: when the node last started, and which databases it had. It is in no backup, which has none. */
import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import type { DataFolder } from './data-folder.ts';

export const DATABASES = ['chain', 'headers', 'outbox', 'readings'] as const;
export type Database = (typeof DATABASES)[number];

const LastStart = z.object({
  startedMs: z.int(),
  databases: z.array(z.enum(DATABASES)),
  /** Its setting `chain.checkpoint`. */
  checkpoint: z.string().optional(),
});
type LastStart = z.infer<typeof LastStart>;

/** Null if the file is missing or invalid, as in a new, restored or older folder. */
export function readLastStart(folder: DataFolder): LastStart | null {
  try {
    return LastStart.parse(JSON.parse(readFileSync(folder.lastStart, 'utf8')));
  } catch {
    return null;
  }
}

export function writeLastStart(folder: DataFolder, record: LastStart): void {
  writeFileAtomic(folder.lastStart, `${JSON.stringify(record)}\n`);
}

/** Call it when a command deletes a database, so that the next start does not report a loss. */
export function forgetDatabase(folder: DataFolder, name: Database): void {
  const record = readLastStart(folder);
  if (record?.databases.includes(name))
    writeLastStart(folder, { ...record, databases: record.databases.filter((other) => other !== name) });
}
