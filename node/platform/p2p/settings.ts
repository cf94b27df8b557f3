import { WattmeshError } from '../util/errors.ts';
import type { NetworkOptions } from './interface.ts';
import { MAX_GENESIS_BYTES } from './membership/genesis-protocol.ts';

/** The options with every default filled in. */
export type Settings = Required<NetworkOptions>;

/** The built-in address exchange. */
export const PEERS_PROTOCOL = { name: 'peers', maxRequestBytes: 16, maxResponseBytes: 16_384 } as const;

/** The lasting stream that carries the requests of all other protocols. */
export const CHANNEL_PROTOCOL = 'channel';

/** Open requests per protocol and connection. */
export const MAX_OPEN_REQUESTS = { inbound: 16, outbound: 64 } as const;

/** Dials that the dialler has in progress at once. */
export const MAX_DIALS = 8;

export const DEFAULT_MAX_CONNECTIONS = 64;

/** Fills in the defaults and validates the options. Errors: `P2P_BAD_OPTIONS`. */
export function resolveSettings(options: NetworkOptions): Settings {
  const settings: Settings = {
    announce: [],
    now: () => performance.timeOrigin + performance.now(),
    optionalTopics: [],
    batchedTopics: [],
    urgentTopics: [],
    extraOfferPeers: Number.POSITIVE_INFINITY,
    usesChannels: true,
    askedProtocols: [],
    targetPeers: 8,
    fullPeers: null,
    maxConnections: DEFAULT_MAX_CONNECTIONS,
    agent: 'wattmesh',
    banMs: 600_000,
    admits: () => true,
    choices: { load: () => ({ added: [], bans: [] }), save: () => {} },
    heartbeatMs: 1_000,
    redialMs: 1_000,
    exploreMs: 30_000,
    handlerTimeoutMs: 30_000,
    linkPolicy: { denies: () => false },
    linkFaults: false,
    genesis: null,
    membership: null,
    servesRelay: false,
    usesRelays: false,
    upnp: null,
    ...options,
  };
  if (settings.protocols.some((protocol) => protocol.name === PEERS_PROTOCOL.name)) {
    throw badOptions('the protocol `peers` is built in', 'Name the protocol differently.');
  }
  if (settings.genesis !== null && settings.genesis.length > MAX_GENESIS_BYTES) {
    throw badOptions(
      `the genesis has ${settings.genesis.length} bytes, more than ${MAX_GENESIS_BYTES}`,
      'Omit the genesis and distribute it to new members separately.',
    );
  }
  if (settings.targetPeers < 1 || settings.targetPeers > settings.maxConnections) {
    throw badOptions(
      `targetPeers ${settings.targetPeers} is not in 1..maxConnections (${settings.maxConnections})`,
      'Set p2p.targetPeers to at least 1 and at most p2p.maxConnections.',
    );
  }
  return settings;
}

function badOptions(why: string, remedy: string): WattmeshError {
  return new WattmeshError({
    code: 'P2P_BAD_OPTIONS',
    message: `The network cannot be set up: ${why}.`,
    remedy,
  });
}
