/** Removes blocks and receipts that the commit record marks as pruned. */
import { decode, encode } from '../../../chain/protocol/codec.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import { Block, SignedHeader } from '../../../chain/protocol/types.ts';
import { isLackOfSpace } from '../../../platform/files/no-space.ts';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import {
  FAMILIES,
  type Family,
  familyRange,
  headerKey,
  heightRange,
  type KeyRange,
  parseKey,
  receiptsKey,
} from '../../../platform/storage/layout.ts';
import { nullIfDamaged } from '../../../platform/storage/store-errors.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { indexEntries } from './index/block-index.ts';

/** Blocks removed at once. A batch takes a few turns of the event loop, and a sync adds dozens of blocks in each. */
const BATCH = 256;
/**
 * The store is compacted whenever a multiple of this height is pruned: every six days at 30 s per block. Otherwise
 * LevelDB retains more deleted data than a month of blocks occupies.
 */
export const COMPACT_EVERY = 16_384;

export interface Pruning {
  /**
   * Deletes the blocks up to a height and their receipts in the background; headers stay. Call it after each commit, so
   * that a deletion interrupted by a crash resumes. Throws the failure of an earlier deletion.
   */
  prune(baseHeight: number): void;
  /** No block up to this height is left; 0 until the first deletion since the start has ended. */
  prunedHeight(): number;
}

export function createPruning(store: Store, isIndexed = () => false, compactEvery = COMPACT_EVERY): Pruning {
  let done = 0;
  let isRunning = false;
  let failure: { cause: unknown } | null = null;

  const run = async (baseHeight: number): Promise<void> => {
    try {
      let isCompactionDue = false;
      // A cursor, because starting at 0 again would read past every deleted key.
      for (let first = 0, isFull = true; isFull;) {
        const batch = await removeBatch(store, heightRange('block', first, baseHeight + 1), isIndexed());
        isCompactionDue ||= batch.removed.some(({ height }) => height % compactEvery === 0);
        first = batch.removed.at(-1)?.height ?? first;
        isFull = batch.keys === BATCH;
      }

      for (const family of ['totals', 'milestone'] as const) {
        const ops = await deletionsOf(store, heightRange(family, 0, baseHeight));
        if (ops.length > 0) await store.write(ops, { sync: true });
      }

      if (isCompactionDue) await compact(store);
      done = baseHeight;
    } catch (cause) {
      // The store reports a full disk itself, and the next commit prunes again.
      if (!isLackOfSpace(cause)) failure = { cause };
    }
    isRunning = false;
  };

  return {
    prune(baseHeight) {
      // Pruning runs in the background, so its failure surfaces at the next commit.
      if (failure !== null) throw failure.cause;
      if (isRunning || baseHeight <= done) return;

      isRunning = true;
      void run(baseHeight);
    },
    prunedHeight: () => done,
  };
}

/** Compacts one family at a time, because closing the store waits for the running compaction. */
export async function compact(store: Store): Promise<void> {
  for (const family of Object.keys(FAMILIES) as Family[]) {
    const { from, to } = familyRange(family);
    await store.compact?.(from, to);
  }
}

export async function deletionsOf(store: Store, { from, to }: KeyRange): Promise<StoreOp[]> {
  const ops: StoreOp[] = [];
  for await (const { key } of store.range(from, to)) ops.push({ type: 'del', key });
  return ops;
}

interface Removed {
  height: number;
  id: Uint8Array;
  /** Null: the record is damaged. */
  bytes: Uint8Array | null;
}

/** `keys` also counts those that cannot be parsed. */
async function removeBatch(
  store: Store,
  { from, to }: KeyRange,
  isIndexed: boolean,
): Promise<{ removed: Removed[]; keys: number }> {
  const ops: StoreOp[] = [];
  const removed: Removed[] = [];
  let keys = 0;

  for await (const entry of store.range(from, to, BATCH)) {
    keys++;
    ops.push({ type: 'del', key: entry.key });
    const parsed = parseKey(entry.key);
    if (parsed?.family !== 'block') continue;
    ops.push({ type: 'del', key: receiptsKey(parsed.id) });
    removed.push({ ...parsed, bytes: 'damaged' in entry ? null : entry.value });
  }

  // Read in parallel: one read per event loop turn cannot keep up with a sync.
  const entries = isIndexed ? await Promise.all(removed.map((block) => entriesOf(store, block))) : [];
  for (const { key } of entries.flat()) ops.push({ type: 'del', key });

  // Synced before the blocks are deleted: a crash may lose part of a batch.
  await store.write(await recoverHeaders(store, removed), { sync: true });
  await store.write(ops, { sync: true });
  return { removed, keys };
}

/** The index entries of a corrupt record are not deleted, but lie below every height that is searched. */
async function entriesOf(store: Store, { height, id, bytes }: Removed): Promise<StoreOp[]> {
  const receipts = await nullIfDamaged(store.get(receiptsKey(id)));
  return indexEntries(height, {
    block: bytes && decode(Block, bytes),
    receipts: receipts && decode(Receipts, receipts),
  });
}

/** Headers whose own record was lost in a crash, and that only their blocks still hold. */
async function recoverHeaders(store: Store, removed: readonly Removed[]): Promise<StoreOp[]> {
  const first = removed[0];
  const last = removed.at(-1);
  if (first === undefined || last === undefined) return [];

  const stored = await listHeaderKeys(store, first.height, last.height);
  return removed.flatMap(({ height, id, bytes }): StoreOp[] => {
    const key = headerKey(height, id);
    const block = stored.has(key.toHex()) || bytes === null ? null : decode(Block, bytes);
    return block === null ? [] : [{ type: 'put', key, value: encode(SignedHeader, block.signedHeader) }];
  });
}

/** Keys of the intact, readable header records. The caller rewrites the others. */
async function listHeaderKeys(store: Store, first: number, last: number): Promise<Set<string>> {
  const { from, to } = heightRange('header', first, last + 1);
  const keys = new Set<string>();
  try {
    for await (const entry of store.range(from, to)) if (!('damaged' in entry)) keys.add(entry.key.toHex());
  } catch (error) {
    if (!(error instanceof WattmeshError) || error.code !== 'STORE_DAMAGED') throw error;
  }

  return keys;
}
