/** Decides which statuses, headers, bodies and snapshots to request from which peer. */

import { toHex } from '../../platform/util/bytes.ts';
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
import type { SlowRequests } from './slow-requests.ts';
import type { SnapshotRequestPlan } from './snapshot-transfer.ts';
import { encodeOwnStatus, type Pending } from './sync-messages.ts';

export const REQUEST_TIMEOUT_MS = 5000;

export interface PeerState {
  readonly peer: string;
  status: Status | null;
  statusAskedMs: number;
  /** One request of each protocol at a time. */
  pending: Set<Protocol>;
  /** Failed requests since the last useful response; peers with fewer are preferred. */
  failures: number;
  /** The last header that the peer sent; more follow if it is on a long branch of its own. */
  reached: HeaderNode | null;
  /** New headers in the response that ended with `reached`. */
  addedHeaders: number;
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
  /** False while body requests are deferred for a snapshot download. */
  bodies: boolean;
  snapshot: SnapshotRequestPlan | null;
}

export interface SyncState {
  readonly refusals: Refusals;
  readonly slow: SlowRequests;
  readonly chain: Chain;
  readonly limits: CoreLimits;
  readonly rng: Rng;
  readonly peers: Map<string, PeerState>;
  readonly pending: Map<number, Pending>;
  readonly wantHeaders: Set<string>;
  nextRequestId: number;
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
  message: { bytes: Uint8Array; ids: string[] },
): OutgoingRequest {
  const requestId = sync.nextRequestId++;
  peer.pending.add(protocol);
  sync.statusDueMs = null;
  sync.pending.set(requestId, { peer: peer.peer, protocol, ids: message.ids });
  return { requestId, peer: peer.peer, protocol, bytes: message.bytes, timeoutMs: REQUEST_TIMEOUT_MS };
}

/** At least one block spacing: a status is unlikely to change sooner. */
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

/** Postpones the next round while the tip advances and neither a block nor a peer's status is missing. */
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

function isFarAhead({ chain, limits }: SyncState): boolean {
  return chain.bestHeader().height - chain.tip().height >= limits.headersAhead;
}

/** More than two block responses behind a peer's claimed tip. Only then is a slow request repeated elsewhere. */
function isBulk({ chain, peers }: SyncState): boolean {
  const height = chain.tip().height + 2 * MAX_BLOCKS;
  for (const { status } of peers.values()) if (status !== null && status.tipHeight > height) return true;
  return false;
}

/** A slow request stays open until its timeout, but no longer occupies a slot, and its peer is asked last. */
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
    const tip = chain.node(toHex(status.tipId));
    // Even if its tip is known, the peer may have a witness that this node lacks.
    return tip === undefined || status.justifiedHeight > Math.max(justified, chain.justifiedHeight(tip));
  };

  let isBehind = sync.wantHeaders.size > 0;
  for (const peer of sync.peers.values()) isBehind ||= isAhead(peer);
  if (!isBehind) return NONE;

  const out: OutgoingRequest[] = [];
  const peers = [...sync.peers.values()].sort((a, b) => a.failures - b.failures);
  // In a bulk sync one peer that delivers is enough: the others would send the same headers.
  const source = isBulk(sync) ? peers.find((peer) => isDelivering(sync, peer) && isAhead(peer)) : undefined;
  let open = listAwaited(sync, 'headers').length;

  for (const peer of peers) {
    if (peer.pending.has('headers')) continue;
    const isWanted = sync.wantHeaders.delete(peer.peer);
    const hasTurn = source === undefined ? open < HEADER_REQUESTS : peer === source;
    if (!isWanted && !(isAhead(peer) && hasTurn)) continue;

    open++;
    const locator = buildLocator(chain, chooseRequestStart(chain, peer.reached));
    const bytes = encode(HeadersRequest, { locator, limit: LIMIT_WITH_WITNESS });
    out.push(trackRequest(sync, peer, 'headers', { bytes, ids: locator.map(toHex) }));
  }
  return out;
}

/**
 * Whether the peer's last response was full and led to the best header, and it has not been slow or failed since its
 * last blocks.
 */
function isDelivering({ chain }: SyncState, { reached, addedHeaders, failures }: PeerState): boolean {
  return failures === 0 && addedHeaders === MAX_HEADERS && reached === chain.bestHeader();
}

/** Whether a peer should have the body, judging by its status or its announcement of this block. */
function hasBody({ status, announced }: PeerState, node: HeaderNode): boolean {
  if (announced === node) return true;
  return status !== null && status.work >= node.work && status.baseHeight < node.height;
}

function requestBodies(sync: SyncState, damaged: SyncTargets['damaged']): readonly OutgoingRequest[] {
  const { limits } = sync;
  const wanted = sync.chain.missingBodies(MAX_BLOCKS * limits.bodyRequests * 2);
  if (wanted.length === 0 && damaged.size === 0) return NONE;

  const bodies = listAwaited(sync, 'blocks');
  const inFlight = new Set(bodies.flatMap((request) => request.ids));
  const missing = [...wanted, ...damaged.values()].filter((node) => !inFlight.has(node.idHex));
  const idle = [...sync.peers.values()].filter((peer) => !peer.pending.has('blocks'));
  const out: OutgoingRequest[] = [];
  let open = bodies.length;

  while (missing.length > 0 && idle.length > 0 && open < limits.bodyRequests) {
    const batch = missing.splice(0, MAX_BLOCKS);
    const able = idle.filter((peer) => hasBody(peer, batch[0]!));
    if (able.length === 0) continue;

    open++;
    const peer = chooseMostReliable(able, sync.rng);
    idle.splice(idle.indexOf(peer), 1);
    const ids = batch.map((node) => node.id);
    out.push(
      trackRequest(sync, peer, 'blocks', {
        bytes: encode(BlocksRequest, ids),
        ids: batch.map((node) => node.idHex),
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

export function planRequests(
  sync: SyncState,
  monoMs: number,
  { damaged, bodies, snapshot }: SyncTargets,
): readonly OutgoingRequest[] {
  const tip = sync.chain.tip();
  if (tip !== sync.progress.tip) sync.progress = { tip, atMs: monoMs };

  sync.refusals.review(monoMs, (node) => isBodyUnavailable(sync, node));
  markSlow(sync, monoMs);

  const wanted = [
    requestStatuses(sync, monoMs),
    bodies && isFarAhead(sync) ? NONE : requestHeaders(sync),
    bodies ? requestBodies(sync, damaged) : NONE,
    snapshot === null ? NONE : requestSnapshotPart(sync, snapshot),
  ];
  if (wanted.every((requests) => requests.length === 0)) return NONE;

  const requests = wanted.flat();
  for (const { requestId, protocol } of isBulk(sync) ? requests : NONE) {
    if (protocol === 'headers' || protocol === 'blocks') sync.slow.sent(requestId, protocol, monoMs);
  }
  return requests;
}
