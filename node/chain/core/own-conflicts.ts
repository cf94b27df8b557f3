/** What a miner declares about its own blocks on other branches (docs/adr/0053-dead-branches.md). */

import { equalBytes } from '../../platform/util/bytes.ts';
import { encodeConflicts, type SignedAgainst, VOTE_WINDOW } from '../consensus/conflicts.ts';
import { finalityOf } from '../consensus/finality.ts';
import { mayHideLargerQuorum } from '../consensus/finality-proof.ts';
import { ancestorAt, findCommonAncestor, type HeaderNode } from '../consensus/header-chain.ts';
import { minSpacingMs } from '../consensus/target.ts';
import type { Chain } from './chain.ts';
import { ifReadable } from './header-archive.ts';

export interface BlockLink {
  readonly parent: Uint8Array;
  readonly id: Uint8Array;
  readonly height: number;
}

/** A block that this node signed: the guard against a second one on its parent. */
export interface OwnBlock extends BlockLink {
  /** The block's timestamp; absent if its header is no longer stored. */
  readonly timestampMs?: number | undefined;
  /**
   * The block or one of its ancestors: the lowest that was seen off the main chain. It may have joined the main chain
   * since, so compare it before use.
   */
  readonly branchStart?: BlockLink | undefined;
}

/** Notes where an own block's branch leaves the main chain. Call it before the tree prunes that branch. */
export function traceBranch(chain: Chain, own: OwnBlock): OwnBlock {
  const { parent, branchStart } = own;
  const held = chain.node(parent.toHex()) ?? (branchStart && chain.node(branchStart.parent.toHex()));
  if (held === undefined) return own;

  const first = ifReadable(() => ancestorAt(held, findCommonAncestor(chain.tip(), held).height + 1));
  if (!first) return own;

  const { id, height, signed } = first;
  return { ...own, branchStart: { parent: signed.header.body.parent, id, height } };
}

/** Whether a block has an ancestor that differs from the main chain at or below the settled block. */
function forksBelow(chain: Chain, { branchStart }: OwnBlock, settled: HeaderNode): boolean {
  if (branchStart === undefined || branchStart.height > settled.height) return false;

  const held = ifReadable(() => chain.mainChainAt(branchStart.height)!);
  return held !== undefined && !equalBytes(held.id, branchStart.id);
}

/** Whether a block is dated too early to descend from a lower one, given the minimum gap between timestamps. */
function isTooEarlyToDescend(
  { height, timestampMs }: OwnBlock,
  lower: HeaderNode,
  spacingMs: number,
): boolean {
  const earliestMs = lower.timestampMs + (height - lower.height) * minSpacingMs(spacingMs);
  return timestampMs !== undefined && timestampMs < earliestMs;
}

/**
 * Finds the tip's settled block. Returns the genesis, so that nothing counts as dead, while that header awaits repair or
 * the handover to a smaller quorum is not final: proofs of finality rely on full declarations in the votes for it.
 */
function findSettledBlock(chain: Chain): HeaderNode {
  const finality = finalityOf(chain.rules.genesis);
  const tip = chain.tip();
  if (mayHideLargerQuorum(finality, tip)) return chain.genesis;

  const { settled } = finality.standing(tip);
  return ifReadable(() => chain.mainChainAt(settled)) ?? chain.genesis;
}

/**
 * The `conflicts` field for a block on the tip. An own block that does not descend from the tip's settled block is on a
 * dead branch, and is declared only up to that block.
 */
export function declareConflicts(chain: Chain, ownBlocks: Iterable<OwnBlock>): Uint8Array {
  const { genesis } = chain.rules;
  const tip = chain.tip();
  const settled = findSettledBlock(chain);
  const against: SignedAgainst[] = [];
  // The exact fork point of a pruned branch may be unknown, so its highest block stands for all of them.
  let prunedUpTo = 0;

  for (const own of ownBlocks) {
    const { id, parent, height } = own;
    if (height + VOTE_WINDOW <= tip.height) continue;
    const held = chain.mainChainAt(height);
    if (held !== null && equalBytes(held.id, id)) continue;

    const left = chain.node(parent.toHex());
    const after = left === undefined ? null : findCommonAncestor(tip, left).height;
    const isDead =
      after === null
        ? forksBelow(chain, own, settled) || isTooEarlyToDescend(own, settled, genesis.params.spacingMs)
        : after < settled.height;
    const upTo = isDead ? Math.min(height, settled.height) : height;

    if (after === null) prunedUpTo = Math.max(prunedUpTo, upTo);
    else against.push({ after, upTo });
  }

  return encodeConflicts(tip.height + 1, [...against, { after: 0, upTo: prunedUpTo }]);
}
