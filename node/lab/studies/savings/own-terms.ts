/**
 * Reprices settled steps under terms that the chain does not hold: members' own tariffs, seasons and monthly charges.
 * Shared energy is allocated by the key regardless of trades, and each member's supplier bills the rest.
 */
import { netCostNanoEur } from '../../../chain/accounting/member-step.ts';
import { computePoolPrices } from '../../../chain/market/sharing/terms.ts';
import { isInverted } from '../../../chain/market/tariff.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import type { OffChain } from '../../../home/analytics/kpi/community-step.ts';
import { policyOfStep, type SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { supplierOf } from '../../../inputs/community/file/suppliers.ts';
import { createSupplierBill, type SupplierTerms, supplierTermsOf } from '../../../inputs/tariffs/supplier.ts';
import { shareProRata } from './pro-rata.ts';

type OwnCosts = Partial<Omit<OffChain, 'incentiveNanoEur'>>;

/** A member's cost above the chain's prices for one series of flows. `sharedWh` is a magnitude. */
function createDifference(terms: SupplierTerms) {
  const bill = createSupplierBill(terms);
  let billedNanoEur = 0n;
  return ({ step, clearing, prices }: SettledStep, netWh: number, sharedWh = 0): bigint => {
    const before = billedNanoEur;
    bill.add(step, clearing.wholesaleMicroEurPerKwh, netWh, sharedWh);
    billedNanoEur = bill.result().totalNanoEur;
    return billedNanoEur - before - netCostNanoEur(netWh - Math.sign(netWh) * sharedWh, prices);
  };
}

/** Null if all members use the chain's tariff. Otherwise takes the settled steps in order; results are by member. */
export function createOwnTerms(
  genesis: Genesis,
  { plan, models }: Pick<LoadedCommunity, 'plan' | 'models'>,
): ((settled: SettledStep) => (OwnCosts | undefined)[]) | null {
  if (models.every(({ supplier }) => supplier === undefined)) return null;

  const community = supplierTermsOf(supplierOf(plan.file), genesis);
  const members = models.map(({ supplier }) => {
    if (supplier === undefined) return undefined;
    const terms = supplierTermsOf(supplier, genesis);
    const column = () => createDifference(terms);
    return { cost: column(), gridOnly: column(), alone: column(), uncontrolled: column(), netted: column() };
  });

  return (settled) => {
    const { step, lines, flows, clearing } = settled;
    const chain = computePoolPrices(policyOfStep(genesis, settled).tariff, settled.prices);
    const season = computePoolPrices(
      community.tariffAt(step),
      community.pricesAt(step, clearing.wholesaleMicroEurPerKwh),
    );
    const pool = season.poolMicroEurPerKwh - chain.poolMicroEurPerKwh;
    const charges = season.chargesMicroEurPerKwh - chain.chargesMicroEurPerKwh;

    const seasonal = (netWh: number, sharedWh: number) =>
      valueNanoEur(sharedWh, netWh > 0 ? pool + charges : -pool);

    const uncontrolledWh = lines.map(
      ({ member, importWh, exportWh }) => flows[member]?.standAlone?.uncontrolledWh ?? importWh - exportWh,
    );
    const nettedWh = isInverted(settled.prices) ? lines.map(() => 0) : shareProRata(uncontrolledWh);

    const costs: (OwnCosts | undefined)[] = [];
    for (const [i, { member, importWh, exportWh, sharing }] of lines.entries()) {
      const own = members[member];
      if (own === undefined) continue;
      const netWh = importWh - exportWh;
      const sharedWh = sharing?.sharedWh ?? 0;
      const simpleWh = uncontrolledWh[i]!;
      costs[member] = {
        costNanoEur: own.cost(settled, netWh, sharedWh) + seasonal(netWh, sharedWh),
        gridOnlyNanoEur: own.gridOnly(settled, netWh),
        standAloneNanoEur: own.alone(settled, flows[member]?.standAlone?.netWh ?? netWh),
        uncontrolledNanoEur: own.uncontrolled(settled, simpleWh),
        nettedNanoEur: own.netted(settled, simpleWh, nettedWh[i]) + seasonal(simpleWh, nettedWh[i]!),
      };
    }

    // An expelled home has no line, but still pays its supplier.
    for (const [member, own] of members.entries()) {
      const alone = flows[member]?.standAlone;
      if (own && alone) costs[member] ??= { standAloneNanoEur: own.alone(settled, alone.netWh) };
    }
    return costs;
  };
}
