import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createBook } from './book.ts';
import { ASK, BID } from './interface.ts';
import { pairwiseMidpoint } from './pairwise-midpoint.ts';
import type { Market } from './testing/markets.ts';
import { markets, termsOf } from './testing/markets.ts';

/** The published walk with two pointers: stable sorts, partial fills, stop at the first bid below the ask. */
function twoPointers({ rows }: Market) {
  const side = (of: number) =>
    rows.map((row, index) => ({ ...row, index })).filter((row) => row.side === of && row.energyWh > 0);
  const buyers = side(BID).sort((a, b) => b.limitMicroEurPerKwh - a.limitMicroEurPerKwh);
  const sellers = side(ASK).sort((a, b) => a.limitMicroEurPerKwh - b.limitMicroEurPerKwh);
  const trades: number[][] = [];
  let [b, s] = [0, 0];
  while (b < buyers.length && s < sellers.length) {
    const [buyer, seller] = [buyers[b]!, sellers[s]!];
    if (buyer.limitMicroEurPerKwh < seller.limitMicroEurPerKwh) break;
    const wh = Math.min(buyer.energyWh, seller.energyWh);
    const price = Math.floor((buyer.limitMicroEurPerKwh + seller.limitMicroEurPerKwh) / 2);
    trades.push([buyer.index, seller.index, wh, price, price]);
    buyer.energyWh -= wh;
    seller.energyWh -= wh;
    if (buyer.energyWh === 0) b++;
    if (seller.energyWh === 0) s++;
  }
  return trades;
}

describe('pairwise-midpoint', () => {
  it('matches the published rule without fees', async () => {
    await fc.assert(
      fc.property(markets(24), (market) => {
        const fees = market.fees.map(() => 0);
        const { fills } = pairwiseMidpoint(createBook(market.rows), termsOf({ ...market, fees }));
        expect(
          fills.map((fill) => [
            fill.buyerIndex,
            fill.sellerIndex,
            fill.energyWh,
            fill.buyerPriceMicroEurPerKwh,
            fill.sellerPriceMicroEurPerKwh,
          ]),
        ).toEqual(twoPointers(market));
      }),
      { numRuns: 2_000 },
    );
  });
});
