/** Records the final heights that a testnet's node stored or reported, and finds where they fell. */

import { chainClock } from '../../platform/time/clock.ts';
import type { Rollback } from '../rpc/schema/lab-activity.ts';
import type { Journal, JournalEntry } from './journal.ts';

/** Why a node's final height may rightly jump. */
export interface FinalHeightMarks {
  /** A command has damaged this node's chain database. */
  isCorrupted: boolean;
  /** It may skip blocks. */
  hasCheckpoint: boolean;
}

/** Returns a function that notes a final height, unless it is the one that it noted last. */
export function createFinalHeightRecorder(
  journal: Journal,
  { isCorrupted, hasCheckpoint }: FinalHeightMarks,
): (height: number) => void {
  const marks = { ...(isCorrupted && { isCorrupted }), ...(hasCheckpoint && { hasCheckpoint }) };
  let notedHeight: number | undefined;

  return (height) => {
    if (height === notedHeight) return;
    notedHeight = height;
    journal.note({ event: 'final', height, atMs: chainClock.wallMs(), ...marks });
  };
}

/** The times at which the final height fell, and the number of final heights that were compared. */
export function listRollbacks(entries: readonly JournalEntry[]): { reports: number; rollbacks: Rollback[] } {
  const reports = entries.filter((entry) => entry.event === 'final');
  const rollbacks = reports.flatMap(({ atMs, height, isCorrupted = false }, i) => {
    const fromHeight = reports[i - 1]?.height ?? 0;
    return height < fromHeight ? { atMs, fromHeight, toHeight: height, isCorrupted } : [];
  });
  return { reports: reports.length, rollbacks };
}
