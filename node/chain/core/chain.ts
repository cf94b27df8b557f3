/** The block tree: headers, bodies, executed states, the tip, finality. Synchronous and without I/O. */

import { equalBytes } from '../../platform/util/bytes.ts';
import { assert } from '../../platform/util/errors.ts';
import { type Execution, executeBody, type KnownSignatures } from '../consensus/apply-block.ts';
import { finalityOf } from '../consensus/finality.ts';
import type { ChainRules } from '../consensus/header.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { MinerSchedule } from '../consensus/miner-set.ts';
import { type Violation, violation } from '../market/violation.ts';
import { blockId, transactionsRoot } from '../protocol/codec.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Block, Miner, SignedHeader } from '../protocol/types.ts';
import type { EffectSink } from './attempt.ts';
import {
  type BlockTree,
  type ChainStart,
  createTree,
  evictBelow,
  findActiveWitness,
  findChildBy,
  isOnMain,
  keepBody,
  lowestFork,
  mainAt,
  pruneTree,
  removeSubtree,
  rootOf,
  switchTo,
  tipOf,
  withVerifiedSignature,
} from './block-tree.ts';
import { type Checkpoints, createCheckpoints } from './checkpoints.ts';
import {
  advance,
  type ExecuteBlock,
  ensureExecuted,
  executeOn,
  raiseFinal,
  type TipChange,
} from './execution.ts';
import { createHeaderChoice, missingBodies } from './fork-choice.ts';
import { ifReadable } from './header-archive.ts';
import {
  addHeader,
  checkChild,
  type DoubleSigned,
  type HeaderRefusal,
  type HeaderResult,
  pinWitness,
} from './headers.ts';
import { type CoreLimits, DEFAULT_LIMITS } from './limits.ts';

export interface Chain {
  readonly rules: ChainRules;
  readonly genesis: HeaderNode;
  tip(): HeaderNode;
  /** Highest final block; genesis until there is a quorum. */
  final(): HeaderNode;
  /** Highest durable final block. Reported to others, so that a restart never retracts finality. */
  finalOnDisk(): HeaderNode;
  /** Records that a batch containing the current final block is being written. */
  persisting(batch: number): void;
  /** Records that a batch is durable. An unknown batch means that the current final block was loaded from disk. */
  persisted(batch: number): void;
  /** Height of the highest justified block on the branch of a node. */
  justifiedHeight(node: HeaderNode): number;
  /** Height that the headers of a branch make final. */
  finalHeight(node: HeaderNode): number;
  /** The miners in force for the children of a node. */
  miners(node: HeaderNode): readonly Miner[];
  minerSchedule(node: HeaderNode): MinerSchedule;
  readonly checkpoints: Checkpoints;
  /** Blocks up to this height have no body on this node; 0 if the node has every block. */
  baseHeight(): number;
  raiseBase(height: number): void;
  /** Why the node cannot follow the best branch without operator action; null if it can. */
  safeMode(): string | null;
  enterSafeMode(reason: string): void;
  /** The lowest height from which a reorganisation happens in memory. */
  lowestFork(): number;
  node(idHex: string): HeaderNode | undefined;
  isInvalid(idHex: string): boolean;
  block(idHex: string): Block | undefined;
  execution(node: HeaderNode): Execution;
  /** The state after a block, if it is in memory. Unlike `execution`, this executes nothing. */
  keptState(idHex: string): StateStore | undefined;
  /** The best branch by headers alone, excluding withheld bodies: the target of body downloads. */
  bestHeader(): HeaderNode;
  /** The executed block that justifies most of the main chain: the tip, or a side block that peers may lack. */
  witness(): HeaderNode;
  /** The witness for the branch of `bestHeader`, determined from headers alone. */
  headerWitness(): HeaderNode;
  /** Marks a block's body as unavailable from peers, or clears the mark. */
  setWithheld(idHex: string, isWithheld: boolean): void;
  /** Incremented by every change that may affect the best branch. */
  version(): number;
  /** Headers above the executed part of the best branch whose bodies are missing, lowest first. */
  missingBodies(limit: number): HeaderNode[];
  /** Checks a header and adds it to the tree. For a peer's header, give the `sink` that takes an error of its check. */
  addHeader(signed: SignedHeader, nowMs: number, sink?: EffectSink): HeaderResult;
  /** Validates a header against a parent outside the tree. Returns null if it is valid. */
  checkChild(parent: HeaderNode, signed: SignedHeader, nowMs: number): HeaderRefusal | null;
  /** Executes a block outside the tree. */
  executeOn(
    parentState: StateStore,
    child: { node: HeaderNode; block: Block; isKnown: KnownSignatures },
  ): Execution | Violation;
  /**
   * Makes an executed side branch the witness, given its headers. Does nothing unless it justifies more of the main
   * chain than the current witness.
   */
  pinWitness(headers: readonly SignedHeader[]): void;
  /** Adds the body of a known header. A mismatched body is rejected without invalidating the header. */
  addBody(node: HeaderNode, block: Block): Violation | null;
  /** Adds the result of an execution that the caller made itself (its own block). */
  addExecution(node: HeaderNode, execution: Execution): void;
  /** Starts from a final block whose state was not computed locally. The tip must still be genesis. */
  adopt(node: HeaderNode, execution: Execution): void;
  /** Moves to the best executable branch and returns the change. */
  advance(isKnown: KnownSignatures): TipChange;
  /** Restores the final height from before a restart, capped at the tip: ancestors of a final block are final. */
  keepFinal(height: number): void;
  /** Prunes data that no allowed reorganisation needs. Call it after processing the blocks that `advance` connected. */
  prune(): void;
  /** Forgets a side block and its descendants. */
  forgetBranch(first: HeaderNode): void;
  /** Whether a block of this author on this parent is known. */
  hasChildBy(parent: HeaderNode, author: number): boolean;
  /** The last pair of blocks that each miner was seen to sign on one parent, by miner. */
  doubleSigned(): ReadonlyMap<number, DoubleSigned>;
  /** Main-chain headers up to this height are read from the archive. */
  archivedHeight(): number;
  /** Lowest height from which every header is stored. */
  firstHeader(): number;
  /** Frees the headers below one that has been archived. */
  evictBelow(root: HeaderNode): void;
  /**
   * The main-chain block at a height; null above the tip. An archived height may throw HISTORY_NOT_KEPT or a store
   * error.
   */
  mainChainAt(height: number): HeaderNode | null;
  /** Known side-branch blocks above the final block. */
  sideBlocks(): HeaderNode[];
  sizes(): { sideHeaders: number; bodies: number; states: number };
}

interface ChainOptions {
  limits?: CoreLimits;
  isLight?: boolean;
  execute?: ExecuteBlock | undefined;
}

export function createChain(rules: ChainRules, start: ChainStart, options: ChainOptions = {}): Chain {
  const finality = finalityOf(rules.genesis);
  const checkpoints = createCheckpoints();
  const { limits = DEFAULT_LIMITS, isLight = false, execute = executeBody } = options;
  const { sideHeaders, reorgDepth } = limits;
  const tree = createTree(start, { finality, maxSideHeaders: sideHeaders, reorgDepth, isLight });
  const doubleSigned = new Map<number, DoubleSigned>();
  const data = { tree, rules, checkpoints, limits, execute, doubleSigned };
  const byHeaders = createHeaderChoice(tree);

  return {
    rules,
    genesis: mainAt(tree, 0)!,
    tip: () => tipOf(tree),
    final: () => tree.final,
    ...createDiskFinality(tree),
    justifiedHeight: finality.justifiedHeight,
    finalHeight: finality.finalHeight,
    miners: (node) => finality.minerSchedule(node).inForce.miners,
    minerSchedule: finality.minerSchedule,
    checkpoints,
    baseHeight: () => tree.baseHeight,
    raiseBase(height) {
      tree.baseHeight = Math.max(tree.baseHeight, height);
    },
    ...createSafeMode(),
    lowestFork: () => lowestFork(tree),
    node: (idHex) => findNode(tree, idHex),
    isInvalid: (idHex) => tree.invalid.has(idHex),
    block: (idHex) => tree.bodies.get(idHex),
    execution: (node) => ensureExecuted(data, node),
    keptState: (idHex) => tree.executions.get(idHex)?.state,
    bestHeader: () => byHeaders().best,
    witness: () => findActiveWitness(tree) ?? tipOf(tree),
    headerWitness: () => byHeaders().witness ?? byHeaders().best,
    version: () => tree.version,
    setWithheld: (idHex, isWithheld) => setWithheld(tree, idHex, isWithheld),
    missingBodies: (limit) => missingBodies(tree, byHeaders(), limit),
    mainChainAt: (height) => mainAt(tree, height),
    archivedHeight: () => rootOf(tree).height,
    firstHeader: () => firstHeader(tree),
    evictBelow: (root) => evictBelow(tree, root),
    sideBlocks: () => [...tree.nodes.values()].filter((node) => !isOnMain(tree, node)),
    sizes: () => measureTree(tree),
    addHeader: (signed, nowMs, sink) =>
      ifReadable(() => addHeader(data, signed, nowMs, sink)) ?? { outcome: 'stale' },
    checkChild: (parent, signed, nowMs) => checkChild(data, parent, { signed, nowMs }),
    executeOn: (parentState, child) => executeOn(data, parentState, child),
    pinWitness: (headers) => pinWitness(tree, headers),
    addBody: (node, block) => addBody(tree, node, block),
    addExecution(node, execution) {
      tree.executions.set(node.idHex, execution);
      // A light node receives a block's results from peers and never has its body.
      tree.highestBody = Math.max(tree.highestBody, node.height);
      tree.version++;
    },
    adopt: (node, execution) => adopt(tree, node, execution),
    advance: (isKnown) => advance(data, isKnown),
    keepFinal(height) {
      raiseFinal(tree, Math.min(height, tipOf(tree).height));
    },
    prune: () => pruneTree(tree),
    forgetBranch: (first) => removeSubtree(tree, first),
    hasChildBy: (parent, author) => findChildBy(tree, parent, author) !== undefined,
    doubleSigned: () => doubleSigned,
  };
}

/** The blocks up to `top` that are not on the main chain or lie above `aboveHeight`, oldest first. */
export function listSideBranch(chain: Chain, top: HeaderNode, aboveHeight = top.height): HeaderNode[] {
  const side: HeaderNode[] = [];
  for (
    let node = top;
    node.height > aboveHeight || chain.mainChainAt(node.height) !== node;
    node = node.parent!
  ) {
    side.push(node);
  }
  return side.reverse();
}

function firstHeader({ archive }: BlockTree): number {
  const floor = archive?.extent.floor ?? 0;
  return floor === 0 ? 0 : floor + 1;
}

function findNode({ nodes, archive }: BlockTree, idHex: string): HeaderNode | undefined {
  return nodes.get(idHex) ?? ifReadable(() => archive?.find(idHex));
}

function addBody(tree: BlockTree, node: HeaderNode, block: Block): Violation | null {
  if (!equalBytes(blockId(block.signedHeader.header), node.id)) {
    return violation('BLOCK_BODY', 'the body belongs to a different header');
  }
  // A mismatch does not invalidate the header: any peer can pair it with other transactions.
  if (!equalBytes(transactionsRoot(block.transactions), node.signed.header.body.transactionsRoot)) {
    return violation('BLOCK_BODY', 'the transactions do not match the header');
  }

  keepBody(tree, node, withVerifiedSignature(node, block));
  return null;
}

function adopt(tree: BlockTree, node: HeaderNode, execution: Execution): void {
  assert(tipOf(tree).height === 0, 'a state is adopted by a chain without blocks');

  tree.executions.set(node.idHex, execution);
  switchTo(tree, node, tree.main[0]!);
  raiseFinal(tree, node.height);
  tree.baseHeight = node.height;
  tree.oldestState = node.height;
}

function createSafeMode(): Pick<Chain, 'safeMode' | 'enterSafeMode'> {
  let cause: string | null = null;
  return {
    safeMode: () => cause,
    enterSafeMode(reason) {
      cause ??= reason;
    },
  };
}

function createDiskFinality(tree: BlockTree): Pick<Chain, 'finalOnDisk' | 'persisting' | 'persisted'> {
  const finalOf = new Map<number, HeaderNode>();
  let onDisk = tree.final;
  return {
    finalOnDisk: () => onDisk,
    persisting: (batch) => void finalOf.set(batch, tree.final),
    persisted(batch) {
      const final = finalOf.get(batch) ?? tree.final;
      if (final.height > onDisk.height) onDisk = final;
      finalOf.delete(batch);
    },
  };
}

const measureTree = ({ nodes, main, bodies, executions }: BlockTree) => ({
  sideHeaders: nodes.size - main.length,
  bodies: bodies.size,
  states: executions.size,
});

function setWithheld(tree: BlockTree, idHex: string, isWithheld: boolean): void {
  if (isWithheld) tree.withheld.add(idHex);
  else tree.withheld.delete(idHex);
  tree.version++;
}
