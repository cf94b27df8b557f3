/** Calls of methods that cost much, counted: whoever has no token shares a budget, and the owner is never locked out. */
import { limitExceeded } from './errors.ts';

/** Calls a minute in all; a method that is not here has no limit of its own. */
const CALLS_PER_MINUTE: Readonly<Record<string, number>> = {
  billing_getActivity: 6000,
  chain_verify: 30,
  chain_getCheckpoint: 60,
  market_compareRules: 120,
  prosumer_getStatement: 600,
  regulator_simulatePolicy: 30,
};

export interface RateLimits {
  /** Counts a call. Throws RPC_RATE_LIMIT. */
  take(method: string): void;
}

/** A bucket per method that holds a minute's calls and fills evenly; `given` wins over the defaults, 0: never without the token. */
export function createRateLimits(given: Readonly<Record<string, number>>, nowMs: () => number): RateLimits {
  const perMinute = new Map(Object.entries({ ...CALLS_PER_MINUTE, ...given }));
  const buckets = new Map<string, { calls: number; atMs: number }>();
  return {
    take(method) {
      const limit = perMinute.get(method);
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
