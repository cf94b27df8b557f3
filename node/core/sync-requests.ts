/** Which statuses, headers, bodies and snapshots to request from which peer. */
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
import { toHex } from '../util/bytes.ts';
import type { Rng } from '../util/rng.ts';
import type { Chain } from './chain.ts';
import type { CoreLimits } from './limits.ts';
import { askFrom, locatorOf } from './locator.ts';
import type { Refusals } from './refusals.ts';
import type { SlowRequests } from './slow-requests.ts';
import type { SnapshotRequestPlan } from './snapshot-transfer.ts';
import { ownStatus, type Pending } from './sync-messages.ts';

export const REQUEST_TIMEOUT_MS = 5000;

export interface PeerState {
  readonly peer: string;
  status: Status | null;
  statusAskedMs: number;
  /** One request of each protocol at a time. */
  pending: Set<Protocol>;
  /** Requests in vain since the last that brought something: others are asked first. */
  failures: number;
  /** The last header that it gave: on a long branch of its own there are more above it. */
  reached: HeaderNode | null;
  /** New headers in the answer that ended with `reached`. */
  addedHeaders: number;
  /** The last block that it told of without all transactions: it has them. */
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
  /** False: bodies wait for a state. */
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
  /** When peers were asked for their status last. */
  askedMs: number;
  /** When the next status is due; null: to be found out anew. */
  statusDueMs: number | null;
  /** Version of the chain that the peers' statuses were compared with; null: they say something new. */
  comparedVersion: number | null;
}

const NONE: readonly never[] = [];

function ask(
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

/** No sooner than a block is expected: until then a status says what it said before. */
function statusIntervalMs({ chain, limits }: SyncState): number {
  return Math.max(limits.statusMs, chain.rules.genesis.params.spacingMs);
}

/** Who has not been asked since the link opened. */
export const NEVER_MS = Number.MIN_SAFE_INTEGER;
/** Old peers asked together. What a few say is what all say; and whoever asks tells its own status. */
const ASKED_AT_ONCE = 3;

/** A new peer is asked at once, of the others those whose status is oldest. */
function statusRequests(sync: SyncState, monoMs: number): readonly OutgoingRequest[] {
  if (monoMs < nextStatusMs(sync)) return NONE;
  const soonMs = statusIntervalMs(sync) / 2;
  // When one is due, those that soon will be are asked along with it.
  const due = [...sync.peers.values()]
    .filter((peer) => !peer.pending.has('status') && monoMs >= peer.statusAskedMs + soonMs)
    .sort((a, b) => a.statusAskedMs - b.statusAskedMs);
  const fresh = due.filter(({ statusAskedMs }) => statusAskedMs === NEVER_MS).length;
  sync.askedMs = monoMs;
  return due.slice(0, Math.max(ASKED_AT_ONCE, fresh)).map((peer) => {
    peer.statusAskedMs = monoMs;
    return ask(sync, peer, 'status', { bytes: ownStatus(sync.chain), ids: [] });
  });
}

export function nextStatusMs(sync: SyncState): number {
  if (sync.statusDueMs !== null) return sync.statusDueMs;
  let oldestMs = Number.POSITIVE_INFINITY;
  for (const peer of sync.peers.values()) {
    if (!peer.pending.has('status')) oldestMs = Math.min(oldestMs, peer.statusAskedMs);
  }
  const isInTurn = oldestMs !== NEVER_MS && sync.peers.size > ASKED_AT_ONCE;
  sync.statusDueMs = (isInTurn ? Math.max(oldestMs, sync.askedMs) : oldestMs) + statusIntervalMs(sync);
  return sync.statusDueMs;
}

/** Peers asked at once for the headers of a longer chain: most have the same ones to give. */
const HEADER_REQUESTS = 3;

function isFarAhead({ chain, limits }: SyncState): boolean {
  return chain.bestHeader().height - chain.tip().height >= limits.headersAhead;
}

/** More than two answers of blocks behind what a peer claims. Only then is a slow request repeated elsewhere. */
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
const awaited = ({ pending }: SyncState, protocol: Protocol): Pending[] =>
  [...pending.values()].filter((request) => request.protocol === protocol && !request.isSlow);

function headerRequests(sync: SyncState): readonly OutgoingRequest[] {
  const { chain } = sync;
  const version = chain.version();
  if (sync.comparedVersion === version) return NONE;
  sync.comparedVersion = version;
  const best = chain.bestHeader();
  const justified = chain.justifiedHeight(chain.headerWitness());
  const isAhead = ({ status }: PeerState): boolean => {
    if (status === null || (status.work <= best.work && status.justifiedHeight <= justified)) return false;
    const tip = chain.node(toHex(status.tipId));
    // Beside a known tip, the peer may have a witness that is unknown here.
    return tip === undefined || status.justifiedHeight > Math.max(justified, chain.justifiedHeight(tip));
  };
  let isBehind = sync.wantHeaders.size > 0;
  for (const peer of sync.peers.values()) isBehind ||= isAhead(peer);
  if (!isBehind) return NONE;
  const out: OutgoingRequest[] = [];
  const peers = [...sync.peers.values()].sort((a, b) => a.failures - b.failures);
  // In a bulk sync one peer that delivers is enough: the others would send the same headers.
  const source = isBulk(sync) ? peers.find((peer) => isDelivering(sync, peer) && isAhead(peer)) : undefined;
  let open = awaited(sync, 'headers').length;
  for (const peer of peers) {
    if (peer.pending.has('headers')) continue;
    const isWanted = sync.wantHeaders.delete(peer.peer);
    const hasTurn = source === undefined ? open < HEADER_REQUESTS : peer === source;
    if (!isWanted && !(isAhead(peer) && hasTurn)) continue;
    open++;
    const locator = locatorOf(chain, askFrom(chain, peer.reached));
    const bytes = encode(HeadersRequest, { locator, limit: LIMIT_WITH_WITNESS });
    out.push(ask(sync, peer, 'headers', { bytes, ids: locator.map(toHex) }));
  }
  return out;
}

/** Its last answer was full and led to the best header, and it has not been slow or failed since its last blocks. */
function isDelivering({ chain }: SyncState, { reached, addedHeaders, failures }: PeerState): boolean {
  return failures === 0 && addedHeaders === MAX_HEADERS && reached === chain.bestHeader();
}

/** By what a peer says of its chain, or of this very block. */
function hasBody({ status, announced }: PeerState, node: HeaderNode): boolean {
  if (announced === node) return true;
  return status !== null && status.work >= node.work && status.baseHeight < node.height;
}

function bodyRequests(sync: SyncState, damaged: SyncTargets['damaged']): readonly OutgoingRequest[] {
  const { limits } = sync;
  const wanted = sync.chain.missingBodies(MAX_BLOCKS * limits.bodyRequests * 2);
  if (wanted.length === 0 && damaged.size === 0) return NONE;
  const bodies = awaited(sync, 'blocks');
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
    const peer = mostReliable(able, sync.rng);
    idle.splice(idle.indexOf(peer), 1);
    const ids = batch.map((node) => node.id);
    out.push(
      ask(sync, peer, 'blocks', {
        bytes: encode(BlocksRequest, ids),
        ids: batch.map((node) => node.idHex),
      }),
    );
  }
  return out;
}

/** One part at a time: its size is not known before. */
function snapshotRequests(sync: SyncState, { bytes, mayGive }: SnapshotRequestPlan): OutgoingRequest[] {
  const peers = [...sync.peers.values()];
  if (peers.some(({ pending }) => pending.has('snapshot'))) return [];
  const able = peers.filter(({ peer, status }) => status !== null && mayGive(peer));
  if (able.length === 0) return [];
  return [ask(sync, mostReliable(able, sync.rng), 'snapshot', { bytes, ids: [] })];
}

function mostReliable(peers: readonly PeerState[], rng: Rng): PeerState {
  // Prefer peers with fewer failures and pending requests.
  const doubt = ({ failures, pending }: PeerState) => failures + pending.size;
  const least = Math.min(...peers.map(doubt));
  const best = peers.filter((peer) => doubt(peer) === least);
  return best[rng.below(best.length)]!;
}

/** Whether no peer can be hoped to give the body of a block. */
function isBodyUnavailable({ peers, refusals }: SyncState, node: HeaderNode): boolean {
  return [...peers.values()].every(
    (peer) => refusals.hasRefused(peer.peer, node.idHex) || (peer.status !== null && !hasBody(peer, node)),
  );
}

export function nextRequests(
  sync: SyncState,
  monoMs: number,
  { damaged, bodies, snapshot }: SyncTargets,
): readonly OutgoingRequest[] {
  sync.refusals.review(monoMs, (node) => isBodyUnavailable(sync, node));
  markSlow(sync, monoMs);
  const wanted = [
    statusRequests(sync, monoMs),
    bodies && isFarAhead(sync) ? NONE : headerRequests(sync),
    bodies ? bodyRequests(sync, damaged) : NONE,
    snapshot === null ? NONE : snapshotRequests(sync, snapshot),
  ];
  if (wanted.every((requests) => requests.length === 0)) return NONE;
  const requests = wanted.flat();
  for (const { requestId, protocol } of isBulk(sync) ? requests : NONE) {
    if (protocol === 'headers' || protocol === 'blocks') sync.slow.sent(requestId, protocol, monoMs);
  }
  return requests;
}
