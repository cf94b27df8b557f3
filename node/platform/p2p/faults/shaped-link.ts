import type { LinkShape } from '../interface.ts';

/** Queued bytes per link at which the writer must pause. */
export const MAX_WAITING_BYTES = 1_048_576;

/** The outgoing direction of one connection, which may delay or discard bytes. */
export interface ShapedLink {
  /** Sends or queues bytes. False signals backpressure: wait for `onRoom`. */
  send(bytes: Uint8Array): boolean;
  /** Whether bytes are queued, so that later ones must queue behind them. */
  isBusy(): boolean;
  /** Whether bytes were discarded, which corrupts the connection's byte stream beyond repair. */
  hasHole(): boolean;
  /** Discards all queued bytes. */
  clear(): void;
}

export interface ShapedLinkParts {
  /** The current shaping rule, or `null` for none. */
  shape(): LinkShape | null;
  deliver(bytes: Uint8Array): void;
  /** Called when the queue has room again after `send` returned false. */
  onRoom(): void;
  nowMs(): number;
  /** 0 to 1. */
  random(): number;
  after(delayMs: number, run: () => void): { cancel(): void };
}

interface Waiting {
  bytes: Uint8Array;
  dueMs: number;
}

/** Delays, throttles or discards bytes, preserving order. With no rule and an empty queue it delivers at once. */
export function createShapedLink(parts: ShapedLinkParts): ShapedLink {
  const queue: Waiting[] = [];
  let waitingBytes = 0;
  let hole = false;
  let blocked = false;
  /** When the throttled link finishes sending its backlog, and when the last queued bytes are due. */
  let freeMs = 0;
  let lastDueMs = 0;
  let timer: { cancel(): void } | null = null;

  const signalRoom = (): void => {
    if (!blocked || waitingBytes >= MAX_WAITING_BYTES) return;
    blocked = false;
    parts.onRoom();
  };
  const pump = (): void => {
    timer?.cancel();
    timer = null;
    while (queue.length > 0 && queue[0]!.dueMs <= parts.nowMs()) {
      const { bytes } = queue.shift()!;
      waitingBytes -= bytes.length;
      parts.deliver(bytes);
    }
    const [next] = queue;
    if (next !== undefined) timer = parts.after(Math.max(1, next.dueMs - parts.nowMs()), pump);
    signalRoom();
  };
  const reserveDeliveryMs = (shape: LinkShape | null, length: number): number => {
    const now = parts.nowMs();
    if (shape === null) return Math.max(now, lastDueMs);
    freeMs = Math.max(now, freeMs) + (shape.bytesPerMs === null ? 0 : length / shape.bytesPerMs);
    return Math.max(lastDueMs, freeMs + shape.delayMs + parts.random() * shape.jitterMs);
  };

  return {
    send(bytes) {
      const shape = parts.shape();
      if (shape?.swallow === true) {
        hole = true;
        return true;
      }
      if (shape === null && queue.length === 0) {
        parts.deliver(bytes);
        return true;
      }
      lastDueMs = reserveDeliveryMs(shape, bytes.length);
      queue.push({ bytes, dueMs: lastDueMs });
      waitingBytes += bytes.length;
      if (queue.length === 1) timer = parts.after(Math.max(1, lastDueMs - parts.nowMs()), pump);
      blocked = waitingBytes >= MAX_WAITING_BYTES;
      return !blocked;
    },
    isBusy: () => queue.length > 0,
    hasHole: () => hole,
    clear() {
      timer?.cancel();
      timer = null;
      queue.length = 0;
      waitingBytes = 0;
    },
  };
}
