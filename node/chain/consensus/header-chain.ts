/** A header with the branch data that the rules need. */

import { toHex } from '../../platform/util/hex.ts';
import { blockId } from '../protocol/codec.ts';
import type { SignedHeader } from '../protocol/types.ts';
import { workOf } from './target.ts';

export interface HeaderNode {
  readonly id: Uint8Array;
  readonly idHex: string;
  readonly signed: SignedHeader;
  readonly parent: HeaderNode | null;
  /** An ancestor further down, so that a walk of n blocks takes about log n steps (Myers 1983); null: genesis or archived. */
  readonly jump: HeaderNode | null;
  /** Set once the header is archived: `parent` is then read from here, so the node retains no ancestors. */
  readonly source: HeaderSource | null;
  readonly height: number;
  readonly timestampMs: number;
  readonly author: number;
  readonly target: bigint;
  /** Work of the branch from genesis up to and including this block. */
  readonly work: bigint;
}

/** Archived main-chain headers. */
export interface HeaderSource {
  /** Returns the same object for as long as it is referenced. Throws HISTORY_NOT_KEPT or a store error. */
  at(height: number): HeaderNode;
}

/** Cache by header, for its most recent parent, so that nodes in one process that share headers share branches. */
const linked = new WeakMap<SignedHeader, HeaderNode>();

/** Links a header that passed the rules to its parent. */
export function linkHeader(parent: HeaderNode | null, signed: SignedHeader, id?: Uint8Array): HeaderNode {
  const known = linked.get(signed);
  if (known?.source === null && known.parent === parent) return known;

  const node = createNode(parent, signed, id ?? blockId(signed.header));
  linked.set(signed, node);
  return node;
}

function createNode(parent: HeaderNode | null, signed: SignedHeader, id: Uint8Array): HeaderNode {
  const { height, timestampMs, author, target } = signed.header.body;
  return {
    id,
    idHex: toHex(id),
    signed,
    parent,
    jump: parent === null ? null : chooseJump(parent),
    source: null,
    height,
    timestampMs,
    author,
    target,
    work: (parent?.work ?? 0n) + (parent === null ? 0n : workOf(target)),
  };
}

function archivedParent(this: HeaderNode): HeaderNode {
  return this.source!.at(this.height - 1);
}

/** Replaces a node's links by lookups in `source`, in place, so that its ancestors can be collected. */
export function markArchived(node: HeaderNode, source: HeaderSource): HeaderNode {
  Object.assign(node, { jump: null, source });
  return Object.defineProperty(node, 'parent', { get: archivedParent, enumerable: false });
}

/** The node of a header that was read from `source`. */
export function createArchivedNode(source: HeaderSource, signed: SignedHeader, work: bigint): HeaderNode {
  return markArchived({ ...createNode(null, signed, blockId(signed.header)), work }, source);
}

/** The jump target for a child of `parent`: two consecutive jumps of equal length merge into one, plus one step. */
function chooseJump(parent: HeaderNode): HeaderNode {
  const { jump } = parent;
  if (jump?.jump == null) return parent;
  return parent.height - jump.height === jump.height - jump.jump.height ? jump.jump : parent;
}

/** The node at `height` on the branch that ends in `tip`. */
export function ancestorAt(tip: HeaderNode, height: number): HeaderNode | null {
  if (height < 0 || height > tip.height) return null;

  let node = tip;
  while (node.height > height) {
    if (node.source !== null) return node.source.at(height);
    node = node.jump!.height >= height ? node.jump! : node.parent!;
  }
  return node;
}

/** The last node that two branches share. */
export function findCommonAncestor(a: HeaderNode, b: HeaderNode): HeaderNode {
  const height = Math.min(a.height, b.height);
  let left = ancestorAt(a, height)!;
  let right = ancestorAt(b, height)!;

  while (left !== right) {
    // Jumps from one height are equally long, unless archiving cut one short.
    const isFar = left.jump !== right.jump && left.jump?.height === right.jump?.height;
    left = isFar ? left.jump! : left.parent!;
    right = isFar ? right.jump! : right.parent!;
  }
  return left;
}

/** Blocks whose median timestamp is the market clock. */
export const CLOCK_WINDOW = 5;

/**
 * Market clock of the block after `parent`: the lower median of the timestamps of its five predecessors (fewer near
 * genesis). The block's own timestamp plays no part, so no single miner can close a gate.
 */
export function marketClockMs(parent: HeaderNode): number {
  const known = clocks.get(parent);
  if (known !== undefined) return known;

  const clockMs = computeMedianMs(parent);
  clocks.set(parent, clockMs);
  return clockMs;
}

/** Cache by parent: every incoming transaction needs the clock. */
const clocks = new WeakMap<HeaderNode, number>();

function computeMedianMs(parent: HeaderNode): number {
  const timestamps: number[] = [];
  let node: HeaderNode | null = parent;
  while (node !== null && timestamps.length < CLOCK_WINDOW) {
    timestamps.push(node.timestampMs);
    node = node.parent;
  }

  timestamps.sort((x, y) => x - y);
  return timestamps[Math.floor((timestamps.length - 1) / 2)]!;
}
