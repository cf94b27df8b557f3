import type { AuctionRule, AuctionTerms } from './auction.ts';
import { assertBook, buildAuction, networkFee, offeredWh, pairFilled, shareProRata } from './fills.ts';
import { ASK, BID, type Book } from './interface.ts';

/** The leg fees that orders pay; none if all orders come from one zone. */
function selectChargedLegs(book: Book, fees: readonly number[]): readonly number[] {
  let only: number | null = null;
  for (let i = 0; i < book.count; i++) {
    if (book.energyWh[i] === 0) continue;
    if (only !== null && only !== book.zone[i]) return fees;
    only = book.zone[i]!;
  }

  return fees.map(() => 0);
}

/** The non-empty rows of a side, sorted by best hub price, ties by ascending rank. */
function sortBestFirst(book: Book, side: number, hubLimit: Float64Array): number[] {
  const rows: number[] = [];
  for (let i = 0; i < book.count; i++) if (book.side[i] === side && book.energyWh[i] !== 0) rows.push(i);

  const sign = side === BID ? -1 : 1;
  return rows.sort((a, b) => sign * (hubLimit[a]! - hubLimit[b]!) || book.rank[a]! - book.rank[b]! || a - b);
}

/** Positions of the bid and the ask that the last Wh of the efficient trade belongs to; null without trade. */
function findMarginalPair(
  book: Book,
  hubLimit: Float64Array,
  bids: readonly number[],
  asks: readonly number[],
) {
  let margin: { bid: number; ask: number } | null = null;
  let bid = 0;
  let ask = 0;
  let boughtWh = 0;
  let soldWh = 0;

  while (bid < bids.length && ask < asks.length && hubLimit[bids[bid]!]! >= hubLimit[asks[ask]!]!) {
    margin = { bid, ask };
    const bidEndWh = boughtWh + book.energyWh[bids[bid]!]!;
    const askEndWh = soldWh + book.energyWh[asks[ask]!]!;
    if (bidEndWh <= askEndWh) {
      boughtWh = bidEndWh;
      bid++;
    }
    if (askEndWh <= bidEndWh) {
      soldWh = askEndWh;
      ask++;
    }
  }

  return margin;
}

/** The rows better than the marginal one, excluding those of the marginal order's account. */
function selectWinners(rows: readonly number[], marginal: number, terms: AuctionTerms): number[] {
  const owner = (row: number) => terms.owner?.[row] ?? row;
  const dropped = owner(rows[marginal]!);
  return rows.slice(0, marginal).filter((row) => owner(row) !== dropped);
}

/**
 * Trade reduction (McAfee 1992; for energies Huang, Scheller-Wolf and Sycara 2002; for legs after Babaioff, Nisan and
 * Pavlov 2009, simplified): the marginal bid and the marginal ask set the prices and do not trade.

 * The community is one market at the hub: a bid counts at its limit minus its zone's leg, an ask at its limit plus its
 * leg, even if both are in the same zone, so that no reported limit decides who pays a leg. If all orders come from one
 * zone there are no legs. Buyers pay the hub price of the dropped bid plus their leg; sellers get the hub price of the
 * dropped ask minus their leg. All better orders trade, the longer side rationed pro rata by Wh, largest remainder
 * first, ties by ascending rank. Fills are paired within zones first and pay network fees only across zones; the
 * remaining spread, which is at least 0, goes to the fund.

 * For an account with one order, a truthful limit is a dominant strategy; energies are taken as given. All of a
 * price-setting account's orders on that side are dropped, so that no account sets its own price. The volume falls
 * short of the efficient volume at the hub by at most the larger of the two dropped accounts' efficient trades.

 * @throws Error if the book has more than 2^21 rows, an unknown zone or side, or a fee is out of range
 */
export const tradeReduction: AuctionRule = (book, terms) => {
  const fees = terms.tariff.feeMicroEurPerKwh;
  assertBook(book, fees);

  const legs = selectChargedLegs(book, fees);
  const hubLimit = Float64Array.from({ length: book.count }, (_, i) => {
    const leg = legs[book.zone[i]!]!;
    return book.limitMicroEurPerKwh[i]! + (book.side[i] === BID ? -leg : leg);
  });

  const bids = sortBestFirst(book, BID, hubLimit);
  const asks = sortBestFirst(book, ASK, hubLimit);
  const margin = findMarginalPair(book, hubLimit, bids, asks);
  if (margin === null) return buildAuction(book, fees.length, []);

  const filledWh = new Uint32Array(book.count);
  const buyers = selectWinners(bids, margin.bid, terms);
  const sellers = selectWinners(asks, margin.ask, terms);
  const totalWh = Math.min(offeredWh(book, buyers), offeredWh(book, sellers));
  shareProRata(book, buyers, totalWh, filledWh);
  shareProRata(book, sellers, totalWh, filledWh);

  const buyPrice = hubLimit[bids[margin.bid]!]!;
  const sellPrice = hubLimit[asks[margin.ask]!]!;
  const fills = pairFilled(book, fees.length, filledWh).map((pair) => ({
    ...pair,
    sellerPriceMicroEurPerKwh: sellPrice - legs[book.zone[pair.sellerIndex]!]!,
    buyerPriceMicroEurPerKwh: buyPrice + legs[book.zone[pair.buyerIndex]!]!,
    networkFeeMicroEurPerKwh: networkFee(book, fees, pair.sellerIndex, pair.buyerIndex),
  }));
  return buildAuction(book, fees.length, fills);
};
