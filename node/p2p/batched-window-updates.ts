import type { StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';

/** As libp2p's yamux is built: every frame of a connection goes through `sendFrame`, the end of a stream through `closeStream`. */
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
/** Half of the window with which a stream begins: the sender always has the other half. */
const WORTH_TELLING_BYTES = 128 * 1024;

/**
 * Gives back the room in a stream's window in large pieces. The library does so after every frame, which doubles the frames
 * of a network whose messages are small; yamux asks for no more than that a sender never waits in vain.
 */
function tellRarely(muxer: YamuxMuxer): void {
  const untold = new Map<number, number>();
  const send = muxer.sendFrame.bind(muxer);
  const close = muxer.closeStream.bind(muxer);
  muxer.sendFrame = (header, data) => {
    if (header.type !== WINDOW_UPDATE || header.flag !== 0) return send(header, data);
    const length = header.length + (untold.get(header.streamID) ?? 0);
    if (length < WORTH_TELLING_BYTES) {
      untold.set(header.streamID, length);
      return undefined;
    }
    untold.delete(header.streamID);
    return send({ ...header, length });
  };
  muxer.closeStream = (streamId) => {
    untold.delete(streamId);
    close(streamId);
  };
}

/** libp2p's yamux with fewer frames; it speaks to any other. */
export function batchingYamux(): () => StreamMuxerFactory {
  return () => {
    const factory = yamux()();
    const create = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (connection) => {
      const muxer = create(connection);
      tellRarely(muxer as unknown as YamuxMuxer);
      return muxer;
    };
    return factory;
  };
}
