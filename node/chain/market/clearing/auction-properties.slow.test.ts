import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Genesis } from '../../protocol/types.ts';
import { callAuction } from '../order-book.ts';
import type { AuctionRule } from './auction.ts';
import { AUCTION_RULES } from './auction-rules.ts';
import { createBook } from './book.ts';
import { ASK, BID } from './interface.ts';
import { payAsBid } from './pay-as-bid.ts';
import type { Market } from './testing/markets.ts';
import { bookOf, markets, paidByRow, termsOf } from './testing/markets.ts';

const THIN = { clearingRule: 0, thinMarketMembers: 3 } as Genesis['params'];
const RULES: Record<string, AuctionRule> = {
  ...AUCTION_RULES,
  'kda, thin markets posted': (book, terms) => callAuction(THIN, book, terms).auction,
  'pay-as-bid': payAsBid,
};
/** Rules that break ties of limits by row instead of sharing by rank. */
const BY_ROW = new Set(['pairwise-midpoint', 'pay-as-bid']);
const MAX_WH = 2 ** 32 - 1;

const run = (rule: AuctionRule, market: Market) => rule(createBook(market.rows), termsOf(market));

it('numbers the rules as the genesis does', () => {
  expect(Object.keys(AUCTION_RULES)).toEqual([
    'kda',
    'pairwise-midpoint',
    'trade-reduction',
    'mid-market-rate',
  ]);
});

describe.each(Object.entries(RULES))('%s', (name, rule) => {
  it('conserves energy and respects orders, limits and fees', async () => {
    let across = 0;
    await fc.assert(
      fc.property(markets(24), (market) => {
        const { rows, fees } = market;
        const { fills, filledWh, tradedWh, zonePriceMicroEurPerKwh } = run(rule, market);
        const sums = rows.map(() => 0);
        const active = fees.map(() => false);
        for (const fill of fills) {
          const seller = rows[fill.sellerIndex]!;
          const buyer = rows[fill.buyerIndex]!;
          expect([seller.side, buyer.side]).toEqual([ASK, BID]);
          expect(fill.energyWh).toBeGreaterThan(0);
          sums[fill.sellerIndex]! += fill.energyWh;
          sums[fill.buyerIndex]! += fill.energyWh;
          active[seller.zone] = true;
          active[buyer.zone] = true;
          expect(fill.buyerPriceMicroEurPerKwh).toBeLessThanOrEqual(buyer.limitMicroEurPerKwh);
          expect(fill.sellerPriceMicroEurPerKwh).toBeGreaterThanOrEqual(seller.limitMicroEurPerKwh);
          const legs = seller.zone === buyer.zone ? 0 : fees[seller.zone]! + fees[buyer.zone]!;
          if (seller.zone !== buyer.zone) across++;
          expect(fill.networkFeeMicroEurPerKwh).toBe(legs);
          const wedge = fill.buyerPriceMicroEurPerKwh - fill.sellerPriceMicroEurPerKwh - legs;
          expect(wedge).toBeGreaterThanOrEqual(0);
          if (name !== 'trade-reduction') expect(wedge).toBe(0);
        }
        expect(Array.from(filledWh)).toEqual(sums);
        for (const [i, row] of rows.entries()) expect(sums[i]).toBeLessThanOrEqual(row.energyWh);
        for (const side of [BID, ASK]) {
          expect(sums.reduce((sum, wh, i) => sum + (rows[i]!.side === side ? wh : 0), 0)).toBe(tradedWh);
        }
        expect(zonePriceMicroEurPerKwh.map((price) => price !== null)).toEqual(active);
      }),
      { numRuns: 1_500 },
    );
    expect(across).toBeGreaterThan(100);
  });

  it('states the mean price of every zone, rounded down', async () => {
    await fc.assert(
      fc.property(markets(16), (market) => {
        const { fills, zonePriceMicroEurPerKwh } = run(rule, market);
        for (const [zone, price] of zonePriceMicroEurPerKwh.entries()) {
          let wh = 0;
          let nanoEur = 0;
          for (const fill of fills) {
            const parts = [
              [fill.sellerIndex, fill.sellerPriceMicroEurPerKwh],
              [fill.buyerIndex, fill.buyerPriceMicroEurPerKwh],
            ] as const;
            for (const [row, at] of parts) {
              if (market.rows[row]!.zone !== zone) continue;
              wh += fill.energyWh;
              nanoEur += fill.energyWh * at;
            }
          }
          expect(price).toBe(wh === 0 ? null : Math.floor(nanoEur / wh));
        }
      }),
      { numRuns: 500 },
    );
  });

  it('is deterministic and does not modify the book', async () => {
    await fc.assert(
      fc.property(markets(16), (market) => {
        const book = createBook(market.rows);
        expect(rule(book, termsOf(market))).toEqual(rule(book, termsOf(market)));
        expect(book).toEqual(createBook(market.rows));
      }),
      { numRuns: 300 },
    );
  });

  it('permutes its results with the rows', async () => {
    const all = markets(20).map((market) => {
      if (!BY_ROW.has(name)) return market;
      // Distinct limits, because the rule breaks ties by row.
      const seen = new Set<string>();
      const fresh = ({ side, limitMicroEurPerKwh }: Market['rows'][number]) => {
        const key = `${side} ${limitMicroEurPerKwh}`;
        return !seen.has(key) && seen.add(key);
      };
      return { ...market, rows: market.rows.filter(fresh).map((row, rank) => ({ ...row, rank })) };
    });
    const shuffled = all.chain((market) =>
      fc.tuple(fc.constant(market), fc.shuffledSubarray(market.rows, { minLength: market.rows.length })),
    );
    await fc.assert(
      fc.property(shuffled, ([market, rows]) => {
        const straight = run(rule, market);
        const moved = run(rule, { ...market, rows });
        expect(Array.from(moved.filledWh)).toEqual(rows.map(({ rank }) => straight.filledWh[rank]));
        const paid = paidByRow(straight);
        expect(paidByRow(moved)).toEqual(rows.map(({ rank }) => paid[rank]));
        expect(moved.zonePriceMicroEurPerKwh).toEqual(straight.zonePriceMicroEurPerKwh);
      }),
      { numRuns: 500 },
    );
  });
});

it.each(['pairwise-midpoint', 'trade-reduction'] as const)(
  '%s: ranks move at most 1 Wh unless limits tie',
  async (name) => {
    await fc.assert(
      fc.property(markets(16), (market) => {
        // The limits differ by more than any fees.
        const rows = market.rows.map((row, i) => ({
          ...row,
          limitMicroEurPerKwh: 10 * (16 * row.limitMicroEurPerKwh + i),
        }));
        const relabelled = rows.map((row) => ({ ...row, rank: rows.length - 1 - row.rank }));
        const filled = (book: Market['rows']) => run(AUCTION_RULES[name], { ...market, rows: book }).filledWh;
        const before = filled(rows);
        for (const [i, wh] of filled(relabelled).entries())
          expect(Math.abs(wh - before[i]!)).toBeLessThanOrEqual(1);
      }),
      { numRuns: 300 },
    );
  },
);

describe.each(['kda', 'mid-market-rate'] as const)('%s after relabelling', (name) => {
  it("changes no order's fill by more than 1 Wh, within a zone, across zones or in total", async () => {
    // Few distinct energies, and limits on either side of the price plus its leg: remainders are often tied.
    const tied = markets(24).map((market) => ({
      ...market,
      ...{ gridBuy: 0, gridSell: 0 },
      rows: market.rows.map((row) => {
        const eagerness = Math.abs(row.limitMicroEurPerKwh) % 2 === 0 ? 0 : 5;
        return {
          ...row,
          energyWh: 1 + (row.energyWh % 3),
          limitMicroEurPerKwh: row.side === BID ? eagerness : -eagerness,
        };
      }),
    }));
    const relabelled = fc.oneof(markets(24), tied).chain((market) => {
      const ranks = market.rows.map(({ rank }) => rank);
      return fc.tuple(
        fc.constant(market),
        fc.shuffledSubarray(ranks, { minLength: ranks.length, maxLength: ranks.length }),
      );
    });
    const energyOf = (market: Market) => {
      const { fills, filledWh } = run(AUCTION_RULES[name], market);
      const acrossWh = market.rows.map(() => 0);
      for (const { sellerIndex, buyerIndex, energyWh } of fills) {
        if (market.rows[sellerIndex]!.zone === market.rows[buyerIndex]!.zone) continue;
        acrossWh[sellerIndex]! += energyWh;
        acrossWh[buyerIndex]! += energyWh;
      }
      return { filledWh, acrossWh, homeWh: acrossWh.map((wh, row) => filledWh[row]! - wh) };
    };
    let moved = 0;
    await fc.assert(
      fc.property(relabelled, ([market, ranks]) => {
        const rows = market.rows.map((row, i) => ({ ...row, rank: ranks[i]! }));
        const before = energyOf(market);
        const after = energyOf({ ...market, rows });
        for (const row of rows.keys()) {
          const gap = Math.abs(before.filledWh[row]! - after.filledWh[row]!);
          expect(gap).toBeLessThanOrEqual(1);
          if (gap > 0) moved++;
          // Under `kda` a zone has one price, wherever the energy comes from: the local share does not matter.
          if (name === 'kda') continue;
          expect(Math.abs(before.homeWh[row]! - after.homeWh[row]!)).toBeLessThanOrEqual(1);
          expect(Math.abs(before.acrossWh[row]! - after.acrossWh[row]!)).toBeLessThanOrEqual(1);
        }
      }),
      { numRuns: 5_000 },
    );
    expect(moved).toBeGreaterThan(100);
  });
});

describe.each(Object.entries(RULES))('%s at the edges', (_name, rule) => {
  const terms = termsOf({ fees: [1, 2], gridBuy: 200, gridSell: 100 });
  const nothing = { fills: [], zonePriceMicroEurPerKwh: [null, null], tradedWh: 0 };

  it('does not trade in empty, one-sided or zero-energy books', () => {
    for (const book of [
      bookOf(),
      bookOf([0, BID, 5, 300], [1, BID, 5, 300]),
      bookOf([0, ASK, 5, 10], [1, ASK, 5, 10]),
      bookOf([0, ASK, 0, 10], [0, BID, 5, 300]),
      bookOf([0, ASK, 5, 160], [0, BID, 5, 140]),
    ]) {
      expect(rule(book, terms)).toEqual({ ...nothing, filledWh: new Uint32Array(book.count) });
    }
    expect(rule(bookOf(), { ...terms, tariff: { feeMicroEurPerKwh: [] } }).zonePriceMicroEurPerKwh).toEqual(
      [],
    );
  });

  it('ignores array positions past the count', () => {
    const book = { ...bookOf([0, BID, 5, 300], [0, ASK, 5, 10], [0, ASK, 5, 20]), count: 1 };
    expect(rule(book, terms)).toEqual({ ...nothing, filledWh: new Uint32Array(1) });
  });

  it('trades the greatest energies between the extreme limits exactly', () => {
    const [top, bottom] = [2 ** 31 - 1, -(2 ** 31)];
    const bids = Array.from({ length: 4 }, () => [0, BID, MAX_WH, top] as const);
    const asks = Array.from({ length: 4 }, () => [1, ASK, MAX_WH, bottom] as const);
    const { filledWh, fills, tradedWh } = rule(bookOf(...bids, ...asks), {
      ...terms,
      tariff: { feeMicroEurPerKwh: [2 ** 31 - 1, 0] },
      gridBuyMicroEurPerKwh: 0,
      gridSellMicroEurPerKwh: 0,
    });
    expect(tradedWh).toBeGreaterThanOrEqual(3 * MAX_WH);
    expect(filledWh.reduce((sum, wh) => sum + wh, 0)).toBe(2 * tradedWh);
    for (const fill of fills) {
      expect(fill.buyerPriceMicroEurPerKwh).toBeLessThanOrEqual(top);
      expect(fill.sellerPriceMicroEurPerKwh).toBeGreaterThanOrEqual(bottom);
    }
  });

  it('refuses a book it cannot clear', () => {
    expect(() => rule(bookOf([2, BID, 1, 1]), terms)).toThrow('zone');
    expect(() => rule(bookOf([0, 2, 1, 1]), terms)).toThrow('side');
    expect(() => rule(bookOf(), { ...terms, tariff: { feeMicroEurPerKwh: [-1] } })).toThrow('fee');
    expect(() => rule({ ...bookOf(), count: 2 ** 21 + 1 }, terms)).toThrow('2^21');
  });
});

describe('negative prices and identical orders', () => {
  const identical = bookOf(
    ...[0, 1, 2].map(() => [0, BID, 10, -40] as const),
    ...[0, 1, 2].map(() => [0, ASK, 8, -60] as const),
  );
  const terms = termsOf({ fees: [7], gridBuy: -30, gridSell: -71 });
  const summary = (rule: AuctionRule) => {
    const { filledWh, fills } = rule(identical, terms);
    return {
      filledWh: Array.from(filledWh),
      prices: [...new Set(fills.map((f) => `${f.sellerPriceMicroEurPerKwh}/${f.buyerPriceMicroEurPerKwh}`))],
    };
  };

  it('treats identical orders equally at negative prices', () => {
    expect(summary(AUCTION_RULES.kda)).toEqual({ filledWh: [8, 8, 8, 8, 8, 8], prices: ['-40/-40'] });
    expect(summary(AUCTION_RULES['mid-market-rate'])).toEqual({
      filledWh: [8, 8, 8, 8, 8, 8],
      prices: ['-51/-51'],
    });
    expect(summary(AUCTION_RULES['trade-reduction'])).toEqual({
      filledWh: [8, 8, 0, 8, 8, 0],
      prices: ['-60/-40'],
    });
    expect(summary(AUCTION_RULES['pairwise-midpoint'])).toEqual({
      filledWh: [10, 10, 4, 8, 8, 8],
      prices: ['-50/-50'],
    });
    expect(summary(payAsBid)).toEqual({ filledWh: [10, 10, 4, 8, 8, 8], prices: ['-40/-40'] });
  });
});
