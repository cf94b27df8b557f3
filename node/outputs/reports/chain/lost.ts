/** Classifies expired transactions: lost, or without a block that could have included them. */

import {
  commitWindow,
  orderWindow,
  readingWindow,
  revealWindow,
  sendWindow,
} from '../../../chain/market/windows.ts';
import type { Genesis, TransactionKind } from '../../../chain/protocol/types.ts';
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import { mapPool } from '../../../daemon/rpc/concurrency.ts';
import type { Sanction } from '../../../home/analytics/kpi/sanctions.ts';
import type { BlockSeen } from './collect.ts';
import type { Check } from './verdict.ts';

export interface Expired {
  id: string;
  kind: TransactionKind;
  step: number;
  /** See `listParties`. Nodes of earlier releases do not log them. */
  parties?: string[] | undefined;
}

/** Inclusion windows of household transactions; other kinds have no window here. */
const WINDOWS: Partial<Record<TransactionKind, typeof orderWindow>> = {
  order: sendWindow,
  sealedOrder: commitWindow,
  reveal: revealWindow,
  cancel: orderWindow,
  contract: orderWindow,
  reading: readingWindow,
};
/** Minimum time for a transaction to reach the miners and enter their next templates. */
const LEAST_MS = 2000;

/**
 * Time spent mining blocks that could include the transaction. Block times are random: a gap can span a whole window,
 * leaving no chance to send a transaction that only becomes valid in it. The step is then settled without it and
 * corrected by later readings.
 */
function openMs(genesis: Genesis, blocks: readonly BlockSeen[], { kind, step }: Expired): number {
  const window = WINDOWS[kind]?.(genesis, step);
  // Without the chain the time is unknown, which does not excuse the loss.
  if (window === undefined || blocks.length === 0) return Number.POSITIVE_INFINITY;
  return blocks.reduce((sum, { marketClockMs: clockMs, timestampMs }, i) => {
    const isOpen = window.fromMs <= clockMs && clockMs < window.untilMs;
    const before = blocks[i - 1]?.timestampMs ?? genesis.timeMs;
    return isOpen ? sum + Math.max(0, timestampMs - before) : sum;
  }, 0);
}

/** A policy's expired transactions are issued again, and a policy file has a check of its own. */
function isReissued(kind: TransactionKind, hasPolicyFile: boolean): boolean {
  return kind === 'announce' || (hasPolicyFile && ['suspend', 'expel', 'post'].includes(kind));
}

/** A sanction makes a household's transactions invalid, also those that were sent before it began. */
function isBarred({ kind, step, parties = [] }: Expired, sanctions: readonly Sanction[]): boolean {
  if (WINDOWS[kind] === undefined) return false;

  return sanctions.some(({ member, fromStep, untilStep }) => {
    if (!parties.includes(member) || step < fromStep) return false;
    return untilStep === null || (step < untilStep && kind !== 'reading');
  });
}

/** The expired transactions that were valid and are in no block. `call` reaches a full node. */
export async function findMissing(
  call: RpcCall,
  expired: readonly Expired[],
  { hasPolicyFile, sanctions = [] }: { hasPolicyFile: boolean; sanctions?: readonly Sanction[] | undefined },
): Promise<Expired[]> {
  const counted = expired.filter(
    (each) => !isReissued(each.kind, hasPolicyFile) && !isBarred(each, sanctions),
  );
  const isMined = await mapPool(counted, 4, ({ id }) =>
    call('tx_get', { id }).then(
      ({ blockHash }) => blockHash !== null,
      () => false,
    ),
  );
  return counted.filter((_, i) => !isMined[i]);
}

/** `expired`: those that no block holds. `blocks`: the main chain, ascending. */
export function lostCheck(
  genesis: Genesis,
  blocks: readonly BlockSeen[],
  expired: readonly Expired[],
): Check {
  const lost = expired.filter((one) => openMs(genesis, blocks, one) >= LEAST_MS);
  const name = 'no transaction was lost';
  if (lost.length > 0) {
    const ids = lost.slice(0, 3).map(({ id, kind, step }) => `${kind} of step ${step} (${id})`);
    return {
      name,
      ok: false,
      detail: `${lost.length} expired although blocks were mined in time: ${ids.join(', ')}`,
    };
  }
  if (expired.length === 0) return { name, ok: true, detail: 'none expired outside a block' };
  const detail = `${expired.length} expired because, by chance, no block was mined in their window`;
  return { name, ok: true, detail };
}
