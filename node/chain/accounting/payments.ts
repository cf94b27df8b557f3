/** What members pay and receive besides the price of energy, by the figure that it belongs to. */

import { levyNanoEur } from '../market/sharing/savings.ts';
import { TRADE_KINDS, type Trade } from '../protocol/receipts.ts';
import type { RegulatedLine } from './member-step.ts';

/** The table of figures defines each amount. */
export const noPayments = () => ({
  leviesNanoEur: 0n,
  penaltiesNanoEur: 0n,
  rewardsNanoEur: 0n,
  bonusesNanoEur: 0n,
  refundsNanoEur: 0n,
  feesOnTradesNanoEur: 0n,
  sharingChargesNanoEur: 0n,
});

export type Payments = ReturnType<typeof noPayments>;

export function addTradePayments(sum: Payments, trade: Trade): void {
  sum.feesOnTradesNanoEur += trade.feeNanoEur;
  sum.bonusesNanoEur += trade.buyerBonusNanoEur + trade.sellerBonusNanoEur;

  // Between members this field holds the fund's margin under trade reduction.
  if (TRADE_KINDS[trade.kind] === 'GRID_BUY') sum.penaltiesNanoEur += trade.penaltyNanoEur;
}

export function addLinePayments(sum: Payments, line: RegulatedLine): void {
  const { sharing, incentives, policyRewardNanoEur = 0n, policyPenaltyNanoEur = 0n } = line;
  if (sharing === undefined) return;

  sum.leviesNanoEur += levyNanoEur(line);
  sum.penaltiesNanoEur += policyPenaltyNanoEur;
  sum.rewardsNanoEur += sharing.incentiveNanoEur + (incentives?.rewardNanoEur ?? 0n) + policyRewardNanoEur;
  sum.bonusesNanoEur += sharing.bonusNanoEur;
  sum.refundsNanoEur += sharing.refundNanoEur;
  sum.sharingChargesNanoEur += sharing.chargesNanoEur;
}
