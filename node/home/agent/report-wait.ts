/** How long an agent delays a step's decision for the oracles' reports. */
import { followsWholesale } from '../../chain/market/tariff.ts';
import { sendWindow } from '../../chain/market/windows.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import type { MarketView } from './interface.ts';

/** The share of the window in which a report can reach the miners. */
const TRAVEL_SHARE = 1 / 8;

/** Whether an agent leaves a step to netting if its wholesale price is late. */
export function needsReportedPrice(view: MarketView, step: number): boolean {
  return view.isNetted(step) && followsWholesale(view.policy.tariff);
}

/** Returns a function that says whether to go on waiting. Call it on each tip, for the first step that is due. */
export function createReportWait(
  genesis: Genesis,
): (step: number, view: MarketView, nowMs: number) => boolean {
  let reportedStep: number | null = null;
  let waiting: { step: number; sinceMs: number } | null = null;

  return (step, view, nowMs) => {
    if (view.references.has(step)) {
      reportedStep = step;
      return false;
    }

    const { fromMs, untilMs } = sendWindow(genesis, step);
    const windowMs = untilMs - fromMs;
    const halfMs = fromMs + windowMs / 2;
    if (reportedStep !== step - 1) return nowMs < halfMs;

    // Oracles report once the market clock has opened the window, which a gap between blocks delays.
    if (waiting?.step !== step) waiting = { step, sinceMs: nowMs };
    if (view.clockMs < halfMs) return true;

    // After a gap, one quick block can move that clock past the half, while the reports are still on their way.
    const arrivalMs = waiting.sinceMs + TRAVEL_SHARE * windowMs;
    return needsReportedPrice(view, step) && nowMs < Math.min(arrivalMs, untilMs);
  };
}
