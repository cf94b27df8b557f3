/** Finds the sync requests that are slow enough to ask another peer as well. */
import type { Protocol } from '../protocol/wire.ts';

/** A request is slow once this many later ones of its protocol have been answered. */
const OVERTAKEN_BY = 3;
/** A request is also slow after this multiple of the latest response time, in case no peer in use responds. */
const SLOW_FACTOR = 4;
const MIN_SLOW_MS = 500;
/** Caps the limit, so that a peer cannot keep raising it by answering ever more slowly. */
const MAX_SLOW_MS = 20_000;

export interface SlowRequests {
  /**
   * Starts tracking a request. Request ids must increase. Unless it is overtaken, the request is not slow within
   * `patienceMs`.
   */
  recordSent(requestId: number, protocol: Protocol, monoMs: number, patienceMs: number): void;
  recordAnswered(requestId: number, monoMs: number): void;
  /** Stops tracking a request that failed or whose peer disconnected. */
  forget(requestId: number): void;
  /** The requests that have become slow since the last call. */
  take(monoMs: number): number[];
  /** The time at which the next request becomes slow; infinite if none is pending. */
  nextMs(): number;
}

interface OpenRequest {
  readonly protocol: Protocol;
  readonly sentMs: number;
  readonly patienceMs: number;
  overtaken: number;
}

export function createSlowRequests(): SlowRequests {
  const open = new Map<number, OpenRequest>();
  const responseMs = new Map<Protocol, number>();
  const slowAtMs = ({ protocol, sentMs, patienceMs }: OpenRequest): number =>
    sentMs +
    Math.min(MAX_SLOW_MS, Math.max(MIN_SLOW_MS, patienceMs, SLOW_FACTOR * (responseMs.get(protocol) ?? 0)));

  return {
    recordSent: (requestId, protocol, sentMs, patienceMs) =>
      void open.set(requestId, { protocol, sentMs, patienceMs, overtaken: 0 }),
    recordAnswered(requestId, monoMs) {
      const request = open.get(requestId);
      if (request === undefined) return;

      open.delete(requestId);
      responseMs.set(request.protocol, monoMs - request.sentMs);
      for (const [id, other] of open)
        if (id < requestId && other.protocol === request.protocol) other.overtaken++;
    },
    forget: (requestId) => void open.delete(requestId),
    take(monoMs) {
      const slow = [...open].filter(
        ([, request]) => request.overtaken >= OVERTAKEN_BY || monoMs >= slowAtMs(request),
      );
      for (const [requestId] of slow) open.delete(requestId);
      return slow.map(([requestId]) => requestId);
    },
    nextMs: () => Math.min(...[...open.values()].map(slowAtMs)),
  };
}
