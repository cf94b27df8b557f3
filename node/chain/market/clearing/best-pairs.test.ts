import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AuctionRule } from './auction.ts';
import { createBook } from './book.ts';
import { ASK, BID } from './interface.ts';
import { pairwiseMidpoint } from './pairwise-midpoint.ts';
import { payAsBid } from './pay-as-bid.ts';
import { bookOf, markets, termsOf } from './testing/markets.ts';
import type { RowTuple } from './testing/rows.ts';

const fillsOf = (rule: AuctionRule, fees: number[], rows: RowTuple[]) =>
  rule(bookOf(...rows), termsOf({ fees, gridBuy: 0, gridSell: 0 })).fills.map((fill) => [
    fill.buyerIndex,
    fill.sellerIndex,
    fill.energyWh,
    fill.buyerPriceMicroEurPerKwh,
    fill.sellerPriceMicroEurPerKwh,
  ]);

describe('pairwise-midpoint', () => {
  it('breaks ties by row, not by rank', () => {
    const row = { zone: 0, side: BID, energyWh: 5, limitMicroEurPerKwh: 9 };
    const book = createBook([
      { ...row, rank: 2 },
      { ...row, rank: 1 },
      { ...row, side: ASK, rank: 0 },
    ]);
    const { filledWh } = pairwiseMidpoint(book, termsOf({ fees: [0], gridBuy: 0, gridSell: 0 }));
    expect(Array.from(filledWh)).toEqual([5, 0, 5]);
  });

  it('adds both legs to the midpoint as far as the limits allow', () => {
    const at = (bid: number, ask: number) =>
      fillsOf(
        pairwiseMidpoint,
        [5, 4],
        [
          [0, BID, 3, bid],
          [1, ASK, 3, ask],
        ],
      );
    expect(at(110, 100)).toEqual([[0, 1, 3, 110, 101]]);
    expect(at(109, 100)).toEqual([[0, 1, 3, 109, 100]]); // midpoint 104, floored
    expect(at(108, 100)).toEqual([]);
  });

  it('finds other partners for a pair that only fees keep apart', () => {
    // The best bid cannot afford the cheapest ask in another zone; both find partners in their own zones.
    const rows: RowTuple[] = [
      [0, BID, 4, 104],
      [1, ASK, 4, 100],
      [0, ASK, 4, 102],
      [1, BID, 4, 101],
    ];
    expect(fillsOf(pairwiseMidpoint, [5, 5], rows)).toEqual([
      [0, 2, 4, 103, 103],
      [3, 1, 4, 100, 100],
    ]);
    expect(fillsOf(pairwiseMidpoint, [2, 2], rows)).toEqual([[0, 1, 4, 104, 100]]);
  });

  it.each([
    ['pairwise-midpoint', pairwiseMidpoint],
    ['pay-as-bid', payAsBid],
  ] as const)('%s leaves no pair that could still trade', async (_name, rule) => {
    await fc.assert(
      fc.property(markets(20), (market) => {
        const book = createBook(market.rows);
        const { filledWh } = rule(book, termsOf(market));
        const rest = market.rows.map((row, i) => ({ ...row, energyWh: row.energyWh - filledWh[i]! }));
        expect(rule(createBook(rest), termsOf(market)).tradedWh).toBe(0);
      }),
      { numRuns: 1_000 },
    );
  });
});

describe('pay-as-bid', () => {
  it('charges every buyer its bid and pays it to the seller, less both legs', () => {
    expect(
      fillsOf(
        payAsBid,
        [5, 4],
        [
          [0, BID, 3, 120],
          [0, BID, 3, 110],
          [1, ASK, 4, 100],
          [0, ASK, 9, 105],
        ],
      ),
    ).toEqual([
      [0, 2, 3, 120, 111],
      [1, 2, 1, 110, 101],
      [1, 3, 2, 110, 110],
    ]);
  });

  it('trades down to the limits, not below', () => {
    const at = (bid: number) =>
      fillsOf(
        payAsBid,
        [5, 4],
        [
          [0, BID, 3, bid],
          [1, ASK, 3, 100],
        ],
      );
    expect(at(109)).toEqual([[0, 1, 3, 109, 100]]);
    expect(at(108)).toEqual([]);
  });
});
