/** The least cost of a community with perfect foresight and coordinated batteries, solved in overlapping windows. */
import type { Highs } from 'highs';
import type { PriceBand } from '../../agent/pricing.ts';
import type { HomeBattery } from '../../analytics/kpi/stand-alone.ts';
import { powerLimitWh } from '../../household/battery.ts';
import { HOUR_MS } from '../../util/time.ts';
import { type Pool, poolBatteries } from './pools.ts';
import { type DispatchStep, type PoolLimits, solveWindow } from './programme.ts';

export interface OptimumOptions {
  /** By member. */
  readonly batteries: readonly HomeBattery[];
  readonly connectionsW: readonly number[];
  readonly stepMs: number;
  /** Whether any step has charges on shared energy. */
  readonly hasCharges: boolean;
}

export interface OptimumSolver {
  /** Takes the steps in order: load minus PV of each member who takes part. */
  add(netLoadsWh: ReadonlyMap<number, number>, prices: PriceBand): void;
  /** Call after the last step. */
  result(): { costNanoEur: bigint; isLowerBound: boolean };
}

/** Pools x steps of a window, as far as its length in days allows: solving time grows faster than this size. */
const WINDOW_SIZE = 3000;
const WINDOW_DAYS = { min: 6, max: 45 };
const LOOK_AHEAD_SHARE = 1 / 3;

async function loadHighs(): Promise<Highs> {
  // The package types its ES module as CommonJS.
  const { default: load } = (await import('highs')) as unknown as { default: () => Promise<Highs> };
  return load();
}

function limitsOf(options: OptimumOptions, pool: Pool, netLoadsWh: ReadonlyMap<number, number>): PoolLimits {
  const limits = { charge: 0, ownCharge: 0, discharge: 0, ownDischarge: 0 };
  for (const member of pool.members) {
    const netWh = netLoadsWh.get(member);
    if (netWh === undefined) continue;
    const powerWh = powerLimitWh(options.batteries[member]!.powerW, options.stepMs);
    const connectionWh = powerLimitWh(options.connectionsW[member]!, options.stepMs);
    const kwh = (wh: number) => Math.max(0, Math.min(powerWh, wh)) / 1000;
    limits.charge += kwh(connectionWh - netWh);
    limits.discharge += kwh(connectionWh + netWh);
    if (!options.hasCharges) continue;
    limits.ownCharge += kwh(-netWh);
    limits.ownDischarge += kwh(netWh);
  }
  return limits;
}

function idleCost({ buy, sell, charges, net, imports }: DispatchStep): number {
  return net * (net > 0 ? buy - charges : sell) + charges * imports;
}

/** Loads HiGHS only if there is a battery to dispatch. */
export async function createOptimumSolver(options: OptimumOptions): Promise<OptimumSolver> {
  const { pools, isRelaxed } = poolBatteries(options.batteries, options.hasCharges);
  const highs = pools.length === 0 ? null : await loadHighs();
  const perDay = (24 * HOUR_MS) / options.stepMs;
  const windowSteps = Math.max(
    WINDOW_DAYS.min * perDay,
    Math.min(WINDOW_DAYS.max * perDay, WINDOW_SIZE / pools.length),
  );
  const steps: DispatchStep[] = [];
  let stored = pools.map(({ initialWh }) => initialWh / 1000);
  let cost = 0;
  const advance = (keptSteps: number): void => {
    if (highs === null || keptSteps === 0) return;
    const solved = solveWindow(highs, { pools, steps, stored, keptSteps });
    cost += solved.cost;
    stored = solved.stored;
    steps.splice(0, keptSteps);
  };
  return {
    add(netLoadsWh, prices) {
      const loads = [...netLoadsWh.values()];
      const step = {
        buy: prices.buyMicroEurPerKwh / 1e6,
        sell: prices.sellMicroEurPerKwh / 1e6,
        charges: prices.chargesMicroEurPerKwh / 1e6,
        net: loads.reduce((sum, wh) => sum + wh, 0) / 1000,
        imports: loads.reduce((sum, wh) => sum + Math.max(0, wh), 0) / 1000,
        limits: pools.map((pool) => limitsOf(options, pool, netLoadsWh)),
      };
      if (highs === null) cost += idleCost(step);
      else if (steps.push(step) > windowSteps) advance(Math.round((1 - LOOK_AHEAD_SHARE) * windowSteps));
    },
    result() {
      advance(steps.length);
      return { costNanoEur: BigInt(Math.round(cost * 1e9)), isLowerBound: isRelaxed };
    },
  };
}
