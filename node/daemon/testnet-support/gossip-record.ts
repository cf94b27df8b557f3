/** Keeps in memory when a testnet's node mined and received its recent blocks, and how much traffic it has. */

import { isDeepStrictEqual } from 'node:util';
import type { LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import type { Traffic } from '../../platform/p2p/interface.ts';
import { chainClock } from '../../platform/time/clock.ts';
import type { GossipRecord } from '../rpc/schema/lab-status.ts';

/** Among ten miners, nearly always enough to hold three blocks of each. */
const KEPT_BLOCKS = 100;
const SAMPLE_EVERY_MS = 10_000;
const KEPT_SAMPLES = 4;
/** A shorter time gives no meaningful rate. */
const MIN_RATE_SPAN_MS = 1000;

type Bytes = Pick<Traffic, 'receivedBytes' | 'sentBytes'>;
/** Chain time by block hash, oldest first. */
type BlockTimes = Map<string, number>;

export interface GossipRecorder {
  onMined(hash: string): void;
  onReceived(hash: string): void;
  /** A change of the link faults discards the blocks so far, whose delays say nothing about the new links. */
  onLinks(rules: readonly LinkRule[]): void;
  /** Begins to sample the network's counters. */
  followTraffic(read: () => Bytes): void;
  read(): GossipRecord;
  stop(): void;
}

function note(times: BlockTimes, hash: string): void {
  // A second announcement of a block is no second arrival.
  if (!times.has(hash)) times.set(hash, chainClock.wallMs());
  if (times.size > KEPT_BLOCKS) times.delete(times.keys().next().value!);
}

const listTimes = (times: BlockTimes) => Array.from(times, ([hash, atMs]) => ({ hash, atMs }));

export function createGossipRecorder(): GossipRecorder {
  const mined: BlockTimes = new Map();
  const received: BlockTimes = new Map();
  const samples: (Bytes & { atMs: number })[] = [];
  let links: readonly LinkRule[] = [];
  let readTraffic: () => Bytes;
  let timer: NodeJS.Timeout | undefined;

  // Peers talk in real time, also while the chain's clock stands.
  const sample = (): void => {
    samples.push({ ...readTraffic(), atMs: performance.now() });
    if (samples.length > KEPT_SAMPLES) samples.shift();
  };

  const measureRate = (counter: keyof Bytes): number | null => {
    const [oldest] = samples;
    if (oldest === undefined) return null;

    const spanMs = performance.now() - oldest.atMs;
    if (spanMs < MIN_RATE_SPAN_MS) return null;
    return Math.round((1000 * (readTraffic()[counter] - oldest[counter])) / spanMs);
  };

  return {
    onMined: (hash) => note(mined, hash),
    onReceived: (hash) => note(received, hash),
    onLinks(rules) {
      if (isDeepStrictEqual(rules, links)) return;

      links = rules;
      mined.clear();
      received.clear();
    },
    followTraffic(read) {
      readTraffic = read;
      sample();
      timer = setInterval(sample, SAMPLE_EVERY_MS).unref();
    },
    read: () => ({
      mined: listTimes(mined),
      received: listTimes(received),
      receivedBytesPerSecond: measureRate('receivedBytes'),
      sentBytesPerSecond: measureRate('sentBytes'),
    }),
    stop: () => clearInterval(timer),
  };
}
