/** Each member's equipment and supplier prices in a study. */

import type { AggregatorPrices } from '../../../chain/market/tariff.ts';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import type { Genesis, Member } from '../../../chain/protocol/types.ts';
import type { SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { supplierTermsOf } from '../../../inputs/tariffs/supplier.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import type { Equipment, SupplierPrices } from './first-page-types.ts';
import type { MemberSavings } from './types.ts';

/** Sizes are as the community file gives them; the chain holds derived ones. */
export function equipmentOf(
  {
    genesis,
    community,
    models,
  }: {
    genesis: { readonly members: readonly (Pick<Member, 'pvWp' | 'batteryWh'> & { heating?: unknown })[] };
    community: Pick<LoadedCommunity, 'plan'> | null;
    models: readonly HomeModel[];
  },
  member: number,
): Equipment {
  const { pvWp, batteryWh, heating } = genesis.members[member]!;
  const entry = community?.plan.file.members[member];
  const { flexible = [], exportLimitW } = models[member] ?? {};
  const hasHeatPump = entry
    ? entry.home?.heating === 'heat_pump'
    : heating === HEATING_TYPES.indexOf('heat_pump');
  return {
    pvKwp: pvWp / 1000,
    batteryKwh: entry?.battery?.kwh ?? batteryWh / 1000,
    cars: flexible.filter(({ kind }) => kind === 'car').length,
    waterHeaters: flexible.filter(({ kind }) => kind === 'water-heater').length,
    ...(hasHeatPump && { hasHeatPump }),
    ...(entry && pvWp > 0 && entry.pv?.kwp === undefined && { hasUnsizedPv: true }),
    ...(exportLimitW !== undefined && { exportLimitKw: exportLimitW / 1000 }),
  };
}

function createPriceRange() {
  const buyPerKwh: [number, number] = [Infinity, -Infinity];
  const feedInPerKwh: [number, number] = [Infinity, -Infinity];

  const widen = (range: [number, number], microEurPerKwh: number): void => {
    range[0] = Math.min(range[0], microEurPerKwh / 1e6);
    range[1] = Math.max(range[1], microEurPerKwh / 1e6);
  };

  return {
    ranges: { buyPerKwh, feedInPerKwh },
    add(prices: AggregatorPrices): void {
      widen(buyPerKwh, prices.buyMicroEurPerKwh);
      widen(feedInPerKwh, prices.sellMicroEurPerKwh);
    },
  };
}

/** The lowest and highest prices of each member's supplier over the settled steps. */
export function createSupplierPrices(genesis: Genesis, models: readonly HomeModel[]) {
  const common = createPriceRange();
  const own = models.map(
    ({ supplier }) => supplier && { terms: supplierTermsOf(supplier, genesis), range: createPriceRange() },
  );

  return {
    add({ step, prices, clearing }: SettledStep): void {
      common.add(prices);
      for (const each of own) each?.range.add(each.terms.pricesAt(step, clearing.wholesaleMicroEurPerKwh));
    },
    of(member: number): SupplierPrices {
      if (own[member] === undefined) return common.ranges;
      const { terms, range } = own[member];
      return { ...range.ranges, hasFixedCharges: terms.standingNanoEur + terms.peakNanoEurPerKw > 0n };
    },
  };
}

/** Decimal. Stores count, or selling a battery's charge would look like a gain. */
export function sumCostNanoEur(members: readonly MemberSavings[]): string {
  const costOf = (row: MemberSavings): bigint =>
    BigInt(row.costNanoEur) - BigInt(row.incentiveNanoEur ?? 0) - BigInt(row.storedDifferenceNanoEur);
  return String(sumBigints(members, costOf));
}
