import { describe, expect, it } from 'vitest';
import type { Genesis } from '../protocol/types.ts';
import { AUCTION_RULES } from './clearing/auction-rules.ts';
import { ASK, BID } from './clearing/interface.ts';
import { bookOf, termsOf } from './clearing/testing/markets.ts';
import { callAuction } from './order-book.ts';

const terms = { ...termsOf({ fees: [0], gridBuy: 200, gridSell: 100 }) };
const params = { clearingRule: 0, thinMarketMembers: 3 } as Genesis['params'];
const sides = (bids: number, asks: number) =>
  bookOf(
    ...Array.from({ length: bids }, () => [0, BID, 6, 190] as const),
    ...Array.from({ length: asks }, () => [0, ASK, 4, 120] as const),
  );
const price = (book: ReturnType<typeof sides>, owner?: Uint32Array) =>
  callAuction(params, book, owner === undefined ? terms : { ...terms, owner }).auction
    .zonePriceMicroEurPerKwh[0];

describe('a thin market', () => {
  it('clears at the midpoint of the grid prices, shared pro rata', () => {
    const { auction } = callAuction(params, sides(2, 1), terms);
    expect(Array.from(auction.filledWh)).toEqual([2, 2, 4]);
    expect(auction.fills.every((fill) => fill.buyerPriceMicroEurPerKwh === 150)).toBe(true);
  });

  it('ends once both sides have the number of members that the genesis requires', () => {
    expect([price(sides(2, 3)), price(sides(3, 2))]).toEqual([150, 150]);
    // Asks run out: the marginal bids set the price.
    expect(price(sides(3, 3))).toBe(190);
    expect(callAuction(params, sides(3, 3), terms).auction).toEqual(AUCTION_RULES.kda(sides(3, 3), terms));
    const never = { ...params, thinMarketMembers: 0 };
    expect(callAuction(never, sides(1, 1), terms).rule).toBe(0);
  });

  it('counts members, not orders', () => {
    const book = sides(3, 3);
    expect(price(book, Uint32Array.of(1, 2, 2, 4, 5, 6))).toBe(150);
    expect(price(book, Uint32Array.of(1, 2, 3, 4, 5, 4))).toBe(150);
    expect(price(book, Uint32Array.of(1, 2, 3, 1, 2, 3))).toBe(190);
  });
});
