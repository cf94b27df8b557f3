/** Rate limits of expensive methods. Clients without the token share a budget; the owner is never limited. */
import { limitExceeded } from './errors.ts';
import { findMethod } from './schema/methods.ts';

export interface RateLimits {
  /** Counts a call. Throws RPC_RATE_LIMIT. */
  take(method: string): void;
}

/**
 * One token bucket per method, holding a minute's calls and refilling evenly. `given` overrides the defaults; 0 makes a
 * method require the token.
 */
export function createRateLimits(given: Readonly<Record<string, number>>, nowMs: () => number): RateLimits {
  const perMinute = new Map(Object.entries(given));
  const buckets = new Map<string, { calls: number; atMs: number }>();

  return {
    take(method) {
      const limit = perMinute.get(method) ?? findMethod(method)?.callsPerMinute;
      if (limit === undefined) return;

      const atMs = nowMs();
      const bucket = buckets.get(method) ?? { calls: limit, atMs };
      const filled = bucket.calls + ((atMs - bucket.atMs) * limit) / 60_000;
      const calls = Math.min(limit, filled);
      buckets.set(method, { calls: calls >= 1 ? calls - 1 : calls, atMs });
      if (calls >= 1) return;

      throw limitExceeded(
        'RPC_RATE_LIMIT',
        `${method} is limited to ${limit} calls per minute without the token`,
        "retry later, or send the node's token; rpc.callsPerMinute sets the limit",
      );
    },
  };
}
