/**
 * Settles the members' uncontrolled flows as billing from files does. Without trades the amounts are linear in the
 * allocated energy, so the key runs in every step, and steps with equal prices are settled together.
 */
import { createPeriodSettlement, owedNanoEur } from '../../../chain/accounting/period.ts';
import { allocate } from '../../../chain/market/sharing/keys.ts';
import { sharingTerms } from '../../../chain/market/sharing/terms.ts';
import { isInverted } from '../../../chain/market/tariff.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { createIncentiveTally, type Incentive } from '../../../inputs/tariffs/italy.ts';
import type { IncentiveSpec } from '../../../inputs/tariffs/schema.ts';
import type { PlanPeriod, PricedSupplier } from './prices.ts';

export interface NettedMember {
  /** Import minus export, by step. */
  readonly netWh: ArrayLike<number>;
  readonly supplier: PricedSupplier;
}

export interface Netted {
  /** By member: energy and charges on shared energy, without monthly charges. */
  readonly costsNanoEur: bigint[];
  /** By member, what it receives and supplies, and the value of that at the pool price. */
  readonly shares: readonly (Record<'receivedWh' | 'suppliedWh', number> &
    Record<'receivedNanoEur' | 'suppliedNanoEur', bigint>)[];
  readonly sharedWh: number;
  readonly gridImportWh: number;
}

/** Steps with equal prices, in groups. */
function stepsByPrices(steps: number, suppliers: readonly PricedSupplier[]): number[][] {
  let groups = [Array.from({ length: steps }, (_, step) => step)];
  for (const { prices, isConstant } of suppliers) {
    if (isConstant) continue;
    groups = groups.flatMap((group) => [...Map.groupBy(group, (step) => prices[step]).values()]);
  }
  return groups;
}

function readingsOver(steps: readonly number[], common: PricedSupplier, members: readonly NettedMember[]) {
  const terms = sharingTerms({ grantNanoEur: 0n }, common.terms.tariffAt(steps[0]!));
  const readings = members.map(({ supplier }, member) => ({
    member,
    importWh: 0,
    exportWh: 0,
    simultaneousWh: 0,
    allocation: { receivedWh: 0, suppliedWh: 0 },
    supplierPrices: supplier.prices[steps[0]!],
  }));

  const pool = members.map((_, member) => ({ member, shortWh: 0, longWh: 0, netImportWh: 0 }));
  const isNetted = !isInverted(common.prices[steps[0]!]!);

  for (const step of steps) {
    let importWh = 0;
    let exportWh = 0;
    for (const own of pool) {
      const netWh = members[own.member]!.netWh[step]!;
      own.shortWh = own.netImportWh = Math.max(0, netWh);
      own.longWh = Math.max(0, -netWh);
      readings[own.member]!.importWh += own.shortWh;
      readings[own.member]!.exportWh += own.longWh;
      importWh += own.shortWh;
      exportWh += own.longWh;
    }

    if (!isNetted || importWh === 0 || exportWh === 0) continue;
    const { boughtWh, soldWh } = allocate(terms, pool);
    for (const { member, allocation } of readings) {
      allocation.receivedWh += boughtWh[member]!;
      allocation.suppliedWh += soldWh[member]!;
    }
  }

  return readings;
}

/** `common` is the community's tariff, which sets the pool price and the charges. */
export function settleNetted(
  steps: number,
  common: PricedSupplier,
  members: readonly NettedMember[],
): Netted {
  const settlement = createPeriodSettlement();
  const suppliers = new Set([common, ...members.map(({ supplier }) => supplier)]);

  for (const group of stepsByPrices(steps, [...suppliers])) {
    const tariff = common.terms.tariffAt(group[0]!);
    const prices = common.prices[group[0]!]!;
    settlement.add({ day: 0, tariff, prices, readings: readingsOver(group, common, members) });
  }

  const totals = settlement.members();
  return {
    costsNanoEur: totals.map((own) => owedNanoEur(own, 'community')),
    shares: totals,
    sharedWh: totals.reduce((sum, { receivedWh }) => sum + receivedWh, 0),
    gridImportWh: totals.reduce((sum, { importWh, receivedWh }) => sum + importWh - receivedWh, 0),
  };
}

export function incentiveOn(
  { calendar, wholesale }: PlanPeriod,
  spec: IncentiveSpec,
  members: readonly NettedMember[],
): Incentive {
  const tally = createIncentiveTally(spec);
  for (const [step, wholesaleMicroEurPerKwh] of wholesale.entries()) {
    const netImportWh = members.map(({ netWh }) => netWh[step]!);
    tally.add({ startMs: calendarMs(calendar, step), wholesaleMicroEurPerKwh, netImportWh });
  }
  return tally.result();
}
