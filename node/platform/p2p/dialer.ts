import type { AddressBook, BookEntry } from './address-book.ts';
import { decodeAddresses } from './address-frame.ts';
import type { Admission } from './admission.ts';
import { dialEntry } from './dial.ts';
import { classifyDialError } from './dial-results.ts';
import { withDeadline } from './frames.ts';
import type { Gate } from './gate.ts';
import type { Links } from './links.ts';
import type { Node } from './node.ts';
import { POINTS } from './penalties.ts';
import type { RelayClient } from './relay.ts';
import type { Settings } from './settings.ts';
import { PEERS_PROTOCOL } from './settings.ts';

const MAX_DIALS = 8;
const DIAL_TIMEOUT_MS = 20_000;
const DISCOVERY_TIMEOUT_MS = 15_000;
const FAST_DISCOVERY_MS = 1_500;
const SLOW_DISCOVERY_MS = 60_000;
/** The address book is saved after this many redial intervals, and when the node stops. */
const FLUSH_PASSES = 10;

/** Keeps `targetPeers` connected for as long as it runs. */
export interface Dialer {
  start(): void;
  /** Schedules an early pass, after a peer connected or disconnected or links were restored. */
  wake(): void;
  stop(): Promise<void>;
}

export interface DialerParts {
  settings: Settings;
  node: Node;
  gate: Gate;
  admission: Admission;
  relays: RelayClient | null;
  links: Links;
  book: AddressBook;
  stopping: AbortSignal;
  /** Asks a peer for addresses. */
  ask(peerId: string, timeoutMs: number): Promise<Uint8Array>;
}

interface DialerState extends DialerParts {
  /** The dials in progress. */
  readonly pending: Set<BookEntry>;
}

/**
 * A jittered loop that dials due addresses while below the peer target and requests addresses from peers. It also dials
 * an extra peer periodically; otherwise two halves that each have enough peers would never reconnect after a partition.
 */
export function createDialer(given: DialerParts): Dialer {
  const parts: DialerState = { ...given, pending: new Set() };
  const { settings, links, book, stopping, pending } = parts;
  const discovery = createDiscovery(parts);
  const running = new Set<Promise<void>>();
  let nextExploreMs = settings.now() + jitter(settings.exploreMs);
  let timer: NodeJS.Timeout | null = null;
  let timerAtMs = 0;
  let nextFlushMs = 0;

  const run = (task: Promise<void>): void => {
    const tracked = task
      .catch((error: unknown) => settings.log('error', 'redial loop', { error }))
      .finally(() => running.delete(tracked));
    running.add(tracked);
  };
  const tick = (): void => {
    links.inspect();
    parts.relays?.maintain();
    const now = settings.now();
    const peers = countDirectMembers(parts);
    const missing = settings.targetPeers - peers - pending.size;
    const slots = Math.max(0, Math.min(missing, MAX_DIALS - pending.size));
    // Listing candidates is expensive, and most passes have no free slot.
    for (const entry of slots === 0 ? [] : candidates(parts).slice(0, slots)) run(dial(parts, entry));
    if (discovery.isDue()) run(discovery.ask(peers < settings.targetPeers));
    if (now >= nextExploreMs) {
      nextExploreMs = now + jitter(settings.exploreMs);
      if (missing <= 0) run(explore(parts, peers));
    }
    if (now >= nextFlushMs) {
      nextFlushMs = now + FLUSH_PASSES * settings.redialMs;
      book.flush();
    }
  };
  const schedule = (delayMs: number): void => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    if (stopping.aborted) return;
    timerAtMs = performance.now() + delayMs;
    timer = setTimeout(() => {
      tick();
      schedule(jitter(choosePauseMs(parts)));
    }, delayMs);
  };

  return {
    start: () => schedule(jitter(50)),
    wake() {
      if (links.upPeers().length < settings.targetPeers) discovery.restart();
      const delayMs = jitter(100);
      // Only reschedule to an earlier time: a stream of events must not postpone the loop indefinitely.
      if (timer !== null && performance.now() + delayMs < timerAtMs) schedule(delayMs);
    },
    async stop() {
      if (timer !== null) clearTimeout(timer);
      timer = null;
      await Promise.all(running);
      book.flush();
    },
  };
}

/**
 * Times the requests for addresses. A home behind a router never reaches the peer target, so the pause doubles with
 * every answer that brings nothing new.
 */
function createDiscovery(parts: DialerParts) {
  const { settings, links } = parts;
  let pauseMs = FAST_DISCOVERY_MS;
  let nextMs = 0;

  const restart = (afterMs = 0): void => {
    pauseMs = FAST_DISCOVERY_MS;
    nextMs = Math.min(nextMs, settings.now() + afterMs);
  };
  return {
    restart,
    isDue: () => settings.now() >= nextMs && links.upPeers().length > 0,
    async ask(needsPeers: boolean): Promise<void> {
      nextMs = settings.now() + jitter(needsPeers ? pauseMs : SLOW_DISCOVERY_MS);
      pauseMs = Math.min(2 * pauseMs, SLOW_DISCOVERY_MS);

      const learnt = await requestAddresses(parts);
      if (learnt > 0 && needsPeers) restart(jitter(FAST_DISCOVERY_MS));
    },
  };
}

/** The loop slows down with enough peers, unless it also watches memberships or relay reservations. */
function choosePauseMs({ settings, links, relays }: DialerParts): number {
  const isIdle =
    settings.membership === null && relays === null && links.upPeers().length >= settings.targetPeers;
  return isIdle ? 8 * settings.redialMs : settings.redialMs;
}

function jitter(ms: number): number {
  return ms * (0.5 + Math.random());
}

/** A peer behind a circuit is still dialled: it may be the reachable node that replaces the relay. */
function listDirectPeers(node: Node): Set<string> {
  const direct = node.getConnections().filter((connection) => connection.direct);
  return new Set(direct.map(({ remotePeer }) => remotePeer.toString()));
}

/** Relayed links fail with their relay and non-members carry no gossip, so neither counts towards the target. */
function countDirectMembers({ node, admission }: DialerParts): number {
  const counted = node.getConnections().filter((c) => c.direct && admission.standing(c) === 'member');
  return new Set(counted.map(({ remotePeer }) => remotePeer.toString())).size;
}

function candidates(parts: DialerState): BookEntry[] {
  const { node, gate, book } = parts;
  const taken = listDirectPeers(node);
  for (const pending of node.getDialQueue())
    if (pending.peerId !== undefined) taken.add(pending.peerId.toString());
  for (const { peerId } of parts.pending) if (peerId !== null) taken.add(peerId);
  const endpoints = new Set([...parts.pending].map(({ address }) => address.endpoint));

  const due = book.due();
  // An isolated node dials its seeds first, so that unresponsive addresses cannot starve them.
  if (taken.size === 0) due.sort((a, b) => Number(b.seed) - Number(a.seed));
  return due.filter(({ peerId, address }) => {
    if (endpoints.has(address.endpoint)) return false;
    if (peerId !== null && (taken.has(peerId) || gate.denies(peerId, 'outbound'))) return false;

    if (peerId !== null) taken.add(peerId);
    endpoints.add(address.endpoint);
    return true;
  });
}

async function dial(parts: DialerState, entry: BookEntry): Promise<void> {
  const { node, book, settings, stopping } = parts;
  const address = entry.address.text;
  book.attempt(entry);
  parts.pending.add(entry);
  try {
    const connection = await withDeadline(DIAL_TIMEOUT_MS, stopping, (signal) =>
      dialEntry(node, entry, signal),
    );
    book.reached(entry, connection.remotePeer.toString());
  } catch (error) {
    // A seed without a peer id may turn out to be this node itself.
    if (error instanceof Error && error.message === 'Can not dial self') book.remove(entry);

    const result = classifyDialError(error);
    book.failed(entry, result);
    // Another member may have taken over the address. It must prove its membership like any peer.
    if (result === 'wrong-peer-id' && settings.membership !== null && (entry.seed || entry.address.isName))
      book.unpin(entry);
    settings.log('debug', 'dial failed', { address, error });
  } finally {
    parts.pending.delete(entry);
  }
}

/** Returns how many addresses were new. */
async function requestAddresses(parts: DialerParts): Promise<number> {
  const { links, book, settings } = parts;
  const peers = links.upPeers();
  const peerId = peers[Math.floor(Math.random() * peers.length)];
  if (peerId === undefined) return 0;
  let answer: Uint8Array;
  try {
    answer = await parts.ask(peerId, DISCOVERY_TIMEOUT_MS);
  } catch (error) {
    settings.log('debug', 'no addresses from peer', { peerId, error });
    return 0;
  }
  const addresses = decodeAddresses(answer);
  if (addresses === null) {
    links.penalise(peerId, POINTS.malformedAnswer, `malformed response (${PEERS_PROTOCOL.name})`);
    return 0;
  }

  const learnt = book.learn(addresses, links.isLoopback(peerId), peerId);
  if (learnt > 0) settings.log('debug', 'addresses learnt', { peerId });
  return learnt;
}

/** Dials an extra peer. At twice the target, dials a seed, or first closes an outbound link that is in no gossip mesh. */
async function explore(parts: DialerState, peers: number): Promise<void> {
  const { settings, links } = parts;
  const entries = candidates(parts);
  const [entry] = entries;
  if (entry === undefined) return;

  if (peers >= Math.min(2 * settings.targetPeers, settings.maxConnections)) {
    // Among hundreds of light nodes, a miner would hardly find the other miners again by chance.
    const seed = entries.find((candidate) => candidate.seed);
    if (seed !== undefined && peers < settings.maxConnections) {
      await dial(parts, seed);
      if (seed === entry) return;
    }

    const idle = links
      .infos()
      .filter((peer) => peer.direction === 'outbound' && peer.meshTopics.length === 0);
    const victim = idle[Math.floor(Math.random() * idle.length)];
    if (victim === undefined) return;
    links.cut(victim.peerId, 'making room for another peer');
  }
  await dial(parts, entry);
}
