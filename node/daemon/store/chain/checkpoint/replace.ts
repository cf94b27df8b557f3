/**
 * Replaces a node's database with an empty one, an earlier one, or one filled from a checkpoint. Each step is a rename, so a
 * crash leaves either database whole: the new one, when complete, becomes DIR.next, and then DIR.
 */
import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { HeaderNode } from '../../../../chain/consensus/header-chain.ts';
import { advanceSchedule, initialSchedule } from '../../../../chain/consensus/miner-set.ts';
import type { Genesis, Miner, SignedHeader } from '../../../../chain/protocol/types.ts';
import { followLinks, renameWhenFree, syncDirectory } from '../../../../platform/files/atomic-write.ts';
import { type CommitRecord, decodeCommit } from '../../../../platform/storage/commit.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { familyRange, headerKey, heightRange, tipKey } from '../../../../platform/storage/layout.ts';
import type { StoreLog } from '../../../../platform/storage/level-open.ts';
import { openLevelStore } from '../../../../platform/storage/level-store.ts';
import { nullIfDamaged } from '../../../../platform/storage/store-errors.ts';
import { readExtent } from '../archive/records.ts';
import { findSignedUpTo, inheritUnguardedHeight, readGuards } from '../guards.ts';
import { readHeaders } from '../stored-records.ts';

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

/** The records of `old` that its replacement `next` must have too. */
async function listKeptRecords(old: Store, next: Store): Promise<StoreOp[]> {
  const ops: StoreOp[] = [];
  for (const family of KEPT_FAMILIES) {
    const { from, to } = familyRange(family);
    for await (const entry of old.range(from, to)) {
      // The key of a corrupt guard still shows that the miner signed on that parent.
      if (!('damaged' in entry)) ops.push({ type: 'put', ...entry });
      else if (family === 'authored' && (await nullIfDamaged(next.get(entry.key))) === null)
        ops.push({ type: 'put', key: entry.key, value: new Uint8Array() });
    }
  }
  return ops;
}

async function readCommit(store: Store): Promise<CommitRecord | null> {
  const bytes = await nullIfDamaged(store.get(tipKey()));
  return bytes && decodeCommit(bytes);
}

export interface Replacement {
  /** The new path of the old database. */
  readonly aside: string;
  /** Whether the old database had a chain that `restoreDatabase` can bring back. */
  readonly hadChain: boolean;
  /** After its next start, the node signs no block up to this height. 0 if it has signed nothing. */
  readonly signedUpTo: number;
}

/** Puts the database `source`, which is created if absent, in the place of `dir`, and adds the kept records to it. */
async function replaceWith(dir: string, source: string, log: StoreLog): Promise<Replacement> {
  const { commit, signedUpTo } = await withStore(dir, log, (old) =>
    withStore(source, log, async (store) => {
      const commit = await readCommit(old);
      const unguarded = await inheritUnguardedHeight(old, commit, store);
      await store.write([...(await listKeptRecords(old, store)), unguarded], { sync: true });

      const guards = await readGuards(store, 0);
      const signedUpTo = guards.length > 0 ? await findSignedUpTo(store, await readCommit(store), guards) : 0;
      return { commit, signedUpTo };
    }),
  );

  const next = `${dir}.next`;
  if (source !== next) rename(source, next);

  let aside = `${dir}.until-${commit?.tipHeight ?? 0}`;
  while (existsSync(aside)) aside += '.again';
  rename(dir, aside);
  rename(next, dir);
  return { aside, hadChain: commit !== null, signedUpTo };
}

/** Does the last rename of a replacement, if a crash has left no database in `link`. Returns whether it had to. */
export function finishLastRename(link: string): boolean {
  const dir = followLinks(link);
  const isInterrupted = !existsSync(dir) && existsSync(`${dir}.next`);
  if (isInterrupted) rename(`${dir}.next`, dir);
  return isInterrupted;
}

/** Call before the database in `link` is opened. Does nothing unless a replacement is ready. */
export async function finishReplacement(link: string, log: StoreLog): Promise<void> {
  const dir = followLinks(link);
  const next = `${dir}.next`;
  if (finishLastRename(link) || !existsSync(next)) return;

  // The guards are copied now, because the miner may have signed until it stopped.
  const { aside } = await replaceWith(dir, next, log);
  log.warn({ aside }, 'the chain database was replaced; its earlier blocks were moved aside');
}

/** Replaces a stopped node's database with one that holds only the kept records. */
export async function emptyDatabase(link: string, log: StoreLog): Promise<Replacement> {
  const dir = followLinks(link);
  const next = `${dir}.next`;

  // An interrupted undo or start from a checkpoint has left a chain there, which must not pass for the empty database.
  if ((await readStoredHeight(next, log)) !== null) await finishReplacement(link, log);
  return replaceWith(dir, next, log);
}

/** The height of the chain in the database `dir`; null if that is no database, or has no chain. */
export async function readStoredHeight(dir: string, log: StoreLog): Promise<number | null> {
  // Opening any other folder would create a database in it.
  if (!existsSync(join(dir, 'data', 'CURRENT'))) return null;
  return (await withStore(dir, log, readCommit))?.tipHeight ?? null;
}

/** The miners after all changes on the chain in the database `dir`, as far as its headers are readable. */
export function readStoredMiners(dir: string, genesis: Genesis, log: StoreLog): Promise<readonly Miner[]> {
  return withStore(dir, log, async (store) => {
    const { top, changes } = readExtent(store);
    const { headers } = await readHeaders(store, top);
    const commit = await readCommit(store);

    const unarchived: SignedHeader[] = [];
    for (let signed = commit && headers.get(commit.tipId.toHex()); signed;) {
      unarchived.push(signed);
      signed = headers.get(signed.header.body.parent.toHex());
    }

    let schedule = initialSchedule(genesis.miners);
    for (const signed of [...changes, ...unarchived.reverse()])
      schedule = advanceSchedule(schedule, signed, 0);
    return schedule.decreed.miners;
  });
}

/** Gives a stopped node the database `earlier` again, with the guards that it has written since. */
export async function restoreDatabase(link: string, earlier: string, log: StoreLog): Promise<Replacement> {
  const dir = followLinks(link);
  if (earlier !== `${dir}.next`) await finishReplacement(link, log);
  return replaceWith(dir, earlier, log);
}
