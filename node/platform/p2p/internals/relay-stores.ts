/** The private reservation stores of the relay's client and server. */
import type { CircuitRelayService, RelayReservation } from '@libp2p/circuit-relay-v2';
import type { PeerId, Transport } from '@libp2p/interface';

export interface ClientStore {
  hasReservation(relay: PeerId): boolean;
  getReservation(relay: PeerId): { expire: bigint } | undefined;
  addRelay(relay: PeerId, type: 'configured'): Promise<unknown>;
}

interface ServerStore {
  reserve(peer: PeerId, ...rest: unknown[]): unknown;
}

/**
 * Returns the transport's reservation store. Homes make their reservations themselves, because the library's own search
 * tries each relay only once.
 */
export function getClientStore(transport: Transport): ClientStore {
  return (transport as Transport & { reservationStore: ClientStore }).reservationStore;
}

/**
 * Replaces `reserve`, so that a renewal makes a new reservation. The library resets its timer instead, and
 * `retimeable-signal` 1.0.1 cannot cancel a timer that was reset: a home would become unreachable two hours after its
 * first renewal.
 */
export function repairRenewals(server: CircuitRelayService): CircuitRelayService {
  const store = (server as CircuitRelayService & { reservationStore: ServerStore }).reservationStore;
  const reserve = store.reserve.bind(store);
  // The timer of a withdrawn reservation keeps running too.
  const timers = new Map<string, RelayReservation['signal']>();

  store.reserve = (peer, ...rest) => {
    const peerId = peer.toString();
    timers.get(peerId)?.clear();
    timers.delete(peerId);
    server.reservations.delete(peer);

    const result = reserve(peer, ...rest);
    const timer = server.reservations.get(peer)?.signal;
    if (timer !== undefined) timers.set(peerId, timer);
    timer?.addEventListener('abort', () => timers.delete(peerId));
    return result;
  };
  return server;
}
