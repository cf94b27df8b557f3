/** Light node requests and full node responses: headers, and data proven against them. */
import { ByteListType, ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { Receipts } from './receipts.ts';
import { SharedContainerType } from './shared-container.ts';
import { Uint8, Uint32 } from './ssz-basic.ts';
import { Bytes32, SignedHeader, Transaction } from './types.ts';
import { MAX_BATCH, MAX_LOCATOR } from './wire.ts';

export const LIGHT_PROTOCOLS = ['follow', 'submit'] as const;
export type LightProtocol = (typeof LIGHT_PROTOCOLS)[number];

/** Maximum blocks per response. */
export const MAX_FOLLOWED = 64;
/** Maximum blocks whose transactions are cross-checked with a second peer. */
export const MAX_RECHECKED = 8;
/** Maximum number of a light node's own transactions per block. */
const MAX_OWN = 256;
const MAX_PARTS = 128;
/** The light nodes of one process share the headers and receipts of this many blocks. */
const SHARED_BLOCKS = 256;

const Bytes = new ByteListType(1_048_576);
const Hashes = new ListCompositeType(Bytes32, 4096);

export const FollowRequest = new ContainerType(
  {
    /** The account whose transactions and state are requested; 2^32 - 1: none yet. */
    account: Uint32,
    /** Same format as in a headers request. */
    locator: new ListCompositeType(Bytes32, MAX_LOCATOR),
    /** The tip that this peer last reported; zeros: none. The response waits a limited time for a new tip. */
    told: Bytes32,
    /** 1: requests the state after the peer's tip even if that tip is the locator's first entry. */
    wantsState: Uint8,
    /** Root of the requester's member list; members are sent only if they have changed. */
    membersRoot: Bytes32,
    /** Blocks to cross-check: another peer has already reported the account's transactions in them. */
    again: new ListCompositeType(Bytes32, MAX_RECHECKED),
  },
  { typeName: 'FollowRequest' },
);

const { trades, clearings, settlements, feederChecks, actions, emptyRanges } = Receipts.fields;

/** A block's receipts, with the predictions replaced by their roots. */
export const ReceiptFacts = new SharedContainerType(
  {
    trades,
    clearings,
    settlements,
    predictionsRoot: Bytes32,
    feederChecks,
    actions,
    emptyRanges,
    predictionInputsRoot: Bytes32,
  },
  { typeName: 'ReceiptFacts', kept: SHARED_BLOCKS },
);

/** A transaction with its index in the block and its Merkle branch to the transactions root. */
export const ProvenTransaction = new ContainerType(
  { index: Uint32, transaction: Transaction, branch: new ListCompositeType(Bytes32, 64) },
  { typeName: 'ProvenTransaction' },
);
const OwnTransactions = new ListCompositeType(ProvenTransaction, MAX_OWN);

/** A peer's report on a block that another peer has already reported. */
const Recheck = new ContainerType(
  {
    /** 0 if the block is not on the peer's chain. */
    isKnown: Uint8,
    own: OwnTransactions,
  },
  { typeName: 'Recheck' },
);

export const BlockFacts = new ContainerType(
  { receipts: ReceiptFacts, own: OwnTransactions },
  { typeName: 'BlockFacts' },
);

/** Parts of the state after a block (`state-parts.ts`) and their sibling hashes. */
export const StateFacts = new ContainerType(
  { block: Bytes32, parts: new ListCompositeType(Bytes, MAX_PARTS), hashes: Hashes },
  { typeName: 'StateFacts' },
);

const SharedHeader = new SharedContainerType(SignedHeader.fields, {
  typeName: 'SignedHeader',
  kept: SHARED_BLOCKS,
});

export const FollowAnswer = new ContainerType(
  {
    /** The tip of the peer, whether its header is in this answer or not. */
    tip: Bytes32,
    headers: new ListCompositeType(SharedHeader, MAX_FOLLOWED),
    /** One entry per header. */
    facts: new ListCompositeType(BlockFacts, MAX_FOLLOWED),
    /** State after the tip: one entry if the headers reach the tip, otherwise none. */
    state: new ListCompositeType(StateFacts, 1),
    /** One entry per cross-checked block. */
    again: new ListCompositeType(Recheck, MAX_RECHECKED),
  },
  { typeName: 'FollowAnswer' },
);

/** Rejection code and message per transaction, in UTF-8; an empty code means that it awaits inclusion. */
export const SubmitAnswer = new ListCompositeType(
  new ContainerType({ code: new ByteListType(64), message: new ByteListType(512) }, { typeName: 'Refusal' }),
  MAX_BATCH,
);

export type FollowRequest = ValueOf<typeof FollowRequest>;
export type FollowAnswer = ValueOf<typeof FollowAnswer>;
export type BlockFacts = ValueOf<typeof BlockFacts>;
export type ReceiptFacts = ValueOf<typeof ReceiptFacts>;
export type StateFacts = ValueOf<typeof StateFacts>;
export type ProvenTransaction = ValueOf<typeof ProvenTransaction>;
