/**
 * Limits inbound connections. libp2p's own limits refuse silently, and its list of exempt hosts throws for a circuit
 * through a named relay.
 */
import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface';
import type { Log } from '../interface.ts';

const MAX_HANDSHAKES = 64;
/** Enough for a building behind one NAT, whose other homes get in on their next try. */
const MAX_HANDSHAKES_PER_HOST = 32;
/** When slots run out, a handshake of this age gives way to a new one. */
const STALE_HANDSHAKE_MS = 10_000;
const MAX_DIALS_PER_HOST_AND_SECOND = 32;
const WARN_EVERY_MS = 600_000;
const LOOPBACK = /^\/(?:ip4\/127\.|ip6\/::1\/)/;

export interface InboundOptions {
  maxConnections: number;
  connections: () => number;
  log: Log;
}

type Handshakes = Map<MultiaddrConnection, { host: string | undefined; startedMs: number }>;

/**
 * Names the host that a connection counts against: its IPv4 address, or its IPv6 /64 network, which one line has to
 * itself.
 */
function identifyHost({ remoteAddr }: MultiaddrConnection): string | undefined {
  const [first] = remoteAddr.getComponents();
  if (first?.name !== 'ip6' || first.value!.startsWith('::ffff:')) return first?.value;

  // The first byte is the protocol's code.
  return Buffer.from(remoteAddr.bytes.subarray(1, 9)).toString('hex').replace(/.{4}/g, '$&:').concat(':/64');
}

/** Whether the host may start a handshake. Ends a stale one if that is in the way. */
function makeRoom(handshakes: Handshakes, host: string | undefined): boolean {
  for (const [socket] of handshakes) if (socket.status !== 'open') handshakes.delete(socket);

  const own = [...handshakes].filter(([, handshake]) => handshake.host === host);
  const isHostFull = own.length >= MAX_HANDSHAKES_PER_HOST;
  if (!isHostFull && handshakes.size < MAX_HANDSHAKES) return true;

  const [oldest, { startedMs }] = (isHostFull ? own : [...handshakes])[0]!;
  if (performance.now() - startedMs < STALE_HANDSHAKE_MS) return false;

  handshakes.delete(oldest);
  oldest.abort(new Error('the handshake takes too long'));
  return true;
}

export function limitInbound({ maxConnections, connections, log }: InboundOptions): ConnectionGater {
  const handshakes: Handshakes = new Map();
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

      const host = identifyHost(socket);
      if (countDial(host) > MAX_DIALS_PER_HOST_AND_SECOND || !makeRoom(handshakes, host)) {
        return refuse('refusing peers for a moment: too many connect at once', { host });
      }

      handshakes.set(socket, { host, startedMs: performance.now() });
      return false;
    },
    // Peers that dial at the same time all pass the first check, because a handshake is no connection yet.
    denyInboundUpgradedConnection(_peer, socket) {
      handshakes.delete(socket);
      return isFull();
    },
  };
}
