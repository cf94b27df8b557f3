import type { StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { joinFrames } from './joined-writes.ts';

/** Internals of libp2p's yamux: every frame goes through `sendFrame`, every stream close through `closeStream`. */
interface YamuxMuxer {
  sendFrame(header: FrameHeader, data?: unknown): unknown;
  closeStream(streamId: number): void;
}

interface FrameHeader {
  readonly type: number;
  readonly flag: number;
  readonly streamID: number;
  readonly length: number;
}

const WINDOW_UPDATE = 1;
/** Half of a stream's initial window, so the sender always has the other half available. */
const UPDATE_THRESHOLD_BYTES = 128 * 1024;

/**
 * Batches window updates. The library sends one after every frame, which doubles the frame count when messages are
 * small; yamux only requires that a sender is never blocked needlessly.
 */
function batchWindowUpdates(muxer: YamuxMuxer): void {
  const unacknowledged = new Map<number, number>();
  const send = muxer.sendFrame.bind(muxer);
  const close = muxer.closeStream.bind(muxer);
  muxer.sendFrame = (header, data) => {
    if (header.type !== WINDOW_UPDATE || header.flag !== 0) return send(header, data);
    const length = header.length + (unacknowledged.get(header.streamID) ?? 0);
    if (length < UPDATE_THRESHOLD_BYTES) {
      unacknowledged.set(header.streamID, length);
      return undefined;
    }
    unacknowledged.delete(header.streamID);
    return send({ ...header, length });
  };
  muxer.closeStream = (streamId) => {
    unacknowledged.delete(streamId);
    close(streamId);
  };
}

/** libp2p's yamux with batched window updates and joined writes; compatible with any other yamux. */
export function batchingYamux(): () => StreamMuxerFactory {
  return () => {
    // `watchLiveness` pings only the silent connections.
    const factory = yamux({ enableKeepAlive: false })();
    const create = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (connection) => {
      const muxer = create(connection);
      batchWindowUpdates(muxer as unknown as YamuxMuxer);
      joinFrames(muxer, connection);
      return muxer;
    };
    return factory;
  };
}
