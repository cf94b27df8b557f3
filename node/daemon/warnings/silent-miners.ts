/** Finds the miners that have been without a block for far longer than chance explains. It reads only headers. */

import { ancestorAt, findCommonAncestor, type HeaderNode } from '../../chain/consensus/header-chain.ts';
import { heightOf, type MinerSchedule } from '../../chain/consensus/miner-set.ts';
import { ifReadable } from '../../chain/core/header-archive.ts';

/** The probability that a running miner's gap is taken for silence. */
const FALSE_ALARM = 1e-6;
/** The range of `mining.hashPower`: the strongest miner is at most this many times as fast as the weakest. */
const POWER_RANGE = 10;
/** A miner's share is measured over this many blocks for each miner. */
const SAMPLE_ROUNDS = 72;
/** No search reads more headers. This is enough for the weakest of a hundred miners. */
const MAX_HEADERS = 16_384;

export interface SilentMiner {
  readonly member: number;
  /** Chain time of its last block, or else of the oldest block that it could have mined and was searched. */
  readonly sinceMs: number;
  /** False: it mined none of the searched blocks, so the silence may be older. */
  readonly hasMined: boolean;
}

interface Trace {
  /** The miner's last block, or else the block above which it has none. */
  readonly block: Pick<HeaderNode, 'height' | 'timestampMs'>;
  readonly hasMined: boolean;
  /** The longest gap, in blocks, that chance explains. It is computed once the gap is long enough to need it. */
  patience?: number;
}

/** Yields a block and its ancestors above `floor`, as far as their headers are kept. */
function* walkBack(from: HeaderNode, floor: number): Generator<HeaderNode> {
  let block: HeaderNode | null | undefined = from;
  while (block && block.height > Math.max(0, floor)) {
    const current: HeaderNode = block;
    yield current;
    block = ifReadable(() => current.parent);
  }
}

/** The longest gap, in blocks, that chance explains for a miner with this share of the blocks. */
const computePatience = (share: number): number => Math.ceil(-Math.log(FALSE_ALARM) / share);

/** The patience for a miner of unknown speed, which may be the weakest among the strongest. */
function computeLongestPatience(minerCount: number): number {
  return computePatience(1 / (1 + POWER_RANGE * (minerCount - 1)));
}

/**
 * The patience for a miner, from the blocks up to its last. With k of w blocks, it misses the next n with a
 * probability of about (w / (w + n))^k, which allows for the error of a small sample.
 */
function measurePatience(last: HeaderNode, minerCount: number): number {
  const counts = new Map<number, number>();
  const sample = Math.min(MAX_HEADERS, SAMPLE_ROUNDS * minerCount);
  for (const { author } of walkBack(last, last.height - sample)) {
    counts.set(author, (counts.get(author) ?? 0) + 1);
  }

  // Miners that were absent then may have returned, so every miner counts as being as fast as the fastest.
  const blocks = minerCount * Math.max(...counts.values());
  const patience = Math.ceil(blocks * (FALSE_ALARM ** (-1 / counts.get(last.author)!) - 1));
  return Math.min(patience, computeLongestPatience(minerCount));
}

/** The height from which a member has held its seat without a break; 0 for a founding miner. */
function findSeatHeight({ inForce, sinceHeight }: MinerSchedule, member: number): number {
  for (let set = inForce; set.previous !== null; set = set.previous) {
    if (set.previous.miners.some((miner) => miner.member === member)) continue;

    // The schedule keeps the height at which only its newest change came into force.
    return set === inForce ? sinceHeight : heightOf(set);
  }
  return 0;
}

function searchTrace(tip: HeaderNode, member: number, seatHeight: number): Trace {
  let oldest = tip;
  for (const block of walkBack(tip, Math.max(seatHeight, tip.height - MAX_HEADERS))) {
    if (block.author === member) return describeBlock(block, true);
    oldest = block;
  }
  return describeBlock(oldest, false);
}

/** Copies what is needed, because a header would keep its ancestors in memory. */
function describeBlock({ height, timestampMs }: HeaderNode, hasMined: boolean): Trace {
  return { block: { height, timestampMs }, hasMined };
}

/** Returns the search. It remembers each miner's last block, so that a new tip costs only the blocks since the last. */
export function trackSilentMiners(): (tip: HeaderNode, schedule: MinerSchedule) => SilentMiner[] {
  const traces = new Map<number, Trace>();
  let seen: HeaderNode | null = null;

  /** Updates the traces to a new tip, and forgets those that a reorganisation has undone. */
  function follow(tip: HeaderNode, before: HeaderNode): void {
    const isNear = Math.abs(tip.height - before.height) < MAX_HEADERS;
    const fork = isNear ? ifReadable(() => findCommonAncestor(before, tip)) : undefined;
    if (fork === undefined) return traces.clear();

    for (const [member, { block }] of traces) if (block.height > fork.height) traces.delete(member);
    for (const block of [...walkBack(tip, fork.height)].reverse()) {
      traces.set(block.author, describeBlock(block, true));
    }
  }

  return (tip, schedule) => {
    if (seen !== null && seen !== tip) follow(tip, seen);
    seen = tip;

    const { miners } = schedule.inForce;
    return miners.flatMap(({ member }) => {
      const seatHeight = findSeatHeight(schedule, member);
      let trace = traces.get(member);
      if (trace === undefined || trace.block.height < seatHeight) {
        trace = searchTrace(tip, member, seatHeight);
        traces.set(member, trace);
      }

      // Not even the fastest miner is silent after a shorter gap.
      const { block, hasMined } = trace;
      const gap = tip.height - block.height;
      if (gap <= computePatience(1 / miners.length)) return [];

      if (trace.patience === undefined) {
        const last = hasMined ? ifReadable(() => ancestorAt(tip, block.height)) : undefined;
        trace.patience = last ? measurePatience(last, miners.length) : computeLongestPatience(miners.length);
      }
      return gap > trace.patience ? [{ member, sinceMs: block.timestampMs, hasMined }] : [];
    });
  };
}
