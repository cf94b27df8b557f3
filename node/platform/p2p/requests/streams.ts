import type { Connection, Stream } from '@libp2p/interface';
import type { ErrorCode } from '../../util/error-codes/registry.ts';
import { WattmeshError } from '../../util/errors.ts';
import type { Log, ProtocolLimits, RequestOptions } from '../interface.ts';
import { POINTS } from '../penalties.ts';
import {
  asError,
  classifyFault,
  type Fault,
  frameStream,
  READ_TIMEOUT_MS,
  WRITE_TIMEOUT_MS,
  withDeadline,
} from '../transport/frames.ts';
import { startDeadline } from './deadline.ts';

export interface ResponderOptions {
  limits: ProtocolLimits;
  handlerTimeoutMs: number;
  stopping: AbortSignal;
  log: Log;
  /** Whether the peer may be served; if not, the stream is reset. */
  admit(peerId: string): boolean;
  answer(from: string, request: Uint8Array, connection: Connection): Promise<Uint8Array | null>;
  penalise(peerId: string, points: number, reason: string): void;
}

/** A stream handler that reads one request and writes one response. A peer's fault resets it and is penalised. */
export function createResponder(
  options: ResponderOptions,
): (stream: Stream, connection: Connection) => Promise<void> {
  const { limits, handlerTimeoutMs, stopping, log } = options;
  return async (stream, connection) => {
    const from = connection.remotePeer.toString();
    const frames = frameStream(stream, limits.maxRequestBytes);
    if (!options.admit(from)) return stream.abort(new Error('link denied'));
    let request: Uint8Array;
    try {
      request = (await withDeadline(READ_TIMEOUT_MS, stopping, (signal) => frames.read({ signal }))).slice();
    } catch (error) {
      stream.abort(asError(error));
      return reportRequestFault(options, connection, classifyFault(error));
    }
    try {
      const reply = await withDeadline(handlerTimeoutMs, stopping, () =>
        options.answer(from, request, connection),
      );
      if (reply === null) return stream.abort(new Error('request refused'));
      if (reply.length > limits.maxResponseBytes)
        throw new Error(`response of ${reply.length} bytes exceeds the limit`);
      await withDeadline(WRITE_TIMEOUT_MS, stopping, async (signal) => {
        await frames.write(reply, { signal });
        await stream.close({ signal });
      });
    } catch (error) {
      stream.abort(asError(error));
      const ours =
        connection.status === 'open' && stream.status !== 'reset' && classifyFault(error) !== 'stopped';
      log(ours ? 'error' : 'debug', 'request not answered', { protocol: limits.name, from, err: error });
    }
  };
}

function reportRequestFault(options: ResponderOptions, connection: Connection, fault: Fault): void {
  const from = connection.remotePeer.toString();
  const { log, limits } = options;
  log('debug', 'request not read', { protocol: limits.name, from, fault });
  if (fault === 'oversized')
    options.penalise(from, POINTS.oversizedFrame, `oversized request (${limits.name})`);
  if (fault === 'timeout') options.penalise(from, POINTS.silentStream, `silent stream (${limits.name})`);
  // A peer that dies mid-frame has not misbehaved.
  if (fault === 'truncated' && connection.status === 'open') {
    options.penalise(from, POINTS.truncatedFrame, `truncated request (${limits.name})`);
  }
}

export interface OutboundRequest {
  protocolId: string;
  stopping: AbortSignal;
  /** Called with the penalty points when the response exceeds the limits. */
  penalise(points: number, reason: string): void;
}

/** Sends one request and reads one response. Errors: see `Network.request`. */
export async function sendRequest(
  connection: Connection,
  bytes: Uint8Array,
  options: RequestOptions,
  parts: OutboundRequest,
): Promise<Uint8Array> {
  const { protocolId, stopping } = parts;
  let stream: Stream | undefined;
  let hasBegun = false;
  const limit = (onExpiry: () => void) =>
    startDeadline(connection, options, { isAnswering: () => hasBegun, onExpiry });

  try {
    return await withDeadline(limit, stopping, async (signal) => {
      stream = await connection.newStream(protocolId, { signal });
      const frames = frameStream(stream, options.maxResponseBytes);
      stream.addEventListener('message', () => (hasBegun = true), { once: true });
      await frames.write(bytes, { signal });
      await stream.close({ signal });
      return (await frames.read({ signal })).slice();
    });
  } catch (error) {
    stream?.abort(asError(error));
    const fault = classifyFault(error);
    if (fault === 'oversized') parts.penalise(POINTS.oversizedFrame, 'oversized response');
    throw requestError(fault, connection, protocolId, error);
  }
}

const REQUEST_ERRORS: Readonly<Record<Fault, [code: ErrorCode, what: string, remedy: string]>> = {
  timeout: ['P2P_REQUEST_TIMEOUT', 'timed out', 'Try another peer, or increase the timeout.'],
  stopped: ['P2P_NOT_RUNNING', 'had its request aborted: the network is stopping', 'Start the node again.'],
  oversized: [
    'P2P_RESPONSE_TOO_LARGE',
    'exceeded the response size limit',
    'Request less data, or try another peer.',
  ],
  truncated: ['P2P_RESPONSE_TRUNCATED', 'sent a truncated response', 'Try another peer.'],
  refused: ['P2P_REQUEST_REFUSED', 'refused the request', 'Try another peer.'],
  unsupported: [
    'P2P_PROTOCOL_UNSUPPORTED',
    'does not support the protocol',
    'Use a peer with the same version.',
  ],
  failed: ['P2P_STREAM_FAILED', 'could not be queried', 'Try another peer.'],
};

export function requestError(
  fault: Fault,
  connection: Connection,
  protocolId: string,
  cause?: unknown,
): WattmeshError {
  const [code, what, remedy] = REQUEST_ERRORS[fault];
  const peerId = connection.remotePeer.toString();
  return new WattmeshError({
    code,
    message: `Peer ${peerId} ${what} (${protocolId}).`,
    remedy,
    details: { peerId, protocolId },
    cause,
  });
}
