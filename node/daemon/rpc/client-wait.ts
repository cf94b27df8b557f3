/** Waits until a transaction is mined or final. */
import { setTimeout as delay } from 'node:timers/promises';
import { WattmeshError } from '../../platform/util/errors.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import type { RpcClient } from './client.ts';
import { isOutage } from './client-errors.ts';
import type { Result } from './schema/methods.ts';

interface WaitOptions {
  until: 'mined' | 'final';
  timeoutMs?: number | undefined;
  signal?: AbortSignal;
}

const POLL_MS = 250;
/** Time for a node to restart, or for a transaction to reach it from another. */
const GRACE_MS = 30_000;

const isUnknown = (error: unknown): boolean =>
  error instanceof WattmeshError && ['TX_NOT_FOUND', 'HISTORY_NOT_KEPT'].includes(error.code);

/** A wait never moves a testnet's manual clock, so a longer one would not help there. */
async function adviseOnTimeout(client: RpcClient): Promise<string> {
  const info = await client.call('node_info').catch((error: unknown) => {
    if (error instanceof WattmeshError) return null;
    throw error;
  });

  return info?.pacedClock?.testnet?.manualClock
    ? 'do not submit it again; advance the clock with lab_advance, or with: wattmesh testnet advance'
    : 'wait longer instead of submitting it again; "wattmesh status" shows whether the chain advances';
}

/** Give a client with the read key, not the token, which a restart replaces.
 * Throws TX_WAIT_TIMEOUT and the errors of `tx_get`. */
export async function waitForTransaction(
  client: RpcClient,
  id: string,
  { until, timeoutMs = HOUR_MS, signal }: WaitOptions,
): Promise<Result<'tx_get'>> {
  const endMs = performance.now() + timeoutMs;
  let seenMs = performance.now();

  for (; ; await delay(POLL_MS, undefined, { signal })) {
    const found = await client.call('tx_get', { id }).catch((error: unknown) => {
      const hasTime = performance.now() < Math.min(endMs, seenMs + GRACE_MS);
      if (hasTime && (isOutage(error) || isUnknown(error))) return null;
      throw error;
    });
    if (found === null) continue;

    const { status } = found;
    if (until === 'final' ? status === 'final' : status !== 'pending') return found;

    seenMs = performance.now();
    if (seenMs < endMs) continue;

    throw new WattmeshError({
      code: 'TX_WAIT_TIMEOUT',
      message: `transaction ${id} is ${status}, and not ${until} after ${timeoutMs / 1000} s`,
      remedy: await adviseOnTimeout(client),
      details: { id, status },
    });
  }
}
