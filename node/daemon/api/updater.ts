/** Keeps the running totals near the tip in the background, so that queries have few blocks left to sum. */

import { isProven } from '../../chain/core/light/proven-state.ts';
import { pacedSteps } from '../../platform/time/launcher-link.ts';
import { markBug } from '../../platform/util/bugs.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { TOTALS_INTERVAL } from './history/running-totals.ts';
import { openView } from './history/view.ts';
import { queriesOf } from './queries.ts';
import { pruneLightNode } from './statements/light-pruning.ts';

type Log = Record<'info' | 'warn', (fields: object, message: string) => void>;

const PROGRESS_BLOCKS = 128 * TOTALS_INTERVAL;

/**
 * Creates the task that sums the totals, and then prunes a light node. Call `update` at the start and when the tip
 * moves. It logs a failure, and retries at the next record's height.
 */
export function createTotalsUpdater(access: NodeAccess, log: Log) {
  const { chain } = access.core;
  const dueHeight = () => chain.tip().height - (chain.tip().height % TOTALS_INTERVAL);
  // Catching up with peers has priority.
  const isSyncing = () => chain.bestHeader().height > chain.tip().height + TOTALS_INTERVAL;
  // A restarted light node has no state until a full node provides it.
  const hasState = () => isProven(chain.execution(chain.tip()).state);
  // A paced run is short, and few of its many light nodes are ever asked. A query sums what is missing.
  const isOnDemand =
    access.store.isLight === true && pacedSteps() !== undefined && access.config.chain.keepBlocks === null;

  let attempted = 0;
  let isRunning = false;
  let isStopped = false;

  async function run(): Promise<void> {
    const view = await openView(queriesOf(access));
    const tipHeight = view.tip.height;
    await view.totals(tipHeight, (height) => {
      if (height % PROGRESS_BLOCKS === 0)
        log.info({ height, tipHeight }, `summing receipts: ${height} of ${tipHeight} blocks`);
    });

    // Pruning follows summing, because the totals continue from their record at the base.
    await pruneLightNode(queriesOf(access), view).catch((error: unknown) => {
      if (!isStopped) log.warn(markBug(error), 'cannot prune old blocks');
    });
  }

  return {
    async update(): Promise<void> {
      if (isRunning || isOnDemand) return;

      isRunning = true;
      while (!isStopped && !isSyncing() && dueHeight() > attempted && hasState()) {
        attempted = dueHeight();
        await run().catch((error: unknown) => {
          // Errors are expected during shutdown, when the store closes.
          if (!isStopped) log.warn(markBug(error), 'cannot update the running totals');
        });
      }
      isRunning = false;
    },
    stop(): void {
      isStopped = true;
    },
  };
}
