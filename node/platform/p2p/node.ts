import { noise } from '@chainsafe/libp2p-noise';
import type { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2';
import { type Identify, identify } from '@libp2p/identify';
import type { Connection, ConnectionGater, Libp2p, Logger } from '@libp2p/interface';
import { type Ping, ping } from '@libp2p/ping';
import { tcp } from '@libp2p/tcp';
import type { Multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { createGossipService } from './gossip/gossip.ts';
import type { GossipRouter } from './internals/gossip-router.ts';
import { skipUnreadPeerData } from './internals/peer-store.ts';
import type { Names } from './names.ts';
import type { Penalties } from './penalties.ts';
import { MAX_DIALS, type Settings } from './settings.ts';
import { loadIdentityKey, noiseCrypto } from './transport/handshake.ts';
import { createMuxerFactory } from './transport/muxer.ts';
import type { Wire } from './transport/wire.ts';

/** Components that libp2p hands only to services. */
interface Components {
  transportManager: {
    getAddrs(): Multiaddr[];
    dial(
      address: Multiaddr,
      options: { signal: AbortSignal; maxOutboundStreams: number },
    ): Promise<Connection>;
  };
}

export interface RelayModules {
  transport: ReturnType<typeof circuitRelayTransport>;
  services: Record<string, ReturnType<typeof circuitRelayServer>>;
}

export type Node = Libp2p<{
  identify: Identify;
  ping: Ping;
  gossip: GossipRouter;
  components: Components;
}>;

/** Long enough for a machine that runs dozens of nodes on two cores. */
const TIMEOUT_MS = 30_000;

/**
 * A logger that does nothing. libp2p's own log is off without `DEBUG`, yet it builds several loggers for each stream.
 */
const SILENT: Logger = Object.assign(() => {}, {
  error() {},
  trace() {},
  enabled: false,
  newScope: () => SILENT,
});

/** Warns if the node should listen on IPv6 but does not, which libp2p does not report. */
function reportMissingIpv6(node: Node, { listen, log }: Settings): void {
  const hasIpv6 = (addresses: readonly unknown[]) =>
    addresses.some((address) => String(address).startsWith('/ip6/'));

  if (hasIpv6([listen ?? []].flat()) && !hasIpv6(node.services.components.transportManager.getAddrs())) {
    log('warn', 'cannot listen on IPv6: using IPv4 only', { listen });
  }
}

/** The libp2p node, not yet started. */
export async function createNode(
  settings: Settings,
  parts: {
    names: Names;
    penalties: Penalties;
    gater: ConnectionGater;
    wire: Wire;
    relay: RelayModules | null;
  },
): Promise<Node> {
  const { names, penalties, gater, wire, relay } = parts;
  const node = (await createLibp2p({
    start: false,
    ...(process.env.DEBUG ? {} : { logger: { forComponent: () => SILENT } }),
    privateKey: loadIdentityKey(settings.privateKey),
    nodeInfo: { name: 'wattmesh', userAgent: settings.agent },
    addresses: {
      listen: [settings.listen ?? []].flat(),
      announce: [...settings.announce],
    },
    transports: relay === null ? [tcp()] : [tcp(), relay.transport],
    connectionProtector: () => wire,
    connectionEncrypters: [noise({ crypto: noiseCrypto })],
    streamMuxers: [createMuxerFactory],
    connectionGater: gater,
    connectionManager: {
      // The gater applies these three limits.
      maxConnections: Number.MAX_SAFE_INTEGER,
      inboundConnectionThreshold: Number.MAX_SAFE_INTEGER,
      maxIncomingPendingConnections: Number.MAX_SAFE_INTEGER,
      // Leaves room for requests while all of the dialler's addresses are silent.
      maxParallelDials: 2 * MAX_DIALS,
      dialTimeout: TIMEOUT_MS,
      // This also bounds the handshake, so it is long. Callers try a peer's next address without waiting for it.
      addressDialTimeout: TIMEOUT_MS,
      inboundUpgradeTimeout: TIMEOUT_MS,
      outboundStreamProtocolNegotiationTimeout: TIMEOUT_MS,
      inboundStreamProtocolNegotiationTimeout: TIMEOUT_MS,
    },
    // It would open a stream for each ping; see `watchLiveness`.
    connectionMonitor: { enabled: false },
    services: {
      ...relay?.services,
      components: ({ transportManager }: Components) => ({ transportManager }),
      identify: identify({ timeout: TIMEOUT_MS, runOnConnectionOpen: settings.membership === null }),
      ping: ping({ timeout: TIMEOUT_MS }),
      gossip: createGossipService({
        names,
        topics: [...settings.topics, ...settings.optionalTopics],
        maxMessageBytes: settings.maxMessageBytes,
        heartbeatMs: settings.heartbeatMs,
        maxConnections: settings.maxConnections,
        penalties,
        hasRelays: relay !== null,
      }),
    },
  })) as Node;

  skipUnreadPeerData(node);
  node.addEventListener('start', () => reportMissingIpv6(node, settings));
  // libp2p tells the router later, and only if the peer's record lists gossip.
  node.addEventListener('peer:disconnect', ({ detail }) => node.services.gossip.onPeerDisconnected(detail));
  return node;
}
