/** Replaces a lost restart snapshot by executing the archived blocks again, one at a time. */
import { checkExecution, executeBody, isViolation } from '../../consensus/apply-block.ts';
import { createGenesisState } from '../../consensus/genesis.ts';
import type { ChainRules } from '../../consensus/header.ts';
import { marketClockMs } from '../../consensus/header-chain.ts';
import { decode } from '../../protocol/codec.ts';
import { deserializeState } from '../../protocol/state-store.ts';
import { Block } from '../../protocol/types.ts';
import { blockKey, snapshotKey } from '../../storage/layout.ts';
import { recordDamagedError } from '../../storage/store-errors.ts';
import type { Archive } from './archive/archive.ts';
import { findMilestone } from './milestones.ts';

/**
 * Stores and returns the state after the archive's top, starting from the highest milestone or of `snapshots` (by
 * height) below it. Throws STORE_RECORD_DAMAGED if a block on the way is unusable.
 */
export async function rebuildState(
  rules: ChainRules,
  archive: Archive,
  snapshots: ReadonlyMap<number, Uint8Array>,
): Promise<Uint8Array> {
  const top = archive.top();
  const above = Math.max(0, ...[...snapshots.keys()].filter((height) => height <= top.height));
  const milestone = await findMilestone(archive.store, (at) => archive.at(at), { above, upTo: top.height });
  const from = milestone?.node.height ?? above;
  let state =
    milestone?.state ??
    (from === 0 ? createGenesisState(rules.genesis) : deserializeState(snapshots.get(from)!));
  if (state === null) throw recordDamagedError(snapshotKey(from, archive.at(from).id));
  for (let height = from + 1; height <= top.height; height++) {
    const { id, author, parent } = archive.at(height);
    const key = blockKey(height, id);
    const bytes = await archive.store.get(key);
    const block = bytes && decode(Block, bytes);
    if (block === null) throw recordDamagedError(key);
    const execution = executeBody(
      rules,
      { parentState: state, clockMs: marketClockMs(parent!), height, author },
      { transactions: block.transactions, isKnown: () => true },
    );
    if (isViolation(execution) || checkExecution(block, execution) !== null) throw recordDamagedError(key);
    state = execution.state;
  }
  const value = state.serialize();
  await archive.store.write([{ type: 'put', key: snapshotKey(top.height, top.id), value }], { sync: true });
  return value;
}
