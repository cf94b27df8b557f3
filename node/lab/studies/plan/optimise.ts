/** Runs the optimum over a plan's period, for one home or for the community. */

import { computePoolPrices } from '../../../chain/market/sharing/terms.ts';
import { offsetMsOf } from '../../../chain/protocol/locale.ts';
import { DEFAULT_EFFICIENCY_BPS } from '../../../home/household/battery.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import type { Home } from '../../../inputs/community/community.ts';
import type { IncentiveSpec } from '../../../inputs/tariffs/schema.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import { createOptimumSolver, type Optimum } from '../optimum/optimum.ts';
import { computeMarkups, type InvoiceTerms } from './billing.ts';
import type { MemberEnergy } from './energy.ts';
import type { PlanPeriod, PricedSupplier } from './prices.ts';

export interface PlannedHome {
  readonly home: Home;
  readonly model: HomeModel;
  readonly energy: MemberEnergy;
  readonly supplier: PricedSupplier;
}

export const NO_BATTERY = {
  capacityWh: 0,
  initialWh: 0,
  powerW: 0,
  efficiencyBps: DEFAULT_EFFICIENCY_BPS,
  wearMicroEurPerKwh: 0,
};

/** Local time minus UTC at an instant. */
export function offsetsOf({ terms }: PricedSupplier): (utcMs: number) => number {
  const { calendar } = terms.tariffAt(0).local!;
  return (utcMs) => offsetMsOf(calendar, utcMs);
}

/** Fewer than the solver takes at once. */
const STEPS_PER_TURN = 72;

/** `common` is the community's tariff. A single home shares nothing, so it pays no charges. */
export async function optimise(
  { calendar, steps, wholesale }: PlanPeriod,
  common: PricedSupplier,
  homes: readonly PlannedHome[],
  options: {
    readonly curtails: boolean;
    readonly incentive?: IncentiveSpec | undefined;
    readonly terms?: InvoiceTerms | null;
    readonly signal: AbortSignal;
  },
): Promise<Optimum> {
  const { terms = null, signal, ...settings } = options;
  // What buyers pay beyond what sellers get leaves the members, like a charge. The solver takes no negative one.
  const charges = common.prices.map((prices, step) => {
    const { poolMicroEurPerKwh, chargesMicroEurPerKwh } = computePoolPrices(
      common.terms.tariffAt(step),
      prices,
    );
    const { buy, sell } = computeMarkups(terms, poolMicroEurPerKwh / 1e6);
    return homes.length === 1 ? 0 : Math.max(0, chargesMicroEurPerKwh + Math.round((buy - sell) * 1e6));
  });

  const solver = await createOptimumSolver({
    ...settings,
    homes: homes.map(({ home }) => home),
    batteries: homes.map(({ model }) => model.battery ?? NO_BATTERY),
    models: homes.map(({ model }) => model),
    calendar,
    steps,
    offsetMs: offsetsOf(common),
    hasCharges: charges.some((charge) => charge > 0),
  });

  for (let step = 0; step < steps; step++) {
    const { buyMicroEurPerKwh, sellMicroEurPerKwh } = common.prices[step]!;
    if (step % STEPS_PER_TURN === 0) await yieldToSignal(signal);
    solver.add({
      step,
      wholesaleMicroEurPerKwh: wholesale[step]!,
      prices: { buyMicroEurPerKwh, sellMicroEurPerKwh, chargesMicroEurPerKwh: charges[step]! },
      energy: homes.map(({ energy }) => ({ loadWh: energy.loadWh[step]!, pvWh: energy.pvWh[step]! })),
    });
  }

  return solver.result();
}
