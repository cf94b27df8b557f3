/**
 * Pings and observes a connection through its private fields. libp2p's own ping opens a stream each time, and a
 * connection does not tell when it last received anything.
 */
import type { Connection, MessageStream, StreamMessageEvent } from '@libp2p/interface';
import { type Muxer, sentByMuxer } from '../transport/muxer.ts';
import { findLayerOn } from '../transport/stream-layer.ts';

interface PrivateFields {
  readonly muxer: Muxer;
  readonly maConn: MessageStream;
}

/** Resolves to the round-trip time of a yamux ping, in milliseconds. */
export function pingMuxer(connection: Connection): Promise<number> {
  return (connection as Connection & PrivateFields).muxer.ping();
}

export function countMuxerBytes(connection: Connection): number {
  return sentByMuxer.get((connection as Connection & PrivateFields).muxer)!.sentBytes;
}

/** Reports the encrypted bytes as they arrive, after any injected fault. Returns a function that ends the reports. */
export function watchPackets(connection: Connection, onPacket: (bytes: number) => void): () => void {
  const wire = findLayerOn((connection as Connection & PrivateFields).maConn);
  const listener = ({ data }: StreamMessageEvent): void => onPacket(data.byteLength);

  wire.addEventListener('message', listener);
  return () => wire.removeEventListener('message', listener);
}
