/**
 * Propagation: the chain time from a block's discovery to its arrival by gossip. It joins the records of a testnet's
 * nodes, and finds those that are far slower than the others. Pure.
 */

import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import type { GossipRecord } from '../rpc/schema/lab-status.ts';

/** A node's medians cover its newest blocks, and the newest that it has received. */
const RECENT_BLOCKS = { sent: 5, received: 21 };
/** A delay is late if it exceeds the usual one by both this factor and this time. */
const LATE_FACTOR = 3;
const LATE_BY_MS = 250;
/** A node is slow after this many late blocks in a row. It receives more blocks, so chance gives it longer runs. */
const LATE_RUN = { sent: 3, received: 8 };
/** A block is compared with those that were mined nearest to it, because load and the clock's rate change. */
const NEIGHBOURS = 6;

export type Direction = keyof typeof RECENT_BLOCKS;
type Records = ReadonlyMap<string, Pick<GossipRecord, 'mined' | 'received'>>;

interface Journey {
  miner: string;
  minedMs: number;
  /** By receiver; never empty. */
  delaysMs: Map<string, number>;
}

/** One block's delay at or from a node, beside what it would have been elsewhere. */
interface Comparison {
  minedMs: number;
  delayMs: number;
  usualMs: number;
}

export interface SlowNode {
  name: string;
  direction: Direction;
  /** The medians of its late blocks, and of those that they were compared with. */
  delayMs: number;
  usualMs: number;
}

const findMedian = (values: Iterable<number>): number => nearestRankQuantile([...values], 0.5);
const findMedianOrNull = (values: number[]): number | null => (values.length > 0 ? findMedian(values) : null);

/**
 * The blocks whose discovery and arrival are both on record, newest first. The processes of one machine read a paced
 * clock slightly apart, which must not give a negative delay. Between machines, one shows that their clocks differ.
 */
export function listJourneys(records: Records, isLocal: boolean): Journey[] {
  const journeys = new Map<string, Journey>();
  for (const [miner, { mined }] of records) {
    for (const { hash, atMs } of mined) journeys.set(hash, { miner, minedMs: atMs, delaysMs: new Map() });
  }

  for (const [name, { received }] of records) {
    for (const { hash, atMs } of received) {
      const journey = journeys.get(hash);
      if (journey === undefined || journey.miner === name) continue;

      const delayMs = atMs - journey.minedMs;
      journey.delaysMs.set(name, isLocal ? Math.max(0, delayMs) : delayMs);
    }
  }

  const arrived = [...journeys.values()].filter(({ delaysMs }) => delaysMs.size > 0);
  return arrived.sort((a, b) => b.minedMs - a.minedMs);
}

/** A node's recent medians; null without such a block. */
export function measureDelays(journeys: readonly Journey[], name: string) {
  const own = journeys.filter(({ miner }) => miner === name).slice(0, RECENT_BLOCKS.sent);
  const received = journeys.flatMap(({ delaysMs }) => delaysMs.get(name) ?? []);

  return {
    ownBlocksMs: findMedianOrNull(own.flatMap(({ delaysMs }) => [...delaysMs.values()])),
    otherBlocksMs: findMedianOrNull(received.slice(0, RECENT_BLOCKS.received)),
  };
}

/** Judges a miner's block by its first arrival, which a slow receiver or relay cannot delay. */
function* compareSent(journeys: readonly Journey[], name: string): Generator<Comparison> {
  const others = journeys.filter(({ miner }) => miner !== name);
  if (others.length === 0) return;

  for (const { miner, minedMs, delaysMs } of journeys) {
    // With one receiver, either end may be the slow one.
    if (miner !== name || delaysMs.size < 2) continue;

    const measureGap = (other: Journey): number => Math.abs(other.minedMs - minedMs);
    const nearest = others.toSorted((a, b) => measureGap(a) - measureGap(b)).slice(0, NEIGHBOURS);
    const usualMs = findMedian(nearest.map((other) => findMedian(other.delaysMs.values())));
    yield { minedMs, delayMs: Math.min(...delaysMs.values()), usualMs };
  }
}

/** Judges an arrival by the same block's other arrivals, which a slow miner delays alike. */
function* compareReceived(journeys: readonly Journey[], name: string): Generator<Comparison> {
  for (const { minedMs, delaysMs } of journeys) {
    const delayMs = delaysMs.get(name);
    const elsewhere = [...delaysMs].flatMap(([receiver, ms]) => (receiver === name ? [] : ms));
    if (delayMs !== undefined && elsewhere.length > 0)
      yield { minedMs, delayMs, usualMs: findMedian(elsewhere) };
  }
}

const isLate = ({ delayMs, usualMs }: Comparison): boolean =>
  delayMs > Math.max(LATE_FACTOR * usualMs, usualMs + LATE_BY_MS);

/** The newest blocks, if `length` in a row were late. Those under way together count once: one pause delays them all. */
function findLateRun(comparisons: Iterable<Comparison>, length: number): Comparison[] | null {
  const run: Comparison[] = [];
  for (const each of comparisons) {
    if (!isLate(each)) return null;

    const later = run.at(-1);
    if (later === undefined || each.minedMs + each.delayMs <= later.minedMs) run.push(each);
    if (run.length === length) return run;
  }

  return null;
}

/** Finds none among fewer than three full nodes. The journeys must have been timed by one clock. */
export function findSlowNodes(journeys: readonly Journey[], names: readonly string[]): SlowNode[] {
  const judge = (name: string, direction: Direction): SlowNode | [] => {
    const compare = direction === 'sent' ? compareSent : compareReceived;
    const run = findLateRun(compare(journeys, name), LATE_RUN[direction]);
    if (run === null) return [];

    const delayMs = findMedian(run.map((each) => each.delayMs));
    return { name, direction, delayMs, usualMs: findMedian(run.map((each) => each.usualMs)) };
  };

  return names.flatMap((name) => [judge(name, 'sent'), judge(name, 'received')].flat());
}

export function describeSlowNode({ name, direction, delayMs, usualMs }: SlowNode): string {
  return direction === 'sent'
    ? `${name} is slow: its last blocks took at least ${delayMs} ms to arrive, and other miners' ${usualMs} ms`
    : `${name} is slow: the last blocks took ${delayMs} ms to reach it, and ${usualMs} ms to reach the others`;
}
