/** The flows of a simulated home without a community, and the batteries of a study. */

import { batteryPowerW } from '../../../chain/protocol/households.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import {
  type Battery,
  DEFAULT_EFFICIENCY_BPS,
  DEFAULT_WEAR_MICRO_EUR_PER_KWH,
} from '../../household/battery.ts';
import type { HomeModel } from '../../household/model.ts';

/** One step of a home without a community. */
export interface StandAloneFlow {
  /** Import minus export. */
  readonly netWh: number;
  /** At the end of the step. */
  readonly storedWh: number;
  /** With cars and water heaters, and after curtailment. */
  readonly loadWh: number;
  readonly pvWh: number;
  /** Import minus export without a planner: the battery follows the home, and devices charge at once. */
  readonly uncontrolledWh: number;
  /** Unplanned minus planned charging of cars and water heaters. Default: 0. */
  readonly postponedWh?: number;
  /** Uncontrollable flows: the load without cars and water heaters, and PV before curtailment. */
  readonly exogenous: { readonly loadWh: number; readonly pvWh: number };
}

export interface HomeBattery extends Battery {
  readonly initialWh: number;
}

/** By member: the battery of its model, else one of the registered size with the given defaults. */
export function homeBatteries(
  { members, params }: Genesis,
  { efficiencyBps, isPowerLimited } = { efficiencyBps: DEFAULT_EFFICIENCY_BPS, isPowerLimited: true },
  models: readonly (HomeModel | undefined)[] = [],
): HomeBattery[] {
  return members.map(({ batteryWh: capacityWh }, member) => {
    const fillingWh = Math.ceil((capacityWh * BPS_ONE) / efficiencyBps);
    const powerW = isPowerLimited
      ? batteryPowerW(capacityWh)
      : Math.ceil((fillingWh * HOUR_MS) / params.stepNominalMs);
    const wearMicroEurPerKwh = DEFAULT_WEAR_MICRO_EUR_PER_KWH;
    const initialWh = models[member]?.start?.stores.storedWh ?? 0;
    return models[member]?.battery ?? { capacityWh, powerW, efficiencyBps, wearMicroEurPerKwh, initialWh };
  });
}
