/** The rules on truthful random books, against the efficiency measured for each of them. */
import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import type { AuctionRule } from './auction.ts';
import { AUCTION_RULES } from './auction-rules.ts';
import type { Book } from './interface.ts';
import { payAsBid } from './pay-as-bid.ts';
import { randomBook, termsOf, welfareOf } from './testing/markets.ts';

const DRAWS = 200;
const terms = termsOf({ fees: [0], gridBuy: 300_000, gridSell: 80_000 });

/** Mean ratio of welfare to the optimum, over draws with possible gains. */
function efficiency(rule: AuctionRule, orders: number, change = (book: Book) => book): number {
  const rng = createRng(BigInt(orders));
  let [sum, draws] = [0, 0];
  for (let i = 0; i < DRAWS; i++) {
    const book = change(randomBook(rng, orders));
    const optimum = welfareOf(book, AUCTION_RULES.kda(book, terms));
    if (optimum === 0) continue;
    sum += welfareOf(book, rule(book, terms)) / optimum;
    draws++;
  }
  return sum / draws;
}

/** The same book with 1 kWh in every order. */
const evenly = (book: Book): Book => ({ ...book, energyWh: new Uint32Array(book.count).fill(1_000) });

describe('efficiency', () => {
  it('of trade reduction is very low at 10 orders and nearly full from 50 on', () => {
    const reduction = AUCTION_RULES['trade-reduction'];
    const [at10, at20, at50, at100] = [10, 20, 50, 100].map((orders) => efficiency(reduction, orders));
    expect(at10).toBeGreaterThan(0.53);
    expect(at10).toBeLessThan(0.67);
    expect(at20).toBeGreaterThan(0.83);
    expect(at20).toBeLessThan(0.92);
    expect(at50).toBeGreaterThan(0.95);
    expect(at50).toBeLessThan(0.98);
    expect(at100).toBeGreaterThan(0.975);
    expect(at100).toBeLessThan(0.995);
  });

  it('of trade reduction loses just one trade if energies are equal, so that nothing is rationed', () => {
    const reduction = AUCTION_RULES['trade-reduction'];
    const [at10, at50, at100] = [10, 50, 100].map((orders) => efficiency(reduction, orders, evenly));
    expect(at10).toBeGreaterThan(0.66);
    expect(at10).toBeLessThan(0.79);
    expect(at50).toBeGreaterThan(0.98);
    expect(at50).toBeLessThan(1);
    expect(at100).toBeGreaterThan(0.995);
  });

  it('of pairing best bid with best ask is full in one zone', () => {
    for (const rule of [AUCTION_RULES['pairwise-midpoint'], payAsBid]) {
      expect(efficiency(rule, 10)).toBeCloseTo(1, 12);
      expect(efficiency(rule, 100)).toBeCloseTo(1, 12);
    }
  });

  it('of the mid-market rate suffers from rationing regardless of value', () => {
    const [at10, at100] = [10, 100].map((orders) => efficiency(AUCTION_RULES['mid-market-rate'], orders));
    expect(at10).toBeGreaterThan(0.66);
    expect(at10).toBeLessThan(0.82);
    expect(at100).toBeGreaterThan(0.88);
    expect(at100).toBeLessThan(0.95);
  });
});
