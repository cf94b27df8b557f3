/** A scripted libp2p peer that bypasses the library's gossip implementation. */
import { noise } from '@chainsafe/libp2p-noise';
import { identify } from '@libp2p/identify';
import type { Connection, Libp2p, Stream } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { PROTOCOLS } from '../../node/chain/protocol/wire.ts';
import { decodePrivateKey, identityFromSeed } from '../../node/platform/p2p/identity.ts';
import type { Names } from '../../node/platform/p2p/names.ts';
import { sendRequest } from '../../node/platform/p2p/requests/streams.ts';
import { asError, frameStream } from '../../node/platform/p2p/transport/frames.ts';

const GOSSIP_PROTOCOLS = ['/meshsub/1.2.0', '/meshsub/1.1.0'];
const MAX_REQUEST_BYTES = 65_536;
const MAX_ANSWER_BYTES = 4_194_304;
const TIMEOUT_MS = 10_000;

/** A response: framed bytes, raw stream bytes, or silence until the requester times out. */
export type Answer = Uint8Array | { raw: Uint8Array } | 'silence';

export interface PeerOptions {
  /** 32 bytes: the same seed gives the same peer id. */
  seed: Uint8Array;
  names: Names;
  /** Multiaddr of the target with its peer id. */
  target: string;
  answer(protocol: string, request: Uint8Array): Answer;
  /** Receives the bytes of the target's gossip stream. Default: they are discarded. */
  onGossip?(bytes: Uint8Array): void;
}

export interface HostilePeer {
  readonly peerId: string;
  /** Dials the target and opens a gossip stream. Rejects where the target refuses. */
  connect(): Promise<void>;
  isOpen(): boolean;
  /** Monotonic time at which the connection to the target closed; null while open. */
  closedAtMs(): number | null;
  /** Which side closed the connection, and why; null while open. */
  closedBy(): string | null;
  /** Writes raw bytes to the gossip stream, respecting backpressure; false if they cannot be sent. */
  send(bytes: Uint8Array): Promise<boolean>;
  /** Opens a stream of a protocol of the chain, by its short name. */
  open(protocol: string): Promise<Stream>;
  /** A proper request; rejects where it is refused. */
  request(protocol: string, bytes: Uint8Array): Promise<Uint8Array>;
  stop(): Promise<void>;
}

interface Link {
  connection: Connection;
  /** The gossip stream; null until the target accepts it. */
  gossip: Stream | null;
  closedAtMs: number | null;
  closedBy: string | null;
}

/** A peer that has not connected yet. */
export async function createHostilePeer(options: PeerOptions): Promise<HostilePeer> {
  const { names } = options;
  const identity = identityFromSeed(options.seed);
  const node = await createLibp2p({
    privateKey: decodePrivateKey(identity.privateKey),
    addresses: { listen: [] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    // A flood keeps this process busy: only the target may end a link.
    connectionMonitor: { abortConnectionOnPingFailure: false },
    services: { identify: identify() },
  });
  await serve(node, options);

  const stopping = new AbortController();
  let link: Link | null = null;

  const requireConnection = (): Connection => {
    if (link === null || link.connection.status !== 'open') throw new Error('not connected to the target');
    return link.connection;
  };

  return {
    peerId: identity.peerId,
    async connect() {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const connection = await node.dial(multiaddr(options.target), { signal });
      const fresh: Link = { connection, gossip: null, closedAtMs: null, closedBy: null };
      connection.addEventListener('close', ({ local, error }) => {
        fresh.closedAtMs ??= performance.now();
        fresh.closedBy ??= `${local === true ? 'this side' : 'the target'} (${error?.message ?? 'no error'})`;
      });
      link = fresh;

      const gossip = await connection.newStream(GOSSIP_PROTOCOLS, { signal });
      swallow(gossip);
      fresh.gossip = gossip;
    },
    isOpen: () => link !== null && link.connection.status === 'open',
    closedAtMs: () => link?.closedAtMs ?? null,
    closedBy: () => link?.closedBy ?? null,
    async send(bytes) {
      const gossip = link?.gossip ?? null;
      if (gossip === null || gossip.status !== 'open') return false;
      try {
        if (!gossip.send(bytes)) await gossip.onDrain({ signal: AbortSignal.timeout(TIMEOUT_MS) });
        return true;
      } catch {
        return false;
      }
    },
    open: (protocol) =>
      requireConnection().newStream(names.id(protocol), {
        signal: AbortSignal.timeout(TIMEOUT_MS),
        maxOutboundStreams: 4096,
      }),
    request: (protocol, bytes) =>
      sendRequest(
        requireConnection(),
        bytes,
        { timeoutMs: TIMEOUT_MS, maxResponseBytes: MAX_ANSWER_BYTES },
        { protocolId: names.id(protocol), stopping: stopping.signal, penalise() {} },
      ),
    async stop() {
      stopping.abort();
      await node.stop();
    },
  };
}

/** Registers handlers for all request protocols and for incoming gossip. */
async function serve(node: Libp2p, { names, answer, onGossip }: PeerOptions): Promise<void> {
  for (const protocol of [...PROTOCOLS, 'peers']) {
    await node.handle(names.id(protocol), (stream) => reply(stream, (request) => answer(protocol, request)));
  }

  const readGossip = (stream: Stream): void =>
    stream.addEventListener('message', ({ data }) => onGossip?.(data.subarray()));
  await node.handle(GOSSIP_PROTOCOLS, readGossip, { maxInboundStreams: 16 });
}

async function reply(stream: Stream, answer: (request: Uint8Array) => Answer): Promise<void> {
  try {
    const frames = frameStream(stream, MAX_REQUEST_BYTES);
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = answer((await frames.read({ signal })).slice());
    if (response === 'silence') return;

    if (response instanceof Uint8Array) await frames.write(response, { signal });
    else stream.send(response.raw);
    await stream.close({ signal });
  } catch (error) {
    stream.abort(asError(error));
  }
}

/** Discards incoming bytes, which would otherwise accumulate. */
function swallow(stream: Stream): void {
  stream.addEventListener('message', () => {});
}
