/** Bonuses due from members' factors, scaled to the community fund's balance. */

import { assert } from '../../../platform/util/errors.ts';
import { BPS_ONE, ceilDiv, floorDiv, valueNanoEur } from '../../protocol/units.ts';

/** A trade between two members with the factors that both had when it cleared. */
export interface RewardedTrade {
  energyWh: number;
  sellerPriceMicroEurPerKwh: number;
  /** With the network fee. */
  buyerPriceMicroEurPerKwh: number;
  sellerBonusBps: number;
  buyerBonusBps: number;
}

/**
 * Bonuses due from both parties' factors, in nanoEUR, each rounded down: cost - cost / bonus for the buyer, and revenue
 * x bonus - revenue for the seller. A price of 0 or below earns no bonus. Factors are at least 1.00.
 */
export function computeBonus(trade: RewardedTrade): { sellerNanoEur: bigint; buyerNanoEur: bigint } {
  assert(trade.sellerBonusBps >= BPS_ONE && trade.buyerBonusBps >= BPS_ONE, 'a bonus factor below 1');

  const one = BigInt(BPS_ONE);
  const revenue = valueNanoEur(trade.energyWh, trade.sellerPriceMicroEurPerKwh);
  const cost = valueNanoEur(trade.energyWh, trade.buyerPriceMicroEurPerKwh);
  return {
    sellerNanoEur: revenue > 0n ? floorDiv(revenue * (BigInt(trade.sellerBonusBps) - one), one) : 0n,
    buyerNanoEur: cost > 0n ? cost - ceilDiv(cost * one, BigInt(trade.buyerBonusBps)) : 0n,
  };
}

/** An amount for a member, 0 or more; a member may have several. */
export interface Bonus {
  readonly member: number;
  readonly amountNanoEur: bigint;
}

/**
 * Scales each bonus by min(1, fund / due), rounded down, so that the sum never exceeds the fund and falls short of
 * min(fund, due) by less than 1 nanoEUR per bonus. Preserves order and length.
 */
export function scaleBonuses(due: readonly Bonus[], fundNanoEur: bigint): Bonus[] {
  assert(fundNanoEur >= 0n, 'the community fund is below zero');

  let dueNanoEur = 0n;
  for (const { amountNanoEur } of due) {
    assert(amountNanoEur >= 0n, `a bonus of ${amountNanoEur} nanoEUR`);
    dueNanoEur += amountNanoEur;
  }

  if (dueNanoEur <= fundNanoEur) return [...due];
  return due.map(({ member, amountNanoEur }) => ({
    member,
    amountNanoEur: (amountNanoEur * fundNanoEur) / dueNanoEur,
  }));
}
