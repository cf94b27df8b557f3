/** The summaries of abandoned branches in a data folder. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { MAX_BYTES, readTextFile } from '../../../../platform/files/read-file.ts';

export const SUMMARY_FILE = 'summary.json';

const AbandonedSummary = z.object({
  forkedAtMs: z.int(),
  switchedAtMs: z.int(),
  forkHeight: z.int(),
  blocks: z.int(),
  unreadableBlocks: z.int(),
  dropped: z.int(),
  /** Payments, corrections, admissions and other decrees among `dropped`. */
  droppedByRegulator: z.int(),
  resubmitted: z.int(),
});
export type AbandonedSummary = z.infer<typeof AbandonedSummary>;

/** Oldest first. `summary` is absent if the file was edited and is unreadable. */
export function readSummaries(dir: string): { folder: string; summary: AbandonedSummary | null }[] {
  if (!existsSync(dir)) return [];
  return readdirSync(dir)
    .sort()
    .map((name) => join(dir, name))
    .filter((folder) => existsSync(join(folder, SUMMARY_FILE)))
    .map((folder) => ({
      folder,
      summary: parse(readTextFile(join(folder, SUMMARY_FILE), MAX_BYTES.document)),
    }));
}

function parse(text: string): AbandonedSummary | null {
  try {
    return AbandonedSummary.parse(JSON.parse(text));
  } catch {
    return null;
  }
}
