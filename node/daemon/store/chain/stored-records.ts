/** Reads stored header, block and receipt records and detects damage. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { decode, decodeStoredHeader } from '../../../chain/protocol/codec.ts';
import { Block, type SignedHeader } from '../../../chain/protocol/types.ts';
import type { Store, StoreEntry } from '../../../platform/storage/interface.ts';
import { familyRange, heightRange, type KeyRange, parseKey } from '../../../platform/storage/layout.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/** A record that was found missing or damaged. */
export interface Damage {
  what: 'block' | 'header' | 'receipts' | 'snapshot' | 'tip';
  height: number | null;
  hash: string | null;
  reason: string;
}

type Kind = 'block' | 'header' | 'receipts';

export interface Records {
  headers: Map<string, SignedHeader>;
  /** Ids of blocks whose separate header records are intact. */
  headersAlone: Set<string>;
  /** Encoded bodies by block id; only those above the snapshot are decoded. */
  bodies: Map<string, Uint8Array>;
  damage: Damage[];
}

const MAX_HEIGHT = 2 ** 32;

/** The headers with `above < height <= upTo`. Throws only what the store throws for a folder it cannot use. */
export async function readHeaders(store: Store, above: number, upTo = MAX_HEIGHT - 1): Promise<Records> {
  const records: Records = { headers: new Map(), headersAlone: new Set(), bodies: new Map(), damage: [] };
  const range = heightRange('header', above + 1, upTo + 1);
  await readAll(store, { what: 'header', range }, records.damage, (id, value) => {
    const header = decodeStoredHeader(value, id);
    if (header === null) return 'decoding failed';

    const idHex = id.toHex();
    records.headers.set(idHex, header);
    records.headersAlone.add(idHex);
    return null;
  });
  return records;
}

/** The blocks with `above < height <= upTo`; a header whose own record is gone is still inside its block. */
export async function readBodies(
  store: Store,
  records: Records,
  { above, upTo = MAX_HEIGHT - 1 }: { above: number; upTo?: number | undefined },
): Promise<void> {
  const range = heightRange('block', above + 1, upTo + 1);
  await readAll(store, { what: 'block', range }, records.damage, (id, value) => {
    const idHex = id.toHex();
    records.bodies.set(idHex, value);

    const block = records.headers.has(idHex) ? null : decode(Block, value);
    if (block !== null) records.headers.set(idHex, block.signedHeader);
    return null;
  });
}

/** The records that start-up did not read. */
export interface Unread {
  /** The unpruned blocks of the main chain, oldest first. */
  path: readonly HeaderNode[];
  /** Blocks up to this height are unread, as are all receipts. */
  upTo: number;
}

export function unreadOf(chain: Chain, upTo: number): Unread {
  const path: HeaderNode[] = [];
  for (let height = chain.baseHeight() + 1; height <= chain.tip().height; height++) {
    path.push(chain.mainChainAt(height)!);
  }
  return { path, upTo };
}

/** Checks the records that start-up skipped and returns the damage. Yields to the event loop. */
export async function checkRecords(store: Store, { path, upTo }: Unread): Promise<Damage[]> {
  const damage: Damage[] = [];
  const old = path.filter(({ height }) => height <= upTo);
  const range = heightRange('block', path[0]?.height ?? 0, upTo + 1);
  const blocks =
    old.length === 0 ? new Set<string>() : await readIds(store, { what: 'block', range }, damage);
  const receipts = await readIds(store, { what: 'receipts', range: familyRange('receipts') }, damage);

  noteMissing(damage, old, { block: blocks });
  noteMissing(damage, path, { receipts });
  return damage;
}

async function readIds(
  store: Store,
  from: { what: Kind; range: KeyRange },
  damage: Damage[],
): Promise<Set<string>> {
  const ids = new Set<string>();
  await readAll(store, from, damage, (id) => {
    ids.add(id.toHex());
    return null;
  });

  return ids;
}

/** `take` consumes a record and returns null, or the reason why it is invalid. */
async function readAll(
  store: Store,
  { what, range }: { what: Kind; range: KeyRange },
  damage: Damage[],
  take: (id: Uint8Array, value: Uint8Array) => string | null,
): Promise<void> {
  try {
    for await (const entry of store.range(range.from, range.to)) {
      const found = checkEntry(what, entry, take);
      if (found !== null) damage.push(found);
    }
  } catch (error) {
    if (!(error instanceof WattmeshError) || error.code !== 'STORE_DAMAGED') throw error;
    damage.push({ what, height: null, hash: null, reason: error.message });
  }
}

function checkEntry(
  what: Kind,
  entry: StoreEntry,
  take: (id: Uint8Array, value: Uint8Array) => string | null,
): Damage | null {
  const parsed = parseKey(entry.key);
  // The key belongs to no block, so no needed record is affected.
  if (parsed === null || !('id' in parsed)) return null;

  const reason = 'damaged' in entry ? 'checksum mismatch' : take(parsed.id, entry.value);
  if (reason === null) return null;
  return { what, height: 'height' in parsed ? parsed.height : null, hash: parsed.id.toHex(), reason };
}

/** Records lost in a corrupt log or table show only by their absence. `there` holds the ids of intact records. */
export function noteMissing(
  damage: Damage[],
  path: readonly HeaderNode[],
  there: Partial<Record<Kind, { has(idHex: string): boolean }>>,
): void {
  for (const [what, ids] of Object.entries(there) as [Kind, { has(idHex: string): boolean }][]) {
    const noted = new Map(damage.filter((found) => found.what === what).map((found) => [found.hash, found]));
    for (const { idHex: hash, height } of path) {
      const known = noted.get(hash);
      // Receipts are keyed by block id only, so their height is filled in here.
      if (known !== undefined) known.height ??= height;
      else if (!ids.has(hash)) damage.push({ what, height, hash, reason: 'it is missing' });
    }
  }
}

/** Damage found at start-up or later, and whether it was repaired. */
export interface DamageRecord extends Damage {
  repaired: boolean;
}
