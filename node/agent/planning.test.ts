import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../market/testing/helpers.ts';
import type { Beliefs, StepForecast } from './beliefs.ts';
import { planStep } from './planning.ts';
import { viewAt } from './testing/view.ts';

const battery = { capacityWh: 5000, powerW: 2500, efficiencyBps: 9000, wearMicroEurPerKwh: 5000 };

/** The plan of a sunny step, of which the charge before it is known or not. */
const planWith = (storedWh: number | null) => {
  const forecast: StepForecast = {
    ...{ loadWh: 300, pvWh: 1300, netLoadWh: -1000 },
    ...{ buyMicroEurPerKwh: 250_000, sellMicroEurPerKwh: 80_000 },
  };
  const beliefs = {
    storedWh: () => storedWh,
    nextStep: () => 1,
    forecast: () => forecast,
  } as unknown as Beliefs;
  return planStep({ genesis: createTestGenesis(), battery, dispatcher: 'greedy', beliefs }, 1, viewAt(0));
};

describe('the plan of a step', () => {
  it('uses the battery whose charge is told, and leaves another to itself', () => {
    expect(planWith(0)).toMatchObject({ storedBeforeWh: 0, storedAfterWh: 900, imbalanceWh: 0 });
    const alone = { storedBeforeWh: 0, storedAfterWh: 0, imbalanceWh: -1000, guide: null, battery: 'greedy' };
    expect(planWith(null)).toMatchObject(alone);
  });
});
