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
import { hasCode } from '../../../platform/util/errors.ts';
import { listNames } from '../../../platform/util/list-names.ts';
import { type Check, concludeCheck } from './check.ts';
import type { BlockSeen } from './collect.ts';
import { NO_CHAIN } from './verdict.ts';

export interface Expired {
  id: string;
  kind: TransactionKind;
  step: number;
  /** See `listParties`. Nodes of earlier releases do not log them. */
  parties?: string[] | undefined;
  /** When the first node had it. */
  receivedMs?: number | undefined;
}

export type Sent = Omit<Expired, 'id'>;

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
/** In block spacings; one interval in twenty is this long. */
const LONG_GAP = 3;

/**
 * Time spent mining blocks that could include the transaction. Block times are random: a gap can span a whole window,
 * leaving no chance to send a transaction that only becomes valid in it. The step is then settled without it and
 * corrected by later readings.
 */
function openMs(
  genesis: Genesis,
  blocks: readonly BlockSeen[],
  { kind, step, receivedMs = 0 }: Sent,
): number {
  const window = WINDOWS[kind]?.(genesis, step);
  // Without the chain the time is unknown, which does not excuse the loss.
  if (window === undefined || blocks.length === 0) return Number.POSITIVE_INFINITY;

  // An agent waits for a block with the step's prices, so after a long gap it cannot help being late.
  const parentMs = (i: number): number => blocks[i - 1]?.timestampMs ?? genesis.timeMs;
  const wasHeldUp = blocks.some(
    ({ timestampMs }, i) =>
      timestampMs - parentMs(i) >= LONG_GAP * genesis.params.spacingMs &&
      window.fromMs <= timestampMs &&
      timestampMs <= receivedMs,
  );
  const sentMs = wasHeldUp ? receivedMs : 0;

  return blocks.reduce((sum, { marketClockMs: clockMs, timestampMs }, i) => {
    const isOpen = window.fromMs <= clockMs && clockMs < window.untilMs;
    return isOpen ? sum + Math.max(0, timestampMs - Math.max(parentMs(i), sentMs)) : sum;
  }, 0);
}

const BLOCK_GAP = 'by chance, no block was mined in time';

export function isInBlockGap(genesis: Genesis, blocks: readonly BlockSeen[], sent: Sent): boolean {
  return openMs(genesis, blocks, sent) < LEAST_MS;
}

/** A policy's expired transactions are issued again, and a policy file has a check of its own. */
function isReissued(kind: TransactionKind, hasPolicyFile: boolean): boolean {
  return kind === 'announce' || (hasPolicyFile && ['suspend', 'expel', 'post'].includes(kind));
}

/** A sanction makes a household's transactions invalid, also those that were sent before it began. */
export function isBarred({ kind, step, parties = [] }: Sent, sanctions: readonly Sanction[]): boolean {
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
      (error: unknown) => {
        // A node that does not answer says nothing about the transaction.
        if (hasCode(error, 'TX_DROPPED', 'TX_NOT_FOUND')) return false;
        throw error;
      },
    ),
  );
  return counted.filter((_, i) => !isMined[i]);
}

/** Such as "3 (n02 was down), 1 (ORDER_CREDIT)". */
export function countCauses(causes: readonly string[]): string {
  const count = (cause: string): string => `${causes.filter((each) => each === cause).length} (${cause})`;
  return listNames([...new Set(causes)].map(count));
}

/** `expired`: those that no block holds. `blocks`: the main chain, ascending. */
export function lostCheck(
  genesis: Genesis,
  blocks: readonly BlockSeen[],
  expired: readonly Expired[],
): Check {
  const name = 'no transaction was lost';
  if (blocks.length === 0) return concludeCheck(name, { unread: NO_CHAIN });

  const causes = expired.map((one) => (isInBlockGap(genesis, blocks, one) ? BLOCK_GAP : null));
  const lost = expired.filter((_, i) => causes[i] === null);
  const ids = lost.slice(0, 3).map(({ id, kind, step }) => `${kind} of step ${step} (${id})`);

  const mined = blocks.reduce((sum, { transactions }) => sum + transactions, 0);
  return concludeCheck(name, {
    observed: mined + expired.length,
    evidence: `${mined} in blocks; expired: ${countCauses(causes.filter((cause) => cause !== null)) || 'none'}`,
    failure:
      lost.length > 0 && `${lost.length} expired although blocks were mined in time: ${ids.join(', ')}`,
    skip: 'no transaction is final yet',
  });
}
