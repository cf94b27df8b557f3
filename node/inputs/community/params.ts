/** Adapts a preset's chain parameters to another community size and calendar. */
import { MAX_PRICE_ROWS } from '../../chain/protocol/prediction-params.ts';
import { MAX_STEP_ENTRIES, type Params } from '../../chain/protocol/types.ts';
import { DAY_MS } from '../../platform/util/time.ts';

/** Caps the order and contract quotas per member and step to fit the state; each is at least 1. */
export function quotasFor({ orderQuota, contractQuota }: Params, members: number) {
  const room = Math.floor(MAX_STEP_ENTRIES / members);
  const orders = Math.max(1, Math.min(orderQuota, Math.floor(room / 2)));
  return { orderQuota: orders, contractQuota: Math.max(1, Math.min(contractQuota, room - orders)) };
}

/** Caps the prediction window so that its price rows, plus those of the preceding day, fit the state. */
function windowDaysFor({ windowDays }: { windowDays: number }, stepNominalMs: number): number {
  const stepsPerDay = DAY_MS / stepNominalMs;
  return Math.min(windowDays, Math.floor(MAX_PRICE_ROWS / stepsPerDay) - 1);
}

/** A real-time chain stays in real time; an accelerated one keeps its wall time per step. */
export function fittedParams(
  params: Params,
  given: { members: number; stepNominalMs: number; calendarStartMs: number },
): Params {
  const { members, stepNominalMs, calendarStartMs } = given;
  const isRealTime = params.stepMs === params.stepNominalMs;
  return {
    ...params,
    ...quotasFor(params, members),
    stepMs: isRealTime ? stepNominalMs : params.stepMs,
    stepNominalMs,
    prediction: { ...params.prediction, windowDays: windowDaysFor(params.prediction, stepNominalMs) },
    calendarStartMs,
  };
}
