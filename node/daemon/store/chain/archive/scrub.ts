/** Weekly, throttled scrub: reads the records that start-up skips and triggers the repair of corrupt ones. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from '../../../../platform/log/logger.ts';
import { WattmeshError } from '../../../../platform/util/errors.ts';
import type { ChainStore } from '../chain-store.ts';
import type { PeerRequest } from '../peer-requests.ts';
import type { Damage, DamageRecord } from '../stored-records.ts';
import { type BlockRef, SEGMENT_LENGTH, segmentEnd } from './records.ts';
import { blocksOfSegment, checkSegment, type RepairParts, repairSegment } from './repair-segment.ts';

/** Between segments: a million blocks take over an hour. */
const PAUSE_MS = 250;
const RETRY_MS = 10_000;
const PASS_INTERVAL_MS = 7 * 24 * 3_600_000;

export interface ScrubParts extends RepairParts {
  readonly store: ChainStore;
  readonly log: Logger;
  /** Full nodes refetch blocks and regenerate receipts. An empty list resumes repairs that waited for a header. */
  onBodyDamage(found: Damage[]): void;
  /** Replaces `onBodyDamage` on a light node. Returns true if the block's record was repaired. */
  readonly refetchFacts?: ((block: BlockRef, ask: PeerRequest) => Promise<boolean>) | undefined;
}

export interface Scrub {
  /** Reads every kept record once, starting with those in the window. */
  pass(pause: () => Promise<unknown>): Promise<void>;
  /** Repeats passes, and retries failed repairs, until `signal` aborts it. */
  run(signal: AbortSignal, first: { atOnce: boolean }): Promise<never>;
  passes(): number;
  damage(): DamageRecord[];
}

interface ScrubState extends ScrubParts {
  /** By kind and segment or height. */
  readonly found: Map<string, DamageRecord>;
  /** Ends of segments that a read or a repair failed on. */
  readonly pending: Set<number>;
}

export function createScrub(parts: ScrubParts): Scrub {
  const { archive, chain, log } = parts;
  const state: ScrubState = { ...parts, found: new Map(), pending: new Set() };
  archive.onDamage = (height) => void state.pending.add(segmentEnd(height));
  let passes = 0;
  let retryAtMs = 0;

  async function pass(pause: () => Promise<unknown>): Promise<void> {
    const { top } = archive.extent;
    const tipEnd = segmentEnd(chain.tip().height);
    for (let end = tipEnd; end > top; end -= SEGMENT_LENGTH) await scrubSegment(state, end);

    for (let end = archive.extent.floor + SEGMENT_LENGTH; end <= top; end += SEGMENT_LENGTH) {
      await pause();
      await scrubSegment(state, end);
    }

    passes++;
    log.info({ unrepairedSegments: state.pending.size }, 'scrub finished');
  }

  async function rest(ms: number, signal: AbortSignal): Promise<void> {
    do await sleep(ms, undefined, { signal, ref: false });
    while (parts.store.waiting() !== null);
    if (performance.now() < retryAtMs) return;

    for (const end of [...state.pending].sort((a, b) => a - b)) await scrubSegment(state, end);
    retryAtMs = performance.now() + RETRY_MS;
  }

  return {
    pass,
    passes: () => passes,
    damage: () => [...state.found.values()],
    async run(signal, { atOnce }) {
      for (let isDue = atOnce; ; isDue = true) {
        if (isDue) await pass(() => rest(PAUSE_MS, signal));
        for (let ms = 0; ms < PASS_INTERVAL_MS; ms += RETRY_MS) await rest(RETRY_MS, signal);
      }
    },
  };
}

async function scrubSegment(state: ScrubState, end: number): Promise<void> {
  const { archive, chain, refetchFacts } = state;
  state.pending.delete(end);
  if (end <= archive.extent.floor) return;

  if (end <= archive.extent.top) {
    const damage = checkSegment(archive.store, end);
    const key = `header ${end}`;
    if (damage !== null) {
      if (!recordDamage(state, key, { ...damage, repaired: await repairSegment(state, end) })) return;
      state.onBodyDamage([]);
    } else if (state.found.has(key)) state.found.get(key)!.repaired = true;
  }

  for (const block of blocksAt(state, end)) {
    if (block.height <= chain.baseHeight()) continue;
    const found = await checkBody(state.store, block);
    if (found.length === 0) continue;

    if (refetchFacts === undefined) {
      state.onBodyDamage(found);
      continue;
    }

    let repaired = false;
    for (const ask of state.peers()) repaired ||= await refetchFacts(block, ask);
    recordDamage(state, `facts ${block.height}`, { ...found.at(-1)!, repaired });
  }
}

/** Returns whether the record is repaired; if not, its segment is tried again later. */
function recordDamage({ found, pending, log }: ScrubState, key: string, damage: DamageRecord): boolean {
  if (found.get(key)?.repaired !== false) log.warn({ damage }, 'corrupt record');
  found.set(key, damage);
  if (!damage.repaired) pending.add(segmentEnd(damage.height!));
  return damage.repaired;
}

function blocksAt({ archive, chain }: ScrubState, end: number): BlockRef[] {
  if (end <= archive.extent.top) return blocksOfSegment(archive.store, end) ?? [];
  return Array.from({ length: SEGMENT_LENGTH }, (_, i) => chain.mainChainAt(end - i)).filter(
    (node) => node !== null,
  );
}

async function checkBody(store: ChainStore, { height, id }: BlockRef): Promise<Damage[]> {
  const reasons = {
    block: await faultOf(store.block(height, id)),
    receipts: await faultOf(store.receipts(id)),
  };
  return (['block', 'receipts'] as const).flatMap((what) => {
    const reason = reasons[what];
    return reason === null ? [] : [{ what, height, hash: id.toHex(), reason }];
  });
}

async function faultOf(read: Promise<unknown>): Promise<string | null> {
  try {
    return (await read) === null ? 'it is missing' : null;
  } catch (error) {
    if (error instanceof WattmeshError && ['STORE_RECORD_DAMAGED', 'BLOCK_RECORD_WRONG'].includes(error.code))
      return error.message;
    throw error;
  }
}
