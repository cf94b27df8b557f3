/** State shared by the parts of the light core while an event is handled. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import type { Execution } from '../../consensus/apply-block.ts';
import { type HeaderNode, marketClockMs } from '../../consensus/header-chain.ts';
import type { Violation } from '../../market/violation.ts';
import type { BlockFacts, StateFacts } from '../../protocol/follow-wire.ts';
import type { KnownMembers } from '../../protocol/state-parts.ts';
import type { Block, Transaction } from '../../protocol/types.ts';
import type { Chain } from '../chain.ts';
import type { AbandonedBranch, Effect } from '../events.ts';
import type { Machine } from '../machine.ts';
import type { Claimant } from '../sync-status.ts';

/** The known data of a block. `execution.state` is a placeholder until `hasState`. */
export interface LightBlock {
  readonly node: HeaderNode;
  /**
   * The proven receipts and own transactions; null for the block that a restart begins from, whose facts are on disk.
   */
  readonly facts: BlockFacts | null;
  /** The header with this node's own transactions. */
  readonly block: Block;
  readonly execution: Execution;
  hasState: boolean;
  /** The reporting peer and the account queried; null once a second peer has confirmed the report. */
  reportedBy: { readonly peer: string; readonly account: number } | null;
}

export interface RestoredBlock {
  readonly height: number;
  readonly idHex: string;
  readonly transactions: Transaction[];
}

/** A full node that serves this light node. */
export interface FullPeer extends Claimant {
  /** The tip of its last answer that was applied in full. */
  told: Uint8Array;
  /** The last header that it sent. */
  reached: HeaderNode | null;
  /** Monotonic time until which it is not queried, after a failure or a response without new data. */
  restUntilMs: number;
  /** Failed `follow` requests in a row. */
  failures: number;
  /** Monotonic time until which other peers are preferred. */
  avoidUntilMs: number;
  /** Its last `follow` or status request got no answer. */
  isSilent: boolean;
  /** Monotonic time of its next status request. */
  probeAtMs: number;
}

export type PendingRequest =
  | {
      kind: 'follow';
      peer: string;
      account: number;
      again: HeaderNode[];
      /** The members whose root the request named. */
      members: KnownMembers;
      /** Monotonic time from which another peer is asked as well. */
      overdueMs: number;
    }
  | { kind: 'status'; peer: string }
  | { kind: 'headers'; peer: string; parent: HeaderNode };

export interface LightMachine
  extends Pick<Machine, 'mempool' | 'deepForks' | 'stranding' | 'stats' | 'now' | 'reportsArrivals'> {
  readonly chain: Chain;
  /** Branches that this node has just left by rewinding. */
  readonly abandoned: readonly AbandonedBranch[];
  /** Monotonic time until which each of them is refused; set when a peer first offers it. */
  readonly avoidedUntilMs: Map<AbandonedBranch, number>;
  readonly rng: Rng;
  /** The account key, and during a rotation also the next one. */
  readonly accountKeys: readonly Uint8Array[];
  readonly peers: Map<string, FullPeer>;
  readonly blocks: Map<string, LightBlock>;
  /** The member's transactions in the stored blocks that the node started from. */
  readonly restored: readonly RestoredBlock[];
  readonly asked: Map<number, PendingRequest>;
  /** Blocks for which a second peer proved transactions that the first omitted. */
  readonly corrected: LightBlock[];
  members: KnownMembers;
  /** The state that was verified last, and the account that it was requested for. */
  held: { account: number; facts: StateFacts } | null;
  /** This node's index among the known members; null: none yet. */
  account: number | null;
  /** The peer that was asked last. */
  lastPeer: string;
  /** How long a `follow` answer may take before another peer is asked as well. */
  patienceMs: number;
  /**
   * Monotonic time since which a better chain is known and `follow` has brought nothing; null while there is progress.
   */
  stalledSinceMs: number | null;
  effects: Effect[];
  nextRequestId: number;
  nextBatch: number;
  /** `nextBatch` when old blocks were last dropped. */
  trimmedAtBatch: number;
  /** The batch that rewinds the chain to a deep fork. Once set, the tip stays. */
  switchBatch: number | null;
}

/** The number of the member that has one of the keys; null if there is none. */
export function findAccount({ members }: KnownMembers, keys: readonly Uint8Array[]): number | null {
  const index = members.findIndex(({ key }) => keys.some((own) => equalBytes(own, key)));
  return index < 0 ? null : index;
}

export function emit(machine: LightMachine, effect: Effect): void {
  machine.effects.push(effect);
}

export function penalise(machine: LightMachine, peer: string, points: number, broken: Violation): void {
  emit(machine, {
    type: 'penalise',
    peer,
    points,
    code: broken.code,
    reason: `${broken.code}: ${broken.message}`,
  });
}

export function clockMs({ chain }: LightMachine): number {
  return marketClockMs(chain.tip());
}

/** Sends a request and records it, so that its response can be matched. */
export function sendRequest(
  machine: LightMachine,
  asked: Extract<PendingRequest, { kind: 'follow' }>,
  request: { bytes: Uint8Array; timeoutMs: number },
): void {
  const requestId = machine.nextRequestId++;
  machine.asked.set(requestId, asked);
  emit(machine, { type: 'askFull', requestId, peer: asked.peer, protocol: asked.kind, ...request });
}
