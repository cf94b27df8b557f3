/** Gains worked out by hand in a market of three bids and three asks of 1 kWh each. */
import { describe, expect, it } from 'vitest';
import { AUCTION_RULES } from '../../../chain/market/clearing/auction-rules.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { bestResponse, LIMIT_GRID, surplusNanoEur, type TrueMarket } from './best-response.ts';
import { drawTrueMarket, manipulationOf, manipulationTable } from './manipulation-table.ts';

const UNIT_WH = 1000;
const order = (side: number, valueMicroEurPerKwh: number, energyWh = UNIT_WH) => ({
  zone: 0,
  side,
  energyWh,
  valueMicroEurPerKwh,
});
const terms = {
  tariff: { feeMicroEurPerKwh: [0] },
  gridBuyMicroEurPerKwh: 12_000,
  gridSellMicroEurPerKwh: 1000,
};
/** Bids of 10, 8 and 6, asks of 3, 5 and 7: two trades. */
const MARKET: TrueMarket = {
  orders: [
    order(BID, 10_000),
    order(BID, 8000),
    order(BID, 6000),
    order(ASK, 3000),
    order(ASK, 5000),
    order(ASK, 7000),
  ],
  terms,
};
const gains = (rule: keyof typeof AUCTION_RULES) =>
  MARKET.orders.map((_, row) => {
    const { honestNanoEur, bestNanoEur } = bestResponse(AUCTION_RULES[rule], MARKET, row, LIMIT_GRID);
    return Number(bestNanoEur - honestNanoEur) / UNIT_WH;
  });

describe('the best response', () => {
  it('under kda moves the price between the rejected orders', () => {
    // Price floor((6 000 + 7 000) / 2). A buyer that reports 6 000 or a little more makes it 6 000, a seller that
    // reports up to 7 000 makes it 6 999 or 7 000. Rejected orders are worth too little to trade.
    const [a, b, c, d, e, f] = gains('kda');
    expect([a, b]).toEqual([500, 500]);
    expect(d).toBeGreaterThanOrEqual(499);
    expect(d).toBeLessThanOrEqual(500);
    expect(e).toBe(d);
    expect([c, f]).toEqual([0, 0]);
  });

  it('under trade reduction is truthful, for orders of one energy (McAfee 1992)', () => {
    expect(gains('trade-reduction')).toEqual([0, 0, 0, 0, 0, 0]);
    const rng = createRng(42n);
    for (let i = 0; i < 10; i++) {
      const market = drawTrueMarket(rng, 10, true);
      expect(manipulationOf(AUCTION_RULES['trade-reduction'], [market], LIMIT_GRID)).toMatchObject({
        gainersShare: 0,
        maxGainMicroEurPerKwh: 0,
      });
    }
  });

  it('under trade reduction may be another energy: a larger bid is no longer the marginal one', () => {
    // The bid of 8 sets the price and is not filled. Asking for 1 500 Wh it reaches into the ask of 7, and so on: the
    // theorem takes energies as given.
    const rule = AUCTION_RULES['trade-reduction'];
    const { report, honestNanoEur, bestNanoEur } = bestResponse(rule, MARKET, 1);
    expect(honestNanoEur).toBe(0n);
    expect(bestNanoEur).toBeGreaterThan(0n);
    expect(report.energyWh).not.toBe(UNIT_WH);
  });

  it('under the posted rate never moves the price, but asks for more than it needs where energy is rationed', () => {
    // Rate 6 500: bids of 10 and 8 accept, and asks of 3 and 5. Both sides have equal volume.
    expect(gains('mid-market-rate')).toEqual([0, 0, 0, 0, 0, 0]);
    // Twice the demand: each gets half. Asking for twice as much gets two thirds of the 1 000 Wh: 667 instead of 500.
    const short: TrueMarket = { orders: [order(BID, 10_000), order(BID, 10_000), order(ASK, 3000)], terms };
    const { report, honestNanoEur, bestNanoEur } = bestResponse(AUCTION_RULES['mid-market-rate'], short, 0);
    expect(report.energyWh).toBe(2000);
    expect(honestNanoEur).toBe(500n * 3500n);
    expect(bestNanoEur).toBe(667n * 3500n);
  });

  it("under the pairwise midpoint is to misreport the energy's value", () => {
    // Truthful, the bid of 10 meets the ask of 3 at 6 500. Reporting just enough to come second it meets the ask of 5.
    const [a] = gains('pairwise-midpoint');
    const { report } = bestResponse(AUCTION_RULES['pairwise-midpoint'], MARKET, 0);
    expect(report.limitMicroEurPerKwh).toBeLessThan(8000);
    // At 6 000 or above it still trades: (6 000 + 5 000) / 2 = 5 500, or with the ask of 3 first in a tie.
    expect(a).toBeGreaterThanOrEqual(1000);
    expect(a).toBeLessThanOrEqual(2000);
  });
});

describe("a member's surplus from an auction", () => {
  const auctionOf = (rows: readonly ReturnType<typeof order>[], row: number) =>
    surplusNanoEur(
      { orders: rows, terms },
      row,
      AUCTION_RULES.kda(
        {
          count: 2,
          zone: Uint8Array.from([0, 0]),
          side: Uint8Array.from([BID, ASK]),
          energyWh: Uint32Array.from([1500, 1500]),
          limitMicroEurPerKwh: Int32Array.from([8000, 6000]),
          rank: Uint32Array.from([0, 1]),
        },
        terms,
      ),
    );

  it("values energy beyond its need or supply at the aggregator's prices", () => {
    // 1 500 Wh trade at 7 000; the member wants 1 000 of them.
    expect(auctionOf([order(BID, 8000), order(ASK, 6000)], 0)).toBe(
      1000n * 8000n + 500n * 1000n - 1500n * 7000n,
    );
    expect(auctionOf([order(BID, 8000), order(ASK, 6000)], 1)).toBe(
      1500n * 7000n - 1000n * 6000n - 500n * 12_000n,
    );
  });
});

describe('the table', () => {
  const study = { seed: 1n, markets: 3, sizes: [4, 12], unitEnergy: true };
  const rows = [...manipulationTable(study)];
  const row = (rule: string, orders: number, reports = 'limit') =>
    rows.find((held) => held.rule === rule && held.orders === orders && held.reports === reports)!;

  it('has every rule and size, and is the same for the same seed', () => {
    const names = Object.keys(AUCTION_RULES).flatMap((rule) => [`${rule} limit`, `${rule} limit and energy`]);
    expect(rows.map(({ rule, reports, orders }) => `${orders} ${rule} ${reports}`)).toEqual(
      [4, 12].flatMap((orders) => names.map((name) => `${orders} ${name}`)),
    );
    expect([...manipulationTable({ ...study, sizes: [4] })]).toEqual(rows.slice(0, 8));
    expect(row('kda', 12)).toMatchObject({ markets: 3, members: 36 });
  });

  it('shows that a true limit is best under trade reduction and the posted rate, and not under the others', () => {
    for (const rule of ['trade-reduction', 'mid-market-rate']) {
      expect(row(rule, 12)).toMatchObject({ gainersShare: 0, maxGainMicroEurPerKwh: 0, maxGainShare: 0 });
    }
    expect(row('kda', 12).gainersShare).toBeGreaterThan(0);
    expect(row('pairwise-midpoint', 12).meanGainMicroEurPerKwh).toBeGreaterThan(
      row('kda', 12).meanGainMicroEurPerKwh,
    );
  });

  it('never gains less with a larger choice of reports', () => {
    for (const rule of Object.keys(AUCTION_RULES)) {
      const [limits, all] = [row(rule, 12), row(rule, 12, 'limit and energy')];
      expect(all.meanGainMicroEurPerKwh).toBeGreaterThanOrEqual(limits.meanGainMicroEurPerKwh);
    }
  });
});
