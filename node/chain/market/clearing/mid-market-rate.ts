import type { AuctionRule, AuctionTerms } from './auction.ts';
import { assertBook, buildAuction, networkFee, offeredWh, pairFilled, shareProRata } from './fills.ts';
import { BID, type Book } from './interface.ts';

/** Midpoint of the grid's buy and sell prices, rounded toward minus infinity. */
export function midMarketPrice(terms: AuctionTerms): number {
  return Math.floor((terms.gridBuyMicroEurPerKwh + terms.gridSellMicroEurPerKwh) / 2);
}

/** Non-empty orders that accept the price after `leg(zone)` is added for bids and subtracted for asks. */
function listAccepting(book: Book, priceMicroEurPerKwh: number, leg: (zone: number) => number) {
  const bids: number[] = [];
  const asks: number[] = [];
  for (let i = 0; i < book.count; i++) {
    if (book.energyWh[i] === 0) continue;

    const limit = book.limitMicroEurPerKwh[i]!;
    const worse = leg(book.zone[i]!);
    if (book.side[i] === BID) {
      if (limit >= priceMicroEurPerKwh + worse) bids.push(i);
    } else if (limit <= priceMicroEurPerKwh - worse) asks.push(i);
  }

  return { bids, asks };
}

/** Fills the shorter side and rations the longer. */
function fillShorter(book: Book, bids: readonly number[], asks: readonly number[], filledWh: Uint32Array) {
  const totalWh = Math.min(offeredWh(book, bids), offeredWh(book, asks));
  shareProRata(book, bids, totalWh, filledWh);
  shareProRata(book, asks, totalWh, filledWh);
}

/**
 * Ranks for rationing within a zone: orders that also accept the cross-zone price first, then larger orders, then by
 * rank. If extra Wh went by rank alone, account numbers would determine how much is left to trade across zones.
 */
function rankAtHome(book: Book, willing: ReadonlySet<number>): Uint32Array {
  const rows = Array.from({ length: book.count }, (_, row) => row);
  rows.sort(
    (a, b) =>
      Number(willing.has(b)) - Number(willing.has(a)) ||
      book.energyWh[b]! - book.energyWh[a]! ||
      book.rank[a]! - book.rank[b]! ||
      a - b,
  );

  const ranks = new Uint32Array(book.count);
  for (const [rank, row] of rows.entries()) ranks[row] = rank;
  return ranks;
}

/**
 * The mid-market rate (Long et al. 2017): one posted price, floor((grid buy + grid sell) / 2), for every order that
 * accepts it; the longer side is rationed pro rata by Wh, largest remainder first.

 * Orders first match within each zone, without a fee, remainder ties by `rankAtHome`. The rest trades across zones: a
 * buyer pays the price plus its leg, a seller gets the price minus its leg, and only orders that accept this take part,
 * ties by ascending rank. Limits do not affect the price: misreporting one gains less than the order's leg on 1 Wh. The
 * fund receives nothing.

 * @throws Error if the book has more than 2^21 rows, an unknown zone or side, or a fee is out of range
 */
export const midMarketRate: AuctionRule = (book, terms) => {
  const fees = terms.tariff.feeMicroEurPerKwh;
  assertBook(book, fees);
  const price = midMarketPrice(terms);

  const homeWh = new Uint32Array(book.count);
  const atHome = listAccepting(book, price, () => 0);
  const bidsOf = groupByZone(book, atHome.bids, fees.length);
  const asksOf = groupByZone(book, atHome.asks, fees.length);
  const willing = listAccepting(book, price, (zone) => fees[zone]!);
  const rank = rankAtHome(book, new Set([...willing.bids, ...willing.asks]));
  const ranked: Book = { ...book, rank };
  for (const zone of fees.keys()) fillShorter(ranked, bidsOf[zone]!, asksOf[zone]!, homeWh);

  const rest: Book = { ...book, energyWh: homeWh.map((wh, i) => book.energyWh[i]! - wh) };
  const acrossWh = new Uint32Array(book.count);
  const hasRest = (row: number) => rest.energyWh[row]! > 0;
  fillShorter(rest, willing.bids.filter(hasRest), willing.asks.filter(hasRest), acrossWh);

  const pairs = [homeWh, acrossWh].flatMap((filledWh) => pairFilled(book, fees.length, filledWh));
  const fills = pairs.map((pair) => {
    const fee = networkFee(book, fees, pair.sellerIndex, pair.buyerIndex);
    const crosses = book.zone[pair.sellerIndex] !== book.zone[pair.buyerIndex];
    return {
      ...pair,
      sellerPriceMicroEurPerKwh: crosses ? price - fees[book.zone[pair.sellerIndex]!]! : price,
      buyerPriceMicroEurPerKwh: crosses ? price + fees[book.zone[pair.buyerIndex]!]! : price,
      networkFeeMicroEurPerKwh: fee,
    };
  });
  return buildAuction(book, fees.length, fills);
};

function groupByZone(book: Book, rows: readonly number[], zoneCount: number): number[][] {
  const zones: number[][] = Array.from({ length: zoneCount }, () => []);
  for (const row of rows) zones[book.zone[row]!]!.push(row);
  return zones;
}
