/**
 * Block execution. Due market phases run first: at most four per block, as many as fit its receipts, oldest first; an
 * outage closes as one range.
 */

import { assert } from '../../platform/util/errors.ts';
import { STEP_RING, type TransactionBody } from '../protocol/types.ts';
import { clearStep } from './clear.ts';
import { checkEnergyConservation } from './conservation.ts';
import { type BlockContext, type BlockInput, createBlockContext } from './context.ts';
import { totalBalanceNanoEur } from './ledger.ts';
import { hasRoom } from './limits.ts';
import { applyPending } from './rules/sanctions.ts';
import { clearDueMs, noteRevealAuthor } from './rules/sealed.ts';
import { settleStep } from './settle.ts';
import { closeOutage } from './sharing/open-incentives.ts';
import { applyTransaction } from './transactions.ts';
import { activateScheduled } from './upgrade.ts';
import type { Violation } from './violation.ts';
import { deliveryStartMs, readingWindow } from './windows.ts';

export const MAX_PHASES_PER_BLOCK = 4;

/**
 * Executes one block, mutating `input.state`: due phases, transactions, then the energy and money invariants (throws if
 * one fails). `include` passes each transaction to `apply`, which returns a violation and changes nothing if it is
 * invalid. The return value of `include` becomes `outcome`.
 */
export function executeBlock<T>(
  input: BlockInput,
  include: (apply: (body: TransactionBody) => Violation | null) => T,
): Pick<BlockContext, 'state' | 'receipts' | 'bonusesDue'> & { outcome: T } {
  const context = createBlockContext(input);

  activateScheduled(context);
  runDuePhases(context);
  noteRevealAuthor(context);

  const outcome = include((body) => applyTransaction(context, body));
  context.ledger.flush();

  const { state, receipts, bonusesDue } = context;
  checkEnergyConservation(receipts);
  assert(totalBalanceNanoEur(state) === 0n, 'the sum of all balances is not zero');

  return { state, receipts, bonusesDue, outcome };
}

/** Runs the phases that are due at the block's market clock. */
export function runDuePhases(context: BlockContext): void {
  for (let phase = 0; phase < MAX_PHASES_PER_BLOCK; phase++) {
    if (!runOldestPhase(context)) return;
  }
}

/** Performs the oldest due phase; false when none is due, or the block has no room left for it. */
function runOldestPhase(context: BlockContext): boolean {
  const { genesis, state, clockMs } = context;
  const { nextToClear, nextToSettle } = state.market();
  const clearDue = clearDueMs(context, nextToClear);
  const settleDueMs = nextToSettle < nextToClear ? readingWindow(genesis, nextToSettle).untilMs : Infinity;
  if (Math.min(clearDue, settleDueMs) > clockMs) return false;

  return settleDueMs <= clearDue
    ? runSettlementPhase(context, nextToSettle, nextToClear)
    : runClearingPhase(context, nextToClear);
}

function runClearingPhase(context: BlockContext, step: number): boolean {
  const end = findEmptyRunEnd(context, step, Number.MAX_SAFE_INTEGER);
  if (end > step) {
    applyPending(context, end - 1);
    context.state.setMarket({ nextToClear: end });
    return true;
  }

  // Every contract is a trade, and every other trade uses up an order.
  const { state } = context;
  const atWorst = { trades: state.orders(step).length + state.contracts(step).length, settlements: 0 };
  if (!hasRoom(context.receipts, atWorst)) return false;

  clearStep(context, step);
  state.setMarket({ nextToClear: step + 1 });
  return true;
}

function runSettlementPhase(context: BlockContext, step: number, cleared: number): boolean {
  const end = findEmptyRunEnd(context, step, cleared);
  if (end > step) {
    context.receipts.emptyRanges.push({ first: step, end });
    context.observer?.onOutage(context, step, end);
    closeOutage(context, end);
    context.state.dropClearedSteps(end);
    context.state.setMarket({ nextToSettle: end });
    return true;
  }

  // A member gets one line and up to three aggregator trades: a sale, a purchase and a correction.
  const members = context.state.memberCount();
  if (!hasRoom(context.receipts, { trades: 3 * members, settlements: members })) return false;

  settleStep(context, step);
  context.state.setMarket({ nextToSettle: step + 1 });
  return true;
}

/**
 * End of the outage starting at `step`: the run of steps below `limit` that are past their reading window and hold no
 * order, contract or reading. No readings are substituted for it; the next cumulative reading settles it.
 */
function findEmptyRunEnd(context: BlockContext, step: number, limit: number): number {
  const { genesis, state, clockMs } = context;
  const { stepMs, readingWindowMs } = genesis.params;
  // The last step whose reading window has closed, plus one.
  const closed = Math.floor((clockMs - deliveryStartMs(genesis, 0) - readingWindowMs) / stepMs);
  let end = Math.min(closed, limit);

  for (let busy = step; busy < Math.min(end, step + STEP_RING); busy++) {
    const entries = [
      state.orders(busy),
      state.sealed(busy),
      state.contracts(busy),
      state.readings(busy),
      state.positions(busy),
    ];
    if (entries.some((list) => list.length > 0)) end = busy;
  }

  return Math.max(end, step);
}
