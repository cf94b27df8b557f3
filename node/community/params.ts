/** Adapts a preset's chain parameters to another community size and calendar. */
import { MAX_PRICE_ROWS } from '../protocol/prediction-params.ts';
import { MAX_STEP_ENTRIES, type Params } from '../protocol/types.ts';
import { DAY_MS } from '../util/time.ts';

/** As many orders and contracts per member and step as the state has room for, at least one of each. */
function quotasFor({ orderQuota, contractQuota }: Params, members: number) {
  const room = Math.floor(MAX_STEP_ENTRIES / members);
  const orders = Math.max(1, Math.min(orderQuota, Math.floor(room / 2)));
  return { orderQuota: orders, contractQuota: Math.max(1, Math.min(contractQuota, room - orders)) };
}

/** As many days as the prediction looks back, or as the state holds of such short steps, with the day before them. */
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
