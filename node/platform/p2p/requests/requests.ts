/** Sends and serves requests: over a channel if the peer offers one, otherwise over one stream each. */
import type { Connection, Stream } from '@libp2p/interface';
import { isBug } from '../../util/bugs.ts';
import type { RequestOptions } from '../interface.ts';
import type { Names } from '../names.ts';
import type { Node } from '../node.ts';
import { CHANNEL_PROTOCOL, MAX_OPEN_REQUESTS, type Settings } from '../settings.ts';
import { classifyFault, type Fault, withDeadline } from '../transport/frames.ts';
import { type Channel, createChannel, type Service } from './channel.ts';
import { createResponder, requestError, sendRequest } from './streams.ts';

export interface Requests {
  /** Serves a protocol of this chain, on channels and on streams. Call before the node starts. */
  serve(service: Service): Promise<void>;
  /** Serves a protocol on streams only, to those that `admit` allows. */
  serveStreams(protocolId: string, service: Service, admit: PeerLinks['admit']): Promise<void>;
  /** Sends one request and resolves with its response. Errors: see `Network.request`. */
  send(
    connection: Connection,
    protocol: string,
    bytes: Uint8Array,
    options: RequestOptions,
  ): Promise<Uint8Array>;
}

/** What requests need of `Links`. */
interface PeerLinks {
  admit(peerId: string): boolean;
  serves(peerId: string, protocol: string): boolean;
  penalise(peerId: string, points: number, reason: string): void;
}

interface RequestParts {
  settings: Settings;
  names: Names;
  node: Node;
  isMember(connection: Connection): boolean;
  links: PeerLinks;
  stopping: AbortSignal;
}

interface RequestState extends RequestParts {
  readonly services: Map<string, Service>;
  /** The channel for this node's requests. A connection has a second one if both peers opened one at once. */
  readonly channels: WeakMap<Connection, Channel>;
  readonly opening: WeakMap<Connection, Promise<Channel>>;
  readonly open: Set<Channel>;
}

/** Sets up the sending and serving of requests. `node` must not have been started yet. */
export async function createRequests(parts: RequestParts): Promise<Requests> {
  const { settings, names, node, links, stopping } = parts;
  const { handlerTimeoutMs, log } = settings;
  const state: RequestState = {
    ...parts,
    services: new Map(),
    channels: new WeakMap(),
    opening: new WeakMap(),
    open: new Set(),
  };

  stopping.addEventListener('abort', () => {
    for (const channel of state.open) channel.close('stopped');
  });
  if (settings.usesChannels) {
    await node.handle(
      names.id(CHANNEL_PROTOCOL),
      (stream, connection) => void attachChannel(state, stream, connection),
      {
        maxInboundStreams: 1,
      },
    );
  }

  const serveStreams: Requests['serveStreams'] = (protocolId, service, admit) =>
    node.handle(
      protocolId,
      createResponder({ ...service, handlerTimeoutMs, stopping, log, admit, penalise: links.penalise }),
      { maxInboundStreams: MAX_OPEN_REQUESTS.inbound, maxOutboundStreams: MAX_OPEN_REQUESTS.outbound },
    );

  return {
    serveStreams: (protocolId, service, admit) => serveStreams(protocolId, guardService(service, log), admit),
    serve(given) {
      const service = guardService(given, log);
      state.services.set(service.limits.name, service);
      return serveStreams(names.id(service.limits.name), service, links.admit);
    },
    async send(connection, protocol, bytes, options) {
      if (!canUseChannel(state, connection)) {
        const penalise = (points: number, reason: string) =>
          links.penalise(connection.remotePeer.toString(), points, `${reason} (${protocol})`);
        return sendRequest(connection, bytes, options, {
          protocolId: names.id(protocol),
          stopping,
          penalise,
        });
      }

      const outcome = await askOverChannel(state, connection, { protocol, bytes }, options);
      if (typeof outcome === 'string') throw requestError(outcome, connection, names.id(protocol));
      return outcome;
    },
  };
}

/** Refuses a request whose handler has a bug. Further out, that could not be told from an error of the stream. */
function guardService(service: Service, log: Settings['log']): Service {
  return {
    ...service,
    async answer(from, ...request) {
      try {
        return await service.answer(from, ...request);
      } catch (err) {
        if (!isBug(err)) throw err;

        log('error', 'request not answered', { protocol: service.limits.name, from, err, bug: true });
        return null;
      }
    },
  };
}

/**
 * Whether requests to this peer may use a channel. Only members share one, because the stream guard cannot see which
 * protocols a channel carries.
 */
function canUseChannel(
  { settings, isMember, links, channels }: RequestState,
  connection: Connection,
): boolean {
  if (!settings.usesChannels || !isMember(connection)) return false;
  return channels.has(connection) || links.serves(connection.remotePeer.toString(), CHANNEL_PROTOCOL);
}

function askOverChannel(
  state: RequestState,
  connection: Connection,
  { protocol, bytes }: { protocol: string; bytes: Uint8Array },
  options: RequestOptions,
): Promise<Uint8Array | Fault> {
  const channel = state.channels.get(connection);
  if (channel !== undefined) return channel.request(protocol, bytes, options);

  const dueMs = performance.now() + options.timeoutMs;
  return withDeadline(options.timeoutMs, state.stopping, () => openChannel(state, connection)).then(
    (opened) =>
      opened.request(protocol, bytes, { ...options, timeoutMs: Math.max(1, dueMs - performance.now()) }),
    classifyFault,
  );
}

function openChannel(state: RequestState, connection: Connection): Promise<Channel> {
  const opening =
    state.opening.get(connection) ??
    connection
      .newStream(state.names.id(CHANNEL_PROTOCOL))
      .then((stream) => attachChannel(state, stream, connection))
      .finally(() => state.opening.delete(connection));

  state.opening.set(connection, opening);
  return opening;
}

function attachChannel(state: RequestState, stream: Stream, connection: Connection): Channel {
  const { settings, services, isMember, links, channels, open } = state;
  const peerId = connection.remotePeer.toString();
  const channel = createChannel({
    stream,
    connection,
    services,
    handlerTimeoutMs: settings.handlerTimeoutMs,
    log: settings.log,
    admit: () => isMember(connection) && links.admit(peerId),
    penalise: (points, reason) => links.penalise(peerId, points, reason),
  });

  if (state.stopping.aborted) channel.close('stopped');
  if (stream.status !== 'open') return channel;

  // Its own channel has priority, so that a node never opens a second one.
  if (stream.direction === 'outbound' || !channels.has(connection)) channels.set(connection, channel);
  open.add(channel);
  stream.addEventListener('close', () => {
    open.delete(channel);
    if (channels.get(connection) === channel) channels.delete(connection);
  });
  return channel;
}
