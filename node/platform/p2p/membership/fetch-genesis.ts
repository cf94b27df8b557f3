/** Client side of the genesis protocol: a short guest connection to one peer whose chain is not yet known. */
import { noise } from '@chainsafe/libp2p-noise';
import { type Identify, identify } from '@libp2p/identify';
import type { Connection, IdentifyResult, Libp2p } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import type { ErrorCode } from '../../util/error-codes/registry.ts';
import { WattmeshError } from '../../util/errors.ts';
import { parseAddress } from '../addresses/addresses.ts';
import { classifyDialError, DIAL_RESULTS } from '../addresses/dial-results.ts';
import { createNames } from '../names.ts';
import { sendRequest } from '../requests/streams.ts';
import { PEERS_PROTOCOL } from '../settings.ts';
import type { PeerPair } from './credentials.ts';
import { GENESIS_PROTOCOL_ID, GUEST_PROTOCOL_ID, MAX_GENESIS_BYTES } from './genesis-protocol.ts';

const DEFAULT_TIMEOUT_MS = 30_000;
const ASK_ADDRESS = 'on a community node, "wattmesh rpc node_info" shows the address as "listen"';

/** A peer's unverified claims about itself and its chain. */
export interface FetchedGenesis {
  bytes: Uint8Array;
  /** The address including the peer id, which the connection authenticated. */
  address: string;
  agent: string;
  /** Whether the peer supports this chain, named as in `NetworkOptions.chain`. */
  supportsChain(chain: string): boolean;
}

type Guest = Libp2p<{ identify: Identify }>;

/**
 * Dials one address and asks for the genesis document, at most 2 MB, within 30 s for each step.
 * `request` builds an applicant's message to a members-only chain.
 * Errors: `JOIN_ADDRESS`, `JOIN_UNREACHABLE`, `JOIN_NOT_WATTMESH`, `JOIN_VERSION`, `JOIN_NO_ANSWER`.
 */
export async function fetchGenesis(
  address: string,
  options: { timeoutMs?: number; request?: (pair: PeerPair) => Uint8Array } = {},
): Promise<FetchedGenesis> {
  const timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  const place = parseAddress(address);
  if (place === null) {
    throw joinError('JOIN_ADDRESS', `invalid peer address "${address}"`, {
      remedy: `use /ip4/HOST/tcp/PORT/p2p/ID; ${ASK_ADDRESS}`,
    });
  }
  const guest = await createGuest(timeoutMs);
  try {
    const connection = await dial(guest, place.text, timeoutMs);
    const peerId = connection.remotePeer.toString();
    // Null: the peer does not identify itself to guests, as on a members-only chain.
    const identified = guest.services.identify
      .identify(connection, { signal: AbortSignal.timeout(timeoutMs) })
      .catch(() => null);
    const request = options.request?.({ from: guest.peerId.toString(), to: peerId }) ?? new Uint8Array(0);
    const bytes = await askGenesis(connection, request, timeoutMs).catch(async (cause: unknown) => {
      throw await explainFailure(place.text, await identified, cause);
    });
    const identity = await identified;
    const supportsChain = (chain: string) =>
      identity?.protocols.includes(createNames(chain).id(PEERS_PROTOCOL.name)) === true;
    return {
      bytes,
      address: place.peerId === null ? `${place.text}/p2p/${peerId}` : place.text,
      agent: identity?.agentVersion ?? '',
      supportsChain,
    };
  } finally {
    await guest.stop();
  }
}

async function createGuest(timeoutMs: number): Promise<Guest> {
  const guest = (await createLibp2p({
    start: false,
    nodeInfo: { name: 'wattmesh', userAgent: 'wattmesh guest' },
    // The default of a few seconds would override the dial's own limit.
    connectionManager: { addressDialTimeout: timeoutMs },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify({ runOnConnectionOpen: false }) },
  })) as Guest;
  // Register before connecting, so the peer sees at once that this is a guest without a chain.
  await guest.handle(GUEST_PROTOCOL_ID, (stream) => stream.abort(new Error('a guest serves no requests')));
  await guest.start();
  return guest;
}

async function dial(guest: Guest, address: string, timeoutMs: number): Promise<Connection> {
  try {
    return await guest.dial(multiaddr(address), { signal: AbortSignal.timeout(timeoutMs) });
  } catch (cause) {
    const result = classifyDialError(cause);
    const { text, remedy } = DIAL_RESULTS[result];
    if (result === 'wrong-peer-id' || result === 'handshake-failed') {
      const message = `no node with this peer id responds at ${address}: ${text}`;
      throw joinError('JOIN_NOT_WATTMESH', message, { remedy: ASK_ADDRESS, cause });
    }
    throw joinError('JOIN_UNREACHABLE', `cannot connect to ${address}: ${text}`, { remedy: remedy!, cause });
  }
}

function askGenesis(connection: Connection, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
  return sendRequest(
    connection,
    request,
    { timeoutMs, maxResponseBytes: MAX_GENESIS_BYTES },
    {
      protocolId: GENESIS_PROTOCOL_ID,
      stopping: new AbortController().signal,
      // The connection closes after this request anyway.
      penalise: () => {},
    },
  );
}

async function explainFailure(
  address: string,
  identity: IdentifyResult | null,
  cause: unknown,
): Promise<WattmeshError> {
  // A members-only node never identifies itself to a guest, so a timeout or a reset says nothing about the service.
  const isForeign =
    identity === null
      ? cause instanceof WattmeshError && cause.code === 'P2P_PROTOCOL_UNSUPPORTED'
      : !identity.protocols.some((id) => id.startsWith('/wattmesh/'));
  if (isForeign) {
    return joinError('JOIN_NOT_WATTMESH', `the service at ${address} is not a wattmesh node`, {
      remedy: ASK_ADDRESS,
      cause,
    });
  }
  if (identity !== null && !identity.protocols.includes(GENESIS_PROTOCOL_ID)) {
    return joinError('JOIN_VERSION', `cannot fetch the genesis from ${address}: incompatible version`, {
      remedy: "install that node's version, or use a node that runs yours",
      cause,
    });
  }
  const { message } = cause instanceof Error ? cause : new Error(String(cause));
  return joinError('JOIN_NO_ANSWER', `the node at ${address} did not send its genesis: ${message}`, {
    remedy: 'retry, or try another node of the community',
    cause,
  });
}

function joinError(
  code: ErrorCode,
  message: string,
  rest: { remedy: string; cause?: unknown },
): WattmeshError {
  return new WattmeshError({ code, message, ...rest });
}
