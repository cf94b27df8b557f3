/** Which headers a peer is asked for: those after the first of our ids that lies on its chain. */

import { ancestorAt, type HeaderNode } from '../consensus/header-chain.ts';
import { MAX_LOCATOR } from '../protocol/wire.ts';
import type { Chain } from './chain.ts';
import { ifReadable } from './header-archive.ts';

/** Ids of a branch, newest first: ten in a row, then with doubling gaps, genesis last. */
export function locatorOf(chain: Pick<Chain, 'genesis'>, tip: HeaderNode): Uint8Array[] {
  const ids: Uint8Array[] = [];
  let gap = 1;
  let node: HeaderNode | null = tip;
  while (node !== null && ids.length < MAX_LOCATOR - 1) {
    ids.push(node.id);
    if (ids.length >= 10) gap *= 2;
    const height: number = node.height - gap;
    if (height <= 0) break;
    node = ifReadable(() => ancestorAt(tip, height)) ?? null;
  }
  if (node === null || node.height > 0) ids.push(chain.genesis.id);
  return ids;
}

/**
 * The header that a peer's next headers are to follow: the best one here, or the last that the peer gave of another
 * branch. An answer holds few headers, and asked from our own branch it would be the same again and again.
 */
export function askFrom(chain: Pick<Chain, 'bestHeader' | 'node'>, reached: HeaderNode | null): HeaderNode {
  const best = chain.bestHeader();
  if (reached === null || chain.node(reached.idHex) !== reached) return best;
  return ancestorAt(best, reached.height) === reached ? best : reached;
}
