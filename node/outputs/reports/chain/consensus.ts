/** The stale share and the time to finality, defined once for simulated networks and testnets. */

import { nearestRankQuantile } from '../../../platform/util/statistics.ts';

/** The first blocks are left out: a chain starts at the lowest difficulty, so they come faster and fork more often. */
export const SETTLING_BLOCKS = 100;

export interface MinedBlock {
  height: number;
  hash: string;
  minedMs: number;
}

/** What one miner's node did, on its own clock and in order. */
export interface MinerRecord {
  mined: MinedBlock[];
  /** Each change of its final height. */
  finalHeights: { height: number; atMs: number }[];
}

export interface FinalityTimes {
  medianMs: number;
  p95Ms: number;
}

export interface ConsensusFigures {
  /** Of the blocks mined at the counted heights, the share that is not on the chain. */
  staleShare: number;
  /** From a block's mining until it is final on its miner's node. Null unless that is known for every counted block. */
  timeToFinality: FinalityTimes | null;
}

/** When each of a miner's blocks on the chain became final on its node. One that never did is left out. */
export function findFinalMs(
  { mined, finalHeights }: MinerRecord,
  isOnChain: (block: MinedBlock) => boolean,
): [block: MinedBlock, finalMs: number][] {
  let next = 0;

  return mined
    .filter(isOnChain)
    .sort((a, b) => a.height - b.height)
    .flatMap((block) => {
      while (next < finalHeights.length && finalHeights[next]!.height < block.height) next++;
      return next < finalHeights.length ? [[block, finalHeights[next]!.atMs]] : [];
    });
}

/** Measures the heights of `counted`, which is a stretch of the chain of at least one block. */
export function measureConsensus(
  counted: readonly { height: number; hash: string }[],
  miners: readonly MinerRecord[],
): ConsensusFigures {
  const hashes = new Map(counted.map(({ height, hash }) => [height, hash]));
  const isOnChain = ({ height, hash }: MinedBlock): boolean => hashes.get(height) === hash;

  const stale = miners
    .flatMap(({ mined }) => mined)
    .filter((block) => hashes.has(block.height) && !isOnChain(block));
  const times = miners
    .flatMap((miner) => findFinalMs(miner, isOnChain))
    .map(([{ minedMs }, finalMs]) => finalMs - minedMs);

  // The missing blocks would be the slowest, so percentiles of the others would be too low.
  const isComplete = times.length === counted.length;
  return {
    staleShare: stale.length / (counted.length + stale.length),
    timeToFinality: isComplete
      ? { medianMs: nearestRankQuantile(times, 0.5), p95Ms: nearestRankQuantile(times, 0.95) }
      : null,
  };
}

/** Fewer blocks than this say little about a share or a 95th percentile. */
const MIN_COUNTED_BLOCKS = 50;

/** A testnet's figures. They are null if the run is too short, or if the miner of a counted block has no record. */
export type TestnetConsensus = { [Name in keyof ConsensusFigures]: ConsensusFigures[Name] | null };

/** Measures a testnet's chain from the end of its start to the last block that is final on every miner's node. */
export function measureTestnetConsensus(
  chain: readonly { height: number; hash: string }[],
  miners: readonly MinerRecord[],
): TestnetConsensus {
  const lastHeight = Math.min(...miners.map(({ finalHeights }) => finalHeights.at(-1)?.height ?? 0));
  const counted = chain.filter(({ height }) => height > SETTLING_BLOCKS && height <= lastHeight);

  // Without a miner's record, its stale blocks would be missing.
  const recorded = new Set(miners.flatMap(({ mined }) => mined.map(({ hash }) => hash)));
  if (counted.length < MIN_COUNTED_BLOCKS || !counted.every(({ hash }) => recorded.has(hash)))
    return { staleShare: null, timeToFinality: null };

  return measureConsensus(counted, miners);
}

export function describeConsensus({ staleShare, timeToFinality }: Partial<TestnetConsensus>): string[] {
  if (staleShare === undefined) return [];
  if (staleShare === null || !timeToFinality) {
    return [
      `no stale share without the start, and no time to finality: they need ${SETTLING_BLOCKS + MIN_COUNTED_BLOCKS} final blocks and every miner's record`,
    ];
  }

  const [median, p95] = [timeToFinality.medianMs, timeToFinality.p95Ms].map((ms) => (ms / 1000).toFixed(1));
  return [
    `without the first ${SETTLING_BLOCKS} blocks: ${(100 * staleShare).toFixed(1)} % stale; time to finality: median ${median} s, 95th percentile ${p95} s`,
  ];
}
