import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { BookRow } from './book.ts';
import { createBook } from './book.ts';
import { ASK, BID } from './interface.ts';
import { clearKda } from './kda.ts';
import type { Market } from './testing/markets.ts';
import { markets, termsOf, welfareOf } from './testing/markets.ts';
import { tradeReduction } from './trade-reduction.ts';

const run = (market: Market) => tradeReduction(createBook(market.rows), termsOf(market));

/** An order's gain relative to its true limit. */
function utility(market: Market, row: number, trueLimit: number): number {
  return run(market).fills.reduce((sum, fill) => {
    if (fill.buyerIndex === row) return sum + fill.energyWh * (trueLimit - fill.buyerPriceMicroEurPerKwh);
    if (fill.sellerIndex === row) return sum + fill.energyWh * (fill.sellerPriceMicroEurPerKwh - trueLimit);
    return sum;
  }, 0);
}

const withLimit = (market: Market, row: number, limitMicroEurPerKwh: number): Market => ({
  ...market,
  rows: market.rows.map((other, i) => (i === row ? { ...other, limitMicroEurPerKwh } : other)),
});

/** The largest gain of any order from any other limit in a range. */
function bestMisreport(market: Market, low: number, high: number): number {
  let most = -Infinity;
  for (const [row, { limitMicroEurPerKwh: truth }] of market.rows.entries()) {
    const honest = utility(market, row, truth);
    for (let limit = low; limit <= high; limit++) {
      most = Math.max(most, utility(withLimit(market, row, limit), row, truth) - honest);
    }
  }
  return most;
}

/** The market with limits shifted to the hub, where the rule's efficient volume and welfare are measured. */
function atHub({ rows, fees }: Market): BookRow[] {
  const zones = new Set(rows.filter((row) => row.energyWh > 0).map((row) => row.zone));
  const leg = (zone: number) => (zones.size > 1 ? fees[zone]! : 0);
  return rows.map((row) => ({
    ...row,
    zone: 0,
    limitMicroEurPerKwh: row.limitMicroEurPerKwh + (row.side === BID ? -1 : 1) * leg(row.zone),
  }));
}

/** The best orders of a side, up to but without the one that holds the last efficient Wh. */
function findWinners(rows: BookRow[], side: number, efficientWh: number) {
  const sign = side === BID ? -1 : 1;
  const bestFirst = rows
    .filter((row) => row.side === side && row.energyWh > 0)
    .sort((a, b) => sign * (a.limitMicroEurPerKwh - b.limitMicroEurPerKwh) || a.rank - b.rank);

  const winners: BookRow[] = [];
  let offeredWh = 0;
  for (const row of bestFirst) {
    if (offeredWh + row.energyWh >= efficientWh) break;
    winners.push(row);
    offeredWh += row.energyWh;
  }

  return { winners, offeredWh };
}

describe('truthfulness', () => {
  it('never rewards a misreported limit, in any market of 2 bids, 2 asks and limits 0..3', () => {
    const energies = [
      [1, 1, 1, 1],
      [3, 1, 2, 2],
      [1, 4, 5, 1],
    ];
    for (const energiesWh of energies) {
      for (let code = 0; code < 4 ** 4; code++) {
        const rows = energiesWh.map((energyWh, i) => ({
          zone: 0,
          side: i < 2 ? BID : ASK,
          energyWh,
          limitMicroEurPerKwh: Math.floor(code / 4 ** i) % 4,
          rank: i,
        }));
        const gain = bestMisreport({ rows, fees: [0], gridBuy: 0, gridSell: 0 }, -1, 4);
        expect({ rows, gain }).toEqual({ rows, gain: 0 });
      }
    }
  });

  it('never rewards a misreported limit, across zones, fees and energies', async () => {
    let trades = 0;
    await fc.assert(
      fc.property(markets(9), (market) => {
        if (market.rows.length === 0) return;
        if (run(market).tradedWh > 0) trades++;
        expect(bestMisreport(market, -7, 8)).toBe(0);
      }),
      { numRuns: 1_000 },
    );
    expect(trades).toBeGreaterThan(50);
  });
});

describe('the cost of the reduction', () => {
  it('loses exactly the marginal trade where all energies are equal', async () => {
    let reduced = 0;
    await fc.assert(
      fc.property(markets(16), (market) => {
        const rows = market.rows.map((row) => ({ ...row, zone: 0, energyWh: 1 }));
        const book = createBook(rows);
        const unit = { ...market, rows, fees: [0] };
        const best = clearKda(book, { feeMicroEurPerKwh: [0] }).tradedWh;
        const limits = (side: number) =>
          rows
            .filter((row) => row.side === side)
            .map((row) => row.limitMicroEurPerKwh)
            .sort((a, b) => (side === BID ? b - a : a - b));
        const [bids, asks] = [limits(BID), limits(ASK)];
        let welfare = 0;
        for (let i = 0; i < best - 1; i++) welfare += bids[i]! - asks[i]!;
        const auction = run(unit);
        expect(auction.tradedWh).toBe(Math.max(0, best - 1));
        expect(welfareOf(book, auction)).toBe(welfare);
        if (best > 1) reduced++;
        for (const fill of auction.fills) {
          expect(fill.buyerPriceMicroEurPerKwh).toBe(bids[best - 1]);
          expect(fill.sellerPriceMicroEurPerKwh).toBe(asks[best - 1]);
        }
      }),
      { numRuns: 1_000 },
    );
    expect(reduced).toBeGreaterThan(100);
  });

  it('loses no more volume than the greater dropped order, and keeps a spread of at least 0', async () => {
    await fc.assert(
      fc.property(markets(20), (market) => {
        const hub = createBook(atHub(market));
        const best = clearKda(hub, { feeMicroEurPerKwh: [0] });
        const auction = run(market);
        const greatest = market.rows.reduce((most, row) => Math.max(most, row.energyWh), 0);
        expect(auction.tradedWh).toBeLessThanOrEqual(best.tradedWh);
        expect(auction.tradedWh).toBeGreaterThanOrEqual(best.tradedWh - greatest);
        if (auction.tradedWh === 0) return;
        const [fill] = auction.fills;
        const legs = atHub(market);
        const legOf = (row: number) =>
          Math.abs(legs[row]!.limitMicroEurPerKwh - market.rows[row]!.limitMicroEurPerKwh);
        const marginalGain =
          fill!.buyerPriceMicroEurPerKwh -
          legOf(fill!.buyerIndex) -
          fill!.sellerPriceMicroEurPerKwh -
          legOf(fill!.sellerIndex);
        expect(marginalGain).toBeGreaterThanOrEqual(0);
      }),
      { numRuns: 1_500 },
    );
  });

  // Exact shares of the best orders keep the optimum's welfare per Wh. Whole Wh can fall below it, as the next test shows.
  it('gives each order ahead of the margin its share to within 1 Wh, and the others nothing', async () => {
    await fc.assert(
      fc.property(markets(20), (market) => {
        const rows = atHub(market);
        const efficientWh = clearKda(createBook(rows), { feeMicroEurPerKwh: [0] }).tradedWh;
        const bids = findWinners(rows, BID, efficientWh);
        const asks = findWinners(rows, ASK, efficientWh);

        const { tradedWh, filledWh } = run(market);
        expect(tradedWh).toBe(Math.min(bids.offeredWh, asks.offeredWh));

        for (const [i, row] of rows.entries()) {
          const { winners, offeredWh } = row.side === BID ? bids : asks;
          const shareWh = winners.includes(row) ? (row.energyWh * tradedWh) / offeredWh : 0;
          expect([Math.floor(shareWh), Math.ceil(shareWh)]).toContain(filledWh[i]);
        }
      }),
      { numRuns: 1_500 },
    );
  });

  it('rounds equal remainders by rank, even against a better limit', () => {
    const rows = [
      { side: BID, energyWh: 1, limitMicroEurPerKwh: 0 },
      { side: BID, energyWh: 1, limitMicroEurPerKwh: 0 },
      { side: BID, energyWh: 2, limitMicroEurPerKwh: 1 },
      { side: BID, energyWh: 3, limitMicroEurPerKwh: 1 },
      { side: ASK, energyWh: 3, limitMicroEurPerKwh: 0 },
      { side: ASK, energyWh: 4, limitMicroEurPerKwh: 0 },
    ].map((row, rank) => ({ ...row, zone: 0, rank }));

    // Ranks 1 and 5 are dropped. The other bids share 3 Wh as 0.5, 1 and 1.5.
    const { filledWh } = run({ rows, fees: [0], gridBuy: 0, gridSell: 0 });
    expect([...filledWh]).toEqual([1, 0, 1, 1, 3, 0]);
  });

  it('never costs the community money', async () => {
    await fc.assert(
      fc.property(markets(20), (market) => {
        for (const fill of run(market).fills) {
          const rest =
            fill.buyerPriceMicroEurPerKwh - fill.sellerPriceMicroEurPerKwh - fill.networkFeeMicroEurPerKwh;
          expect(rest).toBeGreaterThanOrEqual(0);
        }
      }),
      { numRuns: 500 },
    );
  });
});
