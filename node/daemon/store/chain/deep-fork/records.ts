/** Stored records of deep forks (docs/adr/0039-deep-forks.md). */
import { ContainerType, ListCompositeType } from '@chainsafe/ssz';
import type { AbandonedBranch, PersistBatch } from '../../../../chain/core/events.ts';
import { decode, encode } from '../../../../chain/protocol/codec.ts';
import { Uint32, Uint53 } from '../../../../chain/protocol/ssz-basic.ts';
import { Bytes32, SignedHeader, Transaction } from '../../../../chain/protocol/types.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { abandonedKey, familyRange, metaKey } from '../../../../platform/storage/layout.ts';
import { isDamage } from '../../../../platform/storage/store-errors.ts';
import type { Damage } from '../stored-records.ts';

const WITNESS_KEY = metaKey('witness');
const Witness = new ListCompositeType(SignedHeader, 2 ** 20);
const Abandoned = new ContainerType({
  forkHeight: Uint32,
  tipHeight: Uint32,
  tipId: Bytes32,
  firstId: Bytes32,
  atMs: Uint53,
  pending: new ListCompositeType(Transaction, 2 ** 20),
});

export function deepForkOperations({
  witness,
  abandoned,
}: Pick<PersistBatch, 'witness' | 'abandoned'>): StoreOp[] {
  const ops: StoreOp[] = [];
  if (witness !== undefined) {
    const headers = witness.map(({ node }) => node.signed);
    ops.push({ type: 'put', key: WITNESS_KEY, value: encode(Witness, headers) });
  }
  if (abandoned !== undefined) {
    const value = encode(Abandoned, { ...abandoned, atMs: Math.floor(abandoned.atMs) });
    ops.push({ type: 'put', key: abandonedKey(abandoned.tipHeight, abandoned.tipId), value });
  }

  return ops;
}

/** The last stored witness; it may be obsolete. A corrupt record is damage, so a miner syncs before it signs. */
export async function readWitness(store: Store, damage: Damage[]): Promise<SignedHeader[]> {
  try {
    const bytes = await store.get(WITNESS_KEY);
    const headers = bytes === null ? [] : decode(Witness, bytes);
    if (headers !== null) return headers;
  } catch (error) {
    if (!isDamage(error)) throw error;
  }

  damage.push({ what: 'tip', height: null, hash: null, reason: 'the witness record is corrupt' });
  await store.write([{ type: 'del', key: WITNESS_KEY }], { sync: true });
  return [];
}

/** The branches that have not been reported yet. `branch` is absent if the record is corrupt. */
export async function readAbandoned(
  store: Store,
): Promise<{ key: Uint8Array; branch: AbandonedBranch | null }[]> {
  const { from, to } = familyRange('abandoned');
  const records = [];
  for await (const entry of store.range(from, to)) {
    records.push({ key: entry.key, branch: 'damaged' in entry ? null : decode(Abandoned, entry.value) });
  }

  return records;
}
