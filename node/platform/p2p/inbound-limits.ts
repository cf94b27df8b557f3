/**
 * Limits inbound connections. libp2p's own limits refuse silently, and its list of exempt hosts throws for a circuit
 * through a named relay.
 */
import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface';
import type { Log } from './interface.ts';

const MAX_HANDSHAKES = 64;
const MAX_DIALS_PER_HOST_AND_SECOND = 32;
const WARN_EVERY_MS = 600_000;
const LOOPBACK = /^\/(?:ip4\/127\.|ip6\/::1\/)/;

export interface InboundOptions {
  maxConnections: number;
  connections: () => number;
  log: Log;
}

export function limitInbound({ maxConnections, connections, log }: InboundOptions): ConnectionGater {
  const handshakes = new Set<MultiaddrConnection>();
  const dialsByHost = new Map<string | undefined, number>();
  const warnedMs = new Map<string, number>();
  let countedSinceMs = 0;

  const refuse = (message: string, fields: Record<string, unknown>): true => {
    if (performance.now() - (warnedMs.get(message) ?? Number.NEGATIVE_INFINITY) >= WARN_EVERY_MS) {
      warnedMs.set(message, performance.now());
      log('warn', message, fields);
    }
    return true;
  };

  const isFull = (): boolean =>
    connections() >= maxConnections &&
    refuse('refusing peers at the connection limit: raise p2p.maxConnections', { maxConnections });

  const countDial = (host: string | undefined): number => {
    if (performance.now() - countedSinceMs >= 1_000) {
      countedSinceMs = performance.now();
      dialsByHost.clear();
    }

    const dials = (dialsByHost.get(host) ?? 0) + 1;
    dialsByHost.set(host, dials);
    return dials;
  };

  return {
    denyInboundConnection(socket) {
      if (isFull()) return true;
      // All nodes of a testnet dial at once, from one host.
      if (LOOPBACK.test(socket.remoteAddr.toString())) return false;

      for (const other of handshakes) if (other.status !== 'open') handshakes.delete(other);
      const host = socket.remoteAddr.getComponents()[0]?.value;
      if (handshakes.size >= MAX_HANDSHAKES || countDial(host) > MAX_DIALS_PER_HOST_AND_SECOND) {
        return refuse('refusing peers for a moment: too many connect at once', { host });
      }

      handshakes.add(socket);
      return false;
    },
    // Peers that dial at the same time all pass the first check, because a handshake is no connection yet.
    denyInboundUpgradedConnection(_peer, socket) {
      handshakes.delete(socket);
      return isFull();
    },
  };
}
