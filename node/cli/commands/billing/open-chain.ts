/** Reads a node's months with a progress line, through the cache in its data folder. */

import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { type ChainSource, readChainMonth } from '../../../outputs/billing/final/chain-month.ts';
import { withPageCache } from '../../../outputs/billing/final/page-cache.ts';
import { printWarning } from '../../output.ts';
import type { Target } from '../../target.ts';
import { withProgress } from '../simulate/progress.ts';

export function openChain(node: Target): ChainSource {
  const client =
    node.dataDir === null
      ? node.client
      : withPageCache(node.client, dataFolder(node.dataDir).billingCache, printWarning);
  return {
    client,
    readMonth: (period) =>
      withProgress((show) => readChainMonth(client, period, show), `Reading ${period.month}: step`),
  };
}
