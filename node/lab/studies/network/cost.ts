/** Estimates a run's CPU time, so that a sweep that would take hours is refused before it starts. */

import { SETTLING_BLOCKS } from '../../../outputs/reports/chain/consensus.ts';
import { sum } from '../../../platform/util/sums.ts';
import type { NetworkSetting } from './types.ts';

/** A run has no finality if its last counted block is not final after this many more. 100 miners need about 250. */
export const PATIENCE_BLOCKS = 1000;

/** CPU seconds of a sweep. */
export const MAX_COST = 900;

/** From this ratio of a block's travel time to the block time, branches hardly gather a quorum. */
const STALLING_RATIO = 3;

/** About the mean number of links between two miners. */
function countHops({ topology, miners }: NetworkSetting): number {
  if (topology === 'full') return 1;
  if (topology === 'star' || topology === 'selfish-hub') return 2;
  return Math.max(1, topology === 'ring' ? miners / 4 : Math.log2(miners) - 1);
}

/** Blocks until two quorums have built on a block, if the largest miners come first. */
function countQuorumBlocks(shares: readonly number[]): number {
  const sorted = shares.toSorted((a, b) => b - a);
  const quorum = Math.floor((2 * shares.length) / 3) + 1;
  return 2 * sum(Array.from({ length: quorum }, (_, seen) => 1 / sum(sorted.slice(seen))));
}

/** In CPU seconds. The factors are fitted to runs of 2 to 40 miners with delays of up to five block times. */
export function estimateCost(setting: NetworkSetting, shares: readonly number[], blocks: number): number {
  const { miners, delayMs, blockSeconds, finalityDepth } = setting;
  const ratio = (countHops(setting) * delayMs) / (1000 * blockSeconds);

  const finalityBlocks = ratio >= STALLING_RATIO ? PATIENCE_BLOCKS : countQuorumBlocks(shares);
  const heights =
    SETTLING_BLOCKS + blocks + Math.min(PATIENCE_BLOCKS, Math.max(finalityDepth, finalityBlocks));
  const blocksPerHeight = Math.min(miners, 1 + 1.5 * ratio);

  // Every miner relays every block to every other.
  return (heights * blocksPerHeight * (0.3 + 0.009 * miners ** 2)) / 1000;
}
