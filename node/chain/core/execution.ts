/** Executes the blocks of the tree, and moves its tip to the best valid branch. */

import { assert } from '../../platform/util/errors.ts';
import {
  checkExecution,
  type Execution,
  type ExecutionInput,
  isViolation,
  type KnownSignatures,
} from '../consensus/apply-block.ts';
import type { ChainRules } from '../consensus/header.ts';
import { findCommonAncestor, type HeaderNode, marketClockMs } from '../consensus/header-chain.ts';
import type { Violation } from '../market/violation.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Block, Transaction } from '../protocol/types.ts';
import {
  type BlockTree,
  findActiveWitness,
  invalidate,
  isOnMain,
  listBranch,
  mainAt,
  switchTo,
  tipOf,
} from './block-tree.ts';
import { chooseBranch } from './fork-choice.ts';

/** Executes a block on the state of its parent. */
export type ExecuteBlock = (
  rules: ChainRules,
  input: ExecutionInput,
  block: { id: Uint8Array; transactions: readonly Transaction[]; isKnown: KnownSignatures },
) => Execution | Violation;

export interface TipChange {
  connected: HeaderNode[];
  disconnected: HeaderNode[];
  invalid: InvalidBlock[];
}

export interface InvalidBlock {
  node: HeaderNode;
  block: Block;
  violation: Violation;
}

export interface Executor {
  readonly tree: BlockTree;
  readonly rules: ChainRules;
  readonly execute: ExecuteBlock;
}

/** Returns a block's cached execution. A pruned one is recomputed from the nearest cached ancestor. */
export function ensureExecuted(data: Executor, node: HeaderNode): Execution {
  const kept = findLastExecuted(data.tree, node);
  if (kept === null) throw new Error('no executed ancestor is kept');

  let execution = data.tree.executions.get(kept.idHex)!;
  for (const next of listBranch(node, kept).reverse()) {
    const result = execute(data, next, () => true);
    if (isViolation(result)) throw new Error(`block ${next.idHex} was valid before: ${result.message}`);
    execution = result;
  }
  return execution;
}

/** The nearest block at or below `node` with a cached execution; null: this node started from a later state. */
function findLastExecuted(tree: BlockTree, node: HeaderNode): HeaderNode | null {
  let at: HeaderNode | null = node;
  while (at !== null && !tree.executions.has(at.idHex)) at = at.source === null ? at.parent : null;
  return at;
}

/** Executes a block on the state of its parent and checks the result against its header. */
export function executeOn(
  data: Executor,
  parentState: StateStore,
  { node, block, isKnown }: { node: HeaderNode; block: Block; isKnown: KnownSignatures },
): Execution | Violation {
  const { id, height, author, parent } = node;
  const input = { parentState, clockMs: marketClockMs(parent!), height, author };
  const result = data.execute(data.rules, input, { id, transactions: block.transactions, isKnown });
  return isViolation(result) ? result : (checkExecution(block, result) ?? result);
}

/** Executes a block whose parent has an execution, and keeps the result when the header agrees. */
function execute(data: Executor, node: HeaderNode, isKnown: KnownSignatures): Execution | Violation {
  const { tree } = data;
  const kept = tree.executions.get(node.idHex);
  if (kept !== undefined) return kept;

  const block = tree.bodies.get(node.idHex)!;
  const result = executeOn(data, ensureExecuted(data, node.parent!).state, { node, block, isKnown });
  if (!isViolation(result)) tree.executions.set(node.idHex, result);
  return result;
}

/** Executes consecutive blocks, lowest first; invalidates and returns the first that fails. */
function executePath(data: Executor, path: HeaderNode[], isKnown: KnownSignatures): InvalidBlock | null {
  for (const node of path) {
    const result = execute(data, node, isKnown);
    if (!isViolation(result)) continue;

    const block = data.tree.bodies.get(node.idHex)!;
    invalidate(data.tree, node);
    return { node, block, violation: result };
  }
  return null;
}

/** Executes a witness and then adopts it: peers ban a node that serves the header of an invalid block. */
function adoptWitness(
  data: Executor,
  witness: HeaderNode | null,
  isKnown: KnownSignatures,
): InvalidBlock | null {
  const { tree } = data;
  if (witness === tree.witness) return null;

  tree.witness = witness && findActiveWitness(tree);
  const executed = witness && findLastExecuted(tree, witness);
  if (witness === null || executed === null) return null;

  const path = listBranch(witness, executed).reverse();
  // A light node has no bodies and serves no peers.
  if (path.some((node) => !tree.bodies.has(node.idHex))) return null;

  const side = path.filter((node) => !isOnMain(tree, node));
  const failure = executePath(data, side, isKnown);
  if (failure === null) tree.witness = witness;
  return failure;
}

/** Moves to the best branch that executes. */
export function advance(data: Executor, isKnown: KnownSignatures): TipChange {
  const { tree } = data;
  if (tree.advancedVersion === tree.version) return { connected: [], disconnected: [], invalid: [] };

  const before = tipOf(tree);
  const invalid: InvalidBlock[] = [];
  const isMissing = (node: HeaderNode) => !tree.bodies.has(node.idHex);
  for (let moves = 0; ; moves++) {
    // Terminates: each move reaches a better branch, and each failure invalidates a block.
    assert(moves <= 2 * tree.nodes.size, 'the fork choice does not come to an end');
    const { best, witness } = chooseBranch(tree, isMissing, tree.highestBody);
    const tip = tipOf(tree);
    if (best === tip) {
      const failure = adoptWitness(data, witness, isKnown);
      if (failure === null) break;
      invalid.push(failure);
      continue;
    }

    const fork = findCommonAncestor(best, tip);
    const path = listBranch(best, fork).reverse();
    const failure = executePath(data, path, isKnown);
    // An invalid block may leave a valid prefix that is no better than the current tip.
    if (failure === null) switchTo(tree, best, fork);
    else invalid.push(failure);
  }

  tree.advancedVersion = tree.version;
  const after = tipOf(tree);
  if (after === before) return { connected: [], disconnected: [], invalid };

  const fork = findCommonAncestor(before, after);
  raiseFinal(tree, tree.finality.finalHeight(after));
  return { connected: listBranch(after, fork).reverse(), disconnected: listBranch(before, fork), invalid };
}

export function raiseFinal(tree: BlockTree, height: number): void {
  if (height > tree.final.height) tree.final = mainAt(tree, height)!;
}
