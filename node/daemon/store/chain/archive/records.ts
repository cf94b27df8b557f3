/** Records of the header archive. Headers stay in their own records; a segment lists those of the main chain. */
import { ContainerType, ListCompositeType, type ValueOf, VectorCompositeType } from '@chainsafe/ssz';
import type { Finality } from '../../../../chain/consensus/finality.ts';
import type { HeaderNode } from '../../../../chain/consensus/header-chain.ts';
import { listChangesUpTo } from '../../../../chain/consensus/miner-set.ts';
import { ifReadable } from '../../../../chain/core/header-archive.ts';
import { blockId, decode, decodeStoredHeader, encode } from '../../../../chain/protocol/codec.ts';
import { Uint32, Uint256 } from '../../../../chain/protocol/ssz-basic.ts';
import { Block, Bytes32, SignedHeader } from '../../../../chain/protocol/types.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import {
  archiveKeys,
  blockKey,
  headerKey,
  heightOfIdKey,
  segmentKey,
} from '../../../../platform/storage/layout.ts';
import { recordDamagedError } from '../../../../platform/storage/store-errors.ts';

/** Segment k covers heights 64k + 1 to 64k + 64 and is stored under the last. */
export const SEGMENT_LENGTH = 64;
export const segmentEnd = (height: number): number => Math.ceil(height / SEGMENT_LENGTH) * SEGMENT_LENGTH;
export const roundDown = (height: number): number => Math.floor(height / SEGMENT_LENGTH) * SEGMENT_LENGTH;

/** Values derived from a header's ancestors. `inForce` and `decreed` count miner changes since the genesis. */
const Entry = new ContainerType({
  id: Bytes32,
  work: Uint256,
  justified: Uint32,
  settled: Uint32,
  sinceHeight: Uint32,
  inForce: Uint32,
  decreed: Uint32,
});
type Entry = ValueOf<typeof Entry>;
export const Segment = new VectorCompositeType(Entry, SEGMENT_LENGTH);

export const Height = new ContainerType({ height: Uint32 });

/** The headers that signalled miner changes, oldest first. */
export const MinerChanges = new ListCompositeType(SignedHeader, 2 ** 20);

const Extent = new ContainerType({
  /** Headers with `floor < height <= top` are archived. Both are segment ends. */
  floor: Uint32,
  top: Uint32,
  /** The chain's base height when this was written. */
  baseHeight: Uint32,
  changes: MinerChanges,
});
export type Extent = ValueOf<typeof Extent>;
export const EMPTY_EXTENT: Extent = { floor: 0, top: 0, baseHeight: 0, changes: [] };

export function entryOf(finality: Finality, node: HeaderNode): Entry {
  const { justified, settled, schedule } = finality.standing(node);
  return {
    id: node.id,
    work: node.work,
    justified,
    settled,
    sinceHeight: schedule.sinceHeight,
    inForce: listChangesUpTo(schedule.inForce).length,
    decreed: listChangesUpTo(schedule.decreed).length,
  };
}

export function changesAt(finality: Finality, node: HeaderNode): SignedHeader[] {
  return listChangesUpTo(finality.minerSchedule(node).decreed).map(({ signed }) => signed);
}

export function putHeader(signed: SignedHeader): StoreOp {
  const key = headerKey(signed.header.body.height, blockId(signed.header));
  return { type: 'put', key, value: encode(SignedHeader, signed) };
}

export function putHeight(id: Uint8Array, height: number): StoreOp {
  return { type: 'put', key: heightOfIdKey(id), value: encode(Height, { height }) };
}

export function putSegment(end: number, entries: Entry[]): StoreOp[] {
  return [
    { type: 'put', key: segmentKey(end), value: encode(Segment, entries) },
    ...entries.map(({ id }, i) => putHeight(id, end - SEGMENT_LENGTH + 1 + i)),
  ];
}

export function putExtent(extent: Extent): StoreOp[] {
  const value = encode(Extent, extent);
  return archiveKeys().map((key) => ({ type: 'put', key, value }));
}

/** Empty if neither copy is readable. */
export function readExtent(store: Store): Extent {
  for (const key of archiveKeys()) {
    const bytes = ifReadable(() => store.getSync(key));
    const extent = bytes && decode(Extent, bytes);
    if (extent) return extent;
  }
  return EMPTY_EXTENT;
}

/** Throws STORE_RECORD_DAMAGED if it is missing or corrupt. */
export function readSegment(store: Store, end: number): Uint8Array {
  const bytes = store.getSync(segmentKey(end));
  if (bytes?.length !== Segment.fixedSize) throw recordDamagedError(segmentKey(end));
  return bytes;
}

export function entryAt(segment: Uint8Array, height: number): Entry {
  const offset = ((height - 1) % SEGMENT_LENGTH) * Entry.fixedSize!;
  return Entry.deserialize(segment.subarray(offset, offset + Entry.fixedSize!));
}

export function readHeight(store: Store, id: Uint8Array): number | null {
  const bytes = store.getSync(heightOfIdKey(id));
  return bytes && (decode(Height, bytes)?.height ?? null);
}

export interface BlockRef {
  readonly height: number;
  readonly id: Uint8Array;
}

/** From its own record, or else from its block. Throws STORE_RECORD_DAMAGED if neither is readable. */
export function readSignedHeader(store: Store, { height, id }: BlockRef): SignedHeader {
  const own = ifReadable(() => store.getSync(headerKey(height, id)));
  const signed = own && decodeStoredHeader(own, id);
  if (signed) return signed;

  const bytes = store.getSync(blockKey(height, id));
  const block = bytes && decode(Block, bytes);
  if (block === null) throw recordDamagedError(headerKey(height, id));
  return block.signedHeader;
}
