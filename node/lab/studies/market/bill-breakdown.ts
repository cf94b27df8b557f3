/** Breaks down the difference between a member's bill and its aggregator-only cost into exact parts, in nanoEUR. */

import { levyNanoEur, rewardsNanoEur } from '../../../chain/market/sharing/savings.ts';
import { AGGREGATOR } from '../../../chain/protocol/accounts.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { isBetweenMembers } from '../../../home/analytics/kpi/settled-step.ts';
import type { SettledStep } from './run.ts';

/** savings = marketGain - forecastLoss + bonus - penalty + nettingGain - charges + lossProtection + refund - batteryCost + offChainGain */
const emptyParts = () => ({
  /** Gain of trades between members over the aggregator's prices, net of network fees. */
  marketGainNanoEur: 0n,
  /** The aggregator's spread on energy that was agreed but not needed or not delivered; never negative. */
  forecastLossNanoEur: 0n,
  bonusNanoEur: 0n,
  /** The regulator's surcharge on purchases from the aggregator, and a policy file's penalties. */
  penaltyNanoEur: 0n,
  /** Netted energy at the pool price instead of the aggregator's. */
  nettingGainNanoEur: 0n,
  chargesNanoEur: 0n,
  /** Received minus paid. */
  lossProtectionNanoEur: 0n,
  refundNanoEur: 0n,
  /** Grid-only cost minus stand-alone cost: the effect of running the devices differently. */
  batteryCostNanoEur: 0n,
  /** A public scheme's incentive, and the effect of the member's own tariff. */
  offChainGainNanoEur: 0n,
});

export type SavingParts = ReturnType<typeof emptyParts>;

export interface SavingsTracker {
  add(settled: SettledStep): void;
  /** By member number. */
  parts(): readonly SavingParts[];
}

export function createSavingsTracker(members: number): SavingsTracker {
  const parts = Array.from({ length: members }, emptyParts);

  return {
    parts: () => parts,
    add({ trades, lines, prices, flows }) {
      const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = prices;
      for (const trade of trades) {
        const { energyWh, penaltyNanoEur: surcharge } = trade;
        if (!isBetweenMembers(trade)) {
          if (trade.buyer !== AGGREGATOR) parts[trade.buyer]!.penaltyNanoEur += surcharge;
          continue;
        }

        const value = valueNanoEur(energyWh, trade.priceMicroEurPerKwh);
        const buyer = parts[trade.buyer]!;
        const seller = parts[trade.seller]!;
        buyer.marketGainNanoEur += valueNanoEur(energyWh, buy) - value - trade.feeNanoEur - surcharge;
        seller.marketGainNanoEur += value - valueNanoEur(energyWh, sell);
        buyer.bonusNanoEur += trade.buyerBonusNanoEur;
        seller.bonusNanoEur += trade.sellerBonusNanoEur;
      }

      const grid = (netWh: number) => valueNanoEur(netWh, netWh > 0 ? buy : sell);
      for (const line of lines) {
        const { member, importWh, exportWh, boughtWh, soldWh, sharing } = line;
        const netWh = importWh - exportWh;
        const part = parts[member]!;
        part.forecastLossNanoEur +=
          grid(boughtWh) + grid(-soldWh) + grid(netWh - boughtWh + soldWh) - grid(netWh);

        const { standAlone, offChain } = flows[member]!;
        part.batteryCostNanoEur += grid(netWh) - grid(standAlone?.netWh ?? netWh);
        if (offChain)
          part.offChainGainNanoEur +=
            offChain.standAloneNanoEur - offChain.costNanoEur + offChain.incentiveNanoEur;
        if (sharing === undefined) continue;

        const nettedWh = sharing.nettedBoughtWh - sharing.nettedSoldWh;
        part.nettingGainNanoEur += grid(nettedWh) - valueNanoEur(nettedWh, sharing.poolMicroEurPerKwh);
        part.chargesNanoEur += sharing.chargesNanoEur;
        part.bonusNanoEur += rewardsNanoEur(line) + (line.policyRewardNanoEur ?? 0n);
        part.penaltyNanoEur += levyNanoEur(line) + (line.policyPenaltyNanoEur ?? 0n);
        part.lossProtectionNanoEur += sharing.reliefNanoEur - sharing.reliefPaidNanoEur;
        part.refundNanoEur += sharing.refundNanoEur;
      }
    },
  };
}
