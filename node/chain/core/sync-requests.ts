/** Decides which statuses, headers, bodies and snapshots to request from which peer. */

import type { Rng } from '../../platform/util/rng.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { encode } from '../protocol/codec.ts';
import {
  BlocksRequest,
  HeadersRequest,
  LIMIT_WITH_WITNESS,
  MAX_BLOCKS,
  MAX_HEADERS,
  type Protocol,
  type Status,
} from '../protocol/wire.ts';
import type { Chain } from './chain.ts';
import type { CoreLimits } from './limits.ts';
import { buildLocator, chooseRequestStart } from './locator.ts';
import type { Refusals } from './refusals.ts';
import { type Flight, HEADER_BYTES, type RequestSizes } from './request-sizes.ts';
import type { SlowRequests } from './slow-requests.ts';
import type { SnapshotRequestPlan } from './snapshot-transfer.ts';
import { encodeOwnStatus, type Pending } from './sync-messages.ts';
import { type Claimant, hasShownFarAbove, isFarAbove } from './sync-status.ts';

/** The time limit of a request. The host extends it while the answer arrives fast enough. */
export const REQUEST_TIMEOUT_MS = 5000;

export interface PeerState extends Claimant {
  /** Its `claim`, unless it has failed or had nothing new since. */
  status: Status | null;
  statusAskedMs: number;
  /** One request of each protocol at a time. */
  pending: Set<Protocol>;
  /** Failed requests since the last useful response; peers with fewer are preferred. */
  failures: number;
  /** The id and the size of the last request for its headers. */
  askedHeaders: { requestId: number; count: number };
  /** New headers in the response that ended with `shown`. */
  addedHeaders: number;
  /** Its last headers began below the start of the request, so a short answer may end before its fork. */
  isForked: boolean;
  /** The last block that it announced with transactions unknown here; it has the body. */
  announced: HeaderNode | null;
}

export interface OutgoingRequest {
  requestId: number;
  peer: string;
  protocol: Protocol;
  bytes: Uint8Array;
  timeoutMs: number;
}

export interface SyncTargets {
  /** Blocks of the main chain that are damaged on disk. */
  damaged: ReadonlyMap<string, HeaderNode>;
  /** Whether to request block bodies; false while they are deferred for a snapshot download. */
  bodies: boolean;
  snapshot: SnapshotRequestPlan | null;
}

export interface SyncState {
  readonly sizes: RequestSizes;
  readonly refusals: Refusals;
  readonly slow: SlowRequests;
  readonly chain: Chain;
  readonly limits: CoreLimits;
  readonly rng: Rng;
  readonly peers: Map<string, PeerState>;
  readonly pending: Map<number, Pending & { flight: Flight; expectedBytes: number }>;
  readonly wantHeaders: Set<string>;
  nextRequestId: number;
  /** Time of the latest event. */
  monoMs: number;
  /** Since when a better chain is known and requests fail, or none can be made; null: there is progress. */
  stalledSinceMs: number | null;
  /** Time of the last status requests. */
  askedMs: number;
  /** When the next status request is due; null: must be recomputed. */
  statusDueMs: number | null;
  /** The tip, and since when it has been the tip. */
  progress: { tip: HeaderNode; atMs: number };
  /** Chain version that the peers' statuses were last compared with; null: compare again. */
  comparedVersion: number | null;
}

const NONE: readonly never[] = [];

function trackRequest(
  sync: SyncState,
  peer: PeerState,
  protocol: Protocol,
  { bytes, ids, expectedBytes = 0 }: { bytes: Uint8Array; ids: string[]; expectedBytes?: number },
): OutgoingRequest {
  const requestId = sync.nextRequestId++;
  peer.pending.add(protocol);
  sync.statusDueMs = null;
  const flight = sync.sizes.startFlight(sync.monoMs);
  sync.pending.set(requestId, { peer: peer.peer, protocol, ids, flight, expectedBytes });
  return { requestId, peer: peer.peer, protocol, bytes, timeoutMs: REQUEST_TIMEOUT_MS };
}

/** The interval between status rounds. It is at least one block spacing, since a status is unlikely to change sooner. */
function statusIntervalMs({ chain, limits }: SyncState): number {
  return Math.max(limits.statusMs, chain.rules.genesis.params.spacingMs);
}

/** Marks a peer that has not been queried since it connected. */
export const NEVER_MS = Number.MIN_SAFE_INTEGER;
/** Established peers queried per round. A few are representative, and each request carries the sender's status. */
const STATUS_FANOUT = 3;

/** Queries new peers immediately, then those with the oldest status, and one that has given no usable status. */
function requestStatuses(sync: SyncState, monoMs: number): readonly OutgoingRequest[] {
  if (monoMs < nextStatusMs(sync)) return NONE;

  const soonMs = statusIntervalMs(sync) / 2;
  // When one request is due, batch it with those that are due soon.
  const due = [...sync.peers.values()]
    .filter((peer) => !peer.pending.has('status') && monoMs >= peer.statusAskedMs + soonMs)
    .sort((a, b) => a.statusAskedMs - b.statusAskedMs);
  const fresh = due.filter(({ statusAskedMs }) => statusAskedMs === NEVER_MS).length;
  sync.askedMs = monoMs;

  const asked = due.splice(0, Math.max(STATUS_FANOUT, fresh));
  const failed = due.find(({ status }) => status === null);
  if (failed !== undefined) asked.push(failed);

  return asked.map((peer) => {
    peer.statusAskedMs = monoMs;
    return trackRequest(sync, peer, 'status', { bytes: encodeOwnStatus(sync.chain), ids: [] });
  });
}

/** Status rounds that are left out while blocks arrive. */
const SKIPPED_ROUNDS = 3;

/**
 * Returns when the next status round is due. It is postponed while the tip advances and neither a block nor a peer's
 * status is missing.
 */
export function nextStatusMs(sync: SyncState): number {
  const dueMs = nextRoundMs(sync);
  const intervalMs = statusIntervalMs(sync);
  const stalledMs = sync.progress.atMs + 2 * intervalMs;
  if (stalledMs <= dueMs || sync.chain.bestHeader() !== sync.chain.tip()) return dueMs;

  for (const { status } of sync.peers.values()) if (status === null) return dueMs;
  return Math.min(stalledMs, dueMs + SKIPPED_ROUNDS * intervalMs);
}

function nextRoundMs(sync: SyncState): number {
  if (sync.statusDueMs !== null) return sync.statusDueMs;

  let oldestMs = Number.POSITIVE_INFINITY;
  for (const peer of sync.peers.values()) {
    if (!peer.pending.has('status')) oldestMs = Math.min(oldestMs, peer.statusAskedMs);
  }

  const isInTurn = oldestMs !== NEVER_MS && sync.peers.size > STATUS_FANOUT;
  sync.statusDueMs = (isInTurn ? Math.max(oldestMs, sync.askedMs) : oldestMs) + statusIntervalMs(sync);
  return sync.statusDueMs;
}

/** Concurrent header requests for a longer chain; most peers would send the same headers. */
const HEADER_REQUESTS = 3;

/** Whether the headers are so far ahead of the tip that the bodies must catch up first. */
function hasEnoughHeaders({ chain, limits }: SyncState): boolean {
  return chain.bestHeader().height - chain.tip().height >= limits.headersAhead;
}

/**
 * Whether the node is more than two block responses behind a peer's claimed tip. Only then is a slow request repeated
 * early.
 */
function isBulkSync({ chain, peers }: SyncState): boolean {
  const height = chain.tip().height + 2 * MAX_BLOCKS;
  for (const { status } of peers.values()) if (status !== null && status.tipHeight > height) return true;
  return false;
}

/**
 * Marks the requests that have become slow. Each stays open until its timeout, but no longer occupies a slot, and its
 * peer is asked last.
 */
function markSlow(sync: SyncState, monoMs: number): void {
  for (const requestId of sync.slow.take(monoMs)) {
    const request = sync.pending.get(requestId)!;
    request.isSlow = true;
    sync.peers.get(request.peer)!.failures++;
    sync.comparedVersion = null;
  }
}

/** The open requests of a protocol that are not slow. */
const listAwaited = ({ pending }: SyncState, protocol: Protocol): Pending[] =>
  [...pending.values()].filter((request) => request.protocol === protocol && !request.isSlow);

function requestHeaders(sync: SyncState): readonly OutgoingRequest[] {
  const { chain } = sync;
  const version = chain.version();
  if (sync.comparedVersion === version) return NONE;
  sync.comparedVersion = version;

  const best = chain.bestHeader();
  const justified = chain.justifiedHeight(chain.headerWitness());
  const isAhead = ({ status }: PeerState): boolean => {
    if (status === null || (status.work <= best.work && status.justifiedHeight <= justified)) return false;
    const tip = chain.node(status.tipId.toHex());
    // Even if its tip is known, the peer may have a witness that this node lacks.
    return tip === undefined || status.justifiedHeight > Math.max(justified, chain.justifiedHeight(tip));
  };

  let isBehind = sync.wantHeaders.size > 0;
  for (const peer of sync.peers.values()) isBehind ||= isAhead(peer);
  if (!isBehind) return NONE;

  const peers = [...sync.peers.values()].sort((a, b) => a.failures - b.failures);
  const lacksMany = (peer: PeerState): boolean => countLacking(sync, peer) > sync.sizes.headerCount();
  if (sync.sizes.isNarrow() && peers.some((peer) => !peer.isDoubted && lacksMany(peer))) {
    return requestHeadersInTurn(sync, peers, isAhead);
  }

  const out: OutgoingRequest[] = [];
  // In a bulk sync one peer that delivers is enough: the others would send the same headers.
  const source = isBulkSync(sync)
    ? peers.find((peer) => isDelivering(sync, peer) && isAhead(peer))
    : undefined;
  let open = listAwaited(sync, 'headers').length;

  for (const peer of peers) {
    if (peer.pending.has('headers')) continue;
    const isWanted = sync.wantHeaders.delete(peer.peer);
    const hasTurn = source === undefined ? open < HEADER_REQUESTS : peer === source;
    if (!isWanted && !(isAhead(peer) && hasTurn)) continue;

    open++;
    out.push(requestHeadersFrom(sync, peer));
  }
  return out;
}

/**
 * Requests headers from one peer at a time, because a slow link has no room for duplicates. The peers take turns, in
 * case the slow link is a peer's.
 */
function requestHeadersInTurn(
  sync: SyncState,
  peers: readonly PeerState[],
  isAhead: (peer: PeerState) => boolean,
): readonly OutgoingRequest[] {
  if (listAwaited(sync, 'headers').length > 0) return NONE;

  const [next] = peers
    .filter((peer) => !peer.pending.has('headers') && (isAhead(peer) || sync.wantHeaders.has(peer.peer)))
    .sort(
      (a, b) =>
        Number(a.isDoubted) - Number(b.isDoubted) || a.askedHeaders.requestId - b.askedHeaders.requestId,
    );
  if (next === undefined) return NONE;

  sync.wantHeaders.delete(next.peer);
  return [requestHeadersFrom(sync, next)];
}

const countLacking = ({ chain }: SyncState, { claim }: PeerState): number =>
  Math.max(1, (claim?.tipHeight ?? 0) - chain.bestHeader().height);

function requestHeadersFrom(sync: SyncState, peer: PeerState): OutgoingRequest {
  const { chain, sizes } = sync;
  const lacking = countLacking(sync, peer);
  const count = peer.isForked || lacking <= sizes.headerCount() ? MAX_HEADERS : sizes.headerCount();
  peer.askedHeaders = { requestId: sync.nextRequestId, count };

  const locator = buildLocator(chain, chooseRequestStart(chain, peer.shown));
  return trackRequest(sync, peer, 'headers', {
    bytes: encode(HeadersRequest, { locator, limit: count === MAX_HEADERS ? LIMIT_WITH_WITNESS : count }),
    ids: locator.map((id) => id.toHex()),
    expectedBytes: Math.min(lacking, count) * HEADER_BYTES,
  });
}

/**
 * Whether the peer's last response was full and led to the best header, and it has not been slow or failed since its
 * last blocks.
 */
function isDelivering({ chain }: SyncState, peer: PeerState): boolean {
  const { shown, addedHeaders, askedHeaders, failures } = peer;
  return failures === 0 && addedHeaders === askedHeaders.count && shown === chain.bestHeader();
}

/** Whether a peer should have the body, judging by its status or its announcement of this block. */
function hasBody({ status, announced }: PeerState, node: HeaderNode): boolean {
  if (announced === node) return true;
  return status !== null && status.work >= node.work && status.baseHeight < node.height;
}

function requestBodies(sync: SyncState, damaged: SyncTargets['damaged']): readonly OutgoingRequest[] {
  const { limits, sizes } = sync;
  const wanted = sync.chain.missingBodies(MAX_BLOCKS * limits.bodyRequests * 2);
  if (wanted.length === 0 && damaged.size === 0) return NONE;

  const bodies = listAwaited(sync, 'blocks');
  const inFlight = new Set(bodies.flatMap((request) => request.ids));
  const missing = [...wanted, ...damaged.values()].filter((node) => !inFlight.has(node.idHex));
  const idle = [...sync.peers.values()].filter((peer) => !peer.pending.has('blocks'));
  const out: OutgoingRequest[] = [];
  let open = bodies.length;
  let openBytes = bodies.reduce((sum, { ids }) => sum + ids.length * sizes.blockBytes(), 0);

  while (missing.length > 0 && idle.length > 0 && open < limits.bodyRequests) {
    const batch = missing.splice(0, sizes.blockCount());
    const expectedBytes = batch.length * sizes.blockBytes();
    if (open > 0 && !sizes.fits(openBytes + expectedBytes)) break;

    const able = idle.filter((peer) => hasBody(peer, batch[0]!));
    if (able.length === 0) continue;

    open++;
    openBytes += expectedBytes;
    const peer = chooseMostReliable(able, sync.rng);
    idle.splice(idle.indexOf(peer), 1);
    const ids = batch.map((node) => node.id);
    out.push(
      trackRequest(sync, peer, 'blocks', {
        bytes: encode(BlocksRequest, ids),
        ids: batch.map((node) => node.idHex),
        expectedBytes,
      }),
    );
  }
  return out;
}

/** Requests one part at a time, because the size is not known in advance. */
function requestSnapshotPart(sync: SyncState, { bytes, mayGive }: SnapshotRequestPlan): OutgoingRequest[] {
  const peers = [...sync.peers.values()];
  if (peers.some(({ pending }) => pending.has('snapshot'))) return [];

  const able = peers.filter(({ peer, status }) => status !== null && mayGive(peer));
  if (able.length === 0) return [];
  return [trackRequest(sync, chooseMostReliable(able, sync.rng), 'snapshot', { bytes, ids: [] })];
}

function chooseMostReliable(peers: readonly PeerState[], rng: Rng): PeerState {
  // Prefer peers with fewer failures and pending requests.
  const unreliability = ({ failures, pending }: PeerState) => failures + pending.size;
  const least = Math.min(...peers.map(unreliability));
  const best = peers.filter((peer) => unreliability(peer) === least);
  return best[rng.below(best.length)]!;
}

/** Whether every peer has refused the block's body or is known to lack it. */
function isBodyUnavailable({ peers, refusals }: SyncState, node: HeaderNode): boolean {
  return [...peers.values()].every(
    (peer) => refusals.hasRefused(peer.peer, node.idHex) || (peer.status !== null && !hasBody(peer, node)),
  );
}

/**
 * Starts the stall timer if the node is behind and has nothing to request, and clears it once no better chain is known.
 * `judgeAnswer` also starts it, after a failed request.
 */
function trackStall(sync: SyncState): void {
  const { chain, peers, pending } = sync;
  if (isFarAbove(chain.bestHeader(), chain.tip())) {
    const isAsking = [...pending.values()].some(({ protocol }) => protocol !== 'status');
    if (!isAsking) sync.stalledSinceMs ??= sync.monoMs;
  } else if (sync.stalledSinceMs !== null) {
    // The best header leaves out the blocks that no peer delivers.
    if (![...peers.values()].some((peer) => hasShownFarAbove(peer, chain.tip()))) sync.stalledSinceMs = null;
  }
}

export function planRequests(
  sync: SyncState,
  monoMs: number,
  { damaged, bodies, snapshot }: SyncTargets,
): readonly OutgoingRequest[] {
  const tip = sync.chain.tip();
  sync.monoMs = monoMs;
  if (tip !== sync.progress.tip)
    Object.assign(sync, { progress: { tip, atMs: monoMs }, stalledSinceMs: null });

  sync.refusals.review(monoMs, (node) => isBodyUnavailable(sync, node));
  markSlow(sync, monoMs);

  const wanted = [
    requestStatuses(sync, monoMs),
    bodies && hasEnoughHeaders(sync) ? NONE : requestHeaders(sync),
    bodies ? requestBodies(sync, damaged) : NONE,
    snapshot === null ? NONE : requestSnapshotPart(sync, snapshot),
  ];
  trackStall(sync);
  if (wanted.every((requests) => requests.length === 0)) return NONE;

  const requests = wanted.flat();
  const leastMs = isBulkSync(sync) ? 0 : REQUEST_TIMEOUT_MS + 1000;
  for (const { requestId, protocol } of requests) {
    if (protocol !== 'headers' && protocol !== 'blocks') continue;

    // Headers and blocks share the line, and blocks vary in size.
    const patienceMs = 4 * sync.sizes.expectMs(sync.pending.get(requestId)!.expectedBytes);
    sync.slow.recordSent(requestId, protocol, monoMs, Math.max(leastMs, patienceMs));
  }
  return requests;
}
