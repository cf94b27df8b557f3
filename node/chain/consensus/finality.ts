/**
 * Finality by two quorums of authors. A signed block votes for its ancestors, except those that its author has signed
 * against on another branch (`conflicts`). A block is justified when a quorum votes for it, and final when a quorum has
 * built on a branch on which it, or a descendant, was already justified. A miner that follows the highest justified
 * block never helps to finalise two conflicting blocks (docs/adr/0014-finality-by-two-quorums.md).
 */

import type { Genesis, Miner } from '../protocol/types.ts';
import { VOTE_WINDOW, votesFor } from './conflicts.ts';
import type { HeaderNode } from './header-chain.ts';
import {
  advanceSchedule,
  findRecoveredSet,
  heightOf,
  initialSchedule,
  type MinerSchedule,
} from './miner-set.ts';

/** Distinct authors that must vote for a block: more than 2/3 of the admitted miners. */
export function quorumOf(minerCount: number): number {
  return Math.floor((2 * minerCount) / 3) + 1;
}

/** The justified and final heights of a branch; neither decreases along it. */
export interface Finality {
  /** Height of the highest justified block of the branch of `tip`. */
  justifiedHeight(tip: HeaderNode): number;
  /** Height of the highest final block of the branch of `tip`: at least `depth` below it. */
  finalHeight(tip: HeaderNode): number;
  /** The miners after `tip`. */
  minerSchedule(tip: HeaderNode): MinerSchedule;
  standing(tip: HeaderNode): FinalityState;
  /** Sets the stored standing of an archived header, so that its ancestors need not be evaluated. */
  restore(node: HeaderNode, standing: FinalityState): void;
}

/** A function of the parent's standing and of at most `VOTE_WINDOW` headers with their parents' standings. */
interface FinalityState {
  readonly justified: number;
  /** The final height before the finality depth is applied. */
  readonly settled: number;
  readonly schedule: MinerSchedule;
}

/** An author's newest block on a branch, and the greatest height it may vote for. */
interface Vote {
  readonly block: HeaderNode;
  readonly upTo: number;
}

const byGenesis = new WeakMap<Genesis, Finality>();

/** Shared by all users of a genesis, so that each header is evaluated once. */
export function finalityOf(genesis: Genesis): Finality {
  let finality = byGenesis.get(genesis);
  if (finality === undefined) {
    finality = createFinality({ depth: genesis.params.finalityDepth, miners: genesis.miners });
    byGenesis.set(genesis, finality);
  }
  return finality;
}

export function createFinality(given: { depth: number; miners: readonly Miner[] }): Finality {
  const standings = new WeakMap<HeaderNode, FinalityState>();
  const finalAt = (tip: HeaderNode, settled: number) =>
    Math.max(0, Math.min(settled, tip.height - given.depth));

  const evaluateBranch = (tip: HeaderNode): FinalityState => {
    const known = standings.get(tip);
    if (known !== undefined) return known;

    const path: HeaderNode[] = [];
    let node = tip;
    while (!standings.has(node) && node.parent !== null) {
      path.push(node);
      node = node.parent;
    }

    let standing = standings.get(node) ?? {
      justified: 0,
      settled: 0,
      schedule: initialSchedule(given.miners),
    };
    standings.set(node, standing);
    for (const next of path.reverse()) {
      standing = evaluateHeader(next, standing);
      standings.set(next, standing);
    }
    return standing;
  };

  const evaluateHeader = (tip: HeaderNode, before: FinalityState): FinalityState => {
    const { schedule } = before;

    // A recovery counts no votes: each operator has accepted its checkpoint, which is thereby settled.
    const recovered = findRecoveredSet(schedule, tip.signed.header.body);
    if (recovered !== undefined) {
      return {
        justified: Math.max(before.justified, heightOf(recovered)),
        settled: Math.max(before.settled, heightOf(recovered)),
        schedule: { ...schedule, inForce: recovered, sinceHeight: tip.height },
      };
    }

    const minerCount = schedule.inForce.miners.length;
    const quorum = quorumOf(minerCount);
    // Only blocks authored under the set in force vote.
    const lowest = Math.max(before.settled + 1, schedule.sinceHeight + 1, tip.height - VOTE_WINDOW);

    // Each author's newest block votes: its declared conflicts also cover the author's older blocks.
    const newest = listNewestByAuthor(tip, lowest, minerCount);

    // One quorum is not enough for finality, because authoring a block is no commitment to stay on its branch.
    const justifying = newest.map((block) => ({ block, upTo: block.height - 1 }));
    const settling = newest.map((block) => ({ block, upTo: standings.get(block.parent!)!.justified }));
    const settled = findHighestVotedFor(settling, quorum, before.settled);
    return {
      justified: findHighestVotedFor(justifying, quorum, before.justified),
      settled,
      schedule: advanceSchedule(schedule, tip.signed, finalAt(tip, settled)),
    };
  };

  return {
    justifiedHeight: (tip) => evaluateBranch(tip).justified,
    finalHeight: (tip) => finalAt(tip, evaluateBranch(tip).settled),
    minerSchedule: (tip) => evaluateBranch(tip).schedule,
    standing: evaluateBranch,
    restore: (node, standing) => void standings.set(node, standing),
  };
}

/** The newest block of each author on the branch, down to `lowest`. */
export function listNewestByAuthor(tip: HeaderNode, lowest: number, minerCount: number): HeaderNode[] {
  const newest = new Map<number, HeaderNode>();
  let node: HeaderNode | null = tip;
  while (node !== null && node.parent !== null && node.height >= lowest && newest.size < minerCount) {
    if (!newest.has(node.author)) newest.set(node.author, node);
    node = node.parent;
  }
  return [...newest.values()];
}

/**
 * The greatest height above `floor` that a quorum votes for, or else `floor`. `votes` is ordered highest first.
 * Heights below the vote window of the first (the tip's) are skipped: a quorum there would already have existed at the
 * tip's parent, so `floor` would be at least that high.
 */
function findHighestVotedFor(votes: readonly Vote[], quorum: number, floor: number): number {
  const highest = votes[quorum - 1]?.upTo ?? floor;
  const lowest = Math.max(floor + 1, votes[0]!.block.height - VOTE_WINDOW);

  for (let height = highest; height >= lowest; height--) {
    let voteCount = 0;
    for (const { block, upTo } of votes) if (upTo >= height && votesFor(block, height)) voteCount++;
    if (voteCount >= quorum) return height;
  }
  return floor;
}
