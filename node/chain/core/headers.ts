/** Admission of headers to the block tree. */

import { equalBytes } from '../../platform/util/bytes.ts';
import { type ChainRules, checkHeader, latestTimestampMs } from '../consensus/header.ts';
import { ancestorAt, findCommonAncestor, type HeaderNode, linkHeader } from '../consensus/header-chain.ts';
import { type Violation, violation } from '../market/violation.ts';
import { blockId } from '../protocol/codec.ts';
import { PROTOCOL_VERSION, type SignedHeader } from '../protocol/types.ts';
import { rulesOfVersion } from '../protocol/versions.ts';
import { MAX_HEADERS } from '../protocol/wire.ts';
import { attempt, type EffectSink } from './attempt.ts';
import {
  addNode,
  type BlockTree,
  findActiveWitness,
  findChildBy,
  lowestFork,
  mainAt,
  rootOf,
  tipOf,
} from './block-tree.ts';
import type { Checkpoints } from './checkpoints.ts';
import { findFirstJustifier } from './fork-choice.ts';
import type { CoreLimits } from './limits.ts';

export type HeaderRefusal =
  /** Unusable here: it forks below the final block, is the weakest of too many, or is an unaccepted recovery. */
  { outcome: 'stale' } | { outcome: 'later'; dueMs: number } | { outcome: 'invalid'; violation: Violation };

export type HeaderResult =
  | { outcome: 'added' | 'known'; node: HeaderNode }
  | { outcome: 'orphan' }
  /** Not checked: its branch holds the final block, but is too deep or too long for memory (`deep-fork/`). */
  | { outcome: 'deep' }
  | { outcome: 'check-failed' }
  | HeaderRefusal;

/** Two valid headers of one miner on one parent: the payload of an `evidence` transaction. */
export interface DoubleSigned {
  readonly first: SignedHeader;
  readonly second: SignedHeader;
}

interface HeaderContext {
  readonly doubleSigned: Map<number, DoubleSigned>;
  readonly tree: BlockTree;
  readonly rules: ChainRules;
  readonly checkpoints: Checkpoints;
  readonly limits: CoreLimits;
}

const PARENT_INVALID = violation('BLOCK_PARENT_INVALID', 'invalid ancestor');

export function addHeader(
  context: HeaderContext,
  signed: SignedHeader,
  nowMs: number,
  sink?: EffectSink,
): HeaderResult {
  const { tree } = context;
  const id = blockId(signed.header);
  const { height, parent: parentId } = signed.header.body;

  const known = findHeader(tree, height, id);
  if (known !== undefined) return { outcome: 'known', node: known };
  const parent = findHeader(tree, height - 1, parentId);
  if (parent === undefined) return { outcome: 'orphan' };

  // A node never leaves its final block.
  if (ancestorAt(parent, tree.final.height) !== tree.final) return { outcome: 'stale' };
  if (tree.invalid.has(parent.idHex)) return { outcome: 'invalid', violation: PARENT_INVALID };
  // Memory must not grow with the length of an outage, so a deep fork is executed onto the disk instead.
  if (exceedsMemory(context, parent)) return { outcome: 'deep' };

  const check = () => checkChild(context, parent, { signed, nowMs });
  const refusal = sink === undefined ? check() : attempt(sink, 'check a header', check);
  if (refusal === undefined) return { outcome: 'check-failed' };
  if (refusal !== null) return refusal;

  const { author } = signed.header.body;
  const sibling = findChildBy(tree, parent, author);
  if (sibling !== undefined) context.doubleSigned.set(author, { first: sibling.signed, second: signed });

  const node = linkHeader(parent, signed, id);
  return addNode(tree, node) ? { outcome: 'added', node } : { outcome: 'stale' };
}

/** Validates a header on this parent, and its timestamp against the clock. Returns the refusal, or null if it passes. */
export function checkChild(
  { rules, checkpoints }: HeaderContext,
  parent: HeaderNode,
  { signed, nowMs }: { signed: SignedHeader; nowMs: number },
): HeaderRefusal | null {
  if (mayBeUpgrade(parent, signed)) return { outcome: 'stale' };

  const broken = checkHeader(rules, parent, signed);
  if (broken) return { outcome: 'invalid', violation: broken };

  // One miner can write a recovery header, so it counts only once the operator has accepted its checkpoint.
  if (!checkpoints.admit(signed)) return { outcome: 'stale' };

  // Clocks differ, so a header from the future is deferred and never invalid.
  const { spacingMs } = rules.genesis.params;
  const { timestampMs } = signed.header.body;
  if (timestampMs <= latestTimestampMs(nowMs, spacingMs)) return null;
  return { outcome: 'later', dueMs: timestampMs - latestTimestampMs(0, spacingMs) };
}

/**
 * Whether a side branch forks too deep, or has grown too long, to be held in memory. Only a worse branch grows that
 * long: for a better one, sync pauses its header requests earlier.
 */
function exceedsMemory({ tree, limits }: HeaderContext, parent: HeaderNode): boolean {
  const tip = tipOf(tree);
  const fork = findCommonAncestor(parent, tip);
  if (fork === tip) return false;
  return fork.height < lowestFork(tree) || parent.height >= tip.height + limits.headersAhead + MAX_HEADERS;
}

/** See `Chain.pinWitness`. */
export function pinWitness(tree: BlockTree, headers: readonly SignedHeader[]): void {
  const first = headers[0]?.header.body;
  // An obsolete witness may fork among headers that are pruned.
  if (first === undefined || first.height <= tree.final.height) return;
  const fork = findHeader(tree, first.height - 1, first.parent);
  if (fork === undefined || ancestorAt(fork, tree.final.height) !== tree.final) return;

  const path: HeaderNode[] = [];
  for (const signed of headers) {
    const id = blockId(signed.header);
    // A copy, because the node of a downloaded header is later detached from its parent.
    path.push(
      findHeader(tree, signed.header.body.height, id) ?? linkHeader(path.at(-1) ?? fork, { ...signed }, id),
    );
  }

  const { justifiedHeight } = tree.finality;
  const tip = tipOf(tree);
  const witness = findFirstJustifier(tree, path.at(-1)!);
  const justified = justifiedHeight(witness);
  const isHeld = justified <= findCommonAncestor(witness, tip).height;
  if (!isHeld || justified <= justifiedHeight(findActiveWitness(tree) ?? tip)) return;

  for (const node of path) {
    if (node.height > witness.height || findHeader(tree, node.height, node.id) !== undefined) continue;
    // Set first, so that a full tree does not evict the branch as it grows.
    tree.witness = node;
    addNode(tree, node);
  }
  tree.witness = witness;
  tree.version++;
}

function findHeader(tree: BlockTree, height: number, id: Uint8Array): HeaderNode | undefined {
  const held = tree.nodes.get(id.toHex());
  if (held !== undefined) return held;

  const archived = height < rootOf(tree).height ? mainAt(tree, height) : null;
  return archived !== null && equalBytes(archived.id, id) ? archived : undefined;
}

/**
 * Whether a header has the next protocol version. Its sender is not penalised, because this node may not have executed
 * the block that schedules the upgrade yet.
 */
function mayBeUpgrade(parent: HeaderNode, { header }: SignedHeader): boolean {
  const { schedulesUpgrades } = rulesOfVersion(parent.signed.header.body.version);
  return schedulesUpgrades && header.body.version === PROTOCOL_VERSION + 1;
}
