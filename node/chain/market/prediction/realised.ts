/** Energy that members bought in a step and its cost, over all tiers: with fees and surcharges, net of bonuses. */
import { clamp, floorDiv } from '../../protocol/units.ts';
import { MAX_PRICE_MICRO_EUR_PER_KWH } from './factors.ts';

export interface Purchases {
  energyWh: number;
  paidNanoEur: bigint;
}

/** Wh-weighted mean, rounded down and clamped to the range of predicted prices; null without a purchase. */
export function realisedPrice({ energyWh, paidNanoEur }: Purchases): number | null {
  if (energyWh === 0) return null;
  const price = Number(floorDiv(paidNanoEur, BigInt(energyWh)));
  return clamp(price, -MAX_PRICE_MICRO_EUR_PER_KWH, MAX_PRICE_MICRO_EUR_PER_KWH);
}

export function addPurchases(sum: Purchases, part: Purchases): void {
  sum.energyWh += part.energyWh;
  sum.paidNanoEur += part.paidNanoEur;
}
