/** The block tree: headers, bodies, executed states, the tip, finality. Synchronous and without I/O. */

import {
  checkExecution,
  type Execution,
  type ExecutionInput,
  executeBody,
  isViolation,
  type KnownSignatures,
} from '../consensus/apply-block.ts';
import { finalityOf } from '../consensus/finality.ts';
import { type ChainRules, checkHeader, latestTimestampMs } from '../consensus/header.ts';
import {
  ancestorAt,
  commonAncestor,
  type HeaderNode,
  linkHeader,
  marketClockMs,
} from '../consensus/header-chain.ts';
import type { MinerSchedule } from '../consensus/miner-set.ts';
import type { Violation } from '../market/violation.ts';
import { violation } from '../market/violation.ts';
import { blockId, transactionsRoot } from '../protocol/codec.ts';
import {
  type Block,
  type Miner,
  PROTOCOL_VERSION,
  type SignedHeader,
  type Transaction,
} from '../protocol/types.ts';
import { rulesOfVersion } from '../protocol/versions.ts';
import { equalBytes, toHex } from '../util/bytes.ts';
import { assert } from '../util/errors.ts';
import {
  addNode,
  type BlockTree,
  branch,
  type ChainStart,
  createTree,
  evictBelow,
  forget,
  hasChildBy,
  invalidate,
  isOnMain,
  keepBody,
  mainAt,
  rootOf,
  switchTo,
  tipOf,
  underChecked,
} from './block-tree.ts';
import { type Checkpoints, createCheckpoints } from './checkpoints.ts';
import { chooseBranch, createHeaderChoice, missingBodies } from './fork-choice.ts';
import { ifReadable } from './header-archive.ts';
import { type CoreLimits, DEFAULT_LIMITS } from './limits.ts';

/** Executes a block on the state of its parent. */
export type ExecuteBlock = (
  rules: ChainRules,
  input: ExecutionInput,
  block: { id: Uint8Array; transactions: readonly Transaction[]; isKnown: KnownSignatures },
) => Execution | Violation;

export type HeaderResult =
  | { outcome: 'added' | 'known'; node: HeaderNode }
  | { outcome: 'orphan' }
  /** Unusable here: it forks below the final block, is the weakest of too many, or is an unaccepted recovery. */
  | { outcome: 'stale' }
  | { outcome: 'later'; dueMs: number }
  | { outcome: 'invalid'; violation: Violation };

export interface TipChange {
  connected: HeaderNode[];
  disconnected: HeaderNode[];
}

interface InvalidBlock {
  node: HeaderNode;
  violation: Violation;
}

export interface Chain {
  readonly rules: ChainRules;
  readonly genesis: HeaderNode;
  tip(): HeaderNode;
  /** Highest final block; genesis until there is a quorum. */
  final(): HeaderNode;
  /** Highest final block that a restart would know: what others are told, so that nobody has to take it back. */
  finalOnDisk(): HeaderNode;
  /** A batch that holds what is final now is on its way to the disk. */
  persisting(batch: number): void;
  /** It has arrived; of a batch that is unknown here: all that is final was read from there. */
  persisted(batch: number): void;
  /** Height of the highest justified block on the branch of a node. */
  justifiedHeight(node: HeaderNode): number;
  /** Height that the headers of a branch make final. */
  finalHeight(node: HeaderNode): number;
  /** The miners in force for the children of a node. */
  miners(node: HeaderNode): readonly Miner[];
  minerSchedule(node: HeaderNode): MinerSchedule;
  readonly checkpoints: Checkpoints;
  /** Blocks up to here have no body on this node; 0: it has every block. */
  baseHeight(): number;
  raiseBase(height: number): void;
  safeMode(): string | null;
  node(idHex: string): HeaderNode | undefined;
  isInvalid(idHex: string): boolean;
  block(idHex: string): Block | undefined;
  execution(node: HeaderNode): Execution;
  /** The best branch by headers alone whose bodies may come: what sync should bring bodies for. */
  bestHeader(): HeaderNode;
  /** The executed block that justifies most of the main chain: the tip, or a side block that peers may lack. */
  witness(): HeaderNode;
  /** The same by headers alone, for the branch of `bestHeader`. */
  headerWitness(): HeaderNode;
  /** Says that nobody gives the body of a block, or that somebody may after all. */
  setWithheld(idHex: string, isWithheld: boolean): void;
  /** Grows with every change that may move the best branch. */
  version(): number;
  /** Headers above the executed part of the best branch whose bodies are missing, lowest first. */
  missingBodies(limit: number): HeaderNode[];
  addHeader(signed: SignedHeader, nowMs: number): HeaderResult;
  /** Adds the body of a known header; a body that is not the header's is refused without harm to the header. */
  addBody(node: HeaderNode, block: Block): Violation | null;
  /** Adds the result of an execution that the caller made itself (its own block). */
  addExecution(node: HeaderNode, execution: Execution): void;
  /** Stands on a final block whose state was not executed here: nothing was executed before. */
  adopt(node: HeaderNode, execution: Execution): void;
  /** Moves to the best executable branch; says what changed. */
  advance(isKnown: KnownSignatures): TipChange & { invalid: InvalidBlock[] };
  /** What was final before a start is final, as far as the main chain reaches: it leads there. */
  keepFinal(height: number): void;
  /** Lets go of what no allowed reorganisation needs; after the blocks that `advance` connected have been dealt with. */
  forget(): void;
  /** Whether a block of this author on this parent is known. */
  hasChildBy(parent: HeaderNode, author: number): boolean;
  /** Main-chain headers up to here are read from the archive; no reorganisation reaches them. */
  archivedHeight(): number;
  /** Lowest height from which every header is stored. */
  firstHeader(): number;
  /** Frees the headers below one that has been archived. */
  evictBelow(root: HeaderNode): void;
  /** Null above the tip. For an archived height it may throw HISTORY_NOT_KEPT or a store error. */
  mainChainAt(height: number): HeaderNode | null;
  /** Known blocks beside the main chain, above the final block. */
  sideBlocks(): HeaderNode[];
  sizes(): { sideHeaders: number; bodies: number; states: number };
}

interface ChainOptions {
  limits?: Pick<CoreLimits, 'sideHeaders'>;
  execute?: ExecuteBlock | undefined;
}

interface ChainData {
  readonly tree: BlockTree;
  readonly rules: ChainRules;
  readonly execute: ExecuteBlock;
  readonly checkpoints: Checkpoints;
}

const PARENT_INVALID = violation('BLOCK_PARENT_INVALID', 'invalid ancestor');

export function createChain(rules: ChainRules, start: ChainStart, options: ChainOptions = {}): Chain {
  const finality = finalityOf(rules.genesis);
  const checkpoints = createCheckpoints();
  const { sideHeaders } = options.limits ?? DEFAULT_LIMITS;
  const tree = createTree(start, { finality, maxSideHeaders: sideHeaders });
  const data: ChainData = { tree, rules, checkpoints, execute: options.execute ?? executeBody };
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
    safeMode: () => tree.safeMode,
    node: (idHex) => findNode(tree, idHex),
    isInvalid: (idHex) => tree.invalid.has(idHex),
    block: (idHex) => tree.bodies.get(idHex),
    execution: (node) => executionOf(data, node),
    bestHeader: () => byHeaders().best,
    witness: () => witnessOf(tree),
    headerWitness: () => byHeaders().witness ?? byHeaders().best,
    version: () => tree.version,
    setWithheld: (idHex, isWithheld) => setWithheld(tree, idHex, isWithheld),
    missingBodies: (limit) => missingBodies(tree, byHeaders(), limit),
    mainChainAt: (height) => mainAt(tree, height),
    archivedHeight: () => rootOf(tree).height,
    firstHeader: () => firstHeader(tree),
    evictBelow: (root) => evictBelow(tree, root),
    sideBlocks: () => [...tree.nodes.values()].filter((node) => !isOnMain(tree, node)),
    sizes: () => sizesOf(tree),
    addHeader: (signed, nowMs) => ifReadable(() => addHeader(data, signed, nowMs)) ?? { outcome: 'stale' },
    addBody: (node, block) => addBody(tree, node, block),
    addExecution(node, execution) {
      tree.executions.set(node.idHex, execution);
      // A light node is told what a block decided, and never has its body.
      tree.highestBody = Math.max(tree.highestBody, node.height);
      tree.version++;
    },

    adopt(node, execution) {
      assert(tipOf(tree).height === 0, 'a state is adopted by a chain without blocks');
      tree.executions.set(node.idHex, execution);
      switchTo(tree, node, tree.main[0]!);
      raiseFinal(tree, node.height);
      tree.baseHeight = node.height;
    },
    advance: (isKnown) => advance(data, isKnown),
    keepFinal(height) {
      raiseFinal(tree, Math.min(height, tipOf(tree).height));
    },
    forget: () => forget(tree),
    hasChildBy: (parent, author) => hasChildBy(tree, parent, author),
  };
}

function firstHeader({ archive }: BlockTree): number {
  const floor = archive?.extent.floor ?? 0;
  return floor === 0 ? 0 : floor + 1;
}

function witnessOf(tree: BlockTree): HeaderNode {
  const { finality, witness } = tree;
  const tip = tipOf(tree);
  return witness !== null && finality.justifiedHeight(witness) > finality.justifiedHeight(tip)
    ? witness
    : tip;
}

function findNode({ nodes, archive }: BlockTree, idHex: string): HeaderNode | undefined {
  return nodes.get(idHex) ?? ifReadable(() => archive?.find(idHex));
}

function addBody(tree: BlockTree, node: HeaderNode, block: Block): Violation | null {
  if (!equalBytes(blockId(block.signedHeader.header), node.id)) {
    return violation('BLOCK_BODY', 'the body belongs to a different header');
  }
  if (!equalBytes(transactionsRoot(block.transactions), node.signed.header.body.transactionsRoot)) {
    return violation('BLOCK_BODY', 'the transactions do not match the header');
  }
  keepBody(tree, node, underChecked(node, block));
  return null;
}

function addHeader(
  { tree, rules, checkpoints }: ChainData,
  signed: SignedHeader,
  nowMs: number,
): HeaderResult {
  const { params } = rules.genesis;
  const id = blockId(signed.header);
  const idHex = toHex(id);
  const { height, parent: parentId } = signed.header.body;
  const known = tree.nodes.get(idHex) ?? archivedAt(tree, height, id);
  if (known !== undefined) return { outcome: 'known', node: known };
  const parent = tree.nodes.get(toHex(parentId)) ?? archivedAt(tree, height - 1, parentId);
  if (parent === undefined) return { outcome: 'orphan' };
  if (ancestorAt(parent, tree.final.height) !== tree.final) return { outcome: 'stale' };
  if (tree.invalid.has(parent.idHex)) {
    return { outcome: 'invalid', violation: PARENT_INVALID };
  }
  if (mayBeUpgrade(parent, signed)) return { outcome: 'stale' };
  const refused = checkHeader(rules, parent, signed);
  if (refused) return { outcome: 'invalid', violation: refused };
  if (!checkpoints.admit(signed)) return { outcome: 'stale' };
  const { timestampMs } = signed.header.body;
  if (timestampMs > latestTimestampMs(nowMs, params.spacingMs)) {
    return { outcome: 'later', dueMs: timestampMs - latestTimestampMs(0, params.spacingMs) };
  }
  const node = linkHeader(parent, signed, id);
  return addNode(tree, node) ? { outcome: 'added', node } : { outcome: 'stale' };
}

function archivedAt(tree: BlockTree, height: number, id: Uint8Array): HeaderNode | undefined {
  const node = height < rootOf(tree).height ? mainAt(tree, height) : null;
  return node !== null && equalBytes(node.id, id) ? node : undefined;
}

/** A header of the next version may be valid: its sender must stay a peer until this node has executed the schedule. */
function mayBeUpgrade(parent: HeaderNode, { header }: SignedHeader): boolean {
  const { schedulesUpgrades } = rulesOfVersion(parent.signed.header.body.version);
  return schedulesUpgrades && header.body.version === PROTOCOL_VERSION + 1;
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

const sizesOf = ({ nodes, main, bodies, executions }: BlockTree) => ({
  sideHeaders: nodes.size - main.length,
  bodies: bodies.size,
  states: executions.size,
});

function setWithheld(tree: BlockTree, idHex: string, isWithheld: boolean): void {
  if (isWithheld) tree.withheld.add(idHex);
  else tree.withheld.delete(idHex);
  tree.version++;
}

/** The kept execution of a node, made again from the nearest kept ancestor when it was let go. */
function executionOf(data: ChainData, node: HeaderNode): Execution {
  const kept = lastExecuted(data.tree, node);
  if (kept === null) throw new Error('no executed ancestor is kept');
  let execution = data.tree.executions.get(kept.idHex)!;
  for (const next of branch(node, kept).reverse()) {
    const result = execute(data, next, () => true);
    if (isViolation(result)) throw new Error(`block ${next.idHex} was valid before: ${result.message}`);
    execution = result;
  }
  return execution;
}

/** The nearest block from a node down whose execution is kept; null: this node began at a state further up. */
function lastExecuted(tree: BlockTree, node: HeaderNode): HeaderNode | null {
  let at: HeaderNode | null = node;
  while (at !== null && !tree.executions.has(at.idHex)) at = at.source === null ? at.parent : null;
  return at;
}

/** Executes a block whose parent has an execution, and keeps the result when the header agrees. */
function execute(data: ChainData, node: HeaderNode, isKnown: KnownSignatures): Execution | Violation {
  const { tree, rules } = data;
  const kept = tree.executions.get(node.idHex);
  if (kept !== undefined) return kept;
  const block = tree.bodies.get(node.idHex)!;
  const parent = node.parent!;
  const input = {
    parentState: executionOf(data, parent).state,
    clockMs: marketClockMs(parent),
    height: node.height,
    author: node.author,
  };
  const { transactions } = block;
  const result = data.execute(rules, input, { id: node.id, transactions, isKnown });
  if (isViolation(result)) return result;
  const refused = checkExecution(block, result);
  if (refused) return refused;
  tree.executions.set(node.idHex, result);
  return result;
}

/** Executes consecutive blocks, lowest first; invalidates and returns the first that fails. */
function executePath(data: ChainData, path: HeaderNode[], isKnown: KnownSignatures): InvalidBlock | null {
  for (const node of path) {
    const result = execute(data, node, isKnown);
    if (!isViolation(result)) continue;
    invalidate(data.tree, node);
    return { node, violation: result };
  }
  return null;
}

/** A witness is executed before it is served, because peers ban a node for the header of an invalid block. */
function adoptWitness(
  data: ChainData,
  witness: HeaderNode | null,
  isKnown: KnownSignatures,
): InvalidBlock | null {
  const { tree } = data;
  if (witness === tree.witness) return null;
  tree.witness = null;
  const executed = witness && lastExecuted(tree, witness);
  if (witness === null || executed === null) return null;
  const path = branch(witness, executed).reverse();
  // A light node has no bodies, and serves nobody.
  if (path.some((node) => !tree.bodies.has(node.idHex))) return null;
  const side = path.filter((node) => !isOnMain(tree, node));
  const failure = executePath(data, side, isKnown);
  if (failure === null) tree.witness = witness;
  return failure;
}

function advance(data: ChainData, isKnown: KnownSignatures) {
  const { tree } = data;
  if (tree.restedVersion === tree.version) return { connected: [], disconnected: [], invalid: [] };
  const before = tipOf(tree);
  const invalid: InvalidBlock[] = [];
  const isMissing = (node: HeaderNode) => !tree.bodies.has(node.idHex);
  for (let moves = 0; ; moves++) {
    // Each move is to a better branch, and each failure takes a block away.
    assert(moves <= 2 * tree.nodes.size, 'the fork choice does not come to an end');
    const { best, witness } = chooseBranch(tree, isMissing, tree.highestBody);
    const tip = tipOf(tree);
    if (best === tip) {
      const failure = adoptWitness(data, witness, isKnown);
      if (failure === null) break;
      invalid.push(failure);
      continue;
    }
    const fork = commonAncestor(best, tip);
    const path = branch(best, fork).reverse();
    // It began at a state and lost the blocks above: the branch leaves the chain below.
    if (lastExecuted(tree, path[0]!) === null) {
      tree.safeMode = `a branch with more work forks at ${fork.height}, below the oldest stored state`;
      break;
    }
    const failure = executePath(data, path, isKnown);
    // An invalid block further up may leave a branch that is no better than where we stand.
    if (failure === null) switchTo(tree, best, fork);
    else invalid.push(failure);
  }
  tree.restedVersion = tree.version;
  const after = tipOf(tree);
  if (after === before) return { connected: [], disconnected: [], invalid };
  const fork = commonAncestor(before, after);
  raiseFinal(tree, tree.finality.finalHeight(after));
  return { connected: branch(after, fork).reverse(), disconnected: branch(before, fork), invalid };
}

function raiseFinal(tree: BlockTree, height: number): void {
  if (height > tree.final.height) tree.final = mainAt(tree, height)!;
}
