/**
 * Replaces a node's database with an empty one, or one filled from a checkpoint. Each step is a rename, so a crash leaves either
 * database whole: DIR.download, when complete, becomes DIR.next, and at the next start DIR.
 */
import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { HeaderNode } from '../../../../chain/consensus/header-chain.ts';
import { followLinks, renameWhenFree, syncDirectory } from '../../../../platform/files/atomic-write.ts';
import { decodeCommit } from '../../../../platform/storage/commit.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { familyRange, headerKey, heightRange, tipKey } from '../../../../platform/storage/layout.ts';
import type { StoreLog } from '../../../../platform/storage/level-open.ts';
import { openLevelStore } from '../../../../platform/storage/level-store.ts';
import { nullIfDamaged } from '../../../../platform/storage/store-errors.ts';
import { recordUnguardedHeight } from '../guards.ts';

/** The records that do not follow from the chain. A light node's statements stay behind, since they would have a gap. */
const KEPT_FAMILIES = ['authored', 'addresses'] as const;

function rename(from: string, to: string): void {
  renameWhenFree(from, to);
  syncDirectory(dirname(to));
}

async function withStore<T>(dir: string, log: StoreLog, work: (store: Store) => Promise<T>): Promise<T> {
  const store = await openLevelStore(dir, { log });
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}

/** Fills a new database beside that in `link`. It is kept for the next start only if `fill` returns true. */
export async function prepareReplacement(
  link: string,
  log: StoreLog,
  fill: (store: Store) => Promise<boolean>,
): Promise<boolean> {
  const dir = followLinks(link);
  const download = `${dir}.download`;
  rmSync(download, { recursive: true, force: true });

  try {
    const isFilled = await withStore(download, log, fill);
    if (isFilled) rename(download, `${dir}.next`);
    return isFilled;
  } finally {
    rmSync(download, { recursive: true, force: true });
  }
}

/** Whether the database has another header at the block's height. */
export async function contradicts(store: Store, { height, id }: HeaderNode): Promise<boolean> {
  const { from, to } = heightRange('header', height, height + 1);
  for await (const _ of store.range(from, to, 1)) return (await store.get(headerKey(height, id))) === null;
  return false;
}

async function listKeptRecords(store: Store): Promise<StoreOp[]> {
  const ops: StoreOp[] = [];
  for (const family of KEPT_FAMILIES) {
    const { from, to } = familyRange(family);
    for await (const entry of store.range(from, to)) {
      // The key of a corrupt guard still shows that the miner signed on that parent.
      if (!('damaged' in entry)) ops.push({ type: 'put', ...entry });
      else if (family === 'authored') ops.push({ type: 'put', key: entry.key, value: new Uint8Array() });
    }
  }
  return ops;
}

/** Copies the kept records into the database `next`, which is created if absent. Returns the old one's new path. */
async function moveAside(dir: string, next: string, log: StoreLog): Promise<string> {
  const commit = await withStore(dir, log, async (old) => {
    const bytes = await nullIfDamaged(old.get(tipKey()));
    const last = bytes && decodeCommit(bytes);

    const kept = [...(await listKeptRecords(old)), await recordUnguardedHeight(old, last)];
    await withStore(next, log, (store) => store.write(kept, { sync: true }));
    return last;
  });

  let aside = `${dir}.until-${commit?.tipHeight ?? 0}`;
  while (existsSync(aside)) aside += '.again';
  rename(dir, aside);
  return aside;
}

/** Call before the database in `link` is opened. Does nothing unless a replacement is ready. */
export async function finishReplacement(link: string, log: StoreLog): Promise<void> {
  const dir = followLinks(link);
  const next = `${dir}.next`;
  if (!existsSync(next)) return;

  // The guards are copied now, because the miner may have signed until it stopped.
  if (existsSync(dir)) {
    const aside = await moveAside(dir, next, log);
    log.warn({ aside }, 'the node continues from its checkpoint; its earlier blocks were moved aside');
  }

  rename(next, dir);
}

/** Replaces a stopped node's database with one that holds only the kept records. Returns the old one's new path. */
export async function emptyDatabase(link: string, log: StoreLog): Promise<string> {
  const dir = followLinks(link);
  const next = `${dir}.next`;

  const aside = await moveAside(dir, next, log);
  rename(next, dir);
  return aside;
}
