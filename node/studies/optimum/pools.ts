/** Merges batteries into pools, which bounds the size of the linear programme. */
import type { HomeBattery } from '../../analytics/kpi/stand-alone.ts';
import { getOrInsert } from '../../util/maps.ts';

export const MAX_POOLS = 32;

export interface Pool {
  readonly members: readonly number[];
  readonly capacityWh: number;
  readonly initialWh: number;
  /** The best of its batteries, so that merging never raises the optimum. */
  readonly efficiencyBps: number;
}

/**
 * Batteries that are scaled copies of each other act as one, unless charges on shared energy make it matter behind which
 * meter energy is stored. Beyond `MAX_POOLS`, similar ones are merged too, and `isRelaxed` is set.
 */
export function poolBatteries(
  batteries: readonly HomeBattery[],
  hasCharges: boolean,
): { pools: Pool[]; isRelaxed: boolean } {
  const sorted = batteries
    .map((battery, member) => ({ ...battery, member, rate: battery.powerW / battery.capacityWh }))
    .filter(({ capacityWh }) => capacityWh > 0)
    .sort((a, b) => a.efficiencyBps - b.efficiencyBps || a.rate - b.rate || a.capacityWh - b.capacityWh);
  const kinds = new Map<string, typeof sorted>();
  for (const battery of sorted) {
    const { member, efficiencyBps, rate, initialWh, capacityWh } = battery;
    const key = hasCharges
      ? `${member}`
      : `${efficiencyBps} ${rate.toPrecision(3)} ${(initialWh / capacityWh).toFixed(3)}`;
    getOrInsert(kinds, key, () => []).push(battery);
  }
  const groups = Array.from({ length: Math.min(kinds.size, MAX_POOLS) }, (): typeof sorted => []);
  for (const [i, kind] of [...kinds.values()].entries()) {
    groups[Math.floor((i * groups.length) / kinds.size)]!.push(...kind);
  }
  const pools = groups.map((group) => ({
    members: group.map(({ member }) => member),
    capacityWh: group.reduce((sum, { capacityWh }) => sum + capacityWh, 0),
    initialWh: group.reduce((sum, { initialWh }) => sum + initialWh, 0),
    efficiencyBps: group.at(-1)!.efficiencyBps,
  }));
  return { pools, isRelaxed: kinds.size > MAX_POOLS };
}
