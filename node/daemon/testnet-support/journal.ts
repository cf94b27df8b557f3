/** What a testnet's node records for the report of a run. It outlives restarts, and does not depend on the log level. */

import { existsSync, readFileSync, readSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import * as z from 'zod';
import { KINDS } from '../../chain/protocol/kinds.ts';
import type { TransactionKind } from '../../chain/protocol/types.ts';
import type { PolicyResult } from '../../home/analytics/kpi/policy.ts';
import { appendFileAtomic } from '../../platform/files/atomic-write.ts';
import { BUILD_ID } from '../../platform/files/build-id.ts';
import { parseJsonLines } from '../../platform/files/json-lines.ts';
import { openFile } from '../../platform/files/open-file.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { VERSION } from '../../platform/util/version.ts';
import type { HomeDelivery } from '../roles/metering/household-file.ts';
import type {
  AcknowledgedWrite,
  DecidedTrade,
  Disturbance,
  HeardGossip,
  IntentHistory,
  Shortfall,
  Talk,
} from '../rpc/schema/lab-activity.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { orphanedBlock, reorganisation } from '../rpc/schema/shared.ts';
import { takeSaveMark } from './stop-marks.ts';

/** When something happened: on the chain's clock, and in Unix ms of real time, which orders events while that stands. */
export interface Stamp {
  atMs: number;
  realMs: number;
}

/** Real time, to the microsecond unless the system clock has jumped since this process began, as after a sleep. */
export function readRealMs(): number {
  const fine = performance.timeOrigin + performance.now();
  const whole = Date.now();
  return Math.abs(fine - whole) < 2 ? Math.round(fine * 1000) / 1000 : whole;
}

export const readStamp = (): Stamp => ({ atMs: chainClock.wallMs(), realMs: readRealMs() });

export interface JournalBlock {
  height: number;
  hash: string;
  /** Its member id. */
  miner?: string;
}

/** Where a node's chain stands. Release 0.11.0 recorded it only for a new tip, and without `ancestors` and `finalHash`. */
export interface ChainPosition {
  hash: string;
  height: number;
  /** The parent first, down to the last block that the node had before. */
  ancestors?: string[];
  finalHeight: number;
  finalHash: string;
}

const FATES = ['pending', 'mined', 'orphaned', 'dropped', 'final', 'unknown'] as const;

/**
 * Times are on the chain's clock. A miner's counters begin at 0 with each start. Releases up to 0.10.0 recorded no
 * `realMs`, no fates, no mined or orphaned blocks, and of a tip only its hash.
 */
export type JournalEntry =
  /** Releases up to 0.4.0 recorded no version, and no reorganisations. Those up to 0.7.0 recorded no intents. */
  | ({
      event: 'started';
      atMs: number;
      version?: string;
      build?: string | undefined;
      recordsIntents?: boolean;
      isAfterSave?: boolean;
      realMs?: number;
    } & Partial<ChainPosition>)
  | { event: 'reorganised'; reorg: Result<'chain_getReorgs'>[number]; realMs?: number }
  /** A deep fork, at the restart that follows it. */
  | ({ event: 'abandoned'; forkHeight: number; oldHeight: number; oldHash: string } & Stamp)
  /** A block broke a rule. With `store`, a start found it on disk, and ignored its branch. */
  | ({ event: 'invalid'; block: Required<JournalBlock>; rule: string; source: 'peer' | 'store' } & Stamp)
  /** Most peers extend a branch that forks after `forkHeight`, below the final block. Null: they no longer do. */
  | ({ event: 'stranded'; forkHeight: number | null; finalHeight: number } & Stamp)
  /** Of a client's write on this node (`isWrite`), or of transactions whose block was orphaned. */
  | ({
      event: 'fate';
      ids: string[];
      isWrite?: boolean;
      fate: (typeof FATES)[number];
      block?: JournalBlock;
      reason?: string;
    } & Stamp)
  /**
   * `ended`: the disturbances whose fault was removed at this time. `idleFromMs`: it mines again, after a stop then.
   * With a position, the node is catching up: a `tip` would count as the propagation of a block.
   */
  | ({
      event: 'alive';
      atMs: number;
      realMs?: number;
      ended?: string[];
      idleFromMs?: number;
    } & Partial<ChainPosition>)
  /** From all disturbances but the lasting ones. */
  | { event: 'recovered'; atMs: number; lasting?: string[] }
  | { event: 'final'; atMs: number; height: number; isCorrupted?: boolean; hasCheckpoint?: boolean }
  | { event: 'acknowledged'; write: AcknowledgedWrite; realMs?: number }
  | { event: 'heard'; gossip: HeardGossip }
  | ({ event: 'disturbed' } & Disturbance)
  | { event: 'decided'; trade: DecidedTrade }
  /** The agent was paused while this step was delivered. The time before step 0 counts towards it. */
  | { event: 'paused'; step: number; shortfall?: Omit<Shortfall, 'step'> }
  /** The negotiation of steps whose orders have closed. */
  | { event: 'talked'; talks: Talk[] }
  | { event: 'listened'; intents: Omit<IntentHistory['steps'][number], 'hasLearnt'> }
  /** The negotiator has learnt the prices of this step's auction. */
  | { event: 'learnt'; step: number }
  | {
      event: 'refused';
      /** `withheld`: the agent did not sign a trade. It explains the loss of no other. */
      refusal: {
        id?: string;
        kind: TransactionKind | 'withheld';
        step: number;
        code: string;
        parties?: string[];
      };
    }
  | { event: 'mined'; height: number; hash: string; atMs: number }
  | ({
      event: 'tip';
      hash: string;
      atMs: number;
      blocksMined: number;
      blocksStale: number;
      miner?: string;
      transactionCount?: number | undefined;
      realMs?: number;
    } & Partial<ChainPosition>)
  | {
      event: 'expired';
      transaction: {
        id: string;
        kind: TransactionKind;
        step: number;
        account?: string;
        sequence?: number;
        parties?: string[];
        receivedMs?: number | undefined;
      };
    }
  | { event: 'policy'; policy: string; measure: string | null; fileHash: string; result: PolicyResult }
  | { event: 'delivered'; delivery: HomeDelivery };

export interface Journal {
  readonly startedMs: number;
  /** This start follows a save, in the original or in a copy. */
  readonly isAfterSave: boolean;
  note(entry: JournalEntry): void;
}

/** A testnet may be left running. A report of steps beyond this size fails its checks. */
const MAX_BYTES = 48 * 1024 * 1024;
/** A later time is damage, and would be no valid date. */
export const MAX_TIME_MS = 1e14;
const CHUNK_BYTES = 2 * 1024 * 1024;
/** Keeps a response within its size limit. */
export const MAX_TIPS = 20_000;

export const journalPath = (dataDir: string): string => join(dataDir, 'journal.jsonl');

/** Records a start. A failed write is logged and does not stop the node. */
export function openJournal(
  dataDir: string,
  startedMs: number,
  log: Pick<Logger, 'warn'>,
  position?: ChainPosition,
): Journal {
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

  const isAfterSave = takeSaveMark(dataDir);
  note({
    event: 'started',
    atMs: startedMs,
    version: VERSION,
    build: BUILD_ID,
    recordsIntents: true,
    realMs: readRealMs(),
    ...(isAfterSave && { isAfterSave }),
    ...position,
  });
  return { startedMs, isAfterSave, note };
}

/** The fields that readers rely on, by event. */
function createEntrySchemas(): Record<JournalEntry['event'], z.ZodType> {
  const time = z.number().min(0).max(MAX_TIME_MS);
  const timed = z.object({ atMs: time, realMs: time.optional() });
  const block = z.object({ height: z.int(), hash: z.string(), miner: z.string().optional() });
  const position = {
    hash: z.string(),
    height: z.int(),
    ancestors: z.array(z.string()),
    finalHeight: z.int(),
    finalHash: z.string(),
  };
  const placed = timed.extend(z.object(position).partial().shape);
  const ofStep = z.object({ step: z.int() });

  return {
    started: placed,
    reorganised: z.object({
      reorg: reorganisation().extend({ atMs: time, blocks: z.array(orphanedBlock()).optional() }),
      realMs: time.optional(),
    }),
    abandoned: timed.extend({ forkHeight: z.int(), oldHeight: z.int(), oldHash: z.string() }),
    invalid: timed.extend({ block: block.required(), rule: z.string(), source: z.enum(['peer', 'store']) }),
    stranded: timed.extend({ forkHeight: z.int().nullable(), finalHeight: z.int() }),
    fate: timed.extend({
      ids: z.array(z.string()),
      fate: z.enum(FATES),
      block: block.optional(),
      reason: z.string().optional(),
    }),
    alive: placed.extend({ ended: z.array(z.string()).optional() }),
    recovered: timed.extend({ lasting: z.array(z.string()).optional() }),
    final: timed.extend({ height: z.int() }),
    acknowledged: z.object({
      write: ofStep.extend({
        id: z.string(),
        acceptedMs: time,
        held: z.object({ kind: z.enum(Object.keys(KINDS)) }).nullish(),
      }),
      realMs: time.optional(),
    }),
    heard: z.object({ gossip: z.object({ untilMs: z.number() }) }),
    disturbed: z.object({ cause: z.string(), fromMs: z.number(), untilMs: z.number().nullable() }),
    decided: z.object({ trade: ofStep }),
    paused: ofStep,
    talked: z.object({ talks: z.array(ofStep) }),
    listened: z.object({ intents: ofStep.extend({ listeningMs: z.number(), heard: z.array(z.int()) }) }),
    learnt: ofStep,
    refused: z.object({ refusal: ofStep }),
    mined: timed.extend(block.shape),
    tip: placed.extend({
      ...block.partial({ height: true }).shape,
      transactionCount: z.int().optional(),
      blocksMined: z.int(),
      blocksStale: z.int(),
    }),
    expired: z.object({ transaction: ofStep }),
    policy: z.object({ result: ofStep }),
    delivered: z.object({ delivery: ofStep }),
  };
}

/** The schemas are partial, so an entry is the parsed value and not their stripped copy. */
function parseEntries(lines: readonly string[], schemas: ReadonlyMap<string, z.ZodType>) {
  return parseJsonLines(lines, (value) => {
    const entry = value as JournalEntry | null;
    return entry && schemas.get(entry.event)?.safeParse(entry).success ? entry : undefined;
  });
}

/** Reads up to `CHUNK_BYTES` from an offset. */
function readChunk(path: string, offset: number): Buffer {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (offset >= Math.min(size, MAX_BYTES)) return Buffer.alloc(0);

  const chunk = Buffer.alloc(Math.min(CHUNK_BYTES, size - offset));
  using file = openFile(path, 'r');
  return chunk.subarray(0, readSync(file.fd, chunk, 0, chunk.length, offset));
}

export interface JournalContent {
  /** Beyond `MAX_TIPS`, only the last tip of each start, for its counters. */
  readonly entries: readonly JournalEntry[];
  readonly damagedLines: number;
  /** Nothing more is recorded. */
  readonly isFull: boolean;
}

/** Returns a function that parses only the lines added since its last call, and lets the node work between chunks. */
export function createJournalReader(dataDir: string): () => Promise<JournalContent> {
  const schemas = new Map(Object.entries(createEntrySchemas()));
  const entries: JournalEntry[] = [];
  let damagedLines = 0;
  let offset = 0;
  let tips = 0;
  let lastTipIndex: number | undefined;

  const keep = (entry: JournalEntry): void => {
    if (entry.event === 'started') lastTipIndex = undefined;
    if (entry.event === 'tip' && ++tips > MAX_TIPS) {
      lastTipIndex ??= entries.length;
      entries[lastTipIndex] = entry;
    } else entries.push(entry);
  };

  return async () => {
    for (;;) {
      const chunk = readChunk(journalPath(dataDir), offset);
      const isLast = chunk.length < CHUNK_BYTES;
      // A whole chunk without a line end is damage, which is counted where that line ends.
      offset += chunk.lastIndexOf('\n') + 1 || (isLast ? 0 : chunk.length);

      const parsed = parseEntries(chunk.toString().split('\n').slice(0, -1), schemas);
      damagedLines += parsed.damagedLines;
      for (const entry of parsed.entries) keep(entry);

      if (isLast) return { entries, damagedLines, isFull: offset >= MAX_BYTES };
      await setImmediate();
    }
  };
}

/** Every entry that `note` writes begins like this. */
const ENTRY_START = /^\{"event":"(\w+)",/;

/** Reads the entries of some events, and does not parse the others. Unlike `openJournal`, it changes nothing. */
export function createJournalScanner<E extends JournalEntry['event']>(events: readonly E[]) {
  const schemas = new Map(Object.entries(createEntrySchemas()));
  const skipped = new Set([...schemas.keys()].filter((event) => !events.includes(event as E)));

  return (dataDir: string) => {
    const text = readFileSync(journalPath(dataDir), 'utf8');
    const lines = text.split('\n');
    const isCutOff = lines.pop() !== '';

    const wanted = lines.filter(
      (line) => !(skipped.has(ENTRY_START.exec(line)?.[1] ?? '') && line.endsWith('}')),
    );
    const { entries: parsed, damagedLines } = parseEntries(wanted, schemas);
    const entries = parsed.filter(({ event }) => !skipped.has(event)) as Extract<
      JournalEntry,
      { event: E }
    >[];
    return { entries, damagedLines, isCutOff, isFull: text.length >= MAX_BYTES };
  };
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
