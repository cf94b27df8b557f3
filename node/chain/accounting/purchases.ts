/** Members' purchases and their cost, as counted for the realised price (docs/protocol.md, 11.2 and 16). */
import { addPurchases, type Purchases } from '../market/prediction/realised.ts';
import { tradeCostNanoEur } from '../market/sharing/savings.ts';
import { AGGREGATOR } from '../protocol/accounts.ts';
import type { Receipts, Sharing, Trade } from '../protocol/receipts.ts';
import { valueNanoEur } from '../protocol/units.ts';

/** The buyer's side of a trade; nothing if the aggregator buys. */
export function tradePurchase(trade: Trade): Purchases {
  if (trade.buyer === AGGREGATOR) return { energyWh: 0, paidNanoEur: 0n };
  return { energyWh: trade.energyWh, paidNanoEur: tradeCostNanoEur(trade, trade.buyer) };
}

/** Energy from the pool, with the charges on all energy from members. */
export function poolPurchase({ nettedBoughtWh, poolMicroEurPerKwh, chargesNanoEur }: Sharing): Purchases {
  return {
    energyWh: nettedBoughtWh,
    paidNanoEur: valueNanoEur(nettedBoughtWh, poolMicroEurPerKwh) + chargesNanoEur,
  };
}

/** One member's purchases of a step, from the receipts of the blocks that cleared and settled it. */
export function sumPurchases(blocks: readonly Receipts[], step: number, member: number): Purchases {
  const sum: Purchases = { energyWh: 0, paidNanoEur: 0n };
  for (const { trades, settlements } of blocks) {
    for (const trade of trades)
      if (trade.step === step && trade.buyer === member) addPurchases(sum, tradePurchase(trade));

    const sharing = settlements.find((line) => line.step === step && line.member === member)?.sharing;
    if (sharing) addPurchases(sum, poolPurchase(sharing));
  }

  return sum;
}
