import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createBook } from './book.ts';
import { ASK, BID } from './interface.ts';
import { midMarketPrice, midMarketRate } from './mid-market-rate.ts';
import { bookOf, markets, termsOf } from './testing/markets.ts';
import type { RowTuple } from './testing/rows.ts';

const terms = termsOf({ fees: [5, 3], gridBuy: 201, gridSell: 100 }); // price 150
const clear = (...rows: RowTuple[]) => {
  const { fills, filledWh } = midMarketRate(bookOf(...rows), terms);
  return {
    filled: Array.from(filledWh),
    fills: fills.map((fill) => [
      fill.buyerIndex,
      fill.sellerIndex,
      fill.energyWh,
      fill.buyerPriceMicroEurPerKwh,
      fill.sellerPriceMicroEurPerKwh,
    ]),
  };
};

describe('mid-market-rate', () => {
  it('floors the midpoint toward minus infinity', () => {
    expect(midMarketPrice(terms)).toBe(150);
    expect(midMarketPrice(termsOf({ fees: [], gridBuy: -1, gridSell: -4 }))).toBe(-3);
    expect(midMarketPrice(termsOf({ fees: [], gridBuy: 2, gridSell: -5 }))).toBe(-2);
  });

  it('fills orders that accept the price, but not those 1 microEUR off', () => {
    expect(clear([0, BID, 4, 150], [0, BID, 4, 149], [0, ASK, 3, 151], [0, ASK, 3, 150])).toEqual({
      filled: [3, 0, 0, 3],
      fills: [[0, 3, 3, 150, 150]],
    });
  });

  it('rations the longer side pro rata, largest remainder first', () => {
    expect(clear([0, BID, 5, 190], [0, BID, 2, 160], [0, BID, 1, 150], [0, ASK, 5, 90]).filled).toEqual([
      3, 1, 1, 5,
    ]);
    expect(clear([0, ASK, 5, 90], [0, ASK, 2, 100], [0, ASK, 1, 150], [0, BID, 5, 190]).filled).toEqual([
      3, 1, 1, 5,
    ]);
  });

  it('trades across zones only among orders whose limit covers their leg', () => {
    expect(clear([0, BID, 4, 155], [1, ASK, 4, 147])).toEqual({
      filled: [4, 4],
      fills: [[0, 1, 4, 155, 147]],
    });
    expect(clear([0, BID, 4, 154], [1, ASK, 4, 147]).filled).toEqual([0, 0]);
    expect(clear([0, BID, 4, 155], [1, ASK, 4, 148]).filled).toEqual([0, 0]);
  });

  it('matches within zones first, then the remainders across zones', () => {
    expect(clear([0, BID, 6, 190], [0, ASK, 4, 150], [1, ASK, 6, 100], [1, BID, 5, 200])).toEqual({
      filled: [5, 4, 6, 5],
      fills: [
        [0, 1, 4, 150, 150],
        [3, 2, 5, 150, 150],
        [0, 2, 1, 155, 147],
      ],
    });
  });

  it('rewards a misreported limit by less than the leg on 1 Wh', async () => {
    let odd = 0;
    await fc.assert(
      fc.property(markets(8), (market) => {
        const gains = (limits: (row: number) => number, row: number) => {
          const rows = market.rows.map((other, i) => ({ ...other, limitMicroEurPerKwh: limits(i) }));
          const truth = market.rows[row]!.limitMicroEurPerKwh;
          return midMarketRate(createBook(rows), termsOf(market)).fills.reduce((sum, fill) => {
            if (fill.buyerIndex === row) return sum + fill.energyWh * (truth - fill.buyerPriceMicroEurPerKwh);
            if (fill.sellerIndex === row)
              return sum + fill.energyWh * (fill.sellerPriceMicroEurPerKwh - truth);
            return sum;
          }, 0);
        };
        const honest = (i: number) => market.rows[i]!.limitMicroEurPerKwh;
        for (const row of market.rows.keys()) {
          let most = -Infinity;
          for (let limit = -9; limit <= 9; limit++) {
            most = Math.max(
              most,
              gains((i) => (i === row ? limit : honest(i)), row),
            );
          }
          const gain = most - gains(honest, row);
          // An odd local Wh goes first to an order that also covers the leg, which a limit can fake.
          expect(gain).toBeLessThanOrEqual(Math.max(0, market.fees[market.rows[row]!.zone]! - 1));
          if (gain > 0) odd++;
        }
      }),
      { numRuns: 2_000 },
    );
    expect(odd).toBeGreaterThan(0);
  });
});
