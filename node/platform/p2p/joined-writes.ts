/** Joins small writes: encryption and system calls cost far more per packet than per byte. */
import type { MessageStream, StreamMuxer } from '@libp2p/interface';
import { asError } from './frames.ts';
import type { RawConnection } from './watched-tcp.ts';

/** From this size on, frames are written at once, so that their stream meets the socket's back-pressure. */
const MAX_JOINED_BYTES = 16_384;

/** libp2p's muxers pass every encoded frame to `send`, which returns false if the connection is full. */
interface SendingMuxer extends StreamMuxer {
  send(frame: Uint8Array | (Iterable<Uint8Array> & { byteLength: number })): boolean;
}

const pendingFlushes = new Set<() => void>();

/** Writes the frames that would otherwise wait for the end of the current task. */
export function flushWrites(): void {
  for (const flush of pendingFlushes) flush();
}

/** Makes the frames of one task a single encrypted packet. */
export function joinFrames(streamMuxer: StreamMuxer, connection: MessageStream): void {
  const muxer = streamMuxer as SendingMuxer;
  const send = muxer.send.bind(muxer);
  const pieces: Uint8Array[] = [];
  let bytes = 0;

  const flush = (): boolean => {
    const packet = Buffer.concat(pieces.splice(0), bytes);
    bytes = 0;
    pendingFlushes.delete(flush);

    try {
      return send(packet);
    } catch (error) {
      connection.abort(asError(error));
      return false;
    }
  };

  muxer.send = (frame) => {
    if (frame instanceof Uint8Array) pieces.push(frame);
    else for (const piece of frame) pieces.push(piece);
    bytes += frame.byteLength;

    if (bytes >= MAX_JOINED_BYTES || muxer.status !== 'open' || connection.writableNeedsDrain) return flush();

    if (pendingFlushes.size === 0) process.nextTick(flushWrites);
    pendingFlushes.add(flush);
    return true;
  };
}

/** Writes a packet's length, ciphertext and tag to the socket together. */
export function joinSocketWrites(connection: RawConnection): void {
  const sendData = connection.sendData.bind(connection);

  connection.sendData = (data) => {
    const { byteLength } = data;
    return sendData(Object.assign([Buffer.concat([...data], byteLength)], { byteLength }));
  };
}
