/** Running totals from which all KPIs follow, so that a run need not keep its steps. */

import { sumBigints } from '../../../platform/util/sums.ts';
import { communityCostNanoEur, createBillTotals, type MemberBill } from './bills.ts';
import { type CommunityStep, checkCommunitySteps } from './community-step.ts';
import { energyTotals } from './energy-kpis.ts';
import { createUnitPrices, type UnitPrices } from './fairness-kpis.ts';
import { loadLessPvWh, netExchangeWh } from './power-kpis.ts';
import { sharingKpis } from './sharing-kpis.ts';

function sumsOf(steps: readonly CommunityStep[]) {
  const total = (amount: (step: CommunityStep) => bigint) => sumBigints(steps, amount);
  const sharing = sharingKpis(steps);
  return {
    ...energyTotals(steps),
    ...sharing,
    tradingSteps: BigInt(sharing.tradingSteps),
    communityCostNanoEur: communityCostNanoEur(steps),
    networkFeesNanoEur: total((step) => step.networkFeesNanoEur),
    fundDeltaNanoEur: total((step) => step.fundDeltaNanoEur),
    fundOutNanoEur: total(
      ({ fundOutNanoEur: out, fundDeltaNanoEur: delta }) => out ?? (delta < 0n ? -delta : 0n),
    ),
    sellMicroEurPerKwh: total((step) => BigInt(step.gridSellMicroEurPerKwh)),
  };
}

export interface RunTotals {
  /** Adds the steps in order. Throws KPI_INPUT_INVALID. */
  add(step: CommunityStep): void;
  readonly sums: Readonly<ReturnType<typeof sumsOf>>;
  /** The community's net import by step, as metered and without batteries. */
  readonly exchangeWh: readonly number[];
  readonly netLoadWh: readonly number[];
  /** Lowest feed-in price and highest purchase price, microEUR/kWh. */
  readonly priceRange: { readonly low: number; readonly high: number };
  bills(): MemberBill[];
  unitPrices(): UnitPrices;
}

export function createRunTotals(): RunTotals {
  const sums = sumsOf([]);
  const keys = Object.keys(sums) as (keyof typeof sums)[];
  const bills = createBillTotals();
  const prices = createUnitPrices();
  const exchangeWh: number[] = [];
  const netLoadWh: number[] = [];
  const priceRange = { low: Infinity, high: -Infinity };

  return {
    sums,
    exchangeWh,
    netLoadWh,
    priceRange,
    bills: bills.result,
    unitPrices: prices.result,
    add(step) {
      checkCommunitySteps([step]);

      const added = sumsOf([step]);
      for (const key of keys) sums[key] += added[key];
      bills.add(step);
      prices.add(step);

      exchangeWh.push(...netExchangeWh([step]));
      netLoadWh.push(...loadLessPvWh([step]));
      priceRange.low = Math.min(priceRange.low, step.gridSellMicroEurPerKwh);
      priceRange.high = Math.max(priceRange.high, step.gridBuyMicroEurPerKwh);
    },
  };
}
