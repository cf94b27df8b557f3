/** Block locators: a peer returns the headers after the first listed id that is on its chain. */

import { ancestorAt, type HeaderNode } from '../consensus/header-chain.ts';
import { MAX_LOCATOR } from '../protocol/wire.ts';
import type { Chain } from './chain.ts';
import { ifReadable } from './header-archive.ts';

/** Ids of a branch, newest first: ten in a row, then with doubling gaps, genesis last. */
export function buildLocator(chain: Pick<Chain, 'genesis'>, tip: HeaderNode): Uint8Array[] {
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
 * The header after which to request a peer's headers: our best, or the last that the peer sent of another branch.
 * Responses are limited in size, so requesting from our own branch would return the same headers every time.
 */
export function chooseRequestStart(
  chain: Pick<Chain, 'bestHeader' | 'node'>,
  reached: HeaderNode | null,
): HeaderNode {
  const best = chain.bestHeader();
  if (reached === null || chain.node(reached.idHex) !== reached) return best;
  return ancestorAt(best, reached.height) === reached ? best : reached;
}
