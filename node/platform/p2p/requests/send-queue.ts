/** Back-pressure for a lasting stream: a frame is written only when the one before has left the stream's buffer. */
import type { Stream } from '@libp2p/interface';
import { asError, WRITE_TIMEOUT_MS } from '../transport/frames.ts';

/** More than all open requests and their responses together; only a peer that asks without reading gets there. */
const MAX_QUEUED_FRAMES = 1024;

export interface QueuedFrame {
  readonly bytes: Uint8Array;
  readonly onWritten?: () => void;
}

export interface SendQueue {
  /** Queues a frame. Resets the stream if the peer has stopped reading. Never throws. */
  add(frame: QueuedFrame): void;
  /** Withdraws a frame unless it has been written. */
  remove(frame: QueuedFrame): void;
}

export function createSendQueue(stream: Stream): SendQueue {
  const frames = new Set<QueuedFrame>();
  let stalled: NodeJS.Timeout | null = null;

  const giveUp = () => stream.abort(new Error('the peer does not read'));
  /** Resets the stream once a whole timeout passes without progress. A large frame may take several on a slow link. */
  const awaitProgress = (): void => {
    const leftBytes = stream.writeBufferLength;
    stalled = setTimeout(
      () => (stream.writeBufferLength < leftBytes ? awaitProgress() : giveUp()),
      WRITE_TIMEOUT_MS,
    );
  };
  const write = (): void => {
    for (const frame of frames) {
      if (stalled !== null) return;

      frames.delete(frame);
      try {
        stream.send(frame.bytes);
      } catch (error) {
        stream.abort(asError(error));
      }
      frame.onWritten?.();
      if (stream.writeBufferLength > 0 && stream.status === 'open') awaitProgress();
    }
  };
  const resume = (): void => {
    if (stalled === null) return;

    clearTimeout(stalled);
    stalled = null;
    // The stream reports `idle` from inside its send loop, which would overlook new bytes.
    queueMicrotask(write);
  };

  stream.addEventListener('idle', resume);
  stream.addEventListener('close', resume);
  return {
    add(frame) {
      frames.add(frame);
      if (frames.size > MAX_QUEUED_FRAMES) giveUp();
      write();
    },
    remove: (frame) => void frames.delete(frame),
  };
}
