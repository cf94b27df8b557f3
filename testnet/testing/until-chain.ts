/** For tests only: a wait that is bounded by a chain's progress, because mining is random and machines differ. */
import { setTimeout as delay } from 'node:timers/promises';

interface ChainSource {
  call(method: 'chain_getInfo'): Promise<{ height: number; finalHeight: number }>;
}

/** Two minutes of the demo preset. */
const MAX_BLOCKS = 60;
/** Also the shortest wait: blocks can come in a burst, while market steps follow the wall clock. */
const STALL_MS = 120_000;
const PAUSE_MS = { least: 100, most: 2000 };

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
  for (;;) {
    const checkedMs = performance.now();
    if (await holds()) return;
    // A condition that starts a command would otherwise keep a whole core busy.
    const pauseMs = Math.min(Math.max(2 * (performance.now() - checkedMs), PAUSE_MS.least), PAUSE_MS.most);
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
    await delay(pauseMs);
  }
}
