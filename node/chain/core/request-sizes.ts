/** Measures the node's download line, and sizes sync requests so that an answer takes about two seconds. */
import { MAX_BLOCKS, MAX_HEADERS } from '../protocol/wire.ts';

const TARGET_MS = 2000;
/** The first request, and the smallest. */
const MIN_BUDGET_BYTES = 4096;
export const HEADER_BYTES = 330;
const FIRST_BLOCK_BYTES = 1024;

/** A request on its way. */
export interface Flight {
  readonly sentMs: number;
  /** The bytes that all answers had brought by then. */
  readonly deliveredBytes: number;
}

export interface RequestSizes {
  headerCount(): number;
  blockCount(): number;
  /** The expected size of a block. */
  blockBytes(): number;
  /** Whether the line has proven too slow for a full answer of headers. */
  isNarrow(): boolean;
  /** Whether answers of this total size may be on their way at once. */
  fits(bytes: number): boolean;
  /** The time that an answer of this size should take; 0 before the first measurement. */
  expectMs(bytes: number): number;
  startFlight(monoMs: number): Flight;
  recordAnswer(flight: Flight, answer: { bytes: number; blocks: number }, monoMs: number): void;
  /** Lowers the number of blocks per request after a failure, since they may be larger than expected. */
  lowerBlockCount(): void;
}

const clamp = (count: number, most: number): number => Math.max(1, Math.min(most, Math.floor(count)));

export function createRequestSizes(): RequestSizes {
  /** What the line carries in `TARGET_MS`. */
  let budgetBytes = MIN_BUDGET_BYTES;
  let blockBytes = FIRST_BLOCK_BYTES;
  let deliveredBytes = 0;

  const headerCount = (): number => clamp(budgetBytes / HEADER_BYTES, MAX_HEADERS);

  return {
    headerCount,
    blockCount: () => clamp(budgetBytes / blockBytes, MAX_BLOCKS),
    blockBytes: () => blockBytes,
    isNarrow: () => deliveredBytes > 0 && headerCount() < MAX_HEADERS,
    fits: (bytes) => bytes <= budgetBytes,
    expectMs: (bytes) => (deliveredBytes === 0 ? 0 : Math.ceil((TARGET_MS * bytes) / budgetBytes)),
    startFlight: (sentMs) => ({ sentMs, deliveredBytes }),
    recordAnswer(flight, { bytes, blocks }, monoMs) {
      deliveredBytes += bytes;
      if (blocks > 0) blockBytes = bytes / blocks;

      // All peers share the line, so the answers that arrived meanwhile count too.
      const elapsedMs = Math.max(1, monoMs - flight.sentMs);
      const carriedBytes = ((deliveredBytes - flight.deliveredBytes) * TARGET_MS) / elapsedMs;

      // A quick answer may have been small, so it shows only what the line carries at least.
      budgetBytes = Math.max(carriedBytes, elapsedMs > TARGET_MS ? MIN_BUDGET_BYTES : budgetBytes);
    },
    lowerBlockCount() {
      blockBytes = Math.min(4 * blockBytes, budgetBytes);
    },
  };
}
