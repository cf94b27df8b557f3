import { type BaselineStep, tradeFeeMicroEurPerKwh } from './baseline.ts';

/**
 * Welfare of trades: the exact sum of energy x (buyer's true value - seller's true cost - network fee). Prices only
 * distribute it. With the default values it equals the community's saving against the grid.
 */
export function welfareNanoEur(
  step: BaselineStep,
  trades: readonly { seller: number; buyer: number; energyWh: number }[],
): bigint {
  const byMember = new Map(step.members.map((member) => [member.member, member]));
  let welfare = 0n;

  for (const trade of trades) {
    const seller = byMember.get(trade.seller)!;
    const buyer = byMember.get(trade.buyer)!;
    const value = buyer.valueMicroEurPerKwh ?? step.gridBuyMicroEurPerKwh;
    const cost = seller.valueMicroEurPerKwh ?? step.gridSellMicroEurPerKwh;
    const fee = tradeFeeMicroEurPerKwh(step.tariff, seller.zone, buyer.zone);
    welfare += BigInt(trade.energyWh) * BigInt(value - cost - fee);
  }

  return welfare;
}
