/** The reorganisations that a node remembers. Their blocks are deleted, so this is all that is left of them. */
import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import type { Notice } from '../../../chain/core/events.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import { appendFileAtomic, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { parseJsonLines } from '../../../platform/files/json-lines.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { sum } from '../../../platform/util/sums.ts';
import { hash, ms, uint32 } from '../../rpc/schema/common.ts';

/** The size limit of the record, in memory and on disk. */
const MAX_RECORD_BYTES = 1024 * 1024;
/** Deeper reorganisations leave the rest to the races, so that a race never has to push one out. */
const MAX_INCIDENT_BYTES = 768 * 1024;
/** The transaction ids of one race, and of one deeper reorganisation. With 720 blocks, these fit their share. */
const MAX_IDS = { race: 1000, incident: 8000 };

function createSchema() {
  const position = z.object({ height: uint32(), hash: hash() });
  const block = position.extend({
    author: uint32(),
    transactionCount: uint32(),
    /** Fewer than `transactionCount` beyond `MAX_IDS`. A light node knows only its own. */
    transactions: z.array(hash()),
  });

  return z.object({
    atMs: ms(),
    depth: uint32(),
    oldTip: position,
    newTip: position,
    /** The last block that both branches share. */
    fork: position,
    /** The orphaned blocks, oldest first. */
    blocks: z.array(block),
  });
}

/** A reorganisation as this node observed it. */
export type ReorgRecord = z.infer<ReturnType<typeof createSchema>>;

export interface Orphan {
  readonly reorg: ReorgRecord;
  readonly block: ReorgRecord['blocks'][number];
}

/** Describes the reorganisation of a notice that disconnects blocks. */
export function describeNotice(
  { connected, disconnected }: Extract<Notice, { type: 'tip' }>,
  nowMs: number,
): ReorgRecord {
  const locate = ({ height, idHex }: { height: number; idHex: string }) => ({ height, hash: idHex });
  const fork = disconnected.at(-1)!.node.parent!;

  let room = disconnected.length === 1 ? MAX_IDS.race : MAX_IDS.incident;
  const blocks = disconnected.toReversed().map(({ node, transactions }) => {
    const ids = transactions.slice(0, room).map(transactionIdHex);
    room -= ids.length;
    return { ...locate(node), author: node.author, transactionCount: transactions.length, transactions: ids };
  });

  return {
    atMs: Math.floor(nowMs),
    depth: blocks.length,
    oldTip: locate(disconnected[0]!.node),
    newTip: locate(connected.at(-1)?.node ?? fork),
    fork: locate(fork),
    blocks,
  };
}

/** Finds the latest orphaned block that passes a test. `reorgs` is newest first. */
export function findOrphan(
  reorgs: readonly ReorgRecord[],
  isWanted: (block: Orphan['block']) => boolean,
): Orphan | undefined {
  for (const reorg of reorgs) {
    const block = reorg.blocks.find(isWanted);
    if (block !== undefined) return { reorg, block };
  }
  return undefined;
}

interface Line {
  readonly reorg: ReorgRecord;
  readonly bytes: number;
}

const formatLine = (reorg: ReorgRecord): string => `${JSON.stringify(reorg)}\n`;
const measure = (reorg: ReorgRecord): Line => ({ reorg, bytes: formatLine(reorg).length });
const countBytes = (lines: readonly Line[]): number => sum(lines.map(({ bytes }) => bytes));
const isRace = ({ reorg }: Line): boolean => reorg.depth === 1;

/** The newest lines that fit. */
function takeNewest(lines: readonly Line[], maxBytes: number): Line[] {
  let total = 0;
  return lines.filter(({ bytes }) => {
    total += bytes;
    return total <= maxBytes;
  });
}

/** Forgets the oldest lines of a full record. The races give up half of their room, so that rewrites are rare. */
function trim(lines: readonly Line[]): readonly Line[] {
  const incidents = lines.filter((line) => !isRace(line));
  if (countBytes(lines) <= MAX_RECORD_BYTES && countBytes(incidents) <= MAX_INCIDENT_BYTES) return lines;

  const keptIncidents = takeNewest(incidents, MAX_INCIDENT_BYTES);
  const keptRaces = takeNewest(lines.filter(isRace), (MAX_RECORD_BYTES - countBytes(keptIncidents)) / 2);
  const kept = new Set([...keptIncidents, ...keptRaces]);
  return lines.filter((line) => kept.has(line));
}

/** Reads the whole lines, newest first, and says whether the file holds nothing else. */
function readLines(path: string): { lines: Line[]; isClean: boolean } {
  if (!existsSync(path)) return { lines: [], isClean: true };

  const schema = createSchema();
  const texts = readFileSync(path, 'utf8').split('\n');
  const { entries, damagedLines } = parseJsonLines(texts, (value) => schema.safeParse(value).data);
  // The empty text after the last line end counts as one damaged line.
  return { lines: entries.map(measure).reverse(), isClean: texts.at(-1) === '' && damagedLines === 1 };
}

export interface ReorgLog {
  /** Newest first. */
  list(): readonly ReorgRecord[];
  add(reorg: ReorgRecord): void;
}

/** Opens the record. With `file`, it outlives the node. A failed write is logged, and made up for by the next. */
export function openReorgLog(file?: { path: string; log: Pick<Logger, 'warn'> }): ReorgLog {
  const stored = file ? readLines(file.path) : { lines: [], isClean: true };
  if (!stored.isClean) file?.log.warn({ path: file.path }, 'skipped damaged records of reorganisations');

  let lines = trim(stored.lines);
  let reorgs = lines.map(({ reorg }) => reorg);
  let canAppend = stored.isClean && lines === stored.lines;

  return {
    list: () => reorgs,
    add(added) {
      const all = [measure(added), ...lines];
      lines = trim(all);
      reorgs = lines.map(({ reorg }) => reorg);
      if (file === undefined) return;

      try {
        if (canAppend && lines === all) appendFileAtomic(file.path, formatLine(added));
        else writeFileAtomic(file.path, reorgs.toReversed().map(formatLine).join(''));
        canAppend = true;
      } catch (err) {
        canAppend = false;
        file.log.warn({ err }, 'cannot store a reorganisation: it may be forgotten on restart');
      }
    },
  };
}
