/**
 * Replaces gossipsub's `pipePeerReadStream`, which drops recipient lists, and undecodable frames without naming their
 * sender.
 */
import type { RPC } from '@chainsafe/libp2p-gossipsub/message';
import type { PeerId } from '@libp2p/interface';
import type { Log } from '../interface.ts';
import { POINTS } from '../penalties.ts';
import { asError } from '../transport/frames.ts';
import type { GossipRouter } from './gossip-router.ts';

interface Frame {
  subarray(): Uint8Array;
}

interface InboundStream {
  readonly source: AsyncIterable<Frame>;
}

/** The router's methods for reading a peer's stream, which its exported type omits. */
interface FrameReader {
  /** Decodes a gossip frame. Throws for an invalid one, or one with more entries than our limits allow. */
  decodeRpc(bytes: Uint8Array): RPC;
  handleReceivedRpc(peerId: PeerId, rpc: RPC): Promise<void>;
  pipePeerReadStream(peerId: PeerId, stream: InboundStream): Promise<void>;
  handlePeerReadStreamError(error: Error, peerId: PeerId, stream: InboundStream): void;
}

interface Sanctions {
  penalise(peerId: string, points: number, reason: string): void;
  cut(peerId: string, reason: string): void;
}

/**
 * The decoder's errors for an exceeded limit. They are not penalised: the same library can exceed our limits on a busy
 * node.
 */
const LIMIT_ERRORS = new Set(['MaxLengthError', 'MaxSizeError']);
/** Errors that make the stream unreadable: a frame's length prefix is invalid or over the limit. */
const LENGTH_ERRORS = new Set([
  'InvalidDataLengthError',
  'InvalidDataLengthLengthError',
  'InvalidMessageLengthError',
]);

/** Penalises undecodable frames and disconnects senders of oversized ones. Call once, before the node starts. */
export function watchGossipFrames(
  router: GossipRouter,
  links: Sanctions,
  log: Log,
  onFrame: (from: string, rpc: RPC) => void,
): void {
  const reader = router as unknown as FrameReader;

  // Streams end with all kinds of errors, but a TypeError means that this code no longer fits the library.
  const logFailure = (peerId: PeerId, error: unknown): void =>
    log(error instanceof TypeError ? 'error' : 'debug', 'gossip not read', {
      peerId: peerId.toString(),
      err: error,
      ...(error instanceof TypeError && { bug: true }),
    });

  const readFrame = (peerId: PeerId, frame: Frame): void => {
    try {
      const rpc = reader.decodeRpc(frame.subarray());
      onFrame(peerId.toString(), rpc);
      reader.handleReceivedRpc(peerId, rpc).catch((error: unknown) => logFailure(peerId, error));
    } catch (error) {
      if (LIMIT_ERRORS.has(asError(error).name)) return;
      links.penalise(peerId.toString(), POINTS.malformedFrame, 'undecodable gossip frame');
    }
  };

  reader.pipePeerReadStream = async (peerId, stream) => {
    try {
      for await (const frame of stream.source) readFrame(peerId, frame);
    } catch (error) {
      logFailure(peerId, error);
      reader.handlePeerReadStreamError(asError(error), peerId, stream);
      if (!LENGTH_ERRORS.has(asError(error).name)) return;

      links.penalise(peerId.toString(), POINTS.oversizedFrame, 'oversized gossip frame');
      links.cut(peerId.toString(), 'oversized gossip frame');
    }
  };
}
