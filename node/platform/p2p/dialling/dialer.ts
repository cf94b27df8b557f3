import type { Connection } from '@libp2p/interface';
import { markBug } from '../../util/bugs.ts';
import type { BookEntry } from '../addresses/address-book.ts';
import { decodeAddresses } from '../addresses/address-frame.ts';
import { classifyDialError } from '../addresses/dial-results.ts';
import { POINTS } from '../penalties.ts';
import { PEERS_PROTOCOL } from '../settings.ts';
import { withDeadline } from '../transport/frames.ts';
import { dialEntry } from './dial.ts';
import {
  type Census,
  countMissingFull,
  countPeers,
  listCandidates,
  type PlanParts,
  planDials,
} from './dial-plan.ts';
import type { RelayClient } from './relay.ts';

export const DIAL_TIMEOUT_MS = 20_000;
const DISCOVERY_TIMEOUT_MS = 15_000;
const FAST_DISCOVERY_MS = 1_500;
const SLOW_DISCOVERY_MS = 60_000;
/** The pause between trials of unknown peers grows by this much each time, because no full node may be running. */
const TRIAL_STEP_MS = 500;
const SLOW_TRIAL_MS = 30_000;
/** The address book is saved after this many redial intervals, and when the node stops. */
const FLUSH_PASSES = 10;

/** Keeps `targetPeers` connected, with enough full nodes among them, for as long as it runs. */
export interface Dialer {
  start(): void;
  /** Schedules an early pass, after a peer connected, disconnected or fell silent, or links were restored. */
  wake(): void;
  stop(): Promise<void>;
}

export interface DialerParts extends Omit<PlanParts, 'pending'> {
  relays: RelayClient | null;
  stopping: AbortSignal;
  /** Asks a peer for addresses. */
  ask(peerId: string, timeoutMs: number): Promise<Uint8Array>;
}

interface DialerState extends DialerParts {
  /** The dials in progress. `replacing` cancels a dial whose peer has a silent connection. */
  readonly pending: Map<BookEntry, { startedMs: number; replacing: AbortController | null }>;
}

/**
 * A jittered loop that dials due addresses while below the peer target and requests addresses from peers. It also dials
 * an extra peer periodically; otherwise two halves that each have enough peers would never reconnect after a partition.
 */
export function createDialer(given: DialerParts): Dialer {
  const parts: DialerState = { ...given, pending: new Map() };
  const { settings, links, book, stopping, pending } = parts;
  const discovery = createDiscovery(parts);
  const runTrial = paceTrials(parts);
  const running = new Set<Promise<unknown>>();
  let nextExploreMs = settings.now() + jitter(settings.exploreMs);
  let timer: NodeJS.Timeout | null = null;
  let timerAtMs = 0;
  let nextFlushMs = 0;

  const run = (task: Promise<unknown>): void => {
    const tracked = task
      .catch((error: unknown) =>
        settings.log('error', 'redial loop failed', stopping.aborted ? { err: error } : markBug(error)),
      )
      .finally(() => running.delete(tracked));
    running.add(tracked);
  };
  /** Runs one pass of the loop. Returns whether the node has the peers that it needs. */
  const tick = (): boolean => {
    links.inspect();
    parts.relays?.maintain();
    const now = settings.now();
    const census = countPeers(parts);
    const isAtTarget = census.peers + pending.size >= settings.targetPeers;
    const needsPeers = census.peers < settings.targetPeers || census.fullPeers === 0;

    const { dials, trial } = planDials(parts, census);
    for (const entry of dials) run(dial(parts, entry));
    run(runTrial(census, trial));
    if (discovery.isDue()) run(discovery.ask(needsPeers));

    if (now >= nextExploreMs) {
      nextExploreMs = now + jitter(settings.exploreMs);
      if (isAtTarget) run(explore(parts, census));
    }
    if (now >= nextFlushMs) {
      nextFlushMs = now + FLUSH_PASSES * settings.redialMs;
      book.flush();
    }
    return !needsPeers && census.silent.size === 0;
  };
  const schedule = (delayMs: number): void => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    if (stopping.aborted) return;
    timerAtMs = performance.now() + delayMs;
    timer = setTimeout(() => schedule(jitter(choosePauseMs(parts, tick()))), delayMs);
  };

  return {
    start: () => schedule(jitter(50)),
    wake() {
      for (const [{ peerId }, { replacing }] of pending) {
        if (links.isUp(peerId ?? '') && !links.isSilent(peerId ?? '')) replacing?.abort();
      }

      const peers = links.upPeers();
      if (peers.length < settings.targetPeers || !peers.some(links.isFull)) discovery.restart();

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

      const peers = links.upPeers().filter((peerId) => !links.isSilent(peerId));
      const peerId = peers[Math.floor(Math.random() * peers.length)];
      const learnt = peerId === undefined ? 0 : await requestAddresses(parts, peerId);
      if (learnt > 0 && needsPeers) restart(jitter(FAST_DISCOVERY_MS));
    },
  };
}

/**
 * Chooses the pause between passes. The loop slows down with enough peers, unless it also watches memberships or relay
 * reservations.
 */
function choosePauseMs({ settings, relays }: DialerParts, hasPeers: boolean): number {
  const isIdle = hasPeers && settings.membership === null && relays === null;
  return isIdle ? 8 * settings.redialMs : settings.redialMs;
}

function jitter(ms: number): number {
  return ms * (0.5 + Math.random());
}

/** Tries unknown peers one by one until a full node is among them. A light one is asked for addresses and let go. */
function paceTrials(parts: DialerState) {
  const { settings, links } = parts;
  let pauseMs = 0;
  let nextMs = 0;

  return async (census: Census, entry: BookEntry | undefined): Promise<void> => {
    if (census.fullPeers > 0 && links.upPeers().some(links.isFull)) pauseMs = 0;
    if (entry === undefined || settings.now() < nextMs) return;
    pauseMs = Math.min(pauseMs + TRIAL_STEP_MS, SLOW_TRIAL_MS);
    nextMs = settings.now() + jitter(pauseMs);

    const connection = await dial(parts, entry);
    if (connection === null) return;
    await withDeadline(DIAL_TIMEOUT_MS, parts.stopping, () => links.whenIntroduced(connection)).catch(
      (error: unknown) =>
        settings.log('debug', 'peer did not identify', { address: entry.address.text, err: error }),
    );

    const peerId = connection.remotePeer.toString();
    if (links.isFull(peerId) !== false) return;
    await requestAddresses(parts, peerId);
    if (countPeers(parts).peers > settings.targetPeers) connection.abort(new Error('not a full node'));
  };
}

export const isSelfDial = (error: unknown): boolean =>
  error instanceof Error && error.message === 'Can not dial self';

/** Dials an entry and records the result in the address book. Resolves to null if the dial fails. */
async function dial(parts: DialerState, entry: BookEntry): Promise<Connection | null> {
  const { node, book, links, settings, stopping, pending } = parts;
  const address = entry.address.text;
  // The new connection races the silent one, and is given up as soon as that one answers.
  const replacing = links.isSilent(entry.peerId ?? '') ? new AbortController() : null;
  const force = replacing !== null || [...pending.keys()].some(({ peerId }) => peerId === entry.peerId);

  book.recordAttempt(entry);
  pending.set(entry, { startedMs: settings.now(), replacing });
  try {
    const connection = await withDeadline(DIAL_TIMEOUT_MS, stopping, (signal) =>
      dialEntry(
        node,
        entry,
        replacing === null ? signal : AbortSignal.any([signal, replacing.signal]),
        force,
      ),
    );
    book.recordReached(entry, connection.remotePeer.toString());
    return connection;
  } catch (error) {
    if (replacing?.signal.aborted) return null;

    // A seed without a peer id may turn out to be this node itself.
    if (isSelfDial(error)) book.remove(entry);

    const result = classifyDialError(error);
    book.recordFailure(entry, result);
    // Another member may have taken over the address. It must prove its membership like any peer.
    if (result === 'wrong-peer-id' && settings.membership !== null && (entry.seed || entry.address.isName))
      book.addWithoutPeerId(entry);
    settings.log('debug', 'dial failed', { address, err: error });
    return null;
  } finally {
    pending.delete(entry);
  }
}

/** Asks a peer for addresses and adds them to the book. Returns how many were new. */
async function requestAddresses(parts: DialerParts, peerId: string): Promise<number> {
  const { links, book, settings } = parts;
  let answer: Uint8Array;
  try {
    answer = await parts.ask(peerId, DISCOVERY_TIMEOUT_MS);
  } catch (error) {
    settings.log('debug', 'no addresses from peer', { peerId, err: error });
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
async function explore(parts: DialerState, census: Census): Promise<void> {
  const { settings, links } = parts;
  const { peers } = census;
  const entries = listCandidates(parts, census);
  // While full nodes are missing, peers that are known to be light come last.
  if (countMissingFull(settings, census) > 0)
    entries.sort((a, b) => Number(a.isFull === false) - Number(b.isFull === false));

  const [entry] = entries;
  if (entry === undefined) return;

  if (peers >= Math.min(2 * settings.targetPeers, settings.maxConnections)) {
    // Among hundreds of light nodes, a miner would hardly find the other miners again by chance.
    const seed = entries.find((candidate) => candidate.seed);
    if (seed !== undefined && peers < settings.maxConnections) {
      await dial(parts, seed);
      if (seed === entry) return;
    }

    const isNeeded = (peerId: string): boolean =>
      settings.fullPeers !== null && links.isFull(peerId) === true && countMissingFull(settings, census) >= 0;
    const idle = links
      .describePeers()
      .filter((peer) => peer.direction === 'outbound' && peer.meshTopics.length === 0)
      .filter((peer) => !isNeeded(peer.peerId) && !parts.choices.listAddedPeers().includes(peer.peerId));
    const victim = idle[Math.floor(Math.random() * idle.length)];
    if (victim === undefined) return;
    links.cut(victim.peerId, 'making room for another peer');
  }
  await dial(parts, entry);
}
