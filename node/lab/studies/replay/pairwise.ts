import type { ReplayTrade, RunOrder } from './run-file.ts';

type Order = Pick<RunOrder, 'member' | 'side' | 'energyWh' | 'limitMicroEurPerKwh'>;

/**
 * Trades of the Prosumers project's second step: the highest bid meets the lowest ask while bid >= ask, equal limits in
 * ascending order of members, partial fills; neighbourhoods play no part. Every pair has its own price,
 * floor((bid + ask) / 2) in microEUR/kWh, before any fee, bonus or penalty. At most one order per member.
 *
 * Source: `code/Balancing/balancingProcess.py` of PerAdotz/Smart-Grids_ProsumersProject, commit 0469728.
 */
export function matchPairwise(orders: readonly Order[]): ReplayTrade[] {
  const sideOf = (side: Order['side'], direction: 1 | -1) =>
    orders
      .filter((order) => order.side === side && order.energyWh > 0)
      .sort((a, b) => direction * (a.limitMicroEurPerKwh - b.limitMicroEurPerKwh) || a.member - b.member);
  const bids = sideOf('buy', -1);
  const asks = sideOf('sell', 1);

  const trades: ReplayTrade[] = [];
  let bidLeftWh = bids[0]?.energyWh ?? 0;
  let askLeftWh = asks[0]?.energyWh ?? 0;

  for (let b = 0, a = 0; b < bids.length && a < asks.length;) {
    const bid = bids[b]!;
    const ask = asks[a]!;
    if (bid.limitMicroEurPerKwh < ask.limitMicroEurPerKwh) break;

    const energyWh = Math.min(bidLeftWh, askLeftWh);
    const priceMicroEurPerKwh = Math.floor((bid.limitMicroEurPerKwh + ask.limitMicroEurPerKwh) / 2);
    trades.push({ seller: ask.member, buyer: bid.member, energyWh, priceMicroEurPerKwh });

    bidLeftWh -= energyWh;
    askLeftWh -= energyWh;
    if (bidLeftWh === 0) bidLeftWh = bids[++b]?.energyWh ?? 0;
    if (askLeftWh === 0) askLeftWh = asks[++a]?.energyWh ?? 0;
  }

  return trades;
}
