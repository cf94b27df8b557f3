import type { ConnectionGater } from '@libp2p/interface';
import type { LinkDirection, LinkPolicy, LinkShape, Log } from './interface.ts';
import type { Penalties } from './penalties.ts';

const WARN_EVERY_MS = 600_000;

/** Allows or denies links. Checks in order: link policy, admission, bans, connection limit. */
export interface Gate {
  /** Not admitted, banned, or denied by the link policy. */
  denies(peerId: string, direction: LinkDirection): boolean;
  /** Traffic shaping that the link policy applies to a peer. */
  shape(peerId: string): LinkShape | null;
  setPolicy(policy: LinkPolicy): void;
  readonly gater: ConnectionGater;
}

/** `connections` is called for every inbound connection: libp2p's own limit does not apply to exempted hosts. */
export function createGate(options: {
  penalties: Penalties;
  policy: LinkPolicy;
  admits: (peerId: string) => boolean;
  maxConnections: number;
  connections: () => number;
  log: Log;
}): Gate {
  const { penalties, admits, maxConnections, connections, log } = options;
  let policy = options.policy;
  const denies = (peerId: string, direction: LinkDirection): boolean =>
    policy.denies(peerId, direction) || !admits(peerId) || penalties.isBanned(peerId);
  const refuses = (peerId: string, direction: LinkDirection): boolean => {
    if (!denies(peerId, direction)) return false;
    log('debug', 'link refused', { peerId, direction });
    return true;
  };

  let warnedMs = Number.NEGATIVE_INFINITY;
  const isFull = (): boolean => {
    if (connections() < maxConnections) return false;

    if (performance.now() - warnedMs >= WARN_EVERY_MS) {
      warnedMs = performance.now();
      log('warn', 'refusing peers at the connection limit: raise p2p.maxConnections', { maxConnections });
    }
    return true;
  };

  return {
    denies,
    shape: (peerId) => policy.shape?.(peerId) ?? null,
    setPolicy: (next) => {
      policy = next;
    },
    gater: {
      denyDialPeer: (peer) => refuses(peer.toString(), 'outbound'),
      denyInboundConnection: isFull,
      // Peers that dial at the same time all pass the first check, because a handshake is no connection yet.
      denyInboundUpgradedConnection: isFull,
      denyInboundEncryptedConnection: (peer) => refuses(peer.toString(), 'inbound'),
      denyOutboundEncryptedConnection: (peer) => refuses(peer.toString(), 'outbound'),
    },
  };
}
