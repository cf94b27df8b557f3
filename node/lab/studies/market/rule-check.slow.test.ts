import { describe, expect, it } from 'vitest';
import type { AuctionTerms, Fill } from '../../../chain/market/clearing/auction.ts';
import { createBook } from '../../../chain/market/clearing/book.ts';
import { checkedRule, checkFills } from './rule-check.ts';

/** Rows: an ask of 100 Wh at 50 in zone 0, a bid of 80 Wh at 90 there, a bid of 60 Wh at 80 in zone 1. */
const book = createBook([
  { zone: 0, side: 1, energyWh: 100, limitMicroEurPerKwh: 50, rank: 0 },
  { zone: 0, side: 0, energyWh: 80, limitMicroEurPerKwh: 90, rank: 1 },
  { zone: 1, side: 0, energyWh: 60, limitMicroEurPerKwh: 80, rank: 2 },
]);
const terms: AuctionTerms = {
  tariff: { feeMicroEurPerKwh: [2, 3] },
  gridBuyMicroEurPerKwh: 100,
  gridSellMicroEurPerKwh: 40,
};
const GOOD: Fill = {
  sellerIndex: 0,
  buyerIndex: 1,
  energyWh: 80,
  sellerPriceMicroEurPerKwh: 50,
  buyerPriceMicroEurPerKwh: 90,
  networkFeeMicroEurPerKwh: 0,
};
const ACROSS: Fill = {
  ...GOOD,
  buyerIndex: 2,
  energyWh: 20,
  sellerPriceMicroEurPerKwh: 75,
  buyerPriceMicroEurPerKwh: 80,
  networkFeeMicroEurPerKwh: 5,
};
const broken = (...fills: unknown[]) => checkFills(book, terms, { fills })?.invariant ?? null;

describe('the invariants of a rule', () => {
  it('lets limits, energy and fees be reached exactly', () => {
    expect(broken(GOOD, ACROSS)).toBeNull();
    expect(broken()).toBeNull();
  });

  it('names the invariant that is violated by one unit', () => {
    expect(broken({ ...GOOD, energyWh: 81 })).toBe('no order is filled beyond its energy');
    expect(broken(GOOD, { ...ACROSS, energyWh: 21 })).toBe('no order is filled beyond its energy');
    expect(broken({ ...GOOD, sellerPriceMicroEurPerKwh: 49 })).toBe('no seller gets less than its limit');
    expect(broken({ ...GOOD, buyerPriceMicroEurPerKwh: 91 })).toBe('no buyer pays more than its limit');
    expect(broken({ ...ACROSS, sellerPriceMicroEurPerKwh: 76 })).toBe(
      'buyers pay what sellers and the network get',
    );
    expect(broken({ ...ACROSS, networkFeeMicroEurPerKwh: 4 })).toBe(
      'the network fee is the tariff of both zones',
    );
    expect(broken({ ...GOOD, energyWh: 0 })).toBe('a fill has at least 1 Wh');
  });

  it('reports results that are not valid fills', () => {
    expect(checkFills(book, terms, null)?.invariant).toBe('a rule returns { fills: [...] }');
    expect(broken({ ...GOOD, energyWh: 1.5 })).toBe('fills are made of whole numbers');
    expect(broken(null)).toBe('fills are made of whole numbers');
    expect(broken({ ...GOOD, buyerIndex: 3 })).toBe('a fill names rows of the book');
    expect(broken({ ...GOOD, sellerIndex: 2 })).toBe('asks sell and bids buy');
  });

  it('stops a rule that throws, is nondeterministic or mutates its book', () => {
    const thrown = checkedRule('throws', () => {
      throw new Error('no');
    });
    expect(() => thrown(book, terms)).toThrow(expect.objectContaining({ code: 'RULE_FAILED' }));
    let calls = 0;
    const fickle = checkedRule('fickle', () => ({ fills: calls++ === 0 ? [GOOD] : [] }));
    expect(() => fickle(book, terms)).toThrow(expect.objectContaining({ code: 'RULE_INVARIANT' }));
    checkedRule('greedy', (given) => {
      given.energyWh.fill(1000);
      return { fills: [] };
    })(book, terms);
    expect([...book.energyWh]).toEqual([100, 80, 60]);
  });
});
