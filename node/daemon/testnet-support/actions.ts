/** `actions.jsonl`: a testnet's faults, bans, stops and exits. They are not in the journals, because each has one writer. */
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { nodeFolder } from '../../inputs/community/folder.ts';
import { appendFileAtomic, writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { createFolder } from '../../platform/files/folder-watch.ts';
import { parseJsonLines } from '../../platform/files/json-lines.ts';
import { journalPath, MAX_TIME_MS } from './journal.ts';

function createSchema() {
  const time = z.number().min(0).max(MAX_TIME_MS);
  return z.object({
    /** On the chain's clock; null if neither the caller nor a node could tell. */
    atMs: time.nullable(),
    realMs: time,
    /** The kind of a fault, `end` for the end of one, or `start`, `stop`, `down`, `remove` or `save`. */
    kind: z.string(),
    nodes: z.array(z.string()),
    text: z.string(),
    /** The sides that reach too few miners for finality afterwards. */
    minorities: z.array(z.object({ nodes: z.array(z.string()), miners: z.int(), quorum: z.int() })),
  });
}

export type Action = z.infer<ReturnType<typeof createSchema>>;

export const actionsPath = (dir: string): string => join(dir, 'actions.jsonl');

/** Holds the journals of removed nodes. A name may be used again, so its folders are `NAME`, `NAME.2` and so on. */
export const removedFolder = (dir: string): string => join(dir, 'removed');

/** A new testnet gets an empty file, so that a lost one differs from one without actions. */
export function createActions(dir: string): void {
  writeFileAtomic(actionsPath(dir), '');
}

export function appendAction(dir: string, action: Action): void {
  appendFileAtomic(actionsPath(dir), `${JSON.stringify(action)}\n`);
}

/** Throws the system's error if the file is missing or unreadable. */
export function readActions(dir: string): { actions: Action[]; damagedLines: number } {
  const text = readFileSync(actionsPath(dir), 'utf8');
  const lines = text.split('\n').filter((line) => line !== '');
  const schema = createSchema();

  const { entries, damagedLines } = parseJsonLines(lines, (value) => schema.safeParse(value).data);
  return { actions: entries, damagedLines };
}

/** Moves a stopped node's journal out of its folder, which is about to be deleted. */
export function keepJournal(dir: string, name: string): void {
  const journal = journalPath(nodeFolder(dir, name));
  if (!existsSync(journal)) return;

  let target = join(removedFolder(dir), name);
  for (let use = 2; existsSync(target); use++) target = join(removedFolder(dir), `${name}.${use}`);
  createFolder(target);
  renameSync(journal, journalPath(target));
}
