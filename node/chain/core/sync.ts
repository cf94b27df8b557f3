/**
 * Headers-first synchronisation: how a full node catches up, among peers that may be slow, pruned or lying.
 *
 * A peer's status is only a *claim* of a tip and its work. The node asks a peer that claims more for headers, which are
 * cheap to check, and then asks for the bodies of the best valid header chain. `sync-requests.ts` plans those requests.
 * This file records what each answer shows about its peer, and `sync-status.ts` derives the node's status from that.
 *
 * - `isNew`: the peer has connected, and its first status request is still open.
 * - `isDoubted`: it claims a much better chain, but a request for that chain failed or did not show it. Its claim then
 *   no longer makes this node count as behind. Only valid headers or blocks of such a chain lift the doubt; a new claim
 *   does not, so a liar gains nothing by repeating itself.
 * - `isDeferred`: its next header is valid but dated ahead of this node's clock. That is no failure of the peer.
 * - `isForked`: its last headers began below the block that was asked for, so it is on another branch.
 *
 * After a failed or useless answer, the peer's `status` is cleared while its `claim` stays. The peer is then not chosen
 * for that status until it has reported again.
 *
 * A claim never moves the tip: only executed blocks do. A peer has at most one open request of each protocol. The
 * messages are in docs/protocol.md, section 15.2, and the reasons in docs/adr/0056-sync-status.md.
 */

import { equalBytes } from '../../platform/util/bytes.ts';
import type { Rng } from '../../platform/util/rng.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Status } from '../protocol/wire.ts';
import type { Chain } from './chain.ts';
import { type CoreLimits, DEFAULT_LIMITS } from './limits.ts';
import { createRefusals, REFUSED } from './refusals.ts';
import { createRequestSizes } from './request-sizes.ts';
import { createSlowRequests } from './slow-requests.ts';
import { type Answer, parseAnswer } from './sync-messages.ts';
import {
  NEVER_MS,
  nextStatusMs,
  type OutgoingRequest,
  type PeerState,
  planRequests,
  REQUEST_TIMEOUT_MS,
  type SyncState,
  type SyncTargets,
} from './sync-requests.ts';
import {
  type Claimant,
  claimsFarAbove,
  deriveSyncStatus,
  hasPrunedBlock,
  hasShownFarAbove,
  isFarAbove,
  NEW_CLAIMANT,
  recordSilence,
  type SyncFacts,
  type SyncStatus,
} from './sync-status.ts';

export interface Sync {
  peerUp(peer: string): void;
  peerDown(peer: string): void;
  setSilent(peer: string, isSilent: boolean): void;
  findPeer(peer: string): Readonly<Claimant> | undefined;
  listPeers(): Iterable<Readonly<Claimant>>;
  /** Whether the peer has pruned the next block that this node needs. */
  hasPruned(peer: string): boolean;
  status(
    facts: Pick<SyncFacts, 'wallMs' | 'isSwitching' | 'stranding'> & { needsBlocks: boolean },
  ): SyncStatus;
  pendingRequests(): number;
  /** The most work and highest justified height reported by peers; null: no status yet. */
  bestPeerStatus(): { work: bigint; justifiedHeight: number } | null;
  /** Whether most peers with a known status report no more work than the best local header has. */
  hasMostHeaders(): boolean;
  /** The requests to send now; call after every event that may change them. */
  planRequests(monoMs: number, targets: SyncTargets): readonly OutgoingRequest[];
  /** Records the status that a peer sends with its status request. */
  onStatus(peer: string, status: Status, monoMs: number): void;
  /** Skips a peer whose response had nothing new, until it reports its status again. */
  clearStatus(peer: string): void;
  /** Counts an invalid response against the peer, and discards its status. */
  recordFailure(peer: string): void;
  /** Records the last header of the peer's response that is in the tree, and how many were new. */
  recordHeaders(peer: string, node: HeaderNode, added: number): void;
  /** Records that the peer sent a valid header that waits for this node's clock. */
  markDeferred(peer: string): void;
  /** Records that the peer announced a block with transactions that are unknown here. */
  recordAnnouncement(peer: string, node: HeaderNode): void;
  /** Schedules a header request to a peer that announced a block with an unknown parent. */
  askHeaders(peer: string): void;
  onAnswer(requestId: number, bytes: Uint8Array | null, monoMs: number): Answer;
  /** When `planRequests` should be called again without an event. */
  nextWakeMs(): number;
}

const listPeerStatuses = ({ peers }: SyncState): Status[] =>
  [...peers.values()].flatMap(({ status }) => (status === null ? [] : [status]));

function findBestStatus(statuses: readonly Status[]): ReturnType<Sync['bestPeerStatus']> {
  if (statuses.length === 0) return null;
  return {
    work: statuses.reduce((most, { work }) => (work > most ? work : most), 0n),
    justifiedHeight: Math.max(...statuses.map(({ justifiedHeight }) => justifiedHeight)),
  };
}

function updatePeerStatus(sync: SyncState, peer: PeerState, status: Status): void {
  peer.missedStatuses = 0;
  if (peer.status === status) return;

  Object.assign(peer, { status, claim: status, reportedTip: status.tipId, isNew: false });
  peer.isDeferred &&= status.work > sync.chain.tip().work;
  sync.comparedVersion = null;
}

function clearPeerStatus({ peers }: SyncState, name: string): void {
  const peer = peers.get(name);
  if (peer !== undefined) Object.assign(peer, { status: null, announced: null });
}

function recordFailure(sync: SyncState, name: string): void {
  if (sync.peers.has(name)) sync.peers.get(name)!.failures++;
  clearPeerStatus(sync, name);
}

/** Notes what an answer shows about the line, and about its peer's claim. */
function judgeAnswer(sync: SyncState, peer: PeerState, answer: Answer): void {
  const { chain } = sync;
  const protocol = 'protocol' in answer ? answer.protocol : answer.kind;
  if (answer.kind !== 'failed') peer.missedStatuses = 0;
  else if (protocol === 'status') peer.missedStatuses++;

  if (protocol === 'status') {
    peer.isNew = false;
    peer.refusesStatus =
      answer.kind === 'failed' && sync.monoMs - peer.statusAskedMs < REQUEST_TIMEOUT_MS / 2;
    return;
  }

  if (protocol === 'headers') peer.isDeferred = false;
  if (answer.kind === 'headers' && answer.headers.length > 0) {
    peer.isForked = answer.headers[0]!.header.body.parent.toHex() !== answer.asked[0];
  }
  if (answer.kind === 'failed' && protocol === 'blocks') sync.sizes.lowerBlockCount();

  const hasBlocks = answer.kind === 'blocks' && answer.blocks.length > 0;
  if (hasBlocks || answer.kind === 'snapshot') sync.stalledSinceMs = null;
  else if (answer.kind !== 'headers') sync.stalledSinceMs ??= sync.monoMs;

  // Valid headers lift the doubt again, in `recordHeaders`.
  if (hasBlocks) peer.isDoubted &&= !isFarAbove(chain.bestHeader(), chain.tip());
  else if (protocol !== 'snapshot') peer.isDoubted ||= claimsFarAbove(peer, chain.tip());
}

/** Ends a pending request, parses its response and updates the peer's record. Null bytes: the request failed. */
function takeAnswer(sync: SyncState, requestId: number, bytes: Uint8Array | null, monoMs: number): Answer {
  const request = sync.pending.get(requestId);
  if (request === undefined) return { kind: 'unknown' };

  sync.pending.delete(requestId);
  const peer = sync.peers.get(request.peer);
  peer?.pending.delete(request.protocol);
  sync.statusDueMs = null;
  if (request.protocol === 'headers') sync.comparedVersion = null;

  const answer = parseAnswer(request, bytes);
  if (bytes === null) sync.slow.forget(requestId);
  else sync.slow.recordAnswered(requestId, monoMs);

  sync.monoMs = monoMs;
  if (peer !== undefined) judgeAnswer(sync, peer, answer);
  if (bytes !== null && request.protocol !== 'status') {
    const blocks = answer.kind === 'blocks' ? answer.blocks.length : 0;
    sync.sizes.recordAnswer(request.flight, { bytes: bytes.length, blocks }, monoMs);
  }

  if (answer.kind === 'failed') sync.refusals.note(request, 1);
  const isEmpty = answer.kind === 'blocks' && answer.blocks.length === 0;
  if (isEmpty) sync.refusals.note(request, REFUSED);
  if (isEmpty || answer.kind === 'failed' || answer.kind === 'malformed') recordFailure(sync, request.peer);
  else if (answer.kind === 'blocks' && peer !== undefined) peer.failures = 0;

  if (answer.kind === 'status' && peer !== undefined) updatePeerStatus(sync, peer, answer.status);
  return answer;
}

function removePeer(sync: SyncState, peer: string): void {
  sync.peers.delete(peer);
  sync.statusDueMs = null;
  sync.comparedVersion = null;
  sync.wantHeaders.delete(peer);

  for (const [requestId, request] of sync.pending) {
    if (request.peer !== peer) continue;
    sync.pending.delete(requestId);
    sync.slow.forget(requestId);
  }
}

function createPeerState(peer: string): PeerState {
  return {
    ...NEW_CLAIMANT,
    peer,
    status: null,
    statusAskedMs: NEVER_MS,
    pending: new Set(),
    failures: 0,
    askedHeaders: { requestId: 0, count: 0 },
    addedHeaders: 0,
    isForked: false,
    announced: null,
  };
}

function addPeer(sync: SyncState, peer: string): void {
  // Reset the stall timer if other peers have pruned the needed blocks: this one may have them.
  const { height } = sync.chain.tip();
  const wasPruned = [...sync.peers.values()].some(({ claim }) => claim !== null && claim.baseHeight > height);
  if (wasPruned) sync.stalledSinceMs = null;

  sync.peers.set(peer, createPeerState(peer));
  sync.statusDueMs = null;
}

function recordHeaders(sync: SyncState, peer: PeerState, last: HeaderNode, added: number): void {
  Object.assign(peer, { shown: last, addedHeaders: added });
  if (hasShownFarAbove(peer, sync.chain.tip())) peer.isDoubted = false;

  // Before a snapshot, headers are the only progress.
  if (added === peer.askedHeaders.count && added > 0) sync.stalledSinceMs = null;
}

function findNeededHeight(chain: Chain): number {
  return chain.missingBodies(1)[0]?.height ?? chain.tip().height + 1;
}

function readStatus(sync: SyncState, { needsBlocks, ...facts }: Parameters<Sync['status']>[0]): SyncStatus {
  const { chain, peers, monoMs, stalledSinceMs } = sync;
  return deriveSyncStatus({
    ...facts,
    chain,
    peers: [...peers.values()],
    neededHeight: needsBlocks ? findNeededHeight(chain) : null,
    stalledMs: monoMs - (stalledSinceMs ?? monoMs),
  });
}

export function createSync(chain: Chain, rng: Rng, limits: CoreLimits = DEFAULT_LIMITS): Sync {
  const sync: SyncState = {
    chain,
    limits,
    rng,
    peers: new Map(),
    pending: new Map(),
    wantHeaders: new Set(),
    refusals: createRefusals(chain),
    slow: createSlowRequests(),
    sizes: createRequestSizes(),
    nextRequestId: 1,
    monoMs: 0,
    stalledSinceMs: null,
    askedMs: NEVER_MS,
    statusDueMs: null,
    progress: { tip: chain.tip(), atMs: NEVER_MS },
    comparedVersion: null,
  };
  const { peers, pending, wantHeaders } = sync;

  return {
    peerUp: (peer) => addPeer(sync, peer),
    peerDown: (peer) => removePeer(sync, peer),
    setSilent: (peer, isSilent) => recordSilence(peers.get(peer), isSilent),
    findPeer: (peer) => peers.get(peer),
    listPeers: () => peers.values(),
    hasPruned: (peer) => hasPrunedBlock(peers.get(peer) ?? NEW_CLAIMANT, findNeededHeight(chain)),
    status: (facts) => readStatus(sync, facts),
    pendingRequests: () => pending.size,
    bestPeerStatus: () => findBestStatus(listPeerStatuses(sync)),
    clearStatus: (peer) => clearPeerStatus(sync, peer),
    recordFailure: (peer) => recordFailure(sync, peer),
    recordHeaders(peer, node, added) {
      const known = peers.get(peer);
      if (known !== undefined) recordHeaders(sync, known, node, added);
    },
    markDeferred(peer) {
      const known = peers.get(peer);
      if (known !== undefined) known.isDeferred = true;
    },
    recordAnnouncement(peer, node) {
      const known = peers.get(peer);
      if (known !== undefined) known.announced = node;
    },
    askHeaders(peer) {
      if (!peers.has(peer)) return;
      wantHeaders.add(peer);
      sync.comparedVersion = null;
    },
    hasMostHeaders() {
      const statuses = listPeerStatuses(sync);
      const { work } = chain.bestHeader();
      return 2 * statuses.filter((status) => status.work <= work).length > statuses.length;
    },
    planRequests: (monoMs, targets) => planRequests(sync, monoMs, targets),
    onAnswer: (requestId, bytes, monoMs) => takeAnswer(sync, requestId, bytes, monoMs),
    onStatus(peer, status, monoMs) {
      const known = peers.get(peer);
      if (known === undefined || !equalBytes(status.genesisId, chain.genesis.id)) return;
      updatePeerStatus(sync, known, status);

      // A status request carries the sender's status, so the sender need not be queried too.
      if (known.pending.has('status')) return;
      known.statusAskedMs = monoMs;
      sync.statusDueMs = null;
    },
    nextWakeMs: () => Math.min(nextStatusMs(sync), sync.slow.nextMs()),
  };
}
