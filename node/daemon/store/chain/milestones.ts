/** Old states that a full node keeps, so that re-executing old blocks need not start at its base. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { SNAPSHOT_INTERVAL } from '../../../chain/core/snapshots.ts';
import { deserializeState, type StateStore } from '../../../chain/protocol/state-store.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { milestoneKey, snapshotKey } from '../../../platform/storage/layout.ts';
import { nullIfDamaged, recordDamagedError } from '../../../platform/storage/store-errors.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';

/** Blocks between milestones: 34 hours at a founded community's spacing. */
export const MILESTONE_INTERVAL = 64 * SNAPSHOT_INTERVAL;

export interface Milestone {
  readonly node: HeaderNode;
  /** The state after `node`. */
  readonly state: StateStore;
}

/** Null unless the record holds the state after `node`. */
async function readState(store: Store, key: Uint8Array, node: HeaderNode): Promise<StateStore | null> {
  const bytes = await nullIfDamaged(store.get(key));
  const state = bytes && deserializeState(bytes);
  return state && equalBytes(state.root(), node.signed.header.body.stateRoot) ? state : null;
}

/** The state after a block of any branch; null unless an intact snapshot or milestone holds it. */
export async function findStoredState(store: Store, node: HeaderNode): Promise<StateStore | null> {
  const { height, id } = node;
  if (height % SNAPSHOT_INTERVAL !== 0) return null;
  return (
    (await readState(store, snapshotKey(height, id), node)) ??
    readState(store, milestoneKey(height, id), node)
  );
}

/** The state after the last pruned block. Throws STORE_RECORD_DAMAGED. */
export async function readBaseState(store: Store, base: HeaderNode): Promise<StateStore> {
  const key = snapshotKey(base.height, base.id);
  const state = await readState(store, key, base);
  if (state === null) throw recordDamagedError(key);
  return state;
}

/**
 * The highest intact milestone with `above < height <= upTo` on a branch; null if there is none, as in blocks stored by
 * release 0.1.0. Any snapshot height may hold one.
 */
export async function findMilestone(
  store: Store,
  nodeAt: (height: number) => HeaderNode,
  { above, upTo }: { above: number; upTo: number },
): Promise<Milestone | null> {
  for (let height = upTo - (upTo % SNAPSHOT_INTERVAL); height > above; height -= SNAPSHOT_INTERVAL) {
    const node = ifReadable(() => nodeAt(height));
    if (node === undefined) continue;

    const state = await readState(store, milestoneKey(height, node.id), node);
    if (state !== null) return { node, state };
  }

  return null;
}
