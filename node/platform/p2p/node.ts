import '../util/polyfill.ts';
import { isIP } from 'node:net';
import type { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2';
import type { Identify } from '@libp2p/identify';
import { identify } from '@libp2p/identify';
import type { Connection, ConnectionGater, Libp2p, StreamMiddleware } from '@libp2p/interface';
import type { Ping } from '@libp2p/ping';
import { ping } from '@libp2p/ping';
import type { UPnPNATComponents } from '@libp2p/upnp-nat';
import type { Multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { batchingYamux } from './batched-window-updates.ts';
import type { LinkFaults } from './faulty-transport.ts';
import type { GossipRouter } from './gossip.ts';
import { gossipService } from './gossip.ts';
import { chooseLogger, createNoise, skipUnusedPeerData } from './handshake-costs.ts';
import { decodePrivateKey } from './identity.ts';
import { joinSocketWrites } from './joined-writes.ts';
import type { Names } from './names.ts';
import type { Penalties } from './penalties.ts';
import type { PortMapping } from './port-mapping.ts';
import type { Settings } from './settings.ts';
import type { TrafficCounter } from './traffic.ts';
import { watchedTcp } from './watched-tcp.ts';

interface AllowList {
  allow: { contains(host: string): boolean }[];
}

/** Components that libp2p hands only to services. */
interface Internals {
  registrar: { getMiddleware(protocol: string): StreamMiddleware[] };
  connectionManager: object;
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
  internals: Internals;
  portMapping?: PortMapping;
}>;

/** Long enough for a machine that runs dozens of nodes on two cores. */
const TIMEOUT_MS = 30_000;

/** libp2p's allow lists throw for a host name, with which the address of a circuit through a named relay begins. */
function tolerateNames(internals: Internals): void {
  const connectionManager = internals.connectionManager as AllowList & { connectionPruner: AllowList };

  for (const list of [connectionManager, connectionManager.connectionPruner]) {
    list.allow = list.allow.map((range) => ({
      contains: (host) => isIP(host) !== 0 && range.contains(host),
    }));
  }
}

async function loadPortMapping(settings: Settings) {
  if (settings.upnp === null) return {};

  const { createPortMapping } = await import('./port-mapping.ts');
  return { portMapping: (components: UPnPNATComponents) => createPortMapping(components, settings) };
}

/** libp2p starts without a word if it can listen only on IPv4. */
function reportMissingIpv6(node: Node, { listen, log }: Settings): void {
  const hasIpv6 = (addresses: readonly unknown[]) =>
    addresses.some((address) => String(address).startsWith('/ip6/'));

  if (hasIpv6([listen ?? []].flat()) && !hasIpv6(node.services.internals.transportManager.getAddrs())) {
    log('warn', 'cannot listen on IPv6: using IPv4 only', { listen });
  }
}

/** The libp2p node, not yet started. Loopback is exempt from inbound limits (the gater still counts connections). */
export async function createNode(
  settings: Settings,
  parts: {
    names: Names;
    penalties: Penalties;
    gater: ConnectionGater;
    traffic: TrafficCounter;
    faults: LinkFaults | null;
    relay: RelayModules | null;
  },
): Promise<Node> {
  const { names, penalties, gater, traffic, faults, relay } = parts;
  const transport = watchedTcp((connection) => {
    joinSocketWrites(connection);
    // Must precede the faults, so that bytes discarded by a fault do not count as sent.
    traffic.watch(connection);
    faults?.watch(connection);
  });
  const node = (await createLibp2p({
    start: false,
    ...chooseLogger(),
    privateKey: decodePrivateKey(settings.privateKey),
    nodeInfo: { name: 'wattmesh', userAgent: settings.agent },
    addresses: {
      listen: [settings.listen ?? []].flat(),
      announce: [...settings.announce],
    },
    transports: relay === null ? [transport] : [transport, relay.transport],
    connectionEncrypters: [createNoise()],
    streamMuxers: [batchingYamux()],
    connectionGater: gater,
    connectionManager: {
      allow: ['/ip4/127.0.0.0/ipcidr/8', '/ip6/::1/ipcidr/128'],
      maxConnections: settings.maxConnections,
      inboundConnectionThreshold: 32,
      maxIncomingPendingConnections: 64,
      maxParallelDials: 8,
      dialTimeout: TIMEOUT_MS,
      addressDialTimeout: TIMEOUT_MS,
      inboundUpgradeTimeout: TIMEOUT_MS,
      outboundStreamProtocolNegotiationTimeout: TIMEOUT_MS,
      inboundStreamProtocolNegotiationTimeout: TIMEOUT_MS,
    },
    // It would open a stream for each ping; see `watchLiveness`.
    connectionMonitor: { enabled: false },
    services: {
      ...relay?.services,
      ...(await loadPortMapping(settings)),
      internals: ({ registrar, connectionManager, transportManager }: Internals) => ({
        registrar,
        connectionManager,
        transportManager,
      }),
      identify: identify({ timeout: TIMEOUT_MS, runOnConnectionOpen: settings.membership === null }),
      ping: ping({ timeout: TIMEOUT_MS }),
      gossip: gossipService({
        names,
        topics: [...settings.topics, ...settings.publishTopics],
        maxMessageBytes: settings.maxMessageBytes,
        heartbeatMs: settings.heartbeatMs,
        maxConnections: settings.maxConnections,
        penalties,
        hasRelays: relay !== null,
      }),
    },
  })) as Node;
  if (faults !== null) node.addEventListener('connection:open', faults.onOpen);

  skipUnusedPeerData(node);
  tolerateNames(node.services.internals);
  node.addEventListener('start', () => reportMissingIpv6(node, settings));
  // libp2p tells the router only if the peer's record lists gossip, and a record that is not rewritten expires.
  node.addEventListener('peer:disconnect', ({ detail }) => node.services.gossip.onPeerDisconnected(detail));
  return node;
}
