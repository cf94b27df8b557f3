/** Levies and rewards by period. */
import type { IncentiveRates } from '../../../../chain/protocol/incentives.ts';
import { messages } from '../../messages.ts';

export interface RatePeriod extends IncentiveRates {
  readonly fromMs: number;
  readonly untilMs: number;
}

export const RATES = [
  ['importLevyMicroEurPerKwh', messages.regulator.importLevy],
  ['exportLevyMicroEurPerKwh', messages.regulator.exportLevy],
  ['sharedRewardMicroEurPerKwh', messages.regulator.sharedReward],
] as const;

/** Joins consecutive steps with equal rates, and leaves out those without any. */
export function joinPeriods(steps: readonly RatePeriod[]): RatePeriod[] {
  const periods: RatePeriod[] = [];

  for (const step of steps) {
    if (RATES.every(([field]) => step[field] === 0)) continue;

    const last = periods.at(-1);
    const continues = last?.untilMs === step.fromMs && RATES.every(([field]) => last[field] === step[field]);
    if (continues) periods[periods.length - 1] = { ...last, untilMs: step.untilMs };
    else periods.push(step);
  }

  return periods;
}
