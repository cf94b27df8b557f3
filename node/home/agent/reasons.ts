/** The wording of the reasons for a home's plan. Each sentence must be true of that home in that step. */

import type { StepPlan } from './battery-control.ts';
import { MIN_ORDER_WH } from './interface.ts';
import type { Withheld } from './negotiation/interface.ts';

export const SUSPENDED = 'the member is suspended';

/** Why a member may not trade. For one that has left or been expelled, the suspension has no end. */
export const describeBan = (suspendedUntilStep: number): string =>
  Number.isFinite(suspendedUntilStep) ? SUSPENDED : 'the home is no longer a member';

/** The energy that the battery takes at its terminals; negative if it discharges. */
export const computeChargeWh = ({ imbalanceWh, loadWh, pvWh }: StepPlan): number =>
  imbalanceWh - loadWh + pvWh;

const usesBattery = (plan: StepPlan): boolean => plan.storedAfterWh !== plan.storedBeforeWh;

/** For a home whose imbalance is too small for an order. */
export function describeBalance(plan: StepPlan): string {
  const leftWh = Math.abs(plan.imbalanceWh);
  return usesBattery(plan)
    ? `the battery balances all but ${leftWh} Wh`
    : `an imbalance of ${leftWh} Wh is too small to trade`;
}

/** `leftWh` is the part of the imbalance that the connection carries. */
export function describeImbalance(plan: StepPlan, leftWh: number): string {
  const wholeWh = Math.abs(plan.imbalanceWh);
  const battery = usesBattery(plan) ? ' after the battery' : '';
  const connection = leftWh === wholeWh ? '' : `, of which the connection carries ${leftWh} Wh`;
  return `${plan.imbalanceWh > 0 ? 'deficit' : 'surplus'} of ${wholeWh} Wh${battery}${connection}`;
}

/** A battery's offer includes the home's own surplus or deficit. */
export function describeBatteryOffer(plan: StepPlan, side: 'bid' | 'ask', energyWh: number): string {
  const batteryWh = Math.max(0, (side === 'bid' ? 1 : -1) * computeChargeWh(plan));
  const who = batteryWh >= energyWh ? 'the battery' : 'the home';
  const part =
    batteryWh >= energyWh ? '' : `, ${batteryWh} Wh of it ${side === 'bid' ? 'for' : 'from'} the battery`;

  const offer =
    side === 'bid'
      ? `can use ${energyWh} Wh of neighbours' surplus`
      : `can spare ${energyWh} Wh for neighbours`;
  return `${who} ${offer}${part}; limit set by the battery's plan`;
}

/** What becomes of the energy that a negotiation leaves. */
export function describeRemainder(
  { leftWh, quantityWh }: { leftWh: number; quantityWh: number },
  withheld: Withheld | null,
): string {
  const withheldWh = Math.min(leftWh, withheld?.energyWh ?? 0);
  if (withheld !== null && withheldWh === leftWh)
    return `${leftWh} of ${quantityWh} Wh are left and withheld, as ${withheld.reason}`;

  const orderWh = leftWh - withheldWh;
  const fate =
    orderWh > 0 && orderWh < MIN_ORDER_WH ? 'are left, too little for an order' : 'go on to the auction';
  const rest = withheld === null ? '' : `; ${withheldWh} Wh are withheld, as ${withheld.reason}`;
  return `${orderWh} of ${quantityWh} Wh ${fate}${rest}`;
}
