/** Checks and repairs the archive's records for one segment. */
import { checkHeader } from '../../../../chain/consensus/header.ts';
import { type HeaderNode, linkHeader } from '../../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../../chain/core/chain.ts';
import { ifReadable } from '../../../../chain/core/header-archive.ts';
import { decode, encode } from '../../../../chain/protocol/codec.ts';
import { HeadersAnswer, HeadersRequest, MAX_HEADERS } from '../../../../chain/protocol/wire.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { headerKey } from '../../../../platform/storage/layout.ts';
import type { PeerRequest } from '../peer-requests.ts';
import type { Damage } from '../stored-records.ts';
import { type Archive, isUnavailable } from './archive.ts';
import { deriveSegments } from './derive.ts';
import {
  type BlockRef,
  entryOf,
  putHeader,
  putHeight,
  putSegment,
  readHeight,
  readSegment,
  readSignedHeader,
  SEGMENT_LENGTH,
  Segment,
} from './records.ts';

export interface RepairParts {
  readonly archive: Archive;
  readonly chain: Chain;
  peers(): PeerRequest[];
}

/** Reads from disk, bypassing the cache. Undefined if the segment is unreadable. */
export function blocksOfSegment(store: Store, end: number): BlockRef[] | undefined {
  const first = end - SEGMENT_LENGTH + 1;
  return ifReadable(() => Segment.deserialize(readSegment(store, end)))?.map(({ id }, i) => ({
    id,
    height: first + i,
  }));
}

/** The first fault among a segment, its headers and their id index; null if there is none. */
export function checkSegment(store: Store, end: number): Damage | null {
  const blocks = blocksOfSegment(store, end);
  if (blocks === undefined) {
    return { what: 'header', height: end, hash: null, reason: 'its archive segment is missing or corrupt' };
  }

  const bad = blocks.find(
    ({ height, id }) =>
      !ifReadable(() => store.getSync(headerKey(height, id)) && readHeight(store, id) === height),
  );
  if (bad === undefined) return null;

  return {
    what: 'header',
    height: bad.height,
    hash: bad.id.toHex(),
    reason: 'it or its index entry is missing or corrupt',
  };
}

/** Repairs from local records if possible, otherwise from peers. Returns false if neither is possible now. */
export async function repairSegment(parts: RepairParts, end: number): Promise<boolean> {
  if (await repairLocally(parts, end)) return true;

  for (const ask of parts.peers()) {
    await refetch(parts, ask, end);
    if (await repairLocally(parts, end)) return true;
  }

  return false;
}

/** The nearest block at or above a segment's end whose id is known. */
function knownFrom({ archive, chain }: RepairParts, end: number): BlockRef {
  for (let at = end; at < chain.archivedHeight(); at += SEGMENT_LENGTH) {
    const blocks = blocksOfSegment(archive.store, at);
    if (blocks !== undefined) return blocks.at(-1)!;
  }
  return chain.mainChainAt(Math.max(end, chain.archivedHeight()))!;
}

async function repairLocally(parts: RepairParts, end: number): Promise<boolean> {
  const { archive } = parts;
  const { store, finality } = archive;
  try {
    const blocks = blocksOfSegment(store, end);
    if (blocks !== undefined) {
      const ops = blocks.flatMap((block) => [
        putHeader(readSignedHeader(store, block)),
        putHeight(block.id, block.height),
      ]);
      await store.write(ops, { sync: true });
      return true;
    }

    const range = { above: end - SEGMENT_LENGTH, upTo: end, descendant: knownFrom(parts, end) };
    for await (const nodes of deriveSegments(archive, range)) {
      const entries = nodes.map((node) => entryOf(finality, node));
      await store.write([...putSegment(end, entries), ...nodes.map(({ signed }) => putHeader(signed))], {
        sync: true,
      });
    }
    return true;
  } catch (error) {
    if (isUnavailable(error)) return false;
    throw error;
  }
}

/** Records are keyed by id, so a peer on another branch cannot replace a header of the main chain. */
async function refetch(parts: RepairParts, ask: PeerRequest, end: number): Promise<void> {
  const { archive, chain } = parts;
  const upTo = knownFrom(parts, end).height;
  const first = ifReadable(() => archive.at(end - SEGMENT_LENGTH));
  if (first === undefined) return;

  let parent: HeaderNode = first;
  while (parent.height < upTo) {
    const limit = Math.min(MAX_HEADERS, upTo - parent.height);
    const bytes = await ask('headers', encode(HeadersRequest, { locator: [parent.id], limit }));

    const ops: StoreOp[] = [];
    for (const signed of (bytes && decode(HeadersAnswer, bytes)) ?? []) {
      if (ifReadable(() => checkHeader(chain.rules, parent, signed)) !== null) break;
      parent = linkHeader(parent, signed);
      ops.push(putHeader(signed));
    }

    if (ops.length === 0) return;
    await archive.store.write(ops, { sync: true });
  }
}
