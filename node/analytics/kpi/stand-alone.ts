/** The simulated baseline of every saving: the same homes with each battery serving its own home only. */
import { DEFAULT_EFFICIENCY_BPS, greedyBattery } from '../../household/battery.ts';
import { batteryPowerW } from '../../protocol/households.ts';
import type { Genesis } from '../../protocol/types.ts';

/** One step of a home without a community. */
export interface StandAloneFlow {
  /** Import minus export. */
  readonly netWh: number;
  /** At the end of the step. */
  readonly storedWh: number;
}

/** Advances a member's home by one step. */
export type StandAloneHomes = (member: number, energy: { loadWh: number; pvWh: number }) => StandAloneFlow;

/** Batteries start empty, store any surplus and cover any deficit. */
export function createStandAloneHomes(
  { members, params }: Genesis,
  battery = { efficiencyBps: DEFAULT_EFFICIENCY_BPS, isPowerLimited: true },
): StandAloneHomes {
  const charges = members.map(() => 0);
  return (member, { loadWh, pvWh }) => {
    const capacityWh = members[member]!.batteryWh;
    const { storedWh, gridImportWh, gridExportWh } = greedyBattery({
      netLoadWh: loadWh - pvWh,
      storedWh: charges[member]!,
      capacityWh,
      powerW: battery.isPowerLimited ? batteryPowerW(capacityWh) : Number.POSITIVE_INFINITY,
      durationMs: params.stepNominalMs,
      efficiencyBps: battery.efficiencyBps,
    });
    charges[member] = storedWh;
    return { netWh: gridImportWh - gridExportWh, storedWh };
  };
}
