/** Start of a node's history: genesis, or the state after the last block that it does not store. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { deserializeState, type StateStore } from '../../../chain/protocol/state-store.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { notKept } from '../retention.ts';
import { clockOf } from './branch.ts';

export interface Base {
  readonly node: HeaderNode;
  /** Null at genesis and on a light node. */
  readonly state: StateStore | null;
  /** The first step whose receipts and sealed orders are all stored. */
  readonly firstStep: number;
}

const bases = new WeakMap<NodeAccess, Base>();

/** The first step of which no block up to this one can hold an order or a receipt. */
export function firstUnopenedStep(access: NodeAccess, node: HeaderNode): number {
  return Math.max(1, openSteps(genesisOf(access), clockOf(node)).end);
}

async function readBase(access: NodeAccess, node: HeaderNode): Promise<Base> {
  if (node.height === 0) return { node, state: null, firstStep: 0 };
  const genesis = genesisOf(access);
  const unopened = firstUnopenedStep(access, node);
  if (access.store.isLight) return { node, state: null, firstStep: unopened };

  const bytes = await access.store.snapshot(node.height, node.id);
  const state = bytes === null ? null : deserializeState(bytes);
  if (state === null) {
    throw notKept(`the state at block ${node.height}, where this node's history begins, is not on disk`);
  }

  const { nextToClear, nextToSettle } = state.market();
  // Postings are booked to the step that settles next.
  const firstStep = Math.max(nextToClear, nextToSettle + 1, genesis.params.sealedOrders ? unopened : 0);
  return { node, state, firstStep };
}

/** Loads the start of the node's history. It returns the same object until pruning moves the base. */
export async function loadBase(access: NodeAccess): Promise<Base> {
  const { chain } = access.core;
  const height = chain.baseHeight();
  const isKnown = () => bases.get(access)?.node.height === height;

  if (!isKnown()) {
    const base = await readBase(access, chain.mainChainAt(height)!);
    // A concurrent query may have read the same base, and caches are keyed by the object.
    if (!isKnown()) bases.set(access, base);
  }
  return bases.get(access)!;
}

/** Checks that the node stores a step. Throws HISTORY_NOT_KEPT. */
export function requireStep({ node, firstStep }: Base, step: number): void {
  if (step >= firstStep) return;
  const message = `step ${step} is unavailable: this node has the steps from ${firstStep}`;
  throw notKept(message, { step, firstStep, firstHeight: node.height + 1 });
}
