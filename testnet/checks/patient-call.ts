/** RPC calls for the checks of a run, during which nodes may be slow or restarting. */

import pRetry, { type RetryContext } from 'p-retry';
import type { Secret } from '../../node/daemon/rpc/client-guard.ts';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { mapPool } from '../../node/daemon/rpc/concurrency.ts';
import { hasCode, ignoreCodes, WattmeshError } from '../../node/platform/util/errors.ts';
import { raceSignal } from '../setup/wait.ts';

export interface Patience {
  signal: AbortSignal;
  /** How long to retry nodes that cannot be reached; default: two more tries. */
  restartLimitMs?: number | undefined;
}

export type CallAt = (url: string, token?: Secret) => RpcCall;

/** Nodes that are asked at once. */
const PARALLEL_NODES = 16;
const RETRY_MS = 1000;
/** Long enough for a machine that its nodes saturate. */
const ANSWER_LIMIT_MS = 120_000;

/** Gives null for a node that did not answer. */
export const ignoreSilence = ignoreCodes('NODE_UNREACHABLE', 'RPC_TIMEOUT');

/** Gives null for any failure of a node or of the call to it. Bugs are thrown. */
export function ignoreFailure(error: unknown): null {
  if (error instanceof WattmeshError) return null;
  throw error;
}

/**
 * Returns the call function for a URL. The time to retry runs from the first failure at any URL, so that many dead nodes
 * cost no more than one.
 */
export function createPatientCalls(
  { signal, restartLimitMs = 2 * RETRY_MS }: Patience,
  timeoutMs = ANSWER_LIMIT_MS,
): CallAt {
  let untilMs: number | undefined;

  const shouldRetry = ({ error }: RetryContext): boolean => {
    if (!hasCode(error, 'NODE_UNREACHABLE')) return false;
    untilMs ??= performance.now() + restartLimitMs;
    return performance.now() < untilMs;
  };
  const options = { retries: Infinity, factor: 1, minTimeout: RETRY_MS, signal, shouldRetry };
  const retry = <T>(call: () => Promise<T>): Promise<T> => raceSignal(pRetry(call, options), signal);

  return (url, token) =>
    (method, ...rest) =>
      retry(() => callOf({ url, timeoutMs, token: token ?? null })(method, ...rest));
}

/** Asks several nodes at once. Neighbours share a process and thus one core, so they are taken from far apart. */
export async function mapNodes<N, R>(
  nodes: readonly N[],
  ask: (node: N, index: number) => Promise<R>,
): Promise<R[]> {
  const stride = Math.ceil(nodes.length / PARALLEL_NODES);
  const order = [...nodes.keys()].sort((a, b) => (a % stride) - (b % stride));

  const answers: R[] = [];
  await mapPool(order, PARALLEL_NODES, async (i) => {
    answers[i] = await ask(nodes[i]!, i);
  });
  return answers;
}
