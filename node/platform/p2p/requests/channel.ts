/** A lasting stream that carries the requests of both peers, matched to their responses by id. */
import type { Connection, Stream } from '@libp2p/interface';
import type { Log, ProtocolLimits, RequestOptions } from '../interface.ts';
import { POINTS } from '../penalties.ts';
import { MAX_OPEN_REQUESTS } from '../settings.ts';
import { classifyFault, type Fault, READ_TIMEOUT_MS } from '../transport/frames.ts';
import { createFrameReader, encodeFrame, type FrameHead, type FrameReader } from './channel-frames.ts';
import { startDeadline } from './deadline.ts';
import { createSendQueue, type SendQueue } from './send-queue.ts';

/** An unwanted payload up to this size is skipped. A larger one resets the stream, so that it blocks no slow link. */
const MAX_SKIPPED_BYTES = 262_144;
const EMPTY = new Uint8Array(0);

export interface Service {
  readonly limits: ProtocolLimits;
  /** Resolves with the response, or with null to refuse the request. */
  answer(from: string, request: Uint8Array): Promise<Uint8Array | null>;
}

export interface ChannelOptions {
  readonly stream: Stream;
  readonly connection: Connection;
  /** By the short name of their protocol. */
  readonly services: ReadonlyMap<string, Service>;
  readonly handlerTimeoutMs: number;
  readonly log: Log;
  /** Whether the peer may be served; asked for every request. */
  admit(): boolean;
  penalise(points: number, reason: string): void;
}

export interface Channel {
  /** Resolves with the response or the reason why there is none. */
  request(protocol: string, bytes: Uint8Array, options: RequestOptions): Promise<Uint8Array | Fault>;
  /** Resets the stream and ends the open requests with the fault. */
  close(fault: Fault): void;
}

interface Asked {
  readonly protocol: string;
  readonly maxResponseBytes: number;
  finish(outcome: Uint8Array | Fault): void;
}

interface ChannelState extends ChannelOptions {
  readonly reader: FrameReader;
  readonly queue: SendQueue;
  /** This node's open requests, by id. */
  readonly asked: Map<number, Asked>;
  /** The peer's requests whose response has not been written yet. */
  readonly serving: Set<{ readonly protocol: string; readonly timer: NodeJS.Timeout }>;
  /** The deadline of the frame that has arrived in part. */
  reading: { readonly index: number; readonly timer: NodeJS.Timeout } | null;
  nextId: number;
  closedBy: Fault | null;
}

export function createChannel(options: ChannelOptions): Channel {
  const { stream } = options;
  const state: ChannelState = {
    ...options,
    reader: createFrameReader({
      accepts: (head) => acceptFrame(state, head),
      onFrame({ kind, id, protocol }, payload) {
        if (kind === 'request') void serve(state, { id, protocol }, payload);
        else state.asked.get(id)?.finish(kind === 'response' ? payload : kind);
      },
    }),
    queue: createSendQueue(stream),
    asked: new Map(),
    serving: new Set(),
    reading: null,
    nextId: 0,
    closedBy: null,
  };

  stream.addEventListener('message', ({ data }) =>
    receive(state, data instanceof Uint8Array ? [data] : data),
  );
  stream.addEventListener('remoteCloseWrite', () => onEnd(state));
  stream.addEventListener('close', ({ error }) => close(state, classifyFault(error)));
  if (stream.status !== 'open' || stream.remoteWriteStatus !== 'writable') close(state, 'refused');

  return {
    request: (protocol, bytes, limits) => request(state, protocol, bytes, limits),
    close: (fault) => close(state, fault),
  };
}

function close(state: ChannelState, fault: Fault): void {
  if (state.closedBy !== null) return;
  state.closedBy = fault;

  clearTimeout(state.reading?.timer);
  for (const { timer } of state.serving) clearTimeout(timer);
  for (const { finish } of state.asked.values()) finish(fault);
  state.stream.abort(new Error(`request channel closed: ${fault}`));
}

/** Closes the channel after the peer has closed its side. */
function onEnd(state: ChannelState): void {
  const isTruncated = state.reader.partial() !== null;

  close(state, isTruncated ? 'truncated' : 'refused');
  if (isTruncated) state.penalise(POINTS.truncatedFrame, 'truncated channel frame');
}

function countOpen(requests: Iterable<{ protocol: string }>, protocol: string): number {
  let count = 0;
  for (const open of requests) if (open.protocol === protocol) count++;
  return count;
}

function request(
  state: ChannelState,
  protocol: string,
  bytes: Uint8Array,
  options: RequestOptions,
): Promise<Uint8Array | Fault> {
  const { asked, queue, reader } = state;
  if (state.closedBy !== null) return Promise.resolve(state.closedBy);
  if (countOpen(asked.values(), protocol) >= MAX_OPEN_REQUESTS.outbound) return Promise.resolve('failed');

  const id = state.nextId;
  state.nextId = (id + 1) >>> 0;
  const frame = { bytes: encodeFrame({ kind: 'request', id, protocol }, bytes) };

  return new Promise((resolve) => {
    const finish: Asked['finish'] = (outcome) => {
      deadline.cancel();
      asked.delete(id);
      queue.remove(frame);
      resolve(outcome);
    };
    const deadline = startDeadline(state.connection, options, {
      // The response may be queued behind that to another request.
      isAnswering: () => reader.partial()?.head?.kind === 'response',
      onExpiry() {
        finish('timeout');
        const head = reader.partial()?.head;
        if (head?.kind === 'response' && head.id === id) abandonFrame(state, head);
      },
    });

    asked.set(id, { protocol, maxResponseBytes: options.maxResponseBytes, finish });
    queue.add(frame);
  });
}

function receive(state: ChannelState, chunks: Iterable<Uint8Array>): void {
  for (const chunk of chunks) {
    const isValid = state.reader.read(chunk);
    if (state.closedBy !== null) return;
    if (isValid) continue;

    close(state, 'failed');
    state.penalise(POINTS.malformedFrame, 'malformed channel frame');
    return;
  }

  const index = state.reader.partial()?.index;
  if (index === state.reading?.index) return;
  clearTimeout(state.reading?.timer);
  state.reading =
    index === undefined ? null : { index, timer: setTimeout(onSlowFrame, READ_TIMEOUT_MS, state) };
}

function onSlowFrame(state: ChannelState): void {
  const head = state.reader.partial()?.head;
  // An awaited response may take as long as its request allows.
  if (head?.kind === 'response' && state.asked.has(head.id)) {
    state.reading?.timer.refresh();
    return;
  }

  close(state, 'timeout');
  if (head?.kind !== 'response') state.penalise(POINTS.silentStream, 'unfinished channel frame');
}

function abandonFrame(state: ChannelState, { payloadBytes }: FrameHead): void {
  if (payloadBytes > MAX_SKIPPED_BYTES) close(state, 'failed');
}

function acceptFrame(state: ChannelState, head: FrameHead): boolean {
  if (state.closedBy !== null) return false;

  const isAccepted = head.kind === 'request' ? acceptRequest(state, head) : acceptResponse(state, head);
  if (!isAccepted) abandonFrame(state, head);
  return isAccepted && state.closedBy === null;
}

/**
 * Whether a response is awaited and within its size limit. An unknown id is no offence: its request may have timed out.
 */
function acceptResponse(state: ChannelState, { id, payloadBytes }: FrameHead): boolean {
  const asked = state.asked.get(id);
  if (asked === undefined) return false;
  if (payloadBytes <= asked.maxResponseBytes) return true;

  asked.finish('oversized');
  state.penalise(POINTS.oversizedFrame, `oversized response (${asked.protocol})`);
  return false;
}

function acceptRequest(state: ChannelState, { id, protocol, payloadBytes }: FrameHead): boolean {
  const decline = (kind: 'refused' | 'unsupported'): false => {
    state.queue.add({ bytes: encodeFrame({ kind, id, protocol: '' }, EMPTY) });
    return false;
  };

  if (!state.admit()) return decline('refused');

  const service = state.services.get(protocol);
  if (service === undefined) return decline('unsupported');

  if (payloadBytes > service.limits.maxRequestBytes) {
    state.penalise(POINTS.oversizedFrame, `oversized request (${protocol})`);
    return decline('refused');
  }
  return countOpen(state.serving, protocol) < MAX_OPEN_REQUESTS.inbound || decline('refused');
}

/** Answers a request exactly once. Never rejects. */
async function serve(
  state: ChannelState,
  { id, protocol }: Pick<FrameHead, 'id' | 'protocol'>,
  payload: Uint8Array,
): Promise<void> {
  const { limits, answer } = state.services.get(protocol)!;
  const from = state.connection.remotePeer.toString();
  let isAnswered = false;

  const respond = (reply: Uint8Array | null): void => {
    if (isAnswered || state.closedBy !== null) return;
    isAnswered = true;

    clearTimeout(entry.timer);
    const bytes = encodeFrame(
      { kind: reply === null ? 'refused' : 'response', id, protocol: '' },
      reply ?? EMPTY,
    );
    state.queue.add({ bytes, onWritten: () => state.serving.delete(entry) });
  };
  const fail = (error: unknown): void => {
    state.log(state.closedBy === null ? 'error' : 'debug', 'request not answered', {
      protocol,
      from,
      err: error,
    });
    respond(null);
  };

  const timer = setTimeout(() => fail(new Error('time limit reached')), state.handlerTimeoutMs);
  const entry = { protocol, timer };
  state.serving.add(entry);

  try {
    const reply = await answer(from, payload);
    if (reply === null || reply.length <= limits.maxResponseBytes) respond(reply);
    else fail(new Error(`response of ${reply.length} bytes exceeds the limit`));
  } catch (error) {
    fail(error);
  }
}
