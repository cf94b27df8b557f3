import { until } from '../../node/platform/util/testing/until.ts';

interface ChainSource {
  call(method: 'chain_getInfo'): Promise<{ height: number; finalHeight: number }>;
}

/** Two minutes of the demo preset. */
const MAX_BLOCKS = 60;
/** Also the shortest wait: blocks can come in a burst, while market steps follow the wall clock. */
const STALL_MS = 120_000;

/** Waits until the condition holds. Fails after 60 blocks of `node` and two minutes, or two minutes without a block. */
export async function untilChain(
  node: ChainSource,
  what: string,
  holds: () => Promise<boolean> | boolean,
  nowMs = (): number => performance.now(),
): Promise<void> {
  const startMs = nowMs();
  const { height: first } = await node.call('chain_getInfo');
  let tip = { height: first, seenMs: startMs };

  const holdsInTime = async (): Promise<boolean> => {
    if (await holds()) return true;

    const { height, finalHeight } = await node.call('chain_getInfo');
    if (height > tip.height) tip = { height, seenMs: nowMs() };
    if (nowMs() - tip.seenMs > STALL_MS) {
      throw new Error(`never: ${what}; the chain stalled at block ${height}`);
    }
    if (height - first >= MAX_BLOCKS && nowMs() - startMs > STALL_MS) {
      throw new Error(
        `never: ${what}, in ${height - first} blocks; height ${height}, final height ${finalHeight}`,
      );
    }
    return false;
  };
  await until(what, holdsInTime, { timeoutMs: Number.POSITIVE_INFINITY });
}
