import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FUND, NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import { TRADE_KINDS } from '../../protocol/receipts.ts';
import {
  ask,
  balanceOf,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  createTestState,
  decree,
  reading,
  TEST_POLICY,
  type TestAccount,
  type TestCommunity,
  type TestMarket,
} from '../testing/helpers.ts';

/** Members 0 and 2 live in zone 0, members 1 and 3 in zone 1, where there are two. */
function marketOf(given: TestCommunity = {}, account: TestAccount = {}): TestMarket {
  const genesis = createTestGenesis({ members: 4, miners: 1, ...given });
  return createTestMarket(genesis, createTestState(genesis, account));
}

const reserved = (market: TestMarket) =>
  [0, 1, 2, 3].map((member) => Number(market.state().reservedNanoEur(member)));
const balances = (market: TestMarket) => [0, 1, 2, 3].map((member) => balanceOf(market.state(), member));
/** Member 1 sells 10 Wh to member 0 in step 0. */
const agreed = (price: number, energyWh = 10) => contract({ step: 0, seller: 1, buyer: 0, energyWh, price });

describe('a contract', () => {
  it('reserves price and fee of the buyer, and is paid at clearing', () => {
    const market = marketOf({ zones: 2 });
    market.accept(market.startMs(0) - 1, [agreed(100_000)], 3);
    // Two legs of 1 % of the price each: the buyer pays 102 000 per kWh.
    expect(reserved(market)).toEqual([1_020_000, 0, 0, 0]);
    expect(balances(market)).toEqual([0n, 0n, 0n, 0n]);
    const { trades, clearings } = market.accept(market.startMs(0), [], 3);
    expect(trades).toEqual([
      {
        step: 0,
        sequence: 0,
        kind: TRADE_KINDS.indexOf('P2P'),
        seller: 1,
        buyer: 0,
        energyWh: 10,
        priceMicroEurPerKwh: 100_000,
        feeNanoEur: 20_000n,
        sellerBonusNanoEur: 0n,
        buyerBonusNanoEur: 0n,
        penaltyNanoEur: 0n,
        marketTimeMs: market.startMs(0),
      },
    ]);
    expect(clearings[0]).toMatchObject({ tradedWh: 10, orders: 0, contracts: 1, rule: 0, zonePrices: [] });
    expect(reserved(market)).toEqual([0, 0, 0, 0]);
    // Half of the fee goes to the author.
    expect(balances(market)).toEqual([-1_020_000n, 1_000_000n, 0n, 10_000n]);
    expect(balanceOf(market.state(), NETWORK_OPERATOR)).toBe(10_000n);
  });

  it('inside a zone owes no fee', () => {
    const market = marketOf({ policy: { zoneFeeMicroEurPerKwh: [7] } });
    market.accept(market.startMs(0) - 1, [agreed(100_000)]);
    expect(reserved(market)).toEqual([1_000_000, 0, 0, 0]);
    expect(market.accept(market.startMs(0), []).trades[0]!.feeNanoEur).toBe(0n);
  });

  it('rounds each leg down, adds the fixed fee of each zone, and pays no share of a price below zero', () => {
    const feeOf = (price: number) => {
      const market = marketOf({ zones: 2, policy: { zoneFeeMicroEurPerKwh: [5, 30] } });
      market.accept(market.startMs(0) - 1, [agreed(price)]);
      return market.state().contracts(0)[0]!.feeMicroEurPerKwh;
    };
    expect(feeOf(100_099)).toBe(1000 + 5 + 1000 + 30);
    expect(feeOf(100_100)).toBe(1001 + 5 + 1001 + 30);
    expect(feeOf(0)).toBe(35);
    expect(feeOf(-100_000)).toBe(35);
  });

  it("with a negative price reserves the seller's payment, and only a positive cost for the buyer", () => {
    const market = marketOf({ zones: 2, policy: { zoneFeeMicroEurPerKwh: [5, 30] } });
    market.accept(market.startMs(0) - 1, [agreed(-100_000)]);
    expect(reserved(market)).toEqual([0, 1_000_000, 0, 0]);
    market.accept(market.startMs(0), [], 3);
    expect(balances(market)).toEqual([1_000_000n - 350n, -1_000_000n, 0n, 175n]);
    const small = marketOf({ zones: 2, policy: { zoneFeeMicroEurPerKwh: [5, 30] } });
    small.accept(small.startMs(0) - 1, [agreed(-10)]);
    expect(reserved(small)).toEqual([250, 100, 0, 0]);
  });

  it('keeps the fee of the policy that was in force when it was included', () => {
    const market = marketOf({ zones: 2, params: { timeLockSteps: 0 } });
    const doubled = { ...TEST_POLICY, networkFeeBps: 400, minerFeeShareBps: 0 };
    const change = decree('policy', { step: 0, sequence: 0 }, { policy: doubled, fromStep: 0 });
    market.accept(market.startMs(0) - 1, [change, agreed(100_000)]);
    const { trades } = market.accept(market.startMs(0), [], 3);
    expect(market.state().policy().networkFeeBps).toBe(400);
    expect(trades[0]!.feeNanoEur).toBe(20_000n);
    expect(reserved(market)).toEqual([0, 0, 0, 0]);
    // The author's share is that of the policy in force.
    expect(balances(market)[3]).toBe(0n);
  });

  it('earns both parties their bonus, on price and fee', () => {
    const market = marketOf({ zones: 2 }, { bonusBps: 10_200 });
    market.accept(market.startMs(0) - 1, [agreed(100_000)]);
    const { trades } = market.accept(market.startMs(0), []);
    // 2 % of 1 000 000; 1 020 000 less 1 020 000 / 1.02.
    expect(trades[0]).toMatchObject({ sellerBonusNanoEur: 20_000n, buyerBonusNanoEur: 20_000n });
    expect(balanceOf(market.state(), FUND)).toBe(1_000_000_000n - 40_000n);
  });

  it('trades even if a party was suspended or expelled since; its orders do not', () => {
    for (const change of [{ status: 1 }, { suspendedUntilStep: 9 }]) {
      const market = marketOf();
      const asks = [ask({ step: 0, account: 1, energyWh: 5, limit: 1 })];
      market.accept(market.startMs(0) - 1, [
        bid({ step: 0, account: 0, energyWh: 5, limit: 9 }),
        ...asks,
        agreed(100_000),
      ]);
      market.state().setMember(1, { ...market.state().member(1), ...change });
      const { trades, clearings } = market.accept(market.startMs(0), []);
      expect(trades.map(({ kind, energyWh }) => [TRADE_KINDS[kind], energyWh])).toEqual([['P2P', 10]]);
      expect(clearings[0]).toMatchObject({ orders: 1, contracts: 1, tradedWh: 10 });
      expect(reserved(market)).toEqual([0, 0, 0, 0]);
    }
  });
});

describe('contracts and orders of a step', () => {
  it('share one list of trades, contracts first, and settle together', () => {
    const market = marketOf();
    market.accept(market.startMs(0) - 1, [
      bid({ step: 0, account: 0, energyWh: 30, limit: 120_000 }),
      ask({ step: 0, account: 1, energyWh: 40, limit: 100_000 }),
      agreed(90_000),
      contract({ step: 0, seller: 1, buyer: 2, energyWh: 7, price: 95_000, sequence: 1 }),
    ]);
    const { trades, clearings } = market.accept(market.startMs(0), []);
    const seen = trades.map(({ sequence, kind, buyer, energyWh }) => [
      sequence,
      TRADE_KINDS[kind],
      buyer,
      energyWh,
    ]);
    expect(seen).toEqual([
      [0, 'P2P', 0, 10],
      [1, 'P2P', 2, 7],
      [2, 'AUCTION', 0, 30],
    ]);
    expect(clearings[0]).toMatchObject({ tradedWh: 47, orders: 2, contracts: 2 });
    expect(market.state().positions(0)).toMatchObject([
      { account: 0, boughtWh: 40, soldWh: 0 },
      { account: 1, boughtWh: 0, soldWh: 47 },
      { account: 2, boughtWh: 7, soldWh: 0 },
    ]);
    const meters = [reading(0, 0, 40), reading(0, 1, 0, 47), reading(0, 2, 8), reading(0, 3, 0)];
    market.accept(market.startMs(1), meters);
    const settled = market.accept(market.startMs(2), []);
    expect(settled.trades.map(({ buyer, energyWh }) => [buyer, energyWh])).toEqual([[2, 1]]);
    expect(settled.settlements.map(({ p2pSteps }) => p2pSteps)).toEqual([1, 1, 1, 0]);
    expect(market.state().contracts(0)).toEqual([]);
  });

  it('keep a step from closing as an outage', () => {
    const market = marketOf();
    market.accept(market.startMs(1), [
      contract({ step: 2, seller: 1, buyer: 0, energyWh: 10, price: 100_000 }),
    ]);
    const late = [0, 1, 2].map(() => market.accept(market.startMs(9), []));
    expect(late.flatMap(({ trades }) => trades).filter(({ kind }) => kind === 0)).toHaveLength(1);
    expect(late.flatMap(({ settlements }) => settlements.map(({ step }) => step))).toEqual([2, 2, 2, 2]);
  });

  it('leave no reservation behind, and every balance follows from the trades', async () => {
    const agreements = fc.array(
      fc.record({
        seller: fc.nat({ max: 3 }),
        buyer: fc.nat({ max: 3 }),
        energyWh: fc.nat({ max: 3000 }),
        price: fc.integer({ min: -50_000, max: 300_000 }),
        isOrder: fc.boolean(),
      }),
      { maxLength: 14 },
    );
    await fc.assert(
      fc.property(agreements, fc.integer({ min: 1, max: 2 }), (rows, zones) => {
        const market = marketOf({ zones }, { bonusBps: 10_500 });
        const bodies = rows.map(({ seller, buyer, energyWh, price, isOrder }, i) => {
          if (!isOrder) {
            return contract({
              step: 0,
              seller,
              buyer,
              energyWh,
              price,
              sequence: i % 8,
              buyerSequence: i % 8,
            });
          }
          const fields = { step: 0, account: seller, energyWh, limit: price, sequence: i % 4 };
          return buyer % 2 === 0 ? bid(fields) : ask(fields);
        });
        market.block(market.startMs(0) - 1, bodies, 0);
        const { trades, clearings } = market.accept(market.startMs(0), [], 0);
        expect(reserved(market)).toEqual([0, 0, 0, 0]);
        const expected = [0n, 0n, 0n, 0n];
        for (const trade of trades) {
          const value = BigInt(trade.energyWh) * BigInt(trade.priceMicroEurPerKwh);
          expected[trade.buyer]! += trade.buyerBonusNanoEur - value - trade.feeNanoEur;
          expected[trade.seller]! += trade.sellerBonusNanoEur + value;
          expected[0]! += trade.feeNanoEur / 2n;
        }
        expect(balances(market)).toEqual(expected);
        const kept = trades.filter(({ kind }) => TRADE_KINDS[kind] === 'P2P').length;
        expect(clearings[0]!.contracts).toBe(kept);
      }),
      { numRuns: 60 },
    );
  });
});
