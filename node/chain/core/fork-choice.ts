/** Fork choice: selects the branch that a node follows. */
import { ancestorAt, type HeaderNode } from '../consensus/header-chain.ts';
import { type BlockTree, findActiveWitness, forksTooDeep, isOnMain, tipOf } from './block-tree.ts';

export interface ForkChoice {
  readonly best: HeaderNode;
  /** A block on another branch that justifies more of the best branch than that branch does itself; usually null. */
  readonly witness: HeaderNode | null;
}

/**
 * Selects the leaf with most work among those that contain the highest justified block; the current tip wins ties
 * (first seen). Finality relies on miners signing only on this branch. Calling it again after a move may give a
 * different result. Blocks that are `isMissing`, their descendants and blocks above `highest` are excluded.
 */
export function chooseBranch(
  tree: BlockTree,
  isMissing: (node: HeaderNode) => boolean,
  highest = Number.POSITIVE_INFINITY,
): ForkChoice {
  const tip = tipOf(tree);
  const usable = createUsablePartFinder(tree, isMissing);
  const partOf = (leaf: HeaderNode) => usable(ancestorAt(leaf, Math.min(leaf.height, highest))!);

  const justifier = findHighestJustifier(tree, partOf);
  const anchor = findJustifiedBlock(tree, justifier);

  // Work decides only above the justified block, so a majority of work cannot revert it.
  let best: HeaderNode | null = branchContains(tip, anchor) ? tip : null;
  for (const leaf of tree.rivals) {
    // An ancestor has no more work than its leaf.
    if (best !== null && leaf.work <= best.work) continue;
    const node = partOf(leaf);
    if (node === tip || (best !== null && node.work <= best.work)) continue;
    if (branchContains(node, anchor) && branchContains(node, tree.final) && !forksTooDeep(tree, node))
      best = node;
  }
  best ??= tip;

  // The quorum may be complete only on a side branch, which peers need in order to make the same choice.
  const isJustifiedByBest = tree.finality.justifiedHeight(best) >= anchor.height;
  return { best, witness: isJustifiedByBest ? null : findFirstJustifier(tree, justifier) };
}

/**
 * Finds the usable block with the highest justified ancestor. That ancestor must be on the main chain, or on a branch
 * that the node can switch to in memory.
 */
function findHighestJustifier(tree: BlockTree, partOf: (leaf: HeaderNode) => HeaderNode): HeaderNode {
  const tip = tipOf(tree);
  const { justifiedHeight } = tree.finality;
  let justifier = findActiveWitness(tree) ?? tip;
  let anchor = findJustifiedBlock(tree, justifier);

  for (const leaf of tree.rivals) {
    // A block justifies only its ancestors, and at least as much as they do.
    if (leaf.height <= anchor.height || justifiedHeight(leaf) <= anchor.height) continue;

    const node = partOf(leaf);
    const justified = findJustifiedBlock(tree, node);
    if (justified.height <= anchor.height || !branchContains(node, tree.final)) continue;
    if (!branchContains(tip, justified) && forksTooDeep(tree, node)) continue;

    anchor = justified;
    justifier = node;
  }
  return justifier;
}

/** The first block of a side branch that justifies as much as its top. */
export function findFirstJustifier(tree: BlockTree, top: HeaderNode): HeaderNode {
  const { justifiedHeight } = tree.finality;
  let node = top;
  while (!isOnMain(tree, node) && justifiedHeight(node.parent!) === justifiedHeight(top)) node = node.parent!;
  return node;
}

function branchContains(branch: HeaderNode, node: HeaderNode): boolean {
  return ancestorAt(branch, node.height) === node;
}

/**
 * Returns a function that finds a branch's highest block with no invalid or missing block between it and an executed
 * one. Results are memoised, because thousands of branches may share most of their blocks.
 */
function createUsablePartFinder(
  tree: BlockTree,
  isMissing: (node: HeaderNode) => boolean,
): (top: HeaderNode) => HeaderNode {
  const known = new Map<HeaderNode, HeaderNode>();
  // An initial sync has one long branch, queried on every message: memoising would cost more than it saves.
  const isShared = tree.rivals.size > 1;

  return (top) => {
    const path: HeaderNode[] = [];
    let at = top;
    while (!known.has(at) && !isOnMain(tree, at) && !tree.executions.has(at.idHex)) {
      path.push(at);
      at = at.parent!;
    }

    let usable = known.get(at) ?? at;
    for (const node of path.reverse()) {
      if (usable === node.parent && !tree.invalid.has(node.idHex) && !isMissing(node)) usable = node;
      if (isShared) known.set(node, usable);
    }
    return usable;
  };
}

function findJustifiedBlock(tree: BlockTree, node: HeaderNode): HeaderNode {
  return ancestorAt(node, tree.finality.justifiedHeight(node))!;
}

/** Blocks whose bodies are needed to follow a choice, each branch lowest first. */
export function missingBodies(tree: BlockTree, { best, witness }: ForkChoice, limit: number): HeaderNode[] {
  const missing = listMissingOnBranch(tree, best, limit);
  if (witness === null || witness === tree.witness) return missing;
  return [...new Set([...missing, ...listMissingOnBranch(tree, witness, limit)])].slice(0, limit);
}

function listMissingOnBranch(tree: BlockTree, top: HeaderNode, limit: number): HeaderNode[] {
  const missing: HeaderNode[] = [];
  // Above the highest body all are missing.
  let node = ancestorAt(top, Math.min(top.height, tree.highestBody + limit));
  while (node !== null && !tree.executions.has(node.idHex) && !isOnMain(tree, node)) {
    if (!tree.bodies.has(node.idHex)) missing.push(node);
    node = node.parent;
  }
  return missing.length === 0 ? missing : missing.reverse().slice(0, limit);
}

/** Fork choice by headers alone, excluding withheld bodies. Cached until the tree changes. */
export function createHeaderChoice(tree: BlockTree): () => ForkChoice {
  let version = -1;
  let choice: ForkChoice = { best: tipOf(tree), witness: null };
  return () => {
    if (version !== tree.version) {
      choice = chooseBranch(tree, (node) => tree.withheld.has(node.idHex));
      version = tree.version;
    }
    return choice;
  };
}
