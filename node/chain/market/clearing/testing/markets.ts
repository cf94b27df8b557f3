/** Random markets and their accounting, for the tests in this folder. */
import * as fc from 'fast-check';
import type { Rng } from '../../../../platform/util/rng.ts';
import type { Auction, AuctionTerms } from '../auction.ts';
import type { BookRow } from '../book.ts';
import { createBook } from '../book.ts';
import type { Book } from '../interface.ts';
import { ASK, BID } from '../interface.ts';
import type { RowTuple } from './rows.ts';
import { rowsOf } from './rows.ts';

export interface Market {
  rows: BookRow[];
  fees: number[];
  gridBuy: number;
  gridSell: number;
}

/** Small ranges of limits, fees and energies, so that ties, plateaus and pairs blocked by fees are common. */
export const markets = (maxRows: number): fc.Arbitrary<Market> =>
  fc.integer({ min: 1, max: 4 }).chain((zones) =>
    fc.record({
      fees: fc.array(fc.integer({ min: 0, max: 3 }), { minLength: zones, maxLength: zones }),
      gridBuy: fc.integer({ min: -2, max: 6 }),
      gridSell: fc.integer({ min: -6, max: 2 }),
      rows: fc
        .array(
          fc.record({
            zone: fc.integer({ min: 0, max: zones - 1 }),
            side: fc.constantFrom(BID, ASK),
            energyWh: fc.integer({ min: 0, max: 9 }),
            limitMicroEurPerKwh: fc.integer({ min: -5, max: 6 }),
          }),
          { maxLength: maxRows, size: 'max' },
        )
        .map((rows) => rows.map((row, rank) => ({ ...row, rank }))),
    }),
  );

export const termsOf = ({ fees, gridBuy, gridSell }: Omit<Market, 'rows'>): AuctionTerms => ({
  tariff: { feeMicroEurPerKwh: fees },
  gridBuyMicroEurPerKwh: gridBuy,
  gridSellMicroEurPerKwh: gridSell,
});

/** A book of hand-written rows, ranked in their order. */
export const bookOf = (...rows: RowTuple[]): Book => createBook(rowsOf(rows));

/** Amount paid (positive) or received (negative) per row, in nanoEUR. */
export function paidByRow(auction: Auction): number[] {
  const paid = Array.from(auction.filledWh, () => 0);
  for (const fill of auction.fills) {
    paid[fill.buyerIndex]! += fill.energyWh * fill.buyerPriceMicroEurPerKwh;
    paid[fill.sellerIndex]! -= fill.energyWh * fill.sellerPriceMicroEurPerKwh;
  }
  return paid;
}

/** Value to buyers minus cost to sellers minus network fees, in nanoEUR. */
export function welfareOf(book: Book, auction: Auction): number {
  return auction.fills.reduce((sum, { sellerIndex, buyerIndex, energyWh, networkFeeMicroEurPerKwh }) => {
    const gain = book.limitMicroEurPerKwh[buyerIndex]! - book.limitMicroEurPerKwh[sellerIndex]!;
    return sum + energyWh * (gain - networkFeeMicroEurPerKwh);
  }, 0);
}

/** n / 2 bids and asks in one zone, limits uniform in 80 000..300 000 microEUR/kWh, energies in 50..2 000 Wh. */
export function randomBook(rng: Rng, orders: number): Book {
  return createBook(
    Array.from({ length: orders }, (_, rank) => ({
      zone: 0,
      side: rank % 2 === 0 ? BID : ASK,
      energyWh: 50 + rng.below(1_951),
      limitMicroEurPerKwh: 80_000 + rng.below(220_001),
      rank,
    })),
  );
}
