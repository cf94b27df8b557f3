/** Headers-first synchronisation: who has more work, which headers and bodies to ask whom for. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { encode } from '../protocol/codec.ts';
import {
  BlocksRequest,
  HeadersRequest,
  MAX_BLOCKS,
  MAX_HEADERS,
  type Protocol,
  type Status,
} from '../protocol/wire.ts';
import { equalBytes, toHex } from '../util/bytes.ts';
import type { Rng } from '../util/rng.ts';
import type { Chain } from './chain.ts';
import { type CoreLimits, DEFAULT_LIMITS } from './limits.ts';
import { askFrom, locatorOf } from './locator.ts';
import { createRefusals, REFUSED, type Refusals } from './refusals.ts';
import type { SnapshotWish } from './snapshot-transfer.ts';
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

export interface Wishes {
  /** Blocks of the main chain that are damaged on disk. */
  damaged: ReadonlyMap<string, HeaderNode>;
  /** False: bodies wait for a state. */
  bodies: boolean;
  snapshot: SnapshotWish | null;
}

export interface Sync {
  peerUp(peer: string): void;
  peerDown(peer: string): void;
  peerCount(): number;
  pendingRequests(): number;
  /** Most work and the highest justified height that peers told of; null: none has told. */
  bestTold(): { work: bigint; justifiedHeight: number } | null;
  statusOf(peer: string): Status | null;
  /** Whether most of those who told their status know no longer chain than the best headers here. */
  hasMostHeaders(): boolean;
  /** What to ask now; call after every event that may change the answer. */
  requests(monoMs: number, wishes: Wishes): readonly OutgoingRequest[];
  /** A peer that asks for the status tells its own. */
  told(peer: string, status: Status, monoMs: number): void;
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

interface Book {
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
  book: Book,
  peer: PeerState,
  protocol: Protocol,
  message: { bytes: Uint8Array; ids: string[] },
): OutgoingRequest {
  const requestId = book.nextRequestId++;
  peer.pending.add(protocol);
  book.statusDueMs = null;
  book.pending.set(requestId, { peer: peer.peer, protocol, ids: message.ids });
  return { requestId, peer: peer.peer, protocol, bytes: message.bytes, timeoutMs: REQUEST_TIMEOUT_MS };
}

/** No sooner than a block is expected: until then a status says what it said before. */
function statusIntervalMs({ chain, limits }: Book): number {
  return Math.max(limits.statusMs, chain.rules.genesis.params.spacingMs);
}

/** Who has not been asked since the link opened. */
const NEVER_MS = Number.MIN_SAFE_INTEGER;
/** Old peers asked together. What a few say is what all say; and whoever asks tells its own status. */
const ASKED_AT_ONCE = 3;

/** A new peer is asked at once, of the others those whose status is oldest. */
function statusRequests(book: Book, monoMs: number): readonly OutgoingRequest[] {
  if (monoMs < nextStatusMs(book)) return NONE;
  const soonMs = statusIntervalMs(book) / 2;
  // When one is due, those that soon will be are asked along with it.
  const due = [...book.peers.values()]
    .filter((peer) => !peer.pending.has('status') && monoMs >= peer.statusAskedMs + soonMs)
    .sort((a, b) => a.statusAskedMs - b.statusAskedMs);
  const fresh = due.filter(({ statusAskedMs }) => statusAskedMs === NEVER_MS).length;
  book.askedMs = monoMs;
  return due.slice(0, Math.max(ASKED_AT_ONCE, fresh)).map((peer) => {
    peer.statusAskedMs = monoMs;
    return ask(book, peer, 'status', { bytes: ownStatus(book.chain), ids: [] });
  });
}

function nextStatusMs(book: Book): number {
  if (book.statusDueMs !== null) return book.statusDueMs;
  let oldestMs = Number.POSITIVE_INFINITY;
  for (const peer of book.peers.values()) {
    if (!peer.pending.has('status')) oldestMs = Math.min(oldestMs, peer.statusAskedMs);
  }
  const isInTurn = oldestMs !== NEVER_MS && book.peers.size > ASKED_AT_ONCE;
  book.statusDueMs = (isInTurn ? Math.max(oldestMs, book.askedMs) : oldestMs) + statusIntervalMs(book);
  return book.statusDueMs;
}

/** Peers asked at once for the headers of a longer chain: most have the same ones to give. */
const HEADER_REQUESTS = 3;

function headerRequests(book: Book): readonly OutgoingRequest[] {
  const { chain } = book;
  const version = chain.version();
  if (book.comparedVersion === version) return NONE;
  book.comparedVersion = version;
  const best = chain.bestHeader();
  const justified = chain.justifiedHeight(best);
  const isAhead = ({ status }: PeerState): boolean =>
    status !== null &&
    (status.work > best.work || status.justifiedHeight > justified) &&
    !chain.node(toHex(status.tipId));
  let isBehind = book.wantHeaders.size > 0;
  for (const peer of book.peers.values()) isBehind ||= isAhead(peer);
  if (!isBehind) return NONE;
  const out: OutgoingRequest[] = [];
  const peers = [...book.peers.values()].sort((a, b) => a.failures - b.failures);
  let open = peers.filter(({ pending }) => pending.has('headers')).length;
  for (const peer of peers) {
    if (peer.pending.has('headers')) continue;
    const isWanted = book.wantHeaders.delete(peer.peer);
    if (!isWanted && (!isAhead(peer) || open >= HEADER_REQUESTS)) continue;
    open++;
    const locator = locatorOf(chain, askFrom(chain, peer.reached));
    const bytes = encode(HeadersRequest, { locator, limit: MAX_HEADERS });
    out.push(ask(book, peer, 'headers', { bytes, ids: locator.map(toHex) }));
  }
  return out;
}

/** By what a peer says of its chain, or of this very block. */
function hasBody({ status, announced }: PeerState, node: HeaderNode): boolean {
  if (announced === node) return true;
  return status !== null && status.work >= node.work && status.baseHeight < node.height;
}

function bodyRequests(book: Book, damaged: Wishes['damaged']): readonly OutgoingRequest[] {
  const { limits } = book;
  const wanted = book.chain.missingBodies(MAX_BLOCKS * limits.bodyRequests * 2);
  if (wanted.length === 0 && damaged.size === 0) return NONE;
  const bodies = [...book.pending.values()].filter((request) => request.protocol === 'blocks');
  const inFlight = new Set(bodies.flatMap((request) => request.ids));
  const missing = [...wanted, ...damaged.values()].filter((node) => !inFlight.has(node.idHex));
  const idle = [...book.peers.values()].filter((peer) => !peer.pending.has('blocks'));
  const out: OutgoingRequest[] = [];
  let open = bodies.length;
  while (missing.length > 0 && idle.length > 0 && open < limits.bodyRequests) {
    const batch = missing.splice(0, MAX_BLOCKS);
    const able = idle.filter((peer) => hasBody(peer, batch[0]!));
    if (able.length === 0) continue;
    open++;
    const peer = mostReliable(able, book.rng);
    idle.splice(idle.indexOf(peer), 1);
    const ids = batch.map((node) => node.id);
    out.push(
      ask(book, peer, 'blocks', {
        bytes: encode(BlocksRequest, ids),
        ids: batch.map((node) => node.idHex),
      }),
    );
  }
  return out;
}

/** One part at a time: its size is not known before. */
function snapshotRequests(book: Book, { bytes, mayGive }: SnapshotWish): OutgoingRequest[] {
  const peers = [...book.peers.values()];
  if (peers.some(({ pending }) => pending.has('snapshot'))) return [];
  const able = peers.filter(({ peer, status }) => status !== null && mayGive(peer));
  if (able.length === 0) return [];
  return [ask(book, mostReliable(able, book.rng), 'snapshot', { bytes, ids: [] })];
}

function mostReliable(peers: readonly PeerState[], rng: Rng): PeerState {
  // Who owes an answer already may be about to fail.
  const doubt = ({ failures, pending }: PeerState) => failures + pending.size;
  const least = Math.min(...peers.map(doubt));
  const best = peers.filter((peer) => doubt(peer) === least);
  return best[rng.below(best.length)]!;
}

/** Whether no peer can be hoped to give the body of a block. */
function isHopeless({ peers, refusals }: Book, node: HeaderNode): boolean {
  return [...peers.values()].every(
    (peer) => refusals.hasRefused(peer.peer, node.idHex) || (peer.status !== null && !hasBody(peer, node)),
  );
}

const toldIn = ({ peers }: Book): Status[] =>
  [...peers.values()].flatMap(({ status }) => (status === null ? [] : [status]));

function bestOf(told: readonly Status[]): ReturnType<Sync['bestTold']> {
  if (told.length === 0) return null;
  return {
    work: told.reduce((most, { work }) => (work > most ? work : most), 0n),
    justifiedHeight: Math.max(...told.map(({ justifiedHeight }) => justifiedHeight)),
  };
}

function hear(book: Book, peer: PeerState, status: Status): void {
  if (peer.status === status) return;
  peer.status = status;
  book.comparedVersion = null;
}

function unhelpful({ peers }: Book, name: string): void {
  const peer = peers.get(name);
  if (peer !== undefined) Object.assign(peer, { status: null, announced: null });
}

function failed(book: Book, name: string): void {
  if (book.peers.has(name)) book.peers.get(name)!.failures++;
  unhelpful(book, name);
}

function takeAnswer(book: Book, requestId: number, bytes: Uint8Array | null): Answer {
  const request = book.pending.get(requestId);
  if (request === undefined) return { kind: 'unknown' };
  book.pending.delete(requestId);
  const peer = book.peers.get(request.peer);
  peer?.pending.delete(request.protocol);
  book.statusDueMs = null;
  if (request.protocol === 'headers') book.comparedVersion = null;
  const answer = parseAnswer(request, bytes);
  if (answer.kind === 'failed') book.refusals.note(request, 1);
  const isEmpty = answer.kind === 'blocks' && answer.blocks.length === 0;
  if (isEmpty) book.refusals.note(request, REFUSED);
  if (isEmpty || answer.kind === 'failed' || answer.kind === 'malformed') failed(book, request.peer);
  else if (answer.kind === 'blocks' && peer !== undefined) peer.failures = 0;
  if (answer.kind === 'status' && peer !== undefined) hear(book, peer, answer.status);
  return answer;
}

export function createSync(chain: Chain, rng: Rng, limits: CoreLimits = DEFAULT_LIMITS): Sync {
  const book: Book = {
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
  const { peers, pending, wantHeaders } = book;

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
      book.statusDueMs = null;
    },
    peerDown(peer) {
      peers.delete(peer);
      book.statusDueMs = null;
      book.comparedVersion = null;
      wantHeaders.delete(peer);
      for (const [requestId, request] of pending) if (request.peer === peer) pending.delete(requestId);
    },
    peerCount: () => peers.size,
    pendingRequests: () => pending.size,
    bestTold: () => bestOf(toldIn(book)),
    statusOf: (peer) => peers.get(peer)?.status ?? null,
    unhelpful: (peer) => unhelpful(book, peer),
    failed: (peer) => failed(book, peer),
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
      book.comparedVersion = null;
    },
    hasMostHeaders() {
      const told = toldIn(book);
      const { work } = chain.bestHeader();
      return 2 * told.filter((status) => status.work <= work).length > told.length;
    },
    requests(monoMs, { damaged, bodies, snapshot }) {
      book.refusals.review(monoMs, (node) => isHopeless(book, node));
      const wanted = [
        statusRequests(book, monoMs),
        headerRequests(book),
        bodies ? bodyRequests(book, damaged) : NONE,
        snapshot === null ? NONE : snapshotRequests(book, snapshot),
      ];
      return wanted.every((requests) => requests.length === 0) ? NONE : wanted.flat();
    },
    onAnswer: (requestId, bytes) => takeAnswer(book, requestId, bytes),
    told(peer, status, monoMs) {
      const known = peers.get(peer);
      if (known === undefined || !equalBytes(status.genesisId, chain.genesis.id)) return;
      hear(book, known, status);
      // Who asks tells its own status: it need not be asked as well.
      if (known.pending.has('status')) return;
      known.statusAskedMs = monoMs;
      book.statusDueMs = null;
    },
    nextWakeMs: () => nextStatusMs(book),
  };
}
