/** libp2p's own ping opens a stream each time, and a connection does not tell when it last received anything. */
import type { Connection, MessageStream } from '@libp2p/interface';
import type { Muxer } from '../muxer.ts';

interface PrivateFields {
  readonly muxer: Muxer;
  readonly maConn: MessageStream;
}

/** Resolves to the round-trip time of a yamux ping, in milliseconds. */
export function pingMuxer(connection: Connection): Promise<number> {
  return (connection as Connection & PrivateFields).muxer.ping();
}

export function watchPackets(connection: Connection, onPacket: () => void): void {
  (connection as Connection & PrivateFields).maConn.addEventListener('message', onPacket);
}
