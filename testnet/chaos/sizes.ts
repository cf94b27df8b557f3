/** The sizes of testnet that the scenarios need. */
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import { isLight } from '../checks/causes.ts';
import type { Scenario } from './scenario.ts';

type Need = NonNullable<Scenario['needs']>;

export function countMiners(nodes: readonly ManifestNode[]): number {
  return nodes.filter(({ roles }) => roles.includes('miner')).length;
}

/** Counts the miners that may fail without stopping finality, which needs more than two thirds of them. */
export function countSpareMiners(miners: number): number {
  return Math.floor((miners - 1) / 3);
}

export const TWO_MINERS: Need = {
  text: 'at least two miners',
  isMet: (nodes) => countMiners(nodes) >= 2,
};

export const TWO_FULL_NODES: Need = {
  text: 'at least two full nodes',
  isMet: (nodes) => nodes.filter((node) => !isLight(node)).length >= 2,
};

/** Blocks must become final while the last node is away. */
export const SPARE_NODE: Need = {
  text: 'four miners, or a home that does not mine',
  isMet: (nodes) => nodes.length > countMiners(nodes) || countSpareMiners(countMiners(nodes)) > 0,
};
