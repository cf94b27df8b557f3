/** The energy that members' stores gain over a run, compared with their stand-alone baselines. */

import { computePoolPrices } from '../../../chain/market/sharing/terms.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { getOrInsert } from '../../../platform/util/maps.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { type HomeModel, headStartWh } from '../../household/model.ts';
import type { HomeState } from '../../household/step.ts';
import { policyOfStep, type SettledStep } from './settled-step.ts';

/** By member. */
export type HomeModels = readonly HomeModel[];

/** Charging that planners deferred from the warm-up into the run, in Wh. */
export function sumPostponedAtStart(models: HomeModels): { community: number; standAlone: number } {
  const owedWh = ({ flexible }: HomeState) => sumBy(flexible, (device) => device.owedWh);
  const postponed = { community: 0, standAlone: 0 };

  for (const { stores, standAlone, uncontrolled } of models.flatMap(({ start }) => start ?? [])) {
    postponed.community += owedWh(stores) - owedWh(uncontrolled);
    postponed.standAlone += owedWh(standAlone) - owedWh(uncontrolled);
  }
  return postponed;
}

export function createStoreTally(genesis: Genesis, models: HomeModels = []) {
  const homes = new Map<number, { batteryWh: number; devicesWh: number }>();
  const pool = { steps: 0, sumMicroEurPerKwh: 0 };

  return {
    add(settled: SettledStep): void {
      pool.steps++;
      pool.sumMicroEurPerKwh += computePoolPrices(
        policyOfStep(genesis, settled).tariff,
        settled.prices,
      ).poolMicroEurPerKwh;

      for (const { member } of settled.lines) {
        const flow = settled.flows[member];
        if (flow?.standAlone === undefined) continue;

        const home = getOrInsert(homes, member, () => ({ batteryWh: 0, devicesWh: 0 }));
        home.batteryWh = (flow.storedWh ?? 0) - flow.standAlone.storedWh - headStartWh(models[member]);
        // Both homes use the same energy, so any extra load is still in a car or a water heater.
        home.devicesWh += flow.loadWh - flow.standAlone.loadWh;
      }
    },

    /** The gain of a member's battery, cars and water heaters, and its value at the mean pool price. */
    gain(member: number): { storedDifferenceWh: number; storedDifferenceNanoEur: bigint } {
      const { batteryWh = 0, devicesWh = 0 } = homes.get(member) ?? {};
      const storedDifferenceWh = batteryWh + devicesWh;
      const price = Math.round(pool.sumMicroEurPerKwh / Math.max(1, pool.steps));
      return { storedDifferenceWh, storedDifferenceNanoEur: valueNanoEur(storedDifferenceWh, price) };
    },
  };
}

export type StoreTally = ReturnType<typeof createStoreTally>;
