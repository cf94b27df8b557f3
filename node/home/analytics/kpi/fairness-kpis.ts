/** KPIs of fairness: how savings and prices are spread over the members. */

import { sumBigints } from '../../../platform/util/sums.ts';
import { absolute, type CommunityStep, ratioOf } from './community-step.ts';

/**
 * Gini coefficient, sum over pairs of |x_i - x_j| / (2 n sum of |x|): 0 when all are equal, (n - 1) / n when one has
 * everything.
 *
 * For amounts >= 0 this is the usual sum / (2 n^2 mean). Where some are negative the usual divisor can vanish, so the
 * magnitudes take its place, as in Raffinetti, Siletti, Vernizzi (2015), Statistical Methods & Applications 24,
 * 507-521, without their factor n / (n - 1): the result stays within 0..1. Null where all are 0 or there are none.
 */
export function gini(amounts: readonly bigint[]): number | null {
  const sorted = [...amounts].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const n = BigInt(sorted.length);
  const weighted = sorted.reduce((sum, amount, i) => sum + (2n * BigInt(i) + 1n - n) * amount, 0n);

  return ratioOf(weighted, n * sumBigints(sorted, absolute));
}

/**
 * Equality of savings: 1 - Gini, after Zhou, Wu, Long (2018), Applied Energy 222, 993-1022. Equal savings, or equal
 * losses, give 1; null if all savings are 0. `gini` states how negative savings are treated.
 */
export function equality(savingsNanoEur: readonly bigint[]): number | null {
  const coefficient = gini(savingsNanoEur);
  return coefficient === null ? null : 1 - coefficient;
}

/**
 * Jain's index (sum x)^2 / (n sum x^2), 1/n..1 for amounts >= 0; equal amounts give 1, null where all are 0. Jain,
 * Chiu, Hawe (1984), DEC-TR-301; "quality of service" of Moret and Pinson (2019), IEEE Trans. Power Systems 34(5),
 * 3994-4004. With amounts of both signs it can fall to 0.
 */
export function jainIndex(amounts: readonly bigint[]): number | null {
  const sum = sumBigints(amounts, (amount) => amount);
  const squares = sumBigints(amounts, (amount) => amount * amount);
  return ratioOf(sum * sum, BigInt(amounts.length) * squares);
}

/**
 * Quality-of-experience fairness 1 - sigma / sigma_max = 1 - 2 sigma / (high - low) of prices that lie in low..high:
 * 1 when all are equal, 0 when half are at each bound; below 0 where prices leave the bounds. Hossfeld, Skorin-Kapov,
 * Heegaard, Varela (2017), IEEE Communications Letters 21(1), 184-187; used for communities by Moret and Pinson
 * (2019). Null without prices, and where the bounds coincide.
 */
export function qualityOfExperience(prices: readonly number[], low: number, high: number): number | null {
  if (prices.length === 0 || high <= low) return null;
  // Computed relative to the first price, so that equal prices give exactly 1.
  const first = prices[0]!;
  const mean = prices.reduce((sum, price) => sum + (price - first), 0) / prices.length;
  const variance = prices.reduce((sum, price) => sum + (price - first - mean) ** 2, 0) / prices.length;
  return 1 - (2 * Math.sqrt(variance)) / (high - low);
}

/**
 * Min-max fairness: the lowest price over the highest (Moret and Pinson 2019), 1 when all are equal. Null without
 * prices, or if the lowest is negative or the highest is 0: a ratio across zero is meaningless.
 */
export function minMaxRatio(prices: readonly number[]): number | null {
  if (prices.length === 0) return null;
  const least = prices.reduce((a, b) => Math.min(a, b));
  const greatest = prices.reduce((a, b) => Math.max(a, b));
  return least < 0 || greatest === 0 ? null : least / greatest;
}

export interface UnitPrices {
  purchaseMicroEurPerKwh: number[];
  saleMicroEurPerKwh: number[];
}

/**
 * Average price per member and direction, microEUR/kWh, ascending by member: cost over net energy bought in its
 * net-buying steps, and revenue over net energy sold in its net-selling steps. Steps without a net trade are ignored; a
 * member that never traded in a direction is omitted from it.
 */
export function createUnitPrices() {
  const purchases = new Map<number, { nanoEur: bigint; wh: bigint }>();
  const sales = new Map<number, { nanoEur: bigint; wh: bigint }>();

  const add = ({ members }: CommunityStep): void => {
    for (const line of members) {
      const boughtWh = line.boughtContractWh + line.boughtAuctionWh + line.nettedBoughtWh + line.boughtGridWh;
      const netWh = boughtWh - line.soldContractWh - line.soldAuctionWh - line.nettedSoldWh - line.soldGridWh;
      if (netWh === 0) continue;

      const side = netWh > 0 ? purchases : sales;
      const sum = side.get(line.member) ?? { nanoEur: 0n, wh: 0n };
      side.set(line.member, { nanoEur: sum.nanoEur + line.costNanoEur, wh: sum.wh + BigInt(netWh) });
    }
  };

  const averages = (side: typeof purchases) =>
    [...side].sort(([a], [b]) => a - b).map(([, { nanoEur, wh }]) => Number(nanoEur) / Number(wh));
  const result = (): UnitPrices => ({
    purchaseMicroEurPerKwh: averages(purchases),
    saleMicroEurPerKwh: averages(sales),
  });
  return { add, result };
}
