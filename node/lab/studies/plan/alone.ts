/** One home without a community: its uncontrolled flows, and its costs without and with control. */

import { calendarMs } from '../../../chain/market/windows.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { flexibleLimits } from '../../../home/household/flexible.ts';
import { type HomeState, stepHome } from '../../../home/household/step.ts';
import { createSupplierBill } from '../../../inputs/tariffs/supplier.ts';
import { hasDevices } from '../optimum/members.ts';
import { NO_BATTERY, offsetsOf, optimise, type PlannedHome } from './optimise.ts';
import type { PlanPeriod } from './prices.ts';

export interface UncontrolledHome {
  /** Import minus export, by step. */
  readonly netWh: Int32Array;
  /** Includes cars and water heaters; measured after curtailment. */
  readonly loadWh: number;
  readonly pvWh: number;
  readonly curtailedWh: number;
  /** What the connection did not let cars and water heaters charge in time. */
  readonly shortfallWh: number;
  readonly netImportWh: number;
  /** The supplier's bill, and the standing and peak charges in it. */
  readonly costNanoEur: bigint;
  readonly monthlyNanoEur: bigint;
}

export function uncontrolled(
  { calendar, steps, wholesale }: PlanPeriod,
  { model, energy, supplier }: PlannedHome,
): UncontrolledHome {
  const { battery = NO_BATTERY, flexible = [], exportLimitW, connectionLimitW } = model;
  const durationMs = calendar.params.stepNominalMs;
  const equipment = { battery, exportLimitW, connectionLimitW, durationMs };
  const fromMs = calendarMs(calendar, 0);
  const untilMs = calendarMs(calendar, steps);
  const period = { offsetMs: offsetsOf(supplier), fromMs, untilMs };

  const bill = createSupplierBill({ ...supplier.terms, pricesAt: (step) => supplier.prices[step]! });
  const netWh = new Int32Array(steps);
  const sums = { loadWh: 0, pvWh: 0, curtailedWh: 0, shortfallWh: 0, netImportWh: 0 };
  let state: HomeState = { storedWh: battery.initialWh, flexible: [] };

  for (let step = 0; step < steps; step++) {
    const startMs = fromMs + step * durationMs;
    const limits = flexible.map((load) => flexibleLimits(load, period, startMs, startMs + durationMs));
    const flow = stepHome(equipment, state, {
      loadWh: energy.loadWh[step]!,
      pvWh: energy.pvWh[step]!,
      limits,
    });
    state = flow;

    netWh[step] = flow.importWh - flow.exportWh;
    sums.loadWh += flow.loadWh;
    sums.pvWh += flow.pvWh;
    sums.curtailedWh += flow.curtailedWh;
    sums.shortfallWh += flow.shortfallWh;
    sums.netImportWh += netWh[step]!;
    bill.add(step, wholesale[step]!, netWh[step]!);
  }

  const { totalNanoEur, standingNanoEur, peakNanoEur } = bill.result();
  return { netWh, ...sums, costNanoEur: totalNanoEur, monthlyNanoEur: standingNanoEur + peakNanoEur };
}

export interface ControlledHome {
  readonly bestNanoEur: bigint;
  readonly controlledNanoEur: bigint;
  readonly netImportWh: number;
}

/** At constant prices, self-consumption is the best that a battery alone can do, unless its losses cost too much. */
function gainsAtConstantPrices({ model, home, supplier }: PlannedHome): boolean {
  if (home.pvWp === 0) return false;
  if (model.flexible !== undefined || model.exportLimitW !== undefined) return true;
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = supplier.prices[0]!;
  return sell * BPS_ONE > buy * model.battery!.efficiencyBps;
}

/** Solves a programme only if control can lower the cost. `curtails` as in the optimum. */
export async function controlled(
  period: PlanPeriod,
  home: PlannedHome,
  { costNanoEur, netImportWh }: UncontrolledHome,
  { curtails, signal }: { curtails: boolean; signal: AbortSignal },
): Promise<ControlledHome> {
  const { model, supplier } = home;
  const isConstant = supplier.isConstant && supplier.terms.peakNanoEurPerKw === 0n;
  const canGain = hasDevices(model)
    ? !isConstant || gainsAtConstantPrices(home)
    : curtails && supplier.prices.some(({ sellMicroEurPerKwh }) => sellMicroEurPerKwh < 0);

  const best = canGain ? await optimise(period, supplier, [home], { curtails, signal }) : null;
  if (best === null || best.costNanoEur >= costNanoEur) {
    return { bestNanoEur: costNanoEur, controlledNanoEur: costNanoEur, netImportWh };
  }
  return {
    bestNanoEur: isConstant ? costNanoEur : best.costNanoEur,
    controlledNanoEur: best.costNanoEur,
    netImportWh: best.gridImportWh - best.gridExportWh,
  };
}
