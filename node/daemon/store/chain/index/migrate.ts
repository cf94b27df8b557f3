/** Indexes the blocks that were stored without an index, or whose index was lost. */
import type { Chain } from '../../../../chain/core/chain.ts';
import type { StoreOp } from '../../../../platform/storage/interface.ts';
import { familyRange, heightRange, type KeyRange, parseKey } from '../../../../platform/storage/layout.ts';
import type { StoreLog } from '../../../../platform/storage/level-open.ts';
import { nullIfDamaged } from '../../../../platform/storage/store-errors.ts';
import { compareBytes } from '../../../../platform/util/bytes.ts';
import type { ChainStore } from '../chain-store.ts';
import { indexEntries, irreversibleHeight, PROGRESS_KEY, progressRecord } from './block-index.ts';

/** A batch is written after this many index entries and blocks. */
const BATCH_SIZE = 10_000;

interface Migration {
  store: ChainStore;
  chain: Chain;
  /** Key ranges lost when the store was opened. */
  losses: readonly KeyRange[];
  log: StoreLog;
}

async function readIndexedHeight({ store, losses }: Migration): Promise<number> {
  const index = familyRange('index');
  if (losses.some(({ from, to }) => compareBytes(from, index.to) < 0 && compareBytes(to, index.from) >= 0)) {
    await store.raw.write([{ type: 'del', key: PROGRESS_KEY }], { sync: true });
  }

  const bytes = await nullIfDamaged(store.raw.get(PROGRESS_KEY));
  return bytes === null ? 0 : Number(new TextDecoder().decode(bytes));
}

/**
 * Completes and enables the index. It only adds records, and each batch carries the progress, so the next start
 * resumes after a kill. A corrupt block is skipped: its repair indexes it.
 */
export async function migrateIndex(migration: Migration, batchSize = BATCH_SIZE): Promise<void> {
  const { store, chain, log } = migration;
  const indexed = Math.max(await readIndexedHeight(migration), chain.baseHeight());
  const tipHeight = chain.bestHeader().height;
  const irreversible = irreversibleHeight({ tipHeight, finalHeight: chain.final().height });

  let pending: StoreOp[][] = [];
  let size = 0;
  const report = (height: number): void => {
    if (indexed < irreversible) log.info({ height, tipHeight }, `indexing blocks: ${height} of ${tipHeight}`);
  };

  const flush = async (height: number): Promise<void> => {
    const progress = progressRecord(Math.min(height, irreversible));
    await store.raw.write([...pending.flat(), progress], { sync: true });
    [pending, size] = [[], 0];
    report(height);
  };

  report(indexed);
  const { from, to } = heightRange(store.isLight ? 'header' : 'block', indexed + 1);
  for await (const { key } of store.raw.range(from, to)) {
    const parsed = parseKey(key);
    if (parsed?.family !== 'block' && parsed?.family !== 'header') continue;

    const [block, receipts] = await Promise.all([
      nullIfDamaged(store.block(parsed.height, parsed.id)),
      nullIfDamaged(store.receipts(parsed.id)),
    ]);
    const entries = indexEntries(parsed.height, { block, receipts });
    pending.push(entries);
    size += entries.length + 1;

    // Another branch may follow at this height.
    if (size >= batchSize) await flush(parsed.height - 1);
  }

  if (size > 0) await flush(tipHeight);
  store.index.enable();
}
