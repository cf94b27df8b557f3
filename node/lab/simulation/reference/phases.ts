/** Due phases of market steps in the reference model: docs/protocol.md, section 9.3. */
import { clearStep } from './clearing.ts';
import { afterOutage } from './incentives.ts';
import { applyPending } from './pending.ts';
import { settleStep } from './settlement.ts';
import { bookOf, isHidden, type Progress, type ReferenceState, withExtension } from './state.ts';
import { startMs } from './timing.ts';

const MOST_PHASES = 4;
/** Capacity of the lists of trades and of settlement lines. */
const LIST_ENTRIES = 8192;
/** Required number of distinct authors of blocks that could include reveals. */
const REVEAL_AUTHORS = 3;

function readingsEndMs(progress: Progress, step: number): number {
  const { stepMs, readingWindowMs } = progress.genesis.params;
  return startMs(progress.genesis, step) + stepMs + readingWindowMs;
}

/** Time at which a step's clearing is due: later if sealed orders remain and few blocks could have revealed them. */
function clearDueMs(progress: Progress, step: number): number {
  const { sealedOrders, revealWindowMs } = progress.genesis.params;
  const { sealed, revealAuthors } = bookOf(progress.state, step);
  const waits = sealedOrders && sealed.some(isHidden) && revealAuthors.length < REVEAL_AUTHORS;
  return startMs(progress.genesis, step) + (waits ? revealWindowMs : 0);
}

/** End of the run of finished steps without activity, from `first` and below `limit`. */
function outageEnd(progress: Progress, first: number, limit: number): number {
  let end = first;
  for (;;) {
    const { orders, readings, positions, contracts, sealed } = bookOf(progress.state, end);
    const busy = [orders, readings, positions, contracts, sealed].some((entries) => entries.length > 0);
    if (end >= limit || busy || readingsEndMs(progress, end) > progress.clockMs) return end;
    end++;
  }
}

/** Section 9.3, "Room". */
function hasRoom({ receipts }: Progress, atWorst: { trades: number; settlements: number }): boolean {
  const trades = receipts.trades.length + atWorst.trades;
  const settlements = receipts.settlements.length + atWorst.settlements;
  return Math.max(trades, settlements) <= LIST_ENTRIES;
}

/** Null: no room. */
function clearPhase(progress: Progress): Progress | null {
  const first = progress.state.nextToClear;
  const end = outageEnd(progress, first, Number.POSITIVE_INFINITY);
  if (end > first) {
    const closed = applyPending(progress, end - 1);
    return { ...closed, state: { ...closed.state, nextToClear: end } };
  }
  const { orders, contracts } = bookOf(progress.state, first);
  if (!hasRoom(progress, { trades: orders.length + contracts.length, settlements: 0 })) return null;
  const done = clearStep(progress, first);
  return { ...done, state: { ...done.state, nextToClear: first + 1 } };
}

function withNextToSettle(state: ReferenceState, nextToSettle: number): ReferenceState {
  if (state.extension === null) return { ...state, nextToSettle };
  const clearedSteps = state.extension.clearedSteps.filter(({ step }) => step >= nextToSettle);
  return withExtension({ ...state, nextToSettle }, { clearedSteps });
}

/** Null: no room. */
function settlePhase(progress: Progress): Progress | null {
  const first = progress.state.nextToSettle;
  const end = outageEnd(progress, first, progress.state.nextToClear);
  const members = progress.state.members.length;
  if (end === first) {
    if (!hasRoom(progress, { trades: 3 * members, settlements: members })) return null;
    const done = settleStep(progress, first);
    return { ...done, state: withNextToSettle(done.state, first + 1) };
  }

  const { receipts, state } = progress;
  return {
    ...progress,
    state: withNextToSettle(afterOutage(state, end), end),
    receipts: { ...receipts, emptyRanges: [...receipts.emptyRanges, { first, end }] },
  };
}

/** Runs the phases that are due at the block's market clock. */
export function duePhases(progress: Progress): Progress {
  let done = progress;
  for (let i = 0; i < MOST_PHASES; i++) {
    const { nextToClear, nextToSettle } = done.state;
    const clearMs = clearDueMs(done, nextToClear);
    const settleMs = readingsEndMs(done, nextToSettle);

    const clearDue = clearMs <= done.clockMs;
    const settleDue = nextToSettle < nextToClear && settleMs <= done.clockMs;
    if (!clearDue && !settleDue) return done;

    const settleFirst = settleDue && (!clearDue || settleMs <= clearMs);
    const next = settleFirst ? settlePhase(done) : clearPhase(done);
    if (next === null) return done;
    done = next;
  }
  return done;
}
