/** Rebuilds old states by re-executing stored blocks one at a time. */
import { checkExecution, executeBody, isViolation } from '../../../chain/consensus/apply-block.ts';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { ChainRules } from '../../../chain/consensus/header.ts';
import { ancestorAt, type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { decode } from '../../../chain/protocol/codec.ts';
import { deserializeState } from '../../../chain/protocol/state-store.ts';
import { Block } from '../../../chain/protocol/types.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { blockKey, snapshotKey } from '../../../platform/storage/layout.ts';
import { nullIfDamaged, recordDamagedError } from '../../../platform/storage/store-errors.ts';
import type { Archive } from './archive/archive.ts';
import { findMilestone } from './milestones.ts';

interface StoredBranch {
  readonly rules: ChainRules;
  readonly store: Store;
  nodeAt(height: number): HeaderNode;
}

/**
 * The serialised state after a height, from the highest milestone below it, or else from `start` (no state: the
 * genesis). Throws STORE_RECORD_DAMAGED if a record on the way is unusable.
 */
async function executeUpTo(
  { rules, store, nodeAt }: StoredBranch,
  upTo: number,
  start: { height: number; state: Uint8Array | null },
): Promise<Uint8Array> {
  const milestone = await findMilestone(store, nodeAt, { above: start.height, upTo });
  const from = milestone?.node.height ?? start.height;
  let state =
    milestone?.state ??
    (from === 0 ? createGenesisState(rules.genesis) : start.state && deserializeState(start.state));
  if (state === null) throw recordDamagedError(snapshotKey(from, nodeAt(from).id));

  for (let height = from + 1; height <= upTo; height++) {
    const { id, author, parent } = nodeAt(height);
    const key = blockKey(height, id);
    const bytes = await store.get(key);
    const block = bytes && decode(Block, bytes);
    if (block === null) throw recordDamagedError(key);

    // Signatures are skipped: these blocks were verified before they were stored.
    const execution = executeBody(
      rules,
      { parentState: state, clockMs: marketClockMs(parent!), height, author },
      { transactions: block.transactions, isKnown: () => true },
    );
    if (isViolation(execution) || checkExecution(block, execution) !== null) throw recordDamagedError(key);
    state = execution.state;
  }

  return state.serialize();
}

/** Replaces a lost restart snapshot: stores and returns the state after the archive's top. `snapshots`: by height. */
export async function rebuildState(
  rules: ChainRules,
  archive: Archive,
  snapshots: ReadonlyMap<number, Uint8Array>,
): Promise<Uint8Array> {
  const top = archive.top();
  const height = Math.max(0, ...[...snapshots.keys()].filter((each) => each <= top.height));
  const branch = { rules, store: archive.store, nodeAt: (at: number) => archive.at(at) };
  const value = await executeUpTo(branch, top.height, { height, state: snapshots.get(height) ?? null });

  await archive.store.write([{ type: 'put', key: snapshotKey(top.height, top.id), value }], { sync: true });
  return value;
}

/** The serialised state after a main-chain block at or above the base. Throws STORE_RECORD_DAMAGED. */
export async function stateAfter(chain: Chain, store: Store, height: number): Promise<Uint8Array> {
  // Use a fixed branch, because the main chain may change between two reads.
  const top = chain.mainChainAt(height)!;
  const nodeAt = (at: number) => ancestorAt(top, at)!;

  const base = nodeAt(chain.baseHeight());
  const state = await nullIfDamaged(store.get(snapshotKey(base.height, base.id)));
  return executeUpTo({ rules: chain.rules, store, nodeAt }, height, { height: base.height, state });
}
