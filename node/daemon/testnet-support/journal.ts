/** What a testnet's node records for the report of a run. It outlives restarts, and does not depend on the log level. */
import { existsSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import type { TransactionKind } from '../../chain/protocol/types.ts';
import type { PolicyResult } from '../../home/analytics/kpi/policy.ts';
import { appendFileAtomic } from '../../platform/files/atomic-write.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { HomeDelivery } from '../roles/metering/household-file.ts';

/** Times are on the chain's clock. A miner's counters begin at 0 with each start. */
export type JournalEntry =
  | { event: 'started'; atMs: number }
  | { event: 'tip'; hash: string; atMs: number; blocksMined: number; blocksStale: number }
  | { event: 'expired'; transaction: { id: string; kind: TransactionKind; step: number; parties?: string[] } }
  | { event: 'policy'; policy: string; measure: string | null; fileHash: string; result: PolicyResult }
  | { event: 'delivered'; delivery: HomeDelivery };

export interface Journal {
  readonly startedMs: number;
  note(entry: JournalEntry): void;
}

/** A testnet may be left running. A report of steps beyond this size fails its checks. */
const MAX_BYTES = 32 * 1024 * 1024;

const journalPath = (dataDir: string): string => join(dataDir, 'journal.jsonl');

/** Records a start. A failed write is logged and does not stop the node. */
export function openJournal(dataDir: string, startedMs: number, log: Pick<Logger, 'warn'>): Journal {
  const path = journalPath(dataDir);
  let bytes = 0;
  // A partial line left by a power cut would corrupt the next one.
  if (existsSync(path)) {
    bytes = readFileSync(path).lastIndexOf('\n') + 1;
    truncateSync(path, bytes);
  }

  const note = (entry: JournalEntry): void => {
    if (bytes >= MAX_BYTES) return;
    const line = `${JSON.stringify(entry)}\n`;
    try {
      appendFileAtomic(path, line);
      bytes += line.length;
    } catch (err) {
      log.warn(
        { err, entry: entry.event },
        'cannot write the journal: a report of this run will lack an entry',
      );
    }
  };
  note({ event: 'started', atMs: startedMs });
  return { startedMs, note };
}

export function readJournal(dataDir: string): JournalEntry[] {
  const path = journalPath(dataDir);
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line));
}

type Counters = Pick<Extract<JournalEntry, { event: 'tip' }>, 'blocksMined' | 'blocksStale'>;

/** Adds the last counters of every earlier start to those of the present one. */
export function countBlocks(entries: readonly JournalEntry[], present: Counters): Counters {
  let { blocksMined, blocksStale } = present;
  let last: Counters | null = null;
  for (const entry of entries) {
    if (entry.event === 'tip') last = entry;
    if (entry.event !== 'started' || last === null) continue;
    blocksMined += last.blocksMined;
    blocksStale += last.blocksStale;
    last = null;
  }
  return { blocksMined, blocksStale };
}
