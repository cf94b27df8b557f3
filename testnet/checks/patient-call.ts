/** RPC calls for the checks of a run, during which nodes may be slow or restarting. */
import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { mapPool } from '../../node/daemon/rpc/concurrency.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

export interface Patience {
  signal: AbortSignal;
  /** How long to retry nodes that cannot be reached; default: two more tries. */
  restartLimitMs?: number | undefined;
}

export type CallAt = (url: string, token?: string) => RpcCall;

/** Nodes that are asked at once. */
const PARALLEL_NODES = 16;
const RETRY_MS = 1000;
/** Holds on a machine that its nodes saturate. */
const ANSWER_LIMIT_MS = 120_000;

/** Rejects as soon as the signal aborts, and leaves `work` to end by itself. */
export function raceSignal<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();

    // Many calls wait on one signal.
    setMaxListeners(0, signal);
    signal.addEventListener('abort', abort);
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/** A rejection handler that gives null for a node that did not answer. */
export function ignoreSilence(error: unknown): null {
  if (error instanceof WattmeshError && ['NODE_UNREACHABLE', 'RPC_TIMEOUT'].includes(error.code)) return null;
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

  const retry = async <T>(call: () => Promise<T>): Promise<T> => {
    for (;;) {
      signal.throwIfAborted();
      try {
        return await raceSignal(call(), signal);
      } catch (error) {
        if (!(error instanceof WattmeshError) || error.code !== 'NODE_UNREACHABLE') throw error;
        untilMs ??= performance.now() + restartLimitMs;
        if (performance.now() >= untilMs) throw error;
        await delay(RETRY_MS, undefined, { signal });
      }
    }
  };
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

const MAX_NAMES = 10;

/** Such as "n01, n02 and 98 more". */
export function listSome(names: readonly string[], separator = ', '): string {
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return `${names.slice(0, MAX_NAMES).join(separator)}${more}`;
}
