import { describe, expect, it } from 'vitest';
import { FUND, NETWORK_OPERATOR } from '../protocol/accounts.ts';
import { TRADE_KINDS } from '../protocol/receipts.ts';
import {
  ask,
  balanceOf,
  bid,
  cancel,
  contract,
  createTestGenesis,
  createTestMarket,
  createTestState,
  type TestAccount,
  type TestCommunity,
  type TestMarket,
} from './testing/helpers.ts';

function marketOf(given: TestCommunity = {}, account: TestAccount = {}): TestMarket {
  const genesis = createTestGenesis({ members: 4, miners: 1, ...given });
  return createTestMarket(genesis, createTestState(genesis, account));
}

/** Clears step 0 with these orders; member 3 is the author. */
function clear(market: TestMarket, orders: Parameters<TestMarket['accept']>[1]) {
  market.accept(market.startMs(0) - 1, orders, 3);
  return market.accept(market.startMs(0), [], 3);
}

const buyer = (limit: number, energyWh = 1000) => bid({ step: 0, account: 0, energyWh, limit });
const seller = (limit: number, energyWh = 1000) => ask({ step: 0, account: 1, energyWh, limit });

describe('the auction', () => {
  it('pays for a fill immediately, at the midpoint', () => {
    const market = marketOf();
    const { trades, clearings } = clear(market, [buyer(120_001), seller(100_000)]);
    expect(trades).toHaveLength(1);
    expect(trades[0]).toMatchObject({
      step: 0,
      sequence: 0,
      kind: TRADE_KINDS.indexOf('AUCTION'),
      seller: 1,
      buyer: 0,
      energyWh: 1000,
      priceMicroEurPerKwh: 110_000,
      feeNanoEur: 0n,
      sellerBonusNanoEur: 0n,
      marketTimeMs: market.startMs(0),
    });
    expect(clearings).toEqual([
      {
        step: 0,
        wholesaleMicroEurPerKwh: 115_000,
        observedMicroEurPerKwh: 115_000,
        temperatureCentiC: 2400,
        staleFlags: 3,
        tradedWh: 1000,
        orders: 2,
        contracts: 0,
        rule: 0,
        unrevealed: 0,
        zonePrices: [{ zone: 0, priceMicroEurPerKwh: 110_000 }],
      },
    ]);
    expect(balanceOf(market.state(), 0)).toBe(-110_000_000n);
    expect(balanceOf(market.state(), 1)).toBe(110_000_000n);
    expect(market.state().positions(0)).toEqual([
      { account: 0, boughtWh: 1000, soldWh: 0, paidNanoEur: 110_000_000n, returnedNanoEur: 0n },
      { account: 1, boughtWh: 0, soldWh: 1000, paidNanoEur: 0n, returnedNanoEur: 0n },
    ]);
  });

  it('releases every reservation, filled or not', () => {
    const market = marketOf();
    const unfilled = ask({ step: 0, account: 2, energyWh: 100, limit: -50 });
    market.accept(market.startMs(0) - 1, [buyer(120_000), seller(130_000), unfilled], 3);
    expect([0, 1, 2].map((member) => market.state().reservedNanoEur(member))).toEqual([
      120_000_000n,
      0n,
      5000n,
    ]);
    market.accept(market.startMs(0), [], 3);
    expect([0, 1, 2].map((member) => market.state().reservedNanoEur(member))).toEqual([0n, 0n, 0n]);
  });

  it('skips cancelled orders, whose reservations are already released', () => {
    const market = marketOf();
    market.accept(market.startMs(0) - 2, [buyer(120_000), seller(100_000)]);
    market.accept(market.startMs(0) - 1, [cancel(0, 0)]);
    expect(market.state().reservedNanoEur(0)).toBe(0n);
    const { trades, clearings } = market.accept(market.startMs(0), []);
    expect(trades).toEqual([]);
    expect(clearings[0]).toMatchObject({ orders: 1, tradedWh: 0, zonePrices: [] });
  });

  it('also clears sellers who pay to dispose of energy', () => {
    const market = marketOf();
    clear(market, [buyer(-10_000), seller(-30_000)]);
    expect(balanceOf(market.state(), 0)).toBe(20_000_000n);
    expect(balanceOf(market.state(), 1)).toBe(-20_000_000n);
  });
});

describe('network fees', () => {
  it('are paid by the buyer across zones; the author gets its share, rounded down', () => {
    // Half of 2 % of 115 000 is 1150 on each leg; a fixed leg of 1 and 0 on top.
    const market = marketOf({ zones: 2, policy: { zoneFeeMicroEurPerKwh: [1] } });
    const { trades, clearings } = clear(market, [buyer(200_000, 11), seller(100_000, 11)]);
    expect(trades[0]!.feeNanoEur).toBe(11n * 2301n);
    expect(clearings[0]!.zonePrices).toHaveLength(2);
    const [here, there] = clearings[0]!.zonePrices.map(({ priceMicroEurPerKwh }) => priceMicroEurPerKwh);
    expect(here! - there!).toBe(2301);
    expect(balanceOf(market.state(), 0)).toBe(-11n * BigInt(here!));
    expect(balanceOf(market.state(), 1)).toBe(11n * BigInt(there!));
    expect(balanceOf(market.state(), 3)).toBe(12_655n);
    expect(balanceOf(market.state(), NETWORK_OPERATOR)).toBe(25_311n - 12_655n);
  });

  it('are zero within a zone, and at a negative reference price', () => {
    const inside = marketOf();
    expect(clear(inside, [buyer(200_000), seller(100_000)]).trades[0]!.feeNanoEur).toBe(0n);
    const across = marketOf({ zones: 2, params: { defaultWholesaleMicroEurPerKwh: -50_000 } });
    expect(clear(across, [buyer(200_000), seller(100_000)]).trades[0]!.feeNanoEur).toBe(0n);
  });
});

/** With the default reference price of 0.115 EUR/kWh and its margin of 5 %. */
const ASKED_BY_THE_AGGREGATOR = 120_750;

describe('bonuses', () => {
  it("are paid by the fund to both sides by their factors, rounded in the fund's favour", () => {
    const market = marketOf({ params: {} }, { bonusBps: 10_200 });
    const { trades } = clear(market, [buyer(100_000, 7), seller(99_999, 7)]);
    // Price 99 999, value 699 993: seller + 2 % = 13 999.86; the buyer pays 686 267.6, rounded up.
    expect(trades[0]).toMatchObject({ sellerBonusNanoEur: 13_999n, buyerBonusNanoEur: 699_993n - 686_268n });
    expect(balanceOf(market.state(), FUND)).toBe(1_000_000_000n - 13_999n - 13_725n);
  });

  it('are scaled down together when the fund is short, never below zero', () => {
    const full = marketOf({ grantNanoEur: 27_724n }, { bonusBps: 10_200 });
    const enough = clear(full, [buyer(100_000, 7), seller(99_999, 7)]).trades[0]!;
    expect([enough.sellerBonusNanoEur, enough.buyerBonusNanoEur]).toEqual([13_999n, 13_725n]);
    expect(balanceOf(full.state(), FUND)).toBe(0n);
    const short = marketOf({ grantNanoEur: 27_723n }, { bonusBps: 10_200 });
    const scaled = clear(short, [buyer(100_000, 7), seller(99_999, 7)]).trades[0]!;
    expect([scaled.sellerBonusNanoEur, scaled.buyerBonusNanoEur]).toEqual([13_998n, 13_724n]);
    expect(balanceOf(short.state(), FUND)).toBe(1n);
    const empty = marketOf({ grantNanoEur: 0n }, { bonusBps: 10_200 });
    expect(clear(empty, [buyer(100_000, 7), seller(99_999, 7)]).trades[0]!.sellerBonusNanoEur).toBe(0n);
  });

  it('are not due on a negative price', () => {
    const market = marketOf({}, { bonusBps: 11_000 });
    const { trades } = clear(market, [buyer(-10_000), seller(-30_000)]);
    expect([trades[0]!.sellerBonusNanoEur, trades[0]!.buyerBonusNanoEur]).toEqual([0n, 0n]);
  });

  it("cap the price at the aggregator's, so that an inflated price earns no more", () => {
    const paid = (price: number) => {
      const market = marketOf({ policy: { networkFeeBps: 0 } }, { bonusBps: 11_000 });
      const made = contract({ step: 0, seller: 0, buyer: 1, energyWh: 1000, price });
      const [trade] = clear(market, [made]).trades;
      return [trade!.priceMicroEurPerKwh, trade!.sellerBonusNanoEur, trade!.buyerBonusNanoEur];
    };
    expect(paid(ASKED_BY_THE_AGGREGATOR - 1)).toEqual([120_749, 12_074_900n, 10_977_181n]);
    expect(paid(ASKED_BY_THE_AGGREGATOR)).toEqual([120_750, 12_075_000n, 10_977_272n]);
    expect(paid(10_000_000)).toEqual([10_000_000, 12_075_000n, 10_977_272n]);
  });
});
