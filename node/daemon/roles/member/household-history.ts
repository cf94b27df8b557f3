/** A simulated home's load (without devices) and PV before its agent starts. A real member has this from its meter. */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { PastStep } from '../../../home/agent/warm-up.ts';
import { createHomeEnergy } from '../../../home/household/household.ts';
import { isMeasured } from '../../../home/household/model.ts';
import { householdOf, type SimulatedHome } from '../metering/household-meter.ts';

const PAST_MS = 7 * 86_400_000;

/** Steps of a week. */
export function pastStepsOf({ params }: Pick<Genesis, 'params'>): number {
  return PAST_MS / params.stepNominalMs;
}

/** The week before a step, which may be the first of the community. A measured home has no data before step 0. */
export function pastOf(given: SimulatedHome, untilStep: number): PastStep[] {
  const { genesis } = given;
  const { options, world } = householdOf(given);
  const energyOf = createHomeEnergy(options, world);

  const steps = Math.min(pastStepsOf(genesis), isMeasured(given.model) ? untilStep : Infinity);
  return Array.from({ length: steps }, (_, i) => {
    const step = untilStep - steps + i;
    const interval = { startMs: calendarMs(genesis, step), durationMs: genesis.params.stepNominalMs };
    return { step, ...energyOf(interval) };
  });
}
