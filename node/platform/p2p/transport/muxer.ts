/** Yamux on a layer that saves packets: encryption and system calls cost far more per packet than per byte. */
import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { asError } from './frames.ts';
import { listPieces, type OutgoingData, StreamLayer } from './stream-layer.ts';

export type Muxer = ReturnType<ReturnType<ReturnType<typeof yamux>>['createStreamMuxer']>;

/** From this size on, frames are written at once, so that their stream meets the socket's back-pressure. */
const MAX_JOINED_BYTES = 16_384;

const pendingFlushes = new Set<() => void>();

/** Writes the frames that would otherwise wait for the end of the current task. */
export function flushWrites(): void {
  for (const flush of pendingFlushes) flush();
}

/** Returns a writer that makes the frames of one task a single encrypted packet. */
function joinFrames(connection: MessageStream): (frame: OutgoingData, isUrgent: boolean) => boolean {
  const pieces: Uint8Array[] = [];
  let bytes = 0;

  const flush = (): boolean => {
    const packet = Buffer.concat(pieces.splice(0), bytes);
    bytes = 0;
    pendingFlushes.delete(flush);

    try {
      return connection.send(packet);
    } catch (error) {
      connection.abort(asError(error));
      return false;
    }
  };

  return (frame, isUrgent) => {
    for (const piece of listPieces(frame)) pieces.push(piece);
    bytes += frame.byteLength;
    if (isUrgent || bytes >= MAX_JOINED_BYTES || connection.writableNeedsDrain) return flush();

    if (pendingFlushes.size === 0) process.nextTick(flushWrites);
    pendingFlushes.add(flush);
    return true;
  };
}

/** The bytes that each muxer has written, whether or not they have left the machine. */
export const sentByMuxer = new WeakMap<Muxer, { sentBytes: number }>();

/** Creates a yamux that joins writes. It works with any other yamux. */
export function createMuxerFactory(): StreamMuxerFactory {
  // `watchLiveness` sends the pings, and spares busy connections most of them.
  const factory = yamux({ enableKeepAlive: false })();

  return {
    protocol: factory.protocol,
    createStreamMuxer(connection) {
      const join = joinFrames(connection);
      const counter = { sentBytes: 0 };
      const write = (frame: OutgoingData): boolean => {
        counter.sentBytes += frame.byteLength;
        return join(frame, muxer.status !== 'open');
      };

      const muxer: Muxer = factory.createStreamMuxer(new StreamLayer(connection, write));
      sentByMuxer.set(muxer, counter);
      return muxer;
    },
  };
}
