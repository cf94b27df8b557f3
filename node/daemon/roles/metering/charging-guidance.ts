/** Publishes the agent's charging plan for a home's cars and water heaters. */

import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Agent } from '../../../home/agent/interface.ts';
import type { PlannedCharge } from '../../../home/household/home/charging.ts';

/** The current step and two more, so that a device knows a step's plan before it begins. */
const PLANNED_STEPS = 3;

interface ChargingOptions {
  readonly genesis: Pick<Genesis, 'params'>;
  readonly agent: Pick<Agent, 'flexibleWh'>;
  readonly publish: (plan: readonly PlannedCharge[]) => void;
}

/** Call the result with the time of each reading, so that a home that lags keeps its step. Publishes changes only. */
export function createChargingGuidance({ genesis, agent, publish }: ChargingOptions): (atMs: number) => void {
  let sent = '[]';

  return (atMs) => {
    const first = Math.max(0, calendarStepAt(genesis, atMs));
    const plan: PlannedCharge[] = [];
    for (let step = first; step < first + PLANNED_STEPS; step++) {
      const chargeWh = agent.flexibleWh(step)?.map(Math.round) ?? [];
      if (chargeWh.length === 0) continue;
      plan.push({ fromMs: calendarMs(genesis, step), untilMs: calendarMs(genesis, step + 1), chargeWh });
    }

    const text = JSON.stringify(plan);
    if (text !== sent) publish(plan);
    sent = text;
  };
}
