/** Headers-first synchronisation: who has more work, which headers and bodies to ask whom for. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { encode } from '../protocol/codec.ts';
import {
  BlocksRequest,
  HeadersRequest,
  LIMIT_WITH_WITNESS,
  MAX_BLOCKS,
  type Protocol,
  type Status,
} from '../protocol/wire.ts';
import { equalBytes, toHex } from '../util/bytes.ts';
import type { Rng } from '../util/rng.ts';
import type { Chain } from './chain.ts';
import { type CoreLimits, DEFAULT_LIMITS } from './limits.ts';
import { askFrom, locatorOf } from './locator.ts';
import { createRefusals, REFUSED, type Refusals } from './refusals.ts';
import type { SnapshotRequestPlan } from './snapshot-transfer.ts';
import { type Answer, ownStatus, type Pending, parseAnswer } from './sync-messages.ts';

export const REQUEST_TIMEOUT_MS = 5000;

interface PeerState {
  readonly peer: string;
  status: Status | null;
  statusAskedMs: number;
  /** One request of each protocol at a time. */
  pending: Set<Protocol>;
  /** Requests in vain since the last that brought something: others are asked first. */
  failures: number;
  /** The last header that it gave: on a long branch of its own there are more above it. */
  reached: HeaderNode | null;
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

export interface Sync {
  peerUp(peer: string): void;
  peerDown(peer: string): void;
  peerCount(): number;
  pendingRequests(): number;
  /** Most work and the highest justified height that peers told of; null: none has told. */
  bestPeerStatus(): { work: bigint; justifiedHeight: number } | null;
  /** Whether most of those who told their status know no longer chain than the best headers here. */
  hasMostHeaders(): boolean;
  /** What to ask now; call after every event that may change the answer. */
  requests(monoMs: number, targets: SyncTargets): readonly OutgoingRequest[];
  /** A peer that asks for the status tells its own. */
  onStatus(peer: string, status: Status, monoMs: number): void;
  /** The peer's answer brought nothing: leave it alone until it tells its status again. */
  unhelpful(peer: string): void;
  /** The peer's answer was worse than none. */
  failed(peer: string): void;
  /** The last header of the peer's answer that is in the tree. */
  reached(peer: string, node: HeaderNode): void;
  /** The peer told of a block some of whose transactions are unknown here. */
  announced(peer: string, node: HeaderNode): void;
  /** The peer told of a block whose parent is unknown here: ask it for headers. */
  askHeaders(peer: string): void;
  onAnswer(requestId: number, bytes: Uint8Array | null): Answer;
  /** When `requests` should be called again without an event. */
  nextWakeMs(): number;
}

interface SyncState {
  readonly refusals: Refusals;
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
const NEVER_MS = Number.MIN_SAFE_INTEGER;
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

function nextStatusMs(sync: SyncState): number {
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
  let open = peers.filter(({ pending }) => pending.has('headers')).length;
  for (const peer of peers) {
    if (peer.pending.has('headers')) continue;
    const isWanted = sync.wantHeaders.delete(peer.peer);
    if (!isWanted && (!isAhead(peer) || open >= HEADER_REQUESTS)) continue;
    open++;
    const locator = locatorOf(chain, askFrom(chain, peer.reached));
    const bytes = encode(HeadersRequest, { locator, limit: LIMIT_WITH_WITNESS });
    out.push(ask(sync, peer, 'headers', { bytes, ids: locator.map(toHex) }));
  }
  return out;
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
  const bodies = [...sync.pending.values()].filter((request) => request.protocol === 'blocks');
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
  // Who owes an answer already may be about to fail.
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

const peerStatuses = ({ peers }: SyncState): Status[] =>
  [...peers.values()].flatMap(({ status }) => (status === null ? [] : [status]));

function bestOf(statuses: readonly Status[]): ReturnType<Sync['bestPeerStatus']> {
  if (statuses.length === 0) return null;
  return {
    work: statuses.reduce((most, { work }) => (work > most ? work : most), 0n),
    justifiedHeight: Math.max(...statuses.map(({ justifiedHeight }) => justifiedHeight)),
  };
}

function hear(sync: SyncState, peer: PeerState, status: Status): void {
  if (peer.status === status) return;
  peer.status = status;
  sync.comparedVersion = null;
}

function unhelpful({ peers }: SyncState, name: string): void {
  const peer = peers.get(name);
  if (peer !== undefined) Object.assign(peer, { status: null, announced: null });
}

function failed(sync: SyncState, name: string): void {
  if (sync.peers.has(name)) sync.peers.get(name)!.failures++;
  unhelpful(sync, name);
}

function takeAnswer(sync: SyncState, requestId: number, bytes: Uint8Array | null): Answer {
  const request = sync.pending.get(requestId);
  if (request === undefined) return { kind: 'unknown' };
  sync.pending.delete(requestId);
  const peer = sync.peers.get(request.peer);
  peer?.pending.delete(request.protocol);
  sync.statusDueMs = null;
  if (request.protocol === 'headers') sync.comparedVersion = null;
  const answer = parseAnswer(request, bytes);
  if (answer.kind === 'failed') sync.refusals.note(request, 1);
  const isEmpty = answer.kind === 'blocks' && answer.blocks.length === 0;
  if (isEmpty) sync.refusals.note(request, REFUSED);
  if (isEmpty || answer.kind === 'failed' || answer.kind === 'malformed') failed(sync, request.peer);
  else if (answer.kind === 'blocks' && peer !== undefined) peer.failures = 0;
  if (answer.kind === 'status' && peer !== undefined) hear(sync, peer, answer.status);
  return answer;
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
    nextRequestId: 1,
    askedMs: NEVER_MS,
    statusDueMs: null,
    comparedVersion: null,
  };
  const { peers, pending, wantHeaders } = sync;

  return {
    peerUp(peer) {
      peers.set(peer, {
        peer,
        status: null,
        statusAskedMs: NEVER_MS,
        pending: new Set(),
        failures: 0,
        reached: null,
        announced: null,
      });
      sync.statusDueMs = null;
    },
    peerDown(peer) {
      peers.delete(peer);
      sync.statusDueMs = null;
      sync.comparedVersion = null;
      wantHeaders.delete(peer);
      for (const [requestId, request] of pending) if (request.peer === peer) pending.delete(requestId);
    },
    peerCount: () => peers.size,
    pendingRequests: () => pending.size,
    bestPeerStatus: () => bestOf(peerStatuses(sync)),
    unhelpful: (peer) => unhelpful(sync, peer),
    failed: (peer) => failed(sync, peer),
    reached(peer, node) {
      const known = peers.get(peer);
      if (known !== undefined) known.reached = node;
    },
    announced(peer, node) {
      const known = peers.get(peer);
      if (known !== undefined) known.announced = node;
    },
    askHeaders(peer) {
      if (!peers.has(peer)) return;
      wantHeaders.add(peer);
      sync.comparedVersion = null;
    },
    hasMostHeaders() {
      const statuses = peerStatuses(sync);
      const { work } = chain.bestHeader();
      return 2 * statuses.filter((status) => status.work <= work).length > statuses.length;
    },
    requests(monoMs, { damaged, bodies, snapshot }) {
      sync.refusals.review(monoMs, (node) => isBodyUnavailable(sync, node));
      const wanted = [
        statusRequests(sync, monoMs),
        bodies && isFarAhead(sync) ? NONE : headerRequests(sync),
        bodies ? bodyRequests(sync, damaged) : NONE,
        snapshot === null ? NONE : snapshotRequests(sync, snapshot),
      ];
      return wanted.every((requests) => requests.length === 0) ? NONE : wanted.flat();
    },
    onAnswer: (requestId, bytes) => takeAnswer(sync, requestId, bytes),
    onStatus(peer, status, monoMs) {
      const known = peers.get(peer);
      if (known === undefined || !equalBytes(status.genesisId, chain.genesis.id)) return;
      hear(sync, known, status);
      // Who asks tells its own status: it need not be asked as well.
      if (known.pending.has('status')) return;
      known.statusAskedMs = monoMs;
      sync.statusDueMs = null;
    },
    nextWakeMs: () => nextStatusMs(sync),
  };
}
