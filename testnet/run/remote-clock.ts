/** The clock of a testnet that another process owns, as its nodes report it. */
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { ignoreFailure } from '../checks/patient-call.ts';

const POLL_MS = 1000;

export interface RemoteClock {
  /** Chain time. It continues at real speed between two answers, and while no node answers. */
  nowMs(): number;
  /** Chain time per real time, since the start of the node that answered last. */
  meanRate(): number;
  readonly singleProcess: boolean;
  /** Present if `testnet advance` can move it. */
  readonly testnet?: { dir: string; manualClock: boolean } | undefined;
}

async function askClock(
  addresses: readonly Pick<NodeAddress, 'url'>[],
): Promise<Result<'node_info'>['pacedClock']> {
  for (const { url } of addresses) {
    // Another node can tell the time, and the checks report one that fails.
    const info = await callOf({ url })('node_info', {}).catch(ignoreFailure);
    if (info !== null) return info.pacedClock;
  }
  return undefined;
}

/** Follows the first of these nodes that answers. */
export async function followRemoteClock(
  addresses: readonly Pick<NodeAddress, 'url'>[],
): Promise<RemoteClock> {
  const first = await askClock(addresses);
  if (first === undefined) return { nowMs: Date.now, meanRate: () => 1, singleProcess: false };

  let last = { ...first, realMs: performance.now() };
  let nextAskMs = last.realMs + POLL_MS;

  const refresh = async (): Promise<void> => {
    nextAskMs = Number.POSITIVE_INFINITY;
    const clock = await askClock(addresses);
    if (clock !== undefined) last = { ...clock, realMs: performance.now() };
    nextAskMs = performance.now() + POLL_MS;
  };

  return {
    nowMs() {
      if (performance.now() >= nextAskMs) void refresh();
      return last.nowMs + Math.round(performance.now() - last.realMs);
    },
    meanRate: () => last.elapsedMs / Math.max(1, last.realElapsedMs),
    singleProcess: first.singleProcess,
    testnet: first.testnet,
  };
}
