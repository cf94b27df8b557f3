/** Yamux on a layer that saves packets: encryption and system calls cost far more per packet than per byte. */
import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { asError } from './frames.ts';
import { listPieces, type OutgoingData, StreamLayer } from './stream-layer.ts';

export type Muxer = ReturnType<ReturnType<ReturnType<typeof yamux>>['createStreamMuxer']>;

/** From this size on, frames are written at once, so that their stream meets the socket's back-pressure. */
const MAX_JOINED_BYTES = 16_384;

/** A yamux header has three 32-bit words: version, type and flags; stream id; length. */
const HEADER = { bytes: 12, streamIdAt: 4, lengthAt: 8 } as const;
/** The first word of a window update that neither opens nor closes its stream. */
const PLAIN_WINDOW_UPDATE = 0x00_01_0000;
/** Half of a stream's initial window, so the sender always has the other half available. */
const UPDATE_THRESHOLD_BYTES = 128 * 1024;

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

/** The window bytes that each stream has not granted yet. */
const withheldBytes = new WeakMap<object, number>();

/**
 * Withholds a window update (null), or adds the withheld ones to it. The library sends one after every frame, which
 * doubles the packets when messages are small.
 */
function batchWindowUpdate({ streams }: Muxer, frame: OutgoingData): OutgoingData | null {
  if (frame.byteLength !== HEADER.bytes) return frame;

  const header = Buffer.concat(listPieces(frame));
  if (header.readUInt32BE() !== PLAIN_WINDOW_UPDATE) return frame;

  const id = header.readUInt32BE(HEADER.streamIdAt);
  const stream = streams.find(({ streamId }) => streamId === id);
  if (stream === undefined) return null;

  const total = header.readUInt32BE(HEADER.lengthAt) + (withheldBytes.get(stream) ?? 0);
  const isWithheld = total < UPDATE_THRESHOLD_BYTES;
  withheldBytes.set(stream, isWithheld ? total : 0);
  header.writeUInt32BE(total, HEADER.lengthAt);
  return isWithheld ? null : header;
}

/** The bytes that each muxer has written, whether or not they have left the machine. */
export const sentByMuxer = new WeakMap<Muxer, { sentBytes: number }>();

/** Creates a yamux that joins writes and batches window updates. It works with any other yamux. */
export function createMuxerFactory(): StreamMuxerFactory {
  // `watchLiveness` sends the pings, and spares busy connections most of them.
  const factory = yamux({ enableKeepAlive: false })();

  return {
    protocol: factory.protocol,
    createStreamMuxer(connection) {
      const join = joinFrames(connection);
      const counter = { sentBytes: 0 };
      const write = (frame: OutgoingData): boolean => {
        const due = batchWindowUpdate(muxer, frame);
        counter.sentBytes += due?.byteLength ?? 0;
        return due === null || join(due, muxer.status !== 'open');
      };

      const muxer: Muxer = factory.createStreamMuxer(new StreamLayer(connection, write));
      sentByMuxer.set(muxer, counter);
      return muxer;
    },
  };
}
