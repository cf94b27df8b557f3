import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../protocol/accounts.ts';
import { NO_TARIFF } from '../protocol/presets/seed-policy.ts';
import { TRADE_KINDS } from '../protocol/receipts.ts';
import type { TransactionBody } from '../protocol/types.ts';
import {
  ask,
  balanceOf,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  createTestState,
  reading,
  type TestCommunity,
  type TestMarket,
} from './testing/helpers.ts';

const [KDA, PAIRWISE, TRADE_REDUCTION, MID_MARKET] = [0, 1, 2, 3];
const POSTED = 255;
const MEMBERS = 6;

function marketOf(clearingRule: number, given: TestCommunity = {}): TestMarket {
  const { params, ...rest } = given;
  return createTestMarket(
    createTestGenesis({ members: MEMBERS, miners: 1, ...rest, params: { clearingRule, ...params } }),
  );
}

const buy = (account: number, energyWh: number, limit: number) => bid({ step: 0, account, energyWh, limit });
const sell = (account: number, energyWh: number, limit: number) => ask({ step: 0, account, energyWh, limit });
/** Members 0 to 2 buy 100 Wh each, members 3 to 5 sell as much. */
const BOOK = [
  buy(0, 100, 150_000),
  buy(1, 100, 130_000),
  buy(2, 100, 118_000),
  sell(3, 100, 90_000),
  sell(4, 100, 100_000),
  sell(5, 100, 117_000),
];

/** Clears step 0. Returns each trade's buyer, seller, Wh, seller price and payment to the fund. */
function clear(market: TestMarket, orders: readonly TransactionBody[] = BOOK) {
  market.accept(market.startMs(0) - 1, orders, 5);
  const { trades, clearings } = market.accept(market.startMs(0), [], 5);
  const rows = trades
    .map((trade) => [
      trade.buyer,
      trade.seller,
      trade.energyWh,
      trade.priceMicroEurPerKwh,
      Number(trade.penaltyNanoEur),
    ])
    .sort((a, b) => a[0]! - b[0]! || a[1]! - b[1]!);
  return { rows, trades, clearing: clearings[0]! };
}

describe('the clearing rule in the genesis', () => {
  it('0 clears at one price', () => {
    const { rows, clearing } = clear(marketOf(KDA));
    // All 300 Wh trade: any price from 117 000 to 118 000 clears them.
    expect(rows.map(([, , energyWh, price, fund]) => [energyWh, price, fund])).toEqual(
      Array(3).fill([100, 117_500, 0]),
    );
    expect(clearing).toMatchObject({
      rule: KDA,
      tradedWh: 300,
      zonePrices: [{ zone: 0, priceMicroEurPerKwh: 117_500 }],
    });
  });

  it('1 clears best bid with best ask, each pair at its own midpoint', () => {
    const { rows, clearing } = clear(marketOf(PAIRWISE));
    expect(rows).toEqual([
      [0, 3, 100, 120_000, 0],
      [1, 4, 100, 115_000, 0],
      [2, 5, 100, 117_500, 0],
    ]);
    expect(clearing).toMatchObject({
      rule: PAIRWISE,
      zonePrices: [{ zone: 0, priceMicroEurPerKwh: 117_500 }],
    });
  });

  it('2 drops the marginal pair, which sets the prices; the spread goes to the fund', () => {
    const market = marketOf(TRADE_REDUCTION);
    const fund = balanceOf(market.state(), FUND);
    const { rows, clearing } = clear(market);
    expect(rows.map(([buyer, , energyWh, price, toFund]) => [buyer, energyWh, price, toFund])).toEqual([
      [0, 100, 117_000, 100_000],
      [1, 100, 117_000, 100_000],
    ]);
    expect(clearing).toMatchObject({ rule: TRADE_REDUCTION, tradedWh: 200, orders: 6 });
    expect(balanceOf(market.state(), FUND) - fund).toBe(200_000n);
    // Buyers pay 118 000, the limit of the bid that was dropped.
    expect([0, 1, 2].map((member) => balanceOf(market.state(), member))).toEqual([
      -11_800_000n,
      -11_800_000n,
      0n,
    ]);
  });

  it("3 clears midway between the aggregator's two prices", () => {
    const tariff = {
      ...NO_TARIFF,
      bands: [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 180_000 }],
      feedInMicroEurPerKwh: 60_001,
    };
    const { rows, clearing } = clear(marketOf(MID_MARKET, { policy: { tariff } }));
    // floor((180 000 + 60 001) / 2) = 120 000: two bids accept it, and three asks, which are rationed.
    expect(rows.every(([, , , price, fund]) => price === 120_000 && fund === 0)).toBe(true);
    expect(clearing).toMatchObject({ rule: MID_MARKET, tradedWh: 200 });
    const soldWh = [3, 4, 5].map((member) =>
      rows.filter(([, seller]) => seller === member).reduce((sum, [, , energyWh]) => sum + energyWh!, 0),
    );
    expect([...soldWh].sort()).toEqual([66, 67, 67]);
    // Without bands: around the reference price.
    const around = clear(marketOf(MID_MARKET));
    expect(around.rows.every(([, , , price]) => price === 115_000)).toBe(true);
  });

  it('decides who pays the legs between zones', () => {
    const orders = [buy(0, 100, 150_000), sell(1, 100, 90_000)];
    // Members 0 and 1 live in two zones; a leg is 1 % of 115 000.
    const money = (rule: number) => {
      const market = marketOf(rule, { zones: 2 });
      const { trades } = clear(market, orders);
      expect(trades.map(({ feeNanoEur }) => feeNanoEur)).toEqual([230_000n]);
      expect(balanceOf(market.state(), NETWORK_OPERATOR)).toBe(115_000n);
      return [0, 1].map((member) => balanceOf(market.state(), member) / 100n);
    };
    expect(money(KDA)).toEqual([-121_150n, 118_850n]);
    expect(money(PAIRWISE)).toEqual([-121_150n, 118_850n]);
    expect(money(MID_MARKET)).toEqual([-116_150n, 113_850n]);
  });
});

describe('a thin market', () => {
  const thin = (thinMarketMembers: number, orders: readonly TransactionBody[], rule = KDA) =>
    clear(marketOf(rule, { params: { thinMarketMembers } }), orders);

  it('clears at the posted rate, and its receipt reports rule 255', () => {
    const { rows, clearing } = thin(3, BOOK.slice(1));
    // Two buyers; 115 000 is the middle. Two asks accept it.
    expect(clearing).toMatchObject({ rule: POSTED, orders: 5, tradedWh: 200 });
    expect(rows.every(([, , , price]) => price === 115_000)).toBe(true);
  });

  it('has fewer distinct members than the threshold on either side, whatever their orders', () => {
    expect(thin(3, BOOK).clearing.rule).toBe(KDA);
    expect(thin(4, BOOK).clearing.rule).toBe(POSTED);
    expect(thin(3, BOOK.slice(0, 5)).clearing.rule).toBe(POSTED);
    const again = bid({ step: 0, account: 1, energyWh: 5, limit: 150_000, sequence: 1 });
    expect(thin(3, [...BOOK.slice(1), again]).clearing.rule).toBe(POSTED);
    expect(thin(3, [buy(0, 1, -5), ...BOOK.slice(1)]).clearing.rule).toBe(KDA);
    // Contracts do not count as orders.
    const agreed = contract({ step: 0, seller: 5, buyer: 0, energyWh: 5, price: 1 });
    expect(thin(3, [agreed, ...BOOK.slice(1)]).clearing.rule).toBe(POSTED);
  });

  it('is disabled by a threshold of 0, and an empty book does not trade', () => {
    expect(thin(0, BOOK.slice(0, 1)).clearing).toMatchObject({ rule: KDA, tradedWh: 0 });
    expect(thin(0, [], PAIRWISE).clearing.rule).toBe(PAIRWISE);
    expect(thin(1, []).clearing).toMatchObject({ rule: POSTED, tradedWh: 0 });
  });
});

describe('under every rule', () => {
  const rows = fc.array(
    fc.record({
      account: fc.nat({ max: MEMBERS - 1 }),
      sells: fc.boolean(),
      energyWh: fc.integer({ min: 1, max: 3000 }),
      limit: fc.integer({ min: -30_000, max: 260_000 }),
      meterWh: fc.tuple(fc.nat({ max: 3000 }), fc.nat({ max: 3000 })),
    }),
    { maxLength: 16 },
  );
  const given = fc.record({
    rows,
    rule: fc.nat({ max: 3 }),
    zones: fc.integer({ min: 1, max: 3 }),
    thin: fc.nat({ max: 3 }),
    bonusBps: fc.constantFrom(10_000, 11_000),
    grantNanoEur: fc.constantFrom(0n, 1_000_000n, 1_000_000_000n),
  });

  it('a step conserves energy and money: balances follow from the trades, and all limits hold', async () => {
    await fc.assert(
      fc.property(given, ({ rows, rule, zones, thin, bonusBps, grantNanoEur }) => {
        const genesis = createTestGenesis({
          members: MEMBERS,
          miners: 1,
          zones,
          grantNanoEur,
          params: { clearingRule: rule, thinMarketMembers: thin },
        });
        const market = createTestMarket(genesis, createTestState(genesis, { bonusBps }));
        const bodies = rows.map(({ account, sells, energyWh, limit }, i) =>
          (sells ? ask : bid)({ step: 0, account, energyWh, limit, sequence: i % 4 }),
        );
        market.block(market.startMs(0) - 1, bodies);
        const limits = market.state().orders(0);
        const cleared = market.accept(market.startMs(0), []);
        const meters = rows.map(({ account, meterWh }) => reading(0, account, ...meterWh));
        market.block(market.startMs(1), meters);
        const settled = market.accept(market.startMs(2), []);

        const expected = new Map<number, bigint>([[FUND, grantNanoEur]]);
        const move = (account: number, amount: bigint) =>
          expected.set(account, (expected.get(account) ?? 0n) + amount);
        for (const trade of [...cleared.trades, ...settled.trades]) {
          const value = BigInt(trade.energyWh) * BigInt(trade.priceMicroEurPerKwh);
          const { feeNanoEur, penaltyNanoEur, sellerBonusNanoEur, buyerBonusNanoEur } = trade;
          move(trade.seller, value + sellerBonusNanoEur);
          move(trade.buyer, buyerBonusNanoEur - value - feeNanoEur - penaltyNanoEur);
          move(FUND, penaltyNanoEur - sellerBonusNanoEur - buyerBonusNanoEur);
          move(NETWORK_OPERATOR, feeNanoEur - feeNanoEur / 2n);
          move(0, feeNanoEur / 2n);
        }
        for (const account of [0, 1, 2, 3, 4, 5, AGGREGATOR, NETWORK_OPERATOR, FUND]) {
          expect(balanceOf(market.state(), account)).toBe(expected.get(account) ?? 0n);
        }
        const filled = new Map<number, number>();
        for (const trade of cleared.trades) {
          expect(TRADE_KINDS[trade.kind]).toBe('AUCTION');
          const wh = BigInt(trade.energyWh);
          const paid = trade.priceMicroEurPerKwh + Number((trade.feeNanoEur + trade.penaltyNanoEur) / wh);
          const of = (account: number) => limits.filter((order) => order.account === account);
          const highest = Math.max(...of(trade.buyer).map((order) => order.limitMicroEurPerKwh));
          const lowest = Math.min(...of(trade.seller).map((order) => order.limitMicroEurPerKwh));
          expect(paid).toBeLessThanOrEqual(highest);
          expect(trade.priceMicroEurPerKwh).toBeGreaterThanOrEqual(lowest);
          for (const account of [trade.buyer, trade.seller])
            filled.set(account, (filled.get(account) ?? 0) + trade.energyWh);
        }
        for (const [account, energyWh] of filled) {
          const offered = limits.filter((order) => order.account === account);
          expect(energyWh).toBeLessThanOrEqual(offered.reduce((sum, order) => sum + order.energyWh, 0));
        }
        const reserved = [0, 1, 2, 3, 4, 5].map((member) => market.state().reservedNanoEur(member));
        expect(reserved).toEqual(Array(MEMBERS).fill(0n));
      }),
      { numRuns: 80 },
    );
  });
});
