/** Old states that a full node keeps, so that re-executing old blocks need not start at its base. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { SNAPSHOT_INTERVAL } from '../../../chain/core/snapshots.ts';
import { deserializeState, type StateStore } from '../../../chain/protocol/state-store.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { milestoneKey } from '../../../platform/storage/layout.ts';
import { nullIfDamaged } from '../../../platform/storage/store-errors.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';

/** Blocks between milestones: 34 hours at a founded community's spacing. */
export const MILESTONE_INTERVAL = 64 * SNAPSHOT_INTERVAL;

export interface Milestone {
  readonly node: HeaderNode;
  /** The state after `node`. */
  readonly state: StateStore;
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

    const bytes = await nullIfDamaged(store.get(milestoneKey(height, node.id)));
    const state = bytes && deserializeState(bytes);
    if (state && equalBytes(state.root(), node.signed.header.body.stateRoot)) return { node, state };
  }

  return null;
}
