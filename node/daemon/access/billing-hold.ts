/** The months that a billing node must not prune: closing, correcting and co-signing a month read its blocks. */

import { lstatSync } from 'node:fs';
import type { Chain } from '../../chain/core/chain.ts';
import { ifReadable } from '../../chain/core/header-archive.ts';
import { calendarMs, orderWindow, stepAt, stepsPerDay } from '../../chain/market/windows.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { stepsOfMonth } from '../../inputs/tariffs/periods.ts';
import { localDateAt } from '../../platform/time/local-time.ts';
import { addMonths } from '../../platform/util/time.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import { closedMonths } from '../store/closed-months.ts';
import type { NodeAccess } from './node-access.ts';

const KEPT_CLOSED_MONTHS = 24;

interface BillingNode extends Pick<NodeAccess, 'config' | 'dataDir'> {
  readonly core: { readonly chain: Chain };
  /** The regulator key, in any form; absent if the node has none. */
  readonly regulator?: unknown;
}

interface BillingHold {
  /** Blocks with this timestamp or a later one are kept. */
  readonly fromMs: number;
  /** The reason, worded as the end of a sentence. */
  readonly reason: string;
  /** The action that would release blocks. */
  readonly remedy: string;
}

function computeHold(chain: Chain, closed: readonly string[], keptMonths: number): BillingHold {
  const { genesis } = chain.rules;
  const { timeZone } = localeOf(chain.execution(chain.tip()).state.policy());
  const monthOf = (step: number) => localDateAt(calendarMs(genesis, step), timeZone).slice(0, 7);

  // A month that began before the base cannot be closed on this node, so no blocks are kept for it.
  const base = ifReadable(() => chain.mainChainAt(chain.baseHeight()));
  const baseStep = base && base.height > 0 ? stepAt(genesis, base.timestampMs) : -1;
  const firstWhole = baseStep < 0 ? monthOf(0) : addMonths(monthOf(baseStep), 1);

  let open = firstWhole;
  while (closed.includes(open)) open = addMonths(open, 1);
  const first = addMonths(open, -keptMonths);

  // The extra day covers orders placed in advance and a change of time zone.
  const fromStep = first <= monthOf(0) ? 0 : stepsOfMonth(genesis, first, timeZone).fromStep;
  const marginStep = fromStep - stepsPerDay(genesis);

  const revisable = first < open && firstWhole < open;
  return {
    fromMs: marginStep <= 0 ? Number.NEGATIVE_INFINITY : orderWindow(genesis, marginStep).fromMs,
    reason: `${open} is not closed${revisable ? `, and the closed months from ${first > firstWhole ? first : firstWhole} may still be corrected` : ''}`,
    remedy: `close ${open} when it has ended; chain.keepClosedMonths (${keptMonths}) closed months stay`,
  };
}

/** Null on a node that does not prune or does not bill. */
export function billingHold({ config, dataDir, regulator, core }: BillingNode): BillingHold | null {
  const { keepBlocks, billing, keepClosedMonths = KEPT_CLOSED_MONTHS } = config.chain;
  if (keepBlocks === null || config.roles.includes('light') || billing === false) return null;

  const folder = dataFolder(dataDir).billing;
  let closed: string[];
  try {
    // `lstat`, so that a link to an unmounted drive still counts.
    const hasFolder = lstatSync(folder, { throwIfNoEntry: false }) !== undefined;
    if (billing !== true && regulator === undefined && !hasFolder) return null;
    closed = closedMonths(folder);
  } catch (error) {
    const reason = `its closed months cannot be read (${(error as Error).message})`;
    return { fromMs: Number.NEGATIVE_INFINITY, reason, remedy: `make ${folder} readable` };
  }

  return computeHold(core.chain, closed, keepClosedMonths);
}

/** Explains why the node stores blocks that `chain.keepBlocks` alone would prune. */
export function pruningNotices(node: BillingNode): Warning[] {
  const hold = billingHold(node);
  if (hold === null) return [];

  const { chain } = node.core;
  const { keepBlocks } = node.config.chain;
  const tipHeight = chain.tip().height;
  const baseHeight = chain.baseHeight();
  const height = tipHeight - keepBlocks!;
  const prunable = height > baseHeight ? ifReadable(() => chain.mainChainAt(height)) : null;
  if (!prunable || prunable.timestampMs < hold.fromMs) return [];

  return [
    {
      code: 'PRUNING_HELD',
      message: `this node keeps ${tipHeight - baseHeight} blocks for billing instead of ${keepBlocks} (chain.keepBlocks): ${hold.reason}`,
      remedy: `${hold.remedy}. If this node neither closes nor co-signs months, set chain.billing to false`,
    },
  ];
}
