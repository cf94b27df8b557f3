/** Running totals on disk: deflated JSON, with bigints as strings. */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { HeaderNode } from '../../../../chain/consensus/header-chain.ts';
import { isLackOfSpace } from '../../../../platform/files/no-space.ts';
import type { Store } from '../../../../platform/storage/interface.ts';
import { totalsKey } from '../../../../platform/storage/layout.ts';
import { nullIfDamaged } from '../../../../platform/storage/store-errors.ts';

/** Increase it when `RunningTotals` or the way it is summed changes. */
const FORMAT = 3;
/** Pruned light nodes of release 0.4.0 cannot recompute their records, so every later release must read them. */
const OLD_FORMAT = 2;

/** Returns null if the totals must be recomputed. `convert` takes a record of `OLD_FORMAT` instead. */
export async function readTotals<T>(
  store: Store,
  { height, id }: HeaderNode,
  convert?: (old: T) => T,
): Promise<T | null> {
  const bytes = await nullIfDamaged(store.get(totalsKey(height, id)));
  if (bytes === null) return null;

  const parse = (): T => {
    const text = inflateRawSync(bytes.subarray(1)).toString();
    return JSON.parse(text, (_, value) => (typeof value === 'string' ? BigInt(value) : value));
  };
  if (bytes[0] === FORMAT) return parse();
  return convert && bytes[0] === OLD_FORMAT ? convert(parse()) : null;
}

export async function writeTotals(store: Store, { height, id }: HeaderNode, totals: object) {
  const text = JSON.stringify(totals, (_, value) => (typeof value === 'bigint' ? String(value) : value));
  const value = Buffer.concat([Uint8Array.of(FORMAT), deflateRawSync(text)]);

  try {
    await store.write([{ type: 'put', key: totalsKey(height, id), value }], { sync: false });
  } catch (error) {
    // The store reports a full disk itself, and the query needs no stored copy.
    if (!isLackOfSpace(error)) throw error;
  }
}
