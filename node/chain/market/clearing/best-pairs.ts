import type { Auction, Fill } from './auction.ts';
import { limitKey, MAX_BOOK_ROWS } from './curves.ts';
import { assertBook, buildAuction, networkFee } from './fills.ts';
import { BID, type Book } from './interface.ts';

/** A candidate pair of orders: their limits and the leg fees that each would pay (0 within a zone). */
export interface Encounter {
  bidMicroEurPerKwh: number;
  askMicroEurPerKwh: number;
  buyerLegMicroEurPerKwh: number;
  sellerLegMicroEurPerKwh: number;
}

/** Prices of two orders that trade. */
export interface PairPrices {
  sellerPriceMicroEurPerKwh: number;
  buyerPriceMicroEurPerKwh: number;
}

/** Prices of a pair; null if it cannot trade. A bid that fails at one ask must fail at the zone's higher asks. */
export type PairPricing = (encounter: Encounter) => PairPrices | null;

/** Orders sorted best first; those before `next` are used up. */
interface Queue {
  keys: Float64Array;
  next: number;
}

/** Bids by descending limit, ties by ascending row. */
function sortBids(book: Book): Float64Array {
  const keys: number[] = [];
  for (let i = 0; i < book.count; i++) {
    const descending = -1 - book.limitMicroEurPerKwh[i]!;
    if (book.side[i] === BID && book.energyWh[i] !== 0) keys.push(limitKey(descending, i));
  }
  return Float64Array.from(keys).sort();
}

/** Asks of every zone by ascending limit, ties by ascending row. */
function queueAsks(book: Book, zoneCount: number): Queue[] {
  const keys: number[][] = Array.from({ length: zoneCount }, () => []);
  for (let i = 0; i < book.count; i++) {
    if (book.side[i] === BID || book.energyWh[i] === 0) continue;
    keys[book.zone[i]!]!.push(limitKey(book.limitMicroEurPerKwh[i]!, i));
  }
  return keys.map((ofZone) => ({ keys: Float64Array.from(ofZone).sort(), next: 0 }));
}

/** The cheapest ask, ties by ascending row, with which a bid can trade; null if there is none. */
function findBestAsk(book: Book, fees: readonly number[], asks: readonly Queue[], of: BidContext) {
  const home = book.zone[of.buyerIndex]!;
  let bestKey = Infinity;
  let best: { zone: number; sellerIndex: number; prices: PairPrices } | null = null;

  for (const [zone, queue] of asks.entries()) {
    const key = queue.keys[queue.next] ?? Infinity;
    if (key >= bestKey) continue;

    const sellerIndex = key % MAX_BOOK_ROWS;
    const prices = of.pricing({
      bidMicroEurPerKwh: book.limitMicroEurPerKwh[of.buyerIndex]!,
      askMicroEurPerKwh: book.limitMicroEurPerKwh[sellerIndex]!,
      buyerLegMicroEurPerKwh: zone === home ? 0 : fees[home]!,
      sellerLegMicroEurPerKwh: zone === home ? 0 : fees[zone]!,
    });
    if (prices === null) continue;

    bestKey = key;
    best = { zone, sellerIndex, prices };
  }

  return best;
}

interface BidContext {
  buyerIndex: number;
  pricing: PairPricing;
}

/**
 * Matches the best bid with the best ask until no pair can trade: bids by descending limit, each with the cheapest asks
 * it can trade with, ties by ascending row.

 * Without fees this is a two-pointer scan that stops at the first bid below the ask. A pair that fails only because of
 * fees blocks neither side: the bid tries the next ask, for example in its own zone, and the ask stays available for
 * the next bid. Afterwards no remaining bid and ask can trade. Time O(n log n + n x zones).

 * @throws Error if the book has more than 2^21 rows, an unknown zone or side, or a fee is out of range
 */
export function matchBestPairs(book: Book, fees: readonly number[], pricing: PairPricing): Auction {
  assertBook(book, fees);

  const asks = queueAsks(book, fees.length);
  const restWh = book.energyWh.slice(0, book.count);
  const fills: Fill[] = [];

  for (const bidKey of sortBids(book)) {
    const buyerIndex = bidKey % MAX_BOOK_ROWS;
    while (restWh[buyerIndex]! > 0) {
      const best = findBestAsk(book, fees, asks, { buyerIndex, pricing });
      if (best === null) break;

      const { zone, sellerIndex, prices } = best;
      const energyWh = Math.min(restWh[buyerIndex]!, restWh[sellerIndex]!);
      const networkFeeMicroEurPerKwh = networkFee(book, fees, sellerIndex, buyerIndex);
      fills.push({ sellerIndex, buyerIndex, energyWh, ...prices, networkFeeMicroEurPerKwh });

      restWh[buyerIndex]! -= energyWh;
      restWh[sellerIndex]! -= energyWh;
      if (restWh[sellerIndex] === 0) asks[zone]!.next++;
    }
  }

  return buildAuction(book, fees.length, fills);
}
