/** Peer-to-peer messages for streams and gossip, each with a hard size limit. */
import { ByteListType, ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { Uint16, Uint32, Uint256 } from './ssz-basic.ts';
import { Block, Bytes32, SignedHeader, Transaction } from './types.ts';

/** Maximum headers per response. */
export const MAX_HEADERS = 512;
/** Maximum blocks per request; a response may hold only a prefix of them. */
export const MAX_BLOCKS = 64;
export const MAX_LOCATOR = 64;
/** Transactions in one gossip message. */
export const MAX_BATCH = 256;
/** Maximum state bytes per response. */
export const SNAPSHOT_PART_BYTES = 16_384;
/** Maximum bytes of block bodies per response. */
export const MAX_ANSWER_BYTES = 1_048_576;

export const Status = new ContainerType(
  {
    genesisId: Bytes32,
    tipId: Bytes32,
    tipHeight: Uint32,
    finalHeight: Uint32,
    justifiedHeight: Uint32,
    /** The sender cannot serve blocks up to this height; 0: it has them all. */
    baseHeight: Uint32,
    work: Uint256,
  },
  { typeName: 'Status' },
);
/** Ids of the requester's branch, newest first, with growing gaps; the response starts after the first known id. */
export const HeadersRequest = new ContainerType(
  { locator: new ListCompositeType(Bytes32, MAX_LOCATOR), limit: Uint16 },
  { typeName: 'HeadersRequest' },
);
/** A `limit` that also requests the witness's side branch. */
export const LIMIT_WITH_WITNESS = MAX_HEADERS + 1;
/** A `limit` that requests the branch of the witness instead of the main chain. */
export const LIMIT_ALONG_WITNESS = MAX_HEADERS + 2;
export const HeadersAnswer = new ListCompositeType(SignedHeader, MAX_HEADERS);
export const BlocksRequest = new ListCompositeType(Bytes32, MAX_BLOCKS);
export const BlocksAnswer = new ListCompositeType(Block, MAX_BLOCKS);
/** Requests a part of the state after a block, starting at a byte offset. */
export const SnapshotRequest = new ContainerType(
  { blockId: Bytes32, offset: Uint32 },
  { typeName: 'SnapshotRequest' },
);
/** `size` is that of the whole state, or 0 if the sender does not have it. Only the last part may be short. */
export const SnapshotAnswer = new ContainerType(
  { size: Uint32, part: new ByteListType(SNAPSHOT_PART_BYTES) },
  { typeName: 'SnapshotAnswer' },
);
export const TransactionBatch = new ListCompositeType(Transaction, MAX_BATCH);

export type Status = ValueOf<typeof Status>;
export type HeadersRequest = ValueOf<typeof HeadersRequest>;
export type SnapshotRequest = ValueOf<typeof SnapshotRequest>;
export type SnapshotAnswer = ValueOf<typeof SnapshotAnswer>;

export const TOPICS = ['tx', 'block'] as const;
export type Topic = (typeof TOPICS)[number];
export const PROTOCOLS = ['status', 'headers', 'blocks', 'snapshot'] as const;
export type Protocol = (typeof PROTOCOLS)[number];
