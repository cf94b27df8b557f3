/** Circuit relay v2: reachable members forward encrypted connections between members that can only dial out. */
import { circuitRelayServer, circuitRelayTransport, RELAY_V2_HOP_CODEC } from '@libp2p/circuit-relay-v2';
import type { Connection, PeerId } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { formatRelayedAddress } from '../addresses/addresses.ts';
import { type ClientStore, getClientStore, repairRenewals } from '../internals/relay-stores.ts';
import type { RelayModules } from '../node.ts';
import type { PeerParts } from '../parts.ts';
import type { Settings } from '../settings.ts';
import { asError, withDeadline } from '../transport/frames.ts';
import { dialEntry } from './dial.ts';

const TIMEOUT_MS = 20_000;
const RETRY_MS = 5_000;
/**
 * The renewal interval, half of a slot's two hours. The library's own renewal would compare the relay's clock with
 * ours.
 */
const RENEW_MS = 3_600_000;
/**
 * The number of circuits beyond which old ones are closed. Circuits carry gossip too; without a bound a relay's traffic
 * would grow with the square of the members.
 */
const KEPT_CIRCUITS = 12;
const MIN_CIRCUIT_MS = 120_000;

export interface RelayClient {
  /** Reserves a slot on each connected relay without one (a restart loses them) and renews it. Closes surplus circuits. */
  maintain(): void;
  /** The relayed addresses of this node, seeds first. */
  addresses(): string[];
  dial(relayId: string, peerId: string): Promise<Connection>;
  /** The relayed dials that failed since one last succeeded, and the last error. An absent peer does not count. */
  failure(): { count: number; error: string } | null;
}

interface ClientParts extends Pick<PeerParts, 'settings' | 'node' | 'book' | 'admission'> {
  stopping: AbortSignal;
}

interface Relay extends RelayModules {
  /**
   * Creates the client that reserves slots and dials through relays. Call after the node has been created and before it
   * starts.
   */
  createClient(parts: ClientParts): RelayClient;
}

export function createRelay({ servesRelay, maxConnections }: Settings): Relay {
  let store: ClientStore;
  const server = circuitRelayServer({
    // The defaults (15 clients, 128 KiB and two minutes per circuit) suit hole punching, not lasting links.
    reservations: { applyDefaultLimit: false, maxReservations: 2 * maxConnections },
    maxInboundHopStreams: maxConnections,
    maxOutboundHopStreams: maxConnections,
  });
  return {
    transport(components) {
      const transport = circuitRelayTransport({ reservationCompletionTimeout: TIMEOUT_MS })(components);
      store = getClientStore(transport);
      return transport;
    },
    services: servesRelay ? { relay: (components) => repairRenewals(server(components)) } : {},
    createClient: (parts) => createClient(parts, store),
  };
}

interface Slot {
  readonly isSeed: boolean;
  nextTryMs: number;
  renewAtMs: number;
}

function keepSlot({ settings }: ClientParts, store: ClientStore, relay: PeerId, slot: Slot): void {
  const reservation = store.getReservation(relay);
  if (settings.now() < (reservation === undefined ? slot.nextTryMs : slot.renewAtMs)) return;

  slot.nextTryMs = settings.now() + RETRY_MS;
  slot.renewAtMs = settings.now() + RENEW_MS;
  // The store renews only a reservation that seems about to expire.
  if (reservation !== undefined) reservation.expire = 0n;

  const peerId = relay.toString();
  store.addRelay(relay, 'configured').then(
    () => settings.log(reservation === undefined ? 'info' : 'debug', 'reachable through a relay', { peerId }),
    (error: unknown) => settings.log('debug', 'relay reservation failed', { peerId, err: error }),
  );
}

function createClient(parts: ClientParts, store: ClientStore): RelayClient {
  const { settings, node, book, admission, stopping } = parts;
  const relays = new Map<Connection, Slot>();
  /** Open circuits, oldest first, and when they opened. */
  const circuits = new Map<Connection, number>();
  const dials = new Map<string, Promise<Connection>>();
  let failure: ReturnType<RelayClient['failure']> = null;

  const noteFailure = (peerId: string, cause: unknown): never => {
    const error = asError(cause).message;
    settings.log('debug', 'relayed dial failed', { peerId, err: error });
    if (!error.includes('NO_RESERVATION')) failure = { count: (failure?.count ?? 0) + 1, error };
    throw cause;
  };

  node.addEventListener('connection:open', ({ detail }) => {
    if (detail.direct || detail.status !== 'open') return;
    circuits.set(detail, settings.now());
    if (detail.direction === 'outbound') failure = null;
  });
  node.addEventListener('connection:close', ({ detail }) => {
    relays.delete(detail);
    circuits.delete(detail);
  });
  node.addEventListener('peer:identify', ({ detail: { connection, protocols, peerId } }) => {
    if (!settings.usesRelays || !protocols.includes(RELAY_V2_HOP_CODEC)) return;
    const isSeed = book.entriesOf(peerId.toString()).some(({ seed }) => seed);
    const isReachable = connection.direct && (isSeed || connection.direction === 'outbound');
    if (isReachable && connection.status === 'open' && admission.standing(connection) === 'member')
      relays.set(connection, { isSeed, nextTryMs: 0, renewAtMs: 0 });
  });

  return {
    maintain() {
      closeOldCircuits(circuits, settings.now());
      for (const [{ remotePeer }, slot] of relays) keepSlot(parts, store, remotePeer, slot);
    },
    addresses() {
      const addresses = [...relays]
        .filter(([{ remotePeer }]) => store.hasReservation(remotePeer))
        .sort(([, a], [, b]) => Number(b.isSeed) - Number(a.isSeed))
        .map(([{ remotePeer }]) => formatRelayedAddress(remotePeer.toString(), node.peerId.toString()));
      return [...new Set(addresses)];
    },
    dial(relayId, peerId) {
      const address = formatRelayedAddress(relayId, peerId);
      const dial =
        dials.get(address) ??
        withDeadline(TIMEOUT_MS, stopping, (signal) => openCircuit(parts, { relayId, peerId }, signal))
          .catch((error: unknown) => noteFailure(peerId, error))
          .finally(() => dials.delete(address));
      dials.set(address, dial);
      return dial;
    },
    failure: () => failure,
  };
}

function closeOldCircuits(circuits: ReadonlyMap<Connection, number>, nowMs: number): void {
  for (const [circuit, openedMs] of [...circuits].slice(0, -KEPT_CIRCUITS)) {
    if (nowMs - openedMs > MIN_CIRCUIT_MS) circuit.abort(new Error('too many circuits'));
  }
}

async function openCircuit(
  { settings, node, book, admission }: ClientParts,
  { relayId, peerId }: { relayId: string; peerId: string },
  signal: AbortSignal,
): Promise<Connection> {
  let relay = node.getConnections(peerIdFromString(relayId)).find(({ direct }) => direct);
  if (relay === undefined) {
    const [entry] = book.entriesOf(relayId);
    if (entry === undefined) throw new Error(`the address of relay ${relayId} is unknown`);
    relay = await dialEntry(node, entry, signal);
  }
  await admission.whenHandshakeEnds(relay);
  // `node.dial` would queue behind a direct dial to the same peer, which times out if the peer is behind a router.
  return node.services.components.transportManager.dial(
    relay.remoteAddr.encapsulate(`/p2p-circuit/p2p/${peerId}`),
    { signal, maxOutboundStreams: settings.maxConnections },
  );
}
