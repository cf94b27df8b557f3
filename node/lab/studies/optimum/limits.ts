/** A pool's flexibility limits in one step, relative to idle devices. Energies are kWh. */
import type { HomeEnergy } from '../../../home/agent/home-forecast.ts';
import { powerLimitWh } from '../../../home/household/battery.ts';
import { type FlexibleCalendar, flexibleLimits } from '../../../home/household/flexible.ts';
import type { OptimumMember } from './members.ts';
import type { Pool } from './pools.ts';

const emptyLimits = (pool: Pool) => ({
  /** Energy sources for the devices: PV that the export limit would curtail, exported PV, and the grid. */
  spill: 0,
  lessExport: 0,
  moreImport: 0,
  /** Uses of the battery's energy; `internal` goes to cars and heaters behind the same meter. */
  lessImport: 0,
  moreExport: 0,
  internal: 0,
  /** The battery's limit in either direction. */
  power: 0,
  /** PV that may be curtailed besides `spill`. */
  curtail: 0,
  /** Imports with idle devices. */
  imports: 0,
  /** Whether a connection may leave cars and heaters short. */
  isCapped: false,
  /** In the order of the pool's kinds. */
  stores: pool.kinds.map(() => ({ need: 0, max: 0, slack: 0 })),
});

export type PoolLimits = ReturnType<typeof emptyLimits>;

export interface LimitContext {
  readonly members: readonly OptimumMember[];
  readonly calendar: FlexibleCalendar;
  readonly stepMs: number;
  /** Italy pays nothing for grid energy that a battery exports, so plants do not import and consumers do not export. */
  readonly hasIncentive: boolean;
}

interface LimitStep {
  readonly startMs: number;
  readonly energy: readonly (HomeEnergy | undefined)[];
  readonly hasNegativePrice: boolean;
}

/** Import minus export with idle devices, after the export limit. */
export function idleNetWh({ exportLimitW }: OptimumMember, home: HomeEnergy, stepMs: number): number {
  const netWh = home.loadWh - home.pvWh;
  return exportLimitW === undefined ? netWh : Math.max(netWh, -powerLimitWh(exportLimitW, stepMs));
}

/** Returns the maximum energy that the member's cars and heaters in the pool can use, in Wh. */
function addStores(
  limits: PoolLimits,
  pool: Pool,
  own: OptimumMember,
  context: LimitContext,
  startMs: number,
) {
  let mostWh = 0;
  for (const load of own.flexible) {
    const store = limits.stores[pool.kinds.indexOf(load.kind)];
    if (store === undefined) continue;

    const { needWh, maxWh, slackWh } = flexibleLimits(
      load,
      context.calendar,
      startMs,
      startMs + context.stepMs,
    );

    store.need += needWh / 1000;
    store.max += maxWh / 1000;
    store.slack += slackWh / 1000;
    mostWh += maxWh;
  }
  return mostWh;
}

function addMember(limits: PoolLimits, pool: Pool, member: number, context: LimitContext, step: LimitStep) {
  const home = step.energy[member];
  if (home === undefined) return;

  const { stepMs, hasIncentive } = context;
  const own = context.members[member]!;
  const hasBattery = pool.capacityWh > 0 && own.battery.capacityWh > 0;
  const powerWh = hasBattery ? powerLimitWh(own.battery.powerW, stepMs) : 0;
  const flexibleWh = addStores(limits, pool, own, context, step.startMs);

  const netWh = idleNetWh(own, home, stepMs);
  const surplusWh = pool.isMetered ? Math.max(0, -netWh) : 0;
  const deficitWh = pool.isMetered ? Math.max(0, netWh) : 0;

  const excessWh = netWh - (home.loadWh - home.pvWh);
  const curtailWh = own.mayCurtail && step.hasNegativePrice ? home.pvWh - excessWh : 0;
  const spillWh = Math.min(excessWh, powerWh + flexibleWh);
  const demandWh = powerWh + flexibleWh + (curtailWh > 0 ? curtailWh : -spillWh);
  const lessExportWh = Math.min(surplusWh, demandWh);
  const lessImportWh = Math.min(deficitWh, powerWh);

  // Only a stated connection takes precedence over a deadline, as in the household model.
  const importRoomWh = Math.max(
    own.isCapped ? 0 : flexibleWh,
    powerLimitWh(own.connectionW, stepMs) - netWh - surplusWh,
  );
  const exportW = Math.min(own.connectionW, own.exportLimitW ?? own.connectionW);
  const exportRoomWh = Math.max(0, powerLimitWh(exportW, stepMs) + netWh - deficitWh);

  limits.spill += spillWh / 1000;
  limits.lessExport += lessExportWh / 1000;
  if (own.hasLoad || !hasIncentive)
    limits.moreImport += Math.min(demandWh - lessExportWh, importRoomWh) / 1000;
  limits.lessImport += lessImportWh / 1000;
  if (own.hasPv || !hasIncentive) limits.moreExport += Math.min(powerWh - lessImportWh, exportRoomWh) / 1000;
  limits.internal += Math.min(powerWh, flexibleWh) / 1000;
  limits.power += powerWh / 1000;
  limits.curtail += curtailWh / 1000;
  limits.imports += deficitWh / 1000;
  limits.isCapped ||= own.isCapped;
}

export function limitsOf(pool: Pool, context: LimitContext, step: LimitStep): PoolLimits {
  const limits = emptyLimits(pool);
  for (const member of pool.members) addMember(limits, pool, member, context, step);
  return limits;
}
