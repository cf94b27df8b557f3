/** Deletes what a light node stores about the blocks up to its base. The header archive prunes the headers. */

import { expandReceipts } from '../../../chain/core/light/check.ts';
import { decode } from '../../../chain/protocol/codec.ts';
import { BlockFacts } from '../../../chain/protocol/follow-wire.ts';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { heightRange, metaKey, parseKey, receiptsKey } from '../../../platform/storage/layout.ts';
import { nullIfDamaged } from '../../../platform/storage/store-errors.ts';
import { indexEntries } from '../chain/index/block-index.ts';
import { COMPACT_EVERY, compact, deletionsOf } from '../chain/pruning.ts';

/** Holds `PruningProgress` as JSON. A commit record cannot, because its base needs a snapshot. */
const PRUNING_KEY = metaKey('light-pruning');
const HEIGHTS_PER_BATCH = 256;

interface PruningProgress {
  readonly baseHeight: number;
  /** Lower than the base while a deletion is unfinished. */
  readonly deletedHeight: number;
}

/** If the record is corrupt, the archive has a recent base, and the node fetches what it lacks above that. */
export async function readPruningProgress(store: Store): Promise<PruningProgress> {
  const bytes = await nullIfDamaged(store.get(PRUNING_KEY));
  return bytes === null ? { baseHeight: 0, deletedHeight: 0 } : JSON.parse(new TextDecoder().decode(bytes));
}

function putProgress(progress: PruningProgress): StoreOp {
  return { type: 'put', key: PRUNING_KEY, value: new TextEncoder().encode(JSON.stringify(progress)) };
}

/** The index entries of a corrupt record are not deleted, but lie below every height that is searched. */
async function listDeletions(store: Store, headerKey: Uint8Array): Promise<StoreOp[]> {
  const header = parseKey(headerKey);
  if (header?.family !== 'header') return [];

  const factsKey = receiptsKey(header.id);
  const bytes = await nullIfDamaged(store.get(factsKey));
  const facts = bytes && decode(BlockFacts, bytes);
  const entries = indexEntries(header.height, {
    block: facts && { transactions: facts.own.map(({ transaction }) => transaction) },
    receipts: facts && expandReceipts(facts.receipts),
  });

  return [...entries.map(({ key }) => key), factsKey].map((key) => ({ type: 'del', key }));
}

/** Also finishes a deletion that a crash interrupted. The base falls if blocks must be fetched again. */
export async function pruneFacts(store: Store, baseHeight: number): Promise<void> {
  const deletedHeight = Math.min(baseHeight, (await readPruningProgress(store)).deletedHeight);
  // The base is on disk first, so that no start looks for a deleted record.
  await store.write([putProgress({ baseHeight, deletedHeight })], { sync: true });

  for (let above = deletedHeight; above < baseHeight; above += HEIGHTS_PER_BATCH) {
    const last = Math.min(baseHeight, above + HEIGHTS_PER_BATCH);
    const { from, to } = heightRange('header', above + 1, last + 1);
    const ops = await deletionsOf(store, heightRange('totals', above, last));
    for await (const { key } of store.range(from, to)) ops.push(...(await listDeletions(store, key)));

    if (ops.length > 0)
      await store.write([...ops, putProgress({ baseHeight, deletedHeight: last })], { sync: true });
  }

  if (Math.floor(baseHeight / COMPACT_EVERY) > Math.floor(deletedHeight / COMPACT_EVERY))
    await compact(store);
}
