/** A request's deadline that moves while its answer arrives fast enough (docs/adr/0056-sync-status.md). */
import type { Connection } from '@libp2p/interface';
import type { RequestOptions } from '../interface.ts';
import { watchPackets } from '../internals/connection.ts';

/** The floor, 8 kbit/s: each byte received moves the deadline by a millisecond. */
const FLOOR_BYTES_PER_MS = 1;
/** The furthest ahead that progress can move the deadline, so that a transfer that stops fails soon. */
const MAX_STALL_MS = 15_000;
/**
 * The bytes that count as progress before the response is seen to begin. An encrypted packet holds up to 64 KiB and
 * shows nothing until it is complete, and another may be ahead of it.
 */
const UNSEEN_BYTES = 131_072;

export interface Deadline {
  cancel(): void;
}

/**
 * Starts a request's timer, which arriving bytes extend if `followsProgress` is set. Progress is counted on the whole
 * connection, below its encryption. So that gossip cannot keep an unanswered request open, only `UNSEEN_BYTES` count
 * until `isAnswering`, and then the response limit as well.
 */
export function startDeadline(
  connection: Connection,
  { timeoutMs, followsProgress = false, maxResponseBytes }: RequestOptions,
  { isAnswering, onExpiry }: { isAnswering(): boolean; onExpiry(): void },
): Deadline {
  let receivedBytes = 0;
  /** The deadline, if progress has moved it beyond the timer. */
  let dueMs = performance.now() + timeoutMs;
  let armedMs = dueMs;

  const onPacket = (bytes: number): void => {
    if (receivedBytes >= UNSEEN_BYTES + (isAnswering() ? maxResponseBytes : 0)) return;
    receivedBytes += bytes;
    dueMs = Math.max(dueMs, Math.min(dueMs + bytes / FLOOR_BYTES_PER_MS, performance.now() + MAX_STALL_MS));
  };
  const unwatch = followsProgress ? watchPackets(connection, onPacket) : () => {};

  const check = (): void => {
    if (dueMs === armedMs) return onExpiry();
    armedMs = dueMs;
    timer = setTimeout(check, dueMs - performance.now());
  };
  let timer = setTimeout(check, timeoutMs);

  return {
    cancel() {
      clearTimeout(timer);
      unwatch();
    },
  };
}
