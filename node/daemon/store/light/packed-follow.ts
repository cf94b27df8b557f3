/** `follow-packed`: the answers of `follow`, compressed (docs/protocol.md, section 15.4). */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { ByteListType, ContainerType, ListCompositeType } from '@chainsafe/ssz';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import {
  BlockFacts,
  FollowAnswer,
  FollowRequest,
  MAX_FOLLOWED,
  ReceiptFacts,
  StateFacts,
} from '../../../chain/protocol/follow-wire.ts';
import { Bytes32 } from '../../../chain/protocol/types.ts';
import { MAX_ANSWER_BYTES } from '../../../chain/protocol/wire.ts';
import { concatBytes, equalBytes } from '../../../platform/util/bytes.ts';
import { createLru } from '../../../platform/util/lru.ts';

export const PACKED_FOLLOW = 'follow-packed';

/** The limit of a `follow` response, so that compression lets a peer send no more. */
export const MAX_UNPACKED_BYTES = MAX_ANSWER_BYTES + 65_536;

/** The first byte of a chunk. */
const STORED = 0;
const DEFLATED = 1;
/** Shorter data is mostly hashes, or differs from home to home. */
const MIN_DEFLATED_BYTES = 192;

/** The source of a part or hash: it is empty, it is sent, or it is item `source - FIRST_HELD` of the held state. */
const EMPTY = 0;
const SENT = 1;
const FIRST_HELD = 2;
const MAX_HELD = 256 - FIRST_HELD;

export const PackedRequest = new ContainerType({
  /** The block whose state the requester has verified for the same account; zeros: none. */
  held: Bytes32,
  request: FollowRequest,
});

/** Encodes like `BlockFacts` when `receipts` holds their encoding. */
const OpaqueFacts = new ListCompositeType(
  new ContainerType({ ...BlockFacts.fields, receipts: new ByteListType(MAX_UNPACKED_BYTES) }),
  MAX_FOLLOWED,
);
const OpaqueAnswer = new ContainerType({ ...FollowAnswer.fields, facts: OpaqueFacts });

const PackedState = new ContainerType({
  ...StateFacts.fields,
  partSources: new ByteListType(StateFacts.fields.parts.limit),
  hashSources: new ByteListType(StateFacts.fields.hashes.limit),
});
export const PackedAnswer = new ContainerType({
  ...OpaqueAnswer.fields,
  state: new ListCompositeType(PackedState, 1),
});

/** All homes get the same receipts and mostly the same state parts, so each is compressed once. */
const receiptChunks = new WeakMap<ReceiptFacts, Uint8Array>();
const partChunks = createLru<string, Uint8Array>(64);

function packChunk(bytes: Uint8Array): Uint8Array {
  const deflated = bytes.length < MIN_DEFLATED_BYTES ? bytes : deflateRawSync(bytes);
  return deflated.length < bytes.length
    ? concatBytes(Uint8Array.of(DEFLATED), deflated)
    : concatBytes(Uint8Array.of(STORED), bytes);
}

function packReceipts(receipts: ReceiptFacts): Uint8Array {
  const chunk = receiptChunks.get(receipts) ?? packChunk(ReceiptFacts.serialize(receipts));
  receiptChunks.set(receipts, chunk);
  return chunk;
}

function packPart(part: Uint8Array): Uint8Array {
  if (part.length < MIN_DEFLATED_BYTES) return packChunk(part);

  const key = Buffer.from(part).toString('latin1');
  const chunk = partChunks.get(key) ?? packChunk(part);
  partChunks.set(key, chunk);
  return chunk;
}

function findSources(items: readonly Uint8Array[], held: readonly Uint8Array[] = []): Uint8Array {
  return Uint8Array.from(items, (item) => {
    if (item.length === 0) return EMPTY;
    const index = held.findIndex((other) => equalBytes(item, other));
    return index < 0 || index >= MAX_HELD ? SENT : FIRST_HELD + index;
  });
}

/** `held` is a state that the requester has; what it shares with the answer's state is not sent again. */
export function packAnswer(answer: FollowAnswer, held: StateFacts | null): Uint8Array {
  const facts = answer.facts.map(({ receipts, own }) => ({ receipts: packReceipts(receipts), own }));

  const state = answer.state.map(({ block, parts, hashes }) => {
    const partSources = findSources(parts, held?.parts);
    const hashSources = findSources(hashes, held?.hashes);
    return {
      block,
      parts: parts.filter((_, i) => partSources[i] === SENT).map(packPart),
      hashes: hashes.filter((_, i) => hashSources[i] === SENT),
      partSources,
      hashSources,
    };
  });

  return encode(PackedAnswer, { ...answer, facts, state });
}

/** Null if the chunk is malformed, or would inflate to more than `maxBytes`. */
function unpackChunk(chunk: Uint8Array, maxBytes: number): Uint8Array | null {
  if (chunk[0] === STORED) return chunk.subarray(1);
  if (chunk[0] !== DEFLATED || maxBytes < 1) return null;

  try {
    return inflateRawSync(chunk.subarray(1), { maxOutputLength: maxBytes });
  } catch {
    return null;
  }
}

/** The chunks of one answer share the limit, so inflating stops as soon as their sum passes it. */
function unpackChunks(chunks: readonly Uint8Array[]): Uint8Array[] | null {
  const items: Uint8Array[] = [];
  let leftBytes = MAX_UNPACKED_BYTES;
  for (const chunk of chunks) {
    const item = unpackChunk(chunk, leftBytes);
    if (item === null) return null;

    items.push(item);
    leftBytes -= item.length;
  }

  return items;
}

/** Null unless every source exists and every sent item is used. */
function resolveSources(
  sources: Uint8Array,
  sent: readonly Uint8Array[],
  held: readonly Uint8Array[] = [],
): Uint8Array[] | null {
  let next = 0;
  const items = Array.from(sources, (source) => {
    if (source === EMPTY) return new Uint8Array();
    return source === SENT ? sent[next++] : held[source - FIRST_HELD];
  });

  return next === sent.length && items.every((item) => item !== undefined) ? items : null;
}

/** Restores the bytes of a `follow` response, still unverified. Null if the answer is malformed or too large. */
export function unpackAnswer(bytes: Uint8Array, held: StateFacts | null): Uint8Array | null {
  const packed = decode(PackedAnswer, bytes);
  if (packed === null) return null;

  const [packedState] = packed.state;
  const items = unpackChunks([
    ...packed.facts.map(({ receipts }) => receipts),
    ...(packedState?.parts ?? []),
  ]);
  if (items === null) return null;
  const facts = packed.facts.map(({ own }, i) => ({ receipts: items[i]!, own }));

  const state: StateFacts[] = [];
  if (packedState !== undefined) {
    const { block, partSources, hashSources } = packedState;
    const parts = resolveSources(partSources, items.slice(facts.length), held?.parts);
    const hashes = resolveSources(hashSources, packedState.hashes, held?.hashes);
    if (parts === null || hashes === null || hashSources.includes(EMPTY)) return null;
    state.push({ block, parts, hashes });
  }

  // A held part can be named many times, so the size is checked before anything is copied.
  const answer = { ...packed, facts, state };
  return OpaqueAnswer.value_serializedSize(answer) > MAX_UNPACKED_BYTES
    ? null
    : OpaqueAnswer.serialize(answer);
}

/**
 * Sends an encoded `FollowRequest` as `follow-packed`, and returns what `follow` would have. A malformed answer gives
 * no bytes, for which the core penalises the peer.
 */
export async function followPacked(
  core: { heldState(account: number): StateFacts | null },
  bytes: Uint8Array,
  send: (packed: Uint8Array) => Promise<Uint8Array>,
): Promise<Uint8Array> {
  const request = FollowRequest.deserialize(bytes);
  // Only a verified state will do: with a false one, the answer of an honest peer would fail its proof.
  const held = core.heldState(request.account);

  const answer = await send(encode(PackedRequest, { held: held?.block ?? new Uint8Array(32), request }));
  return unpackAnswer(answer, held) ?? new Uint8Array();
}
