/** Frames of the request channel (docs/protocol/transport.md). */

export const FRAME_KINDS = ['request', 'response', 'refused', 'unsupported'] as const;

export interface FrameHead {
  readonly kind: (typeof FRAME_KINDS)[number];
  readonly id: number;
  /** The short name of a request's protocol; empty in the other kinds. */
  readonly protocol: string;
  readonly payloadBytes: number;
}

/** Payload length (4 bytes), request id (4), kind (1) and length of the protocol name (1). */
const FIXED_BYTES = 10;

export function encodeFrame(head: Omit<FrameHead, 'payloadBytes'>, payload: Uint8Array): Uint8Array {
  const { kind, id, protocol } = head;
  const frame = Buffer.allocUnsafe(FIXED_BYTES + protocol.length + payload.length);

  frame.writeUInt32BE(payload.length, 0);
  frame.writeUInt32BE(id, 4);
  frame.writeUInt8(FRAME_KINDS.indexOf(kind), 8);
  frame.writeUInt8(protocol.length, 9);
  frame.write(protocol, FIXED_BYTES, 'latin1');
  frame.set(payload, FIXED_BYTES + protocol.length);
  return frame;
}

function decodeHead(bytes: Buffer): FrameHead | null {
  const payloadBytes = bytes.readUInt32BE(0);
  const kind = FRAME_KINDS[bytes[8]!];
  const protocol = bytes.toString('latin1', FIXED_BYTES, FIXED_BYTES + bytes[9]!);

  if (kind === undefined || (kind === 'request') === (protocol === '')) return null;
  if (kind !== 'request' && kind !== 'response' && payloadBytes > 0) return null;
  return { kind, id: bytes.readUInt32BE(4), protocol, payloadBytes };
}

export interface FrameHandlers {
  /** Whether to read a frame or skip it. It is asked before any memory is reserved for the payload. */
  accepts(head: FrameHead): boolean;
  onFrame(head: FrameHead, payload: Uint8Array): void;
}

export interface FrameReader {
  /** Reads the stream's next bytes. Returns false from the first malformed frame on. */
  read(chunk: Uint8Array): boolean;
  /** The frame that has arrived in part: its position in the stream, and its head once that is complete. */
  partial(): { index: number; head: FrameHead | null } | null;
}

export function createFrameReader({ accepts, onFrame }: FrameHandlers): FrameReader {
  const headBytes = Buffer.alloc(FIXED_BYTES + 255);
  let head: FrameHead | null = null;
  let payload: Uint8Array | null = null;
  /** Bytes read of the head, and then of the payload. */
  let filled = 0;
  let index = 0;
  let isMalformed = false;

  const headLength = () => (filled < FIXED_BYTES ? FIXED_BYTES : FIXED_BYTES + headBytes[9]!);

  return {
    read(chunk) {
      for (let at = 0; at < chunk.length && !isMalformed;) {
        const piece = chunk.subarray(at, at + (head?.payloadBytes ?? headLength()) - filled);
        (head === null ? headBytes : payload)?.set(piece, filled);
        filled += piece.length;
        at += piece.length;

        if (head === null && filled === headLength()) {
          head = decodeHead(headBytes);
          isMalformed = head === null;
          filled = 0;
          if (head !== null && accepts(head)) payload = new Uint8Array(head.payloadBytes);
        }

        if (head !== null && filled === head.payloadBytes) {
          if (payload !== null) onFrame(head, payload);
          head = null;
          payload = null;
          filled = 0;
          index++;
        }
      }
      return !isMalformed;
    },
    partial: () => (head === null && filled === 0 ? null : { index, head }),
  };
}
