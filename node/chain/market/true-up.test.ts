import { describe, expect, it } from 'vitest';
import { TRADE_KINDS } from '../protocol/receipts.ts';
import {
  balanceOf,
  contract,
  createTestGenesis,
  createTestMarket,
  createTestState,
  observation,
  reading,
  type TestAccount,
  type TestCommunity,
  type TestMarket,
} from './testing/helpers.ts';

/** Member 0 usually imports 500 Wh in every hour; prices are the oracles' plus or minus 10 %. */
function marketOf(given: TestCommunity = {}, account: TestAccount = {}): TestMarket {
  const policy = { objective: 0, aggregatorFeeBps: 1000 };
  const genesis = createTestGenesis({ members: 2, miners: 1, policy, ...given });
  const state = createTestState(genesis, account);
  for (let hour = 0; hour < 24; hour++) state.setUsageWh(hour, 500);
  return createTestMarket(genesis, state);
}

/** Clears a step at a price; member 1 reports, so that it is not an outage. Returns member 0's trades. */
function settle(market: TestMarket, step: number, own: readonly [importWh: number, exportWh: number] | null) {
  const readings = [reading(step, 1, 0), ...(own === null ? [] : [reading(step, 0, ...own)])];
  market.accept(market.startMs(step + 1), readings);
  const { trades, settlements } = market.accept(market.startMs(step + 2), []);
  return {
    line: settlements[0]!,
    trades: trades
      .filter(({ seller, buyer }) => seller === 0 || buyer === 0)
      .map(({ kind, energyWh, priceMicroEurPerKwh }) => [TRADE_KINDS[kind], energyWh, priceMicroEurPerKwh]),
  };
}

/** The wholesale prices of steps 0 and 1; later steps keep the last one. */
function priced(market: TestMarket, prices: readonly [number, number]): void {
  const reports = prices.flatMap((price, step) =>
    [0, 1, 2].map((oracle) => observation(step, oracle, price)),
  );
  market.accept(market.startMs(0) - 12_000, reports);
}

describe('substitution and true-up', () => {
  it('bills the usual import at the step’s price, refunds it at the lowest and rebills at the highest', () => {
    const market = marketOf();
    priced(market, [100_000, 200_000]);
    const missing = settle(market, 0, null);
    expect(missing.trades).toEqual([['GRID_BUY', 500, 110_000]]);
    expect(missing.line).toMatchObject({ importWh: 500, exportWh: 0, correctedWh: 0, flags: 1 });
    expect(market.state().account(0)).toMatchObject({
      substitutedWh: 500,
      nextMeteredStep: 0,
      importRegisterWh: 0,
      worstBuyMicroEurPerKwh: 110_000,
      worstSellMicroEurPerKwh: 90_000,
      worstRefundMicroEurPerKwh: 110_000,
    });
    // Step 1 at 200 000: 700 Wh of both steps at 220 000; 500 Wh back at 110 000.
    const read = settle(market, 1, [700, 0]);
    expect(read.trades).toEqual([
      ['GRID_BUY', 700, 220_000],
      ['GRID_SELL', 500, 110_000],
    ]);
    expect(read.line).toMatchObject({ importWh: 700, correctedWh: 500, flags: 0 });
    expect(market.state().account(0)).toMatchObject({ substitutedWh: 0, nextMeteredStep: 2 });
    expect(balanceOf(market.state(), 0)).toBe(-700n * 220_000n);
  });

  it('never rewards withholding a reading after buying from members, or offsetting two steps', () => {
    const outcome = (own: readonly (readonly [number, number] | null)[], deal: boolean) => {
      const market = marketOf({ policy: { objective: 0, aggregatorFeeBps: 5000 } });
      priced(market, [150_000, 150_000]);
      if (deal) {
        const terms = { step: 0, seller: 1, buyer: 0, energyWh: 500, price: 100_000 };
        market.accept(market.startMs(0) - 1, [contract(terms)]);
      }
      for (const [step, read] of own.entries()) settle(market, step, read);
      return balanceOf(market.state(), 0);
    };
    // It bought 500 Wh at 100 000 and used none: the aggregator eventually buys them back at 75 000.
    expect(
      outcome(
        [
          [0, 0],
          [0, 0],
        ],
        true,
      ),
    ).toBe(500n * (75_000n - 100_000n));
    expect(outcome([null, [0, 0]], true)).toBe(500n * (75_000n - 100_000n));
    // 1 kWh in, then 1 kWh out: two trades, whenever the meter was read.
    expect(
      outcome(
        [
          [1000, 0],
          [1000, 1000],
        ],
        false,
      ),
    ).toBe(1000n * (75_000n - 225_000n));
    expect(outcome([null, [1000, 1000]], false)).toBe(1000n * (75_000n - 225_000n));
  });

  it('keeps the highest and lowest price of all steps without a reading', () => {
    const market = marketOf({}, { substitutedWh: 0 });
    priced(market, [300_000, 100_000]);
    settle(market, 0, null);
    settle(market, 1, null);
    expect(market.state().account(0)).toMatchObject({
      substitutedWh: 1000,
      worstBuyMicroEurPerKwh: 330_000,
      worstSellMicroEurPerKwh: 90_000,
      worstRefundMicroEurPerKwh: 110_000,
    });
    // Step 2 has the price of step 1, the last that was accepted.
    expect(settle(market, 2, [0, 40]).trades).toEqual([
      ['GRID_SELL', 40, 90_000],
      ['GRID_SELL', 1000, 110_000],
    ]);
  });

  it('restarts after a reading; an outstanding refund keeps its price', () => {
    const market = marketOf({}, { substitutedWh: 1_000_000_400, worstRefundMicroEurPerKwh: 50_000 });
    priced(market, [100_000, 100_000]);
    // One correction is limited to 1 GWh: 400 Wh remain, at their original price.
    expect(settle(market, 0, [30, 0]).trades).toEqual([
      ['GRID_BUY', 30, 110_000],
      ['GRID_SELL', 1_000_000_000, 50_000],
    ]);
    expect(settle(market, 1, [30, 0]).trades).toEqual([['GRID_SELL', 400, 50_000]]);
    expect(settle(market, 2, [30, 0]).trades).toEqual([]);
  });

  it('substitutes for a register below the settled one, too', () => {
    const genesis = createTestGenesis({ members: 2, miners: 1, params: { readingWindowMs: 24_000 } });
    const market = createTestMarket(genesis);
    market.accept(market.startMs(2) - 1, [reading(0, 0, 900), reading(0, 1, 0)]);
    market.accept(market.startMs(2), [reading(1, 0, 800), reading(1, 1, 0)]);
    market.accept(market.startMs(3), []);
    const { settlements } = market.accept(market.startMs(4), []);
    expect(settlements.map(({ step, flags }) => [step, flags])).toEqual([
      [1, 1],
      [1, 0],
    ]);
    expect(market.state().account(0)).toMatchObject({ importRegisterWh: 900, nextMeteredStep: 1 });
  });
});

describe('the end of the true-up', () => {
  /** A reading for step 1 after a missing one for step 0, whose delivery ended at the start of step 1. */
  const corrected = (trueUpMs: number) => {
    const market = marketOf({ params: { trueUpMs } });
    priced(market, [100_000, 100_000]);
    settle(market, 0, null);
    const { trades, line } = settle(market, 1, [700, 0]);
    return { trades, correctedWh: line.correctedWh, left: market.state().account(0).substitutedWh };
  };

  it('leaves substitutions uncorrected, but still settles the registers', () => {
    // Step 1 settles at the start of step 3, 24 s after the end of delivery of step 0.
    expect(corrected(24_001)).toEqual({
      trades: [
        ['GRID_BUY', 700, 110_000],
        ['GRID_SELL', 500, 110_000],
      ],
      correctedWh: 500,
      left: 0,
    });
    expect(corrected(24_000)).toEqual({ trades: [['GRID_BUY', 700, 110_000]], correctedWh: 0, left: 0 });
  });

  it('counts from the first step without a reading', () => {
    const market = marketOf({ params: { trueUpMs: 36_000 } });
    priced(market, [100_000, 100_000]);
    settle(market, 0, [5, 0]);
    settle(market, 1, null);
    expect(settle(market, 2, [5, 0]).line.correctedWh).toBe(500);
  });
});
