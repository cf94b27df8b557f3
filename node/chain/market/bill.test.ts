import { describe, expect, it } from 'vitest';
import { AGGREGATOR, FUND } from '../protocol/accounts.ts';
import type { Tariff } from '../protocol/types.ts';
import {
  ask,
  balanceOf,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  EUR,
  reading,
  type TestMarket,
} from './testing/helpers.ts';

/**
 * From 8 to 19 on working days energy costs 0.15 EUR/kWh, else 0.10; network charge 0.04 and levies 0.03 on top, and
 * VAT of 22 % on all: 0.22 x 1.22 = 0.2684 and 0.17 x 1.22 = 0.2074. Feed-in 0.06; 0.11 for what members share.
 */
const TARIFF: Tariff = {
  bands: [
    { weekdays: 31, fromMinute: 480, untilMinute: 1140, energyMicroEurPerKwh: 150_000 },
    { weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 100_000 },
  ],
  networkMicroEurPerKwh: 40_000,
  leviesMicroEurPerKwh: 30_000,
  vatBps: 2200,
  feedInMicroEurPerKwh: 60_000,
  sharedMicroEurPerKwh: 110_000,
};
/** Local midnight of Wednesday, 2025-01-15. */
const MIDNIGHT_MS = Date.parse('2025-01-14T23:00:00Z');
const NIGHT = 207_400n;
const DAYTIME = 268_400n;
const FEED_IN = 60_000n;
const SHARED = 110_000n;

const at = (market: TestMarket) => ({
  consumer: balanceOf(market.state(), 0),
  producer: balanceOf(market.state(), 1),
  aggregator: balanceOf(market.state(), AGGREGATOR),
  fund: balanceOf(market.state(), FUND),
});

/** 300 Wh every hour, 900 Wh from 18 to 22; the producer feeds 2000 Wh from 10 to 15. */
const importOf = (hour: number) => (hour >= 18 && hour < 22 ? 900 : 300);
const exportOf = (hour: number) => (hour >= 10 && hour < 15 ? 2000 : 0);

/** A day of consumer 0 and producer 1; `agreements` gives the transactions submitted just before each step. */
function day(agreements: (hour: number) => Parameters<TestMarket['accept']>[1]): TestMarket {
  const genesis = createTestGenesis({
    members: 2,
    miners: 1,
    grantNanoEur: 10n * EUR,
    params: { calendarStartMs: MIDNIGHT_MS },
    policy: { objective: 0, tariff: TARIFF },
  });
  const market = createTestMarket(genesis);
  let imported = 0;
  let exported = 0;
  for (let step = 0; step < 26; step++) {
    market.accept(market.startMs(step) - 1, step < 24 ? agreements(step) : []);
    if (step >= 1 && step < 25) {
      imported += importOf(step - 1);
      exported += exportOf(step - 1);
      market.accept(market.startMs(step), [
        reading(step - 1, 0, imported),
        reading(step - 1, 1, 0, exported),
      ]);
    }
  }
  market.accept(market.startMs(26), []);
  expect(market.state().account(0).nextMeteredStep).toBe(24);
  return market;
}

describe('the bill of a working day', () => {
  it('without trade between members is retail for one and feed-in for the other', () => {
    const { consumer, producer, aggregator, fund } = at(day(() => []));
    // 8 to 19: ten hours of 300 Wh and one of 900 Wh. Else: 0 to 8 and 22 to 24 of 300 Wh, 19 to 22 of 900 Wh.
    const daytimeWh = 10n * 300n + 900n;
    const nightWh = 10n * 300n + 3n * 900n;
    expect(daytimeWh + nightWh).toBe(9600n);
    // 3.9 kWh x 0.2684 + 5.7 kWh x 0.2074 = 1.04676 + 1.18218 EUR.
    expect(consumer).toBe(-(daytimeWh * DAYTIME + nightWh * NIGHT));
    expect(consumer).toBe(-2_228_940_000n);
    // 10 kWh x 0.06.
    expect(producer).toBe(10_000n * FEED_IN);
    expect(aggregator).toBe(2_228_940_000n - 600_000_000n);
    expect(fund).toBe(10n * EUR);
  });

  it('with energy shared at noon pays the seller’s price, and the incentive out of the fund', () => {
    // From 10 to 15 the producer sells 300 Wh an hour: by contract at 0.13 from 10 to 12, else in the auction,
    // where 0.16 and 0.10 meet in the middle.
    const agreements = (hour: number) => {
      if (exportOf(hour) === 0) return [];
      if (hour < 12) return [contract({ step: hour, seller: 1, buyer: 0, energyWh: 300, price: 130_000 })];
      return [
        bid({ step: hour, account: 0, energyWh: 300, limit: 160_000 }),
        ask({ step: hour, account: 1, energyWh: 300, limit: 100_000 }),
      ];
    };
    const { consumer, producer, aggregator, fund } = at(day(agreements));
    const sharedWh = 5n * 300n;
    const daytimeWh = 10n * 300n + 900n - sharedWh;
    const nightWh = 10n * 300n + 3n * 900n;
    // 2.4 kWh x 0.2684 + 5.7 kWh x 0.2074 + 1.5 kWh x 0.13 - 1.5 kWh x 0.11
    // = 0.64416 + 1.18218 + 0.195 - 0.165 EUR.
    expect(consumer).toBe(-(daytimeWh * DAYTIME + nightWh * NIGHT + sharedWh * 130_000n - sharedWh * SHARED));
    expect(consumer).toBe(-1_856_340_000n);
    // 1.5 kWh x 0.13 + 8.5 kWh x 0.06 = 0.195 + 0.51 EUR.
    expect(producer).toBe(sharedWh * 130_000n + (10_000n - sharedWh) * FEED_IN);
    expect(producer).toBe(705_000_000n);
    expect(aggregator).toBe(daytimeWh * DAYTIME + nightWh * NIGHT - (10_000n - sharedWh) * FEED_IN);
    expect(fund).toBe(10n * EUR - sharedWh * SHARED);
  });

  it('scales the incentive pro rata when the fund cannot cover it', () => {
    const genesis = createTestGenesis({
      members: 2,
      miners: 1,
      grantNanoEur: 50_000_001n,
      params: { calendarStartMs: MIDNIGHT_MS },
      policy: { objective: 0, tariff: TARIFF },
    });
    const market = createTestMarket(genesis);
    const shares = [400, 600].map((energyWh, sequence) =>
      contract({ step: 0, seller: 1, buyer: 0, energyWh, price: 1, sequence, buyerSequence: sequence }),
    );
    market.accept(market.startMs(0) - 1, shares);
    const { trades } = market.accept(market.startMs(0), []);
    // 110 000 000 are due: 44 and 66 millions, scaled by 50 000 001 / 110 000 000.
    expect(trades.map(({ buyerBonusNanoEur }) => buyerBonusNanoEur)).toEqual([20_000_000n, 30_000_000n]);
    expect(balanceOf(market.state(), FUND)).toBe(1n);
  });
});
