/** Adds up the cost of dispatched steps, in kWh and currency units. */
import { calendarMs, type StepCalendar } from '../../../chain/market/windows.ts';
import { createIncentiveTally } from '../../../inputs/tariffs/italy.ts';
import type { IncentiveSpec } from '../../../inputs/tariffs/schema.ts';
import { createSupplierBill, type SupplierTerms } from '../../../inputs/tariffs/supplier.ts';
import { sumBigints, sumBy } from '../../../platform/util/sums.ts';
import { marketCost } from './market.ts';
import type { OptimumMember } from './members.ts';
import type { Pool } from './pools.ts';
import type { DispatchStep } from './programme.ts';

export interface CostedStep extends DispatchStep {
  readonly wholesaleMicroEurPerKwh: number;
  /** By member, with idle devices. */
  readonly netWh: readonly number[];
}

export interface OptimumTotals {
  /** Suppliers' bills and charges on shared energy, minus the incentive. */
  readonly costNanoEur: bigint;
  readonly incentiveNanoEur: bigint;
  /** Energy that crosses the community's boundary. */
  readonly gridImportWh: number;
  readonly gridExportWh: number;
}

interface TotalsOptions {
  readonly members: readonly OptimumMember[];
  readonly suppliers: readonly (SupplierTerms | null)[];
  readonly pools: readonly Pool[];
  readonly calendar: StepCalendar;
  readonly incentive: IncentiveSpec | undefined;
}

export function createTotals({ members, suppliers, pools, calendar, incentive }: TotalsOptions) {
  const tally = incentive && createIncentiveTally(incentive);
  const monthly = members.flatMap(({ supplier, hasPeakCharge }, member) => {
    const terms = suppliers[supplier];
    if (!terms || terms.standingNanoEur + terms.peakNanoEurPerKw === 0n) return [];
    const pool = hasPeakCharge ? pools.findIndex((each) => each.members.includes(member)) : -1;
    return { member, pool, bill: createSupplierBill(terms) };
  });
  const sums = { cost: 0, imports: 0, exports: 0 };

  return {
    add(step: CostedStep): void {
      const { flows, wholesaleMicroEurPerKwh } = step;
      const imports = sumBy(flows, (flow) => flow.imports);
      const exports = sumBy(flows, (flow) => flow.exports);

      sums.cost += marketCost(step);
      sums.imports += Math.max(0, imports - exports);
      sums.exports += Math.max(0, exports - imports);

      tally?.add({
        startMs: calendarMs(calendar, step.step),
        wholesaleMicroEurPerKwh,
        netImportWh: [Math.round(1000 * imports), -Math.round(1000 * exports)],
      });

      for (const { member, pool, bill } of monthly) {
        const netWh = pool < 0 ? step.netWh[member]! : Math.round(1000 * step.limits[pool]!.imports);
        // The market cost already covers the energy; billing it as shared leaves only the monthly charges.
        bill.add(step.step, wholesaleMicroEurPerKwh, netWh, Math.abs(netWh));
      }
    },
    result(): OptimumTotals {
      const incentiveNanoEur = tally?.result().totalNanoEur ?? 0n;
      const charges = sumBigints(monthly, ({ bill }) => bill.result().totalNanoEur);
      return {
        costNanoEur: BigInt(Math.round(sums.cost * 1e9)) + charges - incentiveNanoEur,
        incentiveNanoEur,
        gridImportWh: Math.round(1000 * sums.imports),
        gridExportWh: Math.round(1000 * sums.exports),
      };
    },
  };
}
