/** The core's interface: events in, effects out. All I/O is left to the host. */

import type { Execution } from '../consensus/apply-block.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Violation } from '../market/violation.ts';
import type { LightProtocol } from '../protocol/follow-wire.ts';
import type { Receipts } from '../protocol/receipts.ts';
import type { Block, HeaderBody, Transaction } from '../protocol/types.ts';
import type { Protocol, Topic } from '../protocol/wire.ts';
import type { Caught } from './attempt.ts';
import type {
  BlockPosition,
  ClientRequest,
  ClientWrite,
  OutboxChanges,
  OutboxEntry,
} from './outbox/entry.ts';
import type { OwnBlock } from './own-conflicts.ts';
import type { OutgoingRequest } from './sync-requests.ts';
import type { Arrival, Judgement } from './verdicts.ts';

export interface Now {
  /** Wall clock, ms since 1970: for timestamps. */
  wallMs: number;
  /** Monotonic clock, ms: for time-outs. */
  monoMs: number;
}

export type CoreEvent =
  /** The time requested by a `wake` effect has arrived. Spurious wake-ups are harmless. */
  | { type: 'wake' }
  | { type: 'peerUp'; peer: string }
  | { type: 'peerDown'; peer: string }
  /** The peer's link has stopped answering pings, or answers again. */
  | { type: 'peerSilence'; peer: string; isSilent: boolean }
  | { type: 'gossip'; topic: Topic; messageId: string; from: string; bytes: Uint8Array }
  | { type: 'request'; requestId: number; from: string; protocol: Protocol; bytes: Uint8Array }
  /** The response to a `request` or `loadState` effect; null: no response. */
  | { type: 'answer'; requestId: number; bytes: Uint8Array | null }
  | { type: 'mined'; jobId: number; timestampMs: number; nonce: Uint8Array }
  | { type: 'persisted'; batch: number }
  /** Submits a transaction. `isRelayed` marks another node's, which a full node passes on without storing it. */
  | {
      type: 'submit';
      requestId: number;
      transaction: Transaction;
      isRelayed?: boolean;
      client?: ClientWrite | undefined;
    }
  /** Saves a client's request that made no new transaction; answered by `submitted`. */
  | { type: 'saveRequest'; requestId: number; request: ClientRequest }
  /** A light node stops waiting for its peers' verdict on a submission. */
  | { type: 'verdictOverdue'; requestId: number }
  /** Answers `saveOutbox`. */
  | { type: 'outboxSaved'; failure: Violation | null }
  /** Answers `loadBlock`; null: it is unreadable. */
  | { type: 'blockLoaded'; transactions: readonly Transaction[] | null }
  /** The transaction of a signed upgrade file, after every start of a miner; answered by `submitted`. */
  | { type: 'upgradeFile'; requestId: number; transaction: Transaction }
  /** The host found the record of a block of the main chain damaged. */
  | { type: 'damaged'; height: number }
  /** Turns mining on or off. With `once`, mining lasts until the next own block or the next `setMining` event. */
  | { type: 'setMining'; on: boolean | 'once' };

/** A block to be written, with its receipts. */
export interface StoredBlock {
  node: HeaderNode;
  block: Block;
  receipts: Receipts;
}

/** The main chain above `forkHeight`, which a deep fork replaces. */
export interface AbandonedBranch {
  forkHeight: number;
  tipHeight: number;
  tipId: Uint8Array;
  /** Id of the first abandoned block. */
  firstId: Uint8Array;
  /** Wall time of the switch. */
  atMs: number;
  /** The mempool, which the restart empties. */
  pending: Transaction[];
}

/** One atomic, synced batch. */
export interface PersistBatch {
  batch: number;
  blocks: StoredBlock[];
  /** Headers of blocks without a body here: the chain up to a state that came from peers. */
  headers?: HeaderNode[];
  snapshots: { height: number; id: Uint8Array; state: Uint8Array }[];
  /** Snapshots that no restart needs any more. */
  dropSnapshots: { height: number; id: Uint8Array }[];
  commit: {
    tipId: Uint8Array;
    tipHeight: number;
    finalHeight: number;
    finalId?: Uint8Array;
    snapshotHeight: number;
    /** Blocks and receipts up to this height can be pruned. If absent, all are kept. */
    baseHeight?: number;
  };
  /** Durable guard: the block that this node signed on a parent. */
  authored: OwnBlock | null;
  /** Parents of own blocks that no branch can reach any more; their guards can be deleted. */
  forgetAuthored: Uint8Array[];
  /** The witness's side branch, oldest first, once a restart could not execute it. No `block`: it is on disk. */
  witness?: { node: HeaderNode; block: Block | undefined }[];
  /** The commit names the tip of a deep fork. This is the last batch of its core. */
  abandoned?: AbandonedBranch;
}

/** A block that left the main chain. It carries its transactions, because its body may be pruned before a listener runs. */
export interface DisconnectedBlock {
  readonly node: HeaderNode;
  /** On a light node, only those that concern its member. */
  readonly transactions: readonly Transaction[];
}

/** Notifications for the rest of the node. */
export type Notice =
  | {
      type: 'tip';
      /** New blocks of the main chain, oldest first. */
      connected: { node: HeaderNode; block: Block; execution: Execution }[];
      /** Blocks that left the main chain, newest first; a reorganisation when not empty. */
      disconnected: DisconnectedBlock[];
      finalHeight: number;
    }
  /** A client's write has another status. `orphaned`: the block that held it, if this change finds that block replaced. */
  | { type: 'write'; entry: Readonly<OutboxEntry>; orphaned: BlockPosition | null }
  /** A transaction was dropped. `receivedMs` is the wall time at which an expired one entered the mempool. */
  | { type: 'dropped'; transaction: Transaction; violation: Violation; receivedMs?: number }
  /** A block with valid proof of work and signature whose execution breaks a rule. */
  | { type: 'invalid'; node: HeaderNode; block: Block; violation: Violation }
  /** The node now starts from a block whose state came from peers; it has no bodies up to that block. */
  | { type: 'adopted'; node: HeaderNode }
  /** The headers of a peer's deep fork are better than the main chain; its blocks are now downloaded. */
  | { type: 'deepFork'; peer: string; forkHeight: number }
  /** The node has become stranded, on a branch that its peers left after `forkHeight`. Null: it no longer is. */
  | { type: 'stranded'; forkHeight: number | null }
  | { type: 'safeMode'; reason: string };

export type Effect =
  | ({ type: 'request' } & OutgoingRequest)
  /** A request that only full nodes serve; the response is delivered as for `request`. */
  | ({ type: 'askFull'; protocol: LightProtocol } & Omit<OutgoingRequest, 'protocol'>)
  | { type: 'respond'; requestId: number; bytes: Uint8Array | null }
  /** Respond with blocks: those in memory are included, the others are read from disk by height and id. */
  | {
      type: 'respondBlocks';
      requestId: number;
      blocks: ({ block: Block } | { height: number; id: Uint8Array })[];
    }
  /** Respond with part of the state after a block, if it is on disk. */
  | { type: 'respondSnapshot'; requestId: number; height: number; id: Uint8Array; offset: number }
  /** Load the serialised state after a main-chain block, executing stored blocks as needed. */
  | { type: 'loadState'; requestId: number; height: number }
  /** The stored main chain differs from this core's: restart the node. */
  | { type: 'restart' }
  | { type: 'publish'; topic: Topic; bytes: Uint8Array }
  | ({ type: 'verdict'; topic: Topic; messageId: string; from: string } & Judgement)
  /** A block or transaction has arrived from a peer. Reported only after `Core.reportArrivals`. */
  | { type: 'received'; arrival: Arrival }
  | Caught
  /** A peer is banned at 100 points. */
  | { type: 'penalise'; peer: string; points: number; code: Violation['code']; reason: string }
  | { type: 'persist'; batch: PersistBatch }
  /** Outbox entries keep changing, so encode them at once. */
  | ({ type: 'saveOutbox' } & OutboxChanges)
  /** Read the transactions of a stored main-chain block, for the outbox. */
  | { type: 'loadBlock'; height: number; id: Uint8Array }
  /** The body of a block whose record is damaged, to be rewritten. */
  | { type: 'repaired'; node: HeaderNode; block: Block }
  /** Search a nonce for this header; the timestamp may be refreshed, never below `earliestMs`. */
  | { type: 'mine'; jobId: number; body: HeaderBody; earliestMs: number }
  | { type: 'stopMining' }
  /** Wake the core at this monotonic time; replaces any earlier request. */
  | { type: 'wake'; atMonoMs: number }
  | { type: 'submitted'; requestId: number; idHex: string; violation: Violation | null }
  | { type: 'notify'; notice: Notice };
