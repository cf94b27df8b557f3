/**
 * A clearing rule: the best bid meets the best ask for as long as the bid covers the ask and the network fee; every
 * buyer pays its own limit, and the seller gets all of it but the fee.
 *
 * Try it:   wattmesh simulate compare --rule docs/examples/rule-pay-as-bid.mjs --seeds 5 --out ./compared
 *
 * `book`: an order book as columns; row i of every array is one order. `count` rows; `side[i]` 0 bid, 1 ask;
 *   `energyWh[i]`; `limitMicroEurPerKwh[i]`; `zone[i]` neighbourhood; `rank[i]` breaks ties, distinct.
 * `terms`: `gridBuyMicroEurPerKwh` and `gridSellMicroEurPerKwh`, what the grid asks and pays;
 *   `tariff.feeMicroEurPerKwh[zone]`, the network fee of one leg (a trade across zones pays both); `owner[i]`, the member.
 * Returns `{ fills }`, whole numbers only: `sellerIndex`, `buyerIndex` (rows), `energyWh` (at least 1),
 *   `sellerPriceMicroEurPerKwh` (at least the ask's limit), `buyerPriceMicroEurPerKwh` (at most the bid's limit, at least
 *   the seller's price and the fee; what is left over goes to the community fund), `networkFeeMicroEurPerKwh`.
 * No order may be filled beyond its energy, the inputs must not be mutated, and the same book must give the same fills:
 * a violation stops the comparison with an error.
 */
const BID = 0;

/** Rows of a side, the best limit first. */
function bestFirst(book, side) {
  const rows = [...Array(book.count).keys()].filter((row) => book.side[row] === side);
  const sign = side === BID ? -1 : 1;
  const limit = (row) => sign * book.limitMicroEurPerKwh[row];
  return rows.sort((a, b) => limit(a) - limit(b) || book.rank[a] - book.rank[b]);
}

/** Both legs across zones, nothing inside one. */
function networkFee(book, terms, seller, buyer) {
  const [from, to] = [book.zone[seller], book.zone[buyer]];
  const fees = terms.tariff.feeMicroEurPerKwh;
  return from === to ? 0 : fees[from] + fees[to];
}

export default function payAsBid(book, terms) {
  const asks = bestFirst(book, 1);
  const leftWh = Array.from(book.energyWh);
  const fills = [];
  for (const buyer of bestFirst(book, BID)) {
    for (const seller of asks) {
      const energyWh = Math.min(leftWh[buyer], leftWh[seller]);
      if (energyWh === 0) continue;
      const fee = networkFee(book, terms, seller, buyer);
      const bid = book.limitMicroEurPerKwh[buyer];
      if (bid - fee < book.limitMicroEurPerKwh[seller]) continue;
      leftWh[buyer] -= energyWh;
      leftWh[seller] -= energyWh;
      fills.push({
        sellerIndex: seller,
        buyerIndex: buyer,
        energyWh,
        sellerPriceMicroEurPerKwh: bid - fee,
        buyerPriceMicroEurPerKwh: bid,
        networkFeeMicroEurPerKwh: fee,
      });
    }
  }
  return { fills };
}
