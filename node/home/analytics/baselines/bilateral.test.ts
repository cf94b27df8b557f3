import { describe, expect, it } from 'vitest';
import { createRng, type Rng } from '../../../platform/util/rng.ts';
import { randomBilateral } from './random-bilateral.ts';
import { efficiency } from './testing/efficiency.ts';
import { plainStep, truthfulTraders } from './testing/markets.ts';
import { zeroIntelligence } from './zero-intelligence.ts';

/** One buyer worth 200 and one seller at 100 with 10 Wh each, `fee` between them. */
const pair = (fee: number, values = [200, 100]) =>
  plainStep([], {
    members: [
      { member: 5, netWh: 10, zone: 0, valueMicroEurPerKwh: values[0]! },
      { member: 9, netWh: -10, zone: 1, valueMicroEurPerKwh: values[1]! },
    ],
    tariff: { feeMicroEurPerKwh: [fee, 0] },
  });

describe('random bilateral trade', () => {
  it('meets halfway after the fee, the odd microEUR for the buyer', () => {
    const trades = (fee: number, values?: number[]) =>
      randomBilateral(pair(fee, values), createRng(1n)).trades;
    expect(trades(0)).toEqual([
      { seller: 9, buyer: 5, energyWh: 10, priceMicroEurPerKwh: 150, feeNanoEur: 0n },
    ]);
    expect(trades(31)).toEqual([
      { seller: 9, buyer: 5, energyWh: 10, priceMicroEurPerKwh: 134, feeNanoEur: 310n },
    ]);
    expect(trades(100)).toMatchObject([{ priceMicroEurPerKwh: 100 }]);
    expect(trades(101)).toEqual([]);
    expect(trades(0, [150, 150])).toMatchObject([{ priceMicroEurPerKwh: 150 }]);
    expect(trades(0, [149, 150])).toEqual([]);
  });

  it('matches every pair: no mutually profitable trade is left', () => {
    for (let seed = 0n; seed < 20n; seed++) {
      const rng = createRng(seed);
      const step = truthfulTraders(30, rng);
      const { members } = randomBilateral(step, rng);
      const open = step.members.filter((_, i) => members[i]!.boughtGridWh + members[i]!.soldGridWh > 0);
      const bids = open.filter((m) => m.netWh > 0).map((m) => m.valueMicroEurPerKwh!);
      const asks = open.filter((m) => m.netWh < 0).map((m) => m.valueMicroEurPerKwh!);
      expect(Math.max(...bids)).toBeLessThan(Math.min(...asks));
    }
  });

  it('is the same for the same seed and differs between seeds', () => {
    const step = truthfulTraders(30, createRng(1n));
    const once = randomBilateral(step, createRng(7n));
    expect(randomBilateral(step, createRng(7n))).toEqual(once);
    expect(randomBilateral(step, createRng(8n)).trades).not.toEqual(once.trades);
  });

  it('refuses more than 2^24 meetings', () => {
    const large = plainStep([...new Array(4_097).fill(1), ...new Array(4_096).fill(-1)]);
    expect(() => randomBilateral(large, createRng(1n))).toThrow(
      expect.objectContaining({ code: 'BASELINE_TOO_LARGE' }),
    );
  });
});

describe('zero-intelligence auction', () => {
  it('trades at a price that neither side loses by, fee included', () => {
    const prices = new Set<number>();
    for (let seed = 0n; seed < 300n; seed++) {
      const [trade] = zeroIntelligence(pair(97), createRng(seed)).trades;
      if (trade === undefined) continue;
      expect(trade.feeNanoEur).toBe(970n);
      prices.add(trade.priceMicroEurPerKwh!);
    }
    expect([...prices].sort()).toEqual([100, 101, 102, 103]);
  });

  it('never trades where value minus cost does not cover the fee', () => {
    for (let seed = 0n; seed < 50n; seed++) {
      expect(zeroIntelligence(pair(101), createRng(seed)).trades).toEqual([]);
    }
    const met = Array.from({ length: 50 }, (_, seed) =>
      zeroIntelligence(pair(100, [300, 200]), createRng(BigInt(seed))),
    );
    expect(met.some(({ trades }) => trades.length > 0)).toBe(true);
  });

  it('matches the older of two equally good orders', () => {
    const step = plainStep([], {
      members: [
        { member: 0, netWh: 10, zone: 0, valueMicroEurPerKwh: 250 },
        { member: 1, netWh: -10, zone: 1, valueMicroEurPerKwh: 110 },
        { member: 2, netWh: -10, zone: 2, valueMicroEurPerKwh: 120 },
      ],
      tariff: { feeMicroEurPerKwh: [5, 20, 10] },
    });
    // Each shout draws a trader and a price; 0 is the lowest. Both sellers cost the buyer 135.
    const sellerThatTrades = (draws: number[]) => {
      const rng: Rng = { next: () => 0, below: () => draws.shift()! };
      return zeroIntelligence(step, rng).trades.map((trade) => trade.seller);
    };
    expect(sellerThatTrades([1, 0, 2, 0, 0, 150])).toEqual([1]);
    expect(sellerThatTrades([2, 0, 1, 0, 0, 150])).toEqual([2]);
    // If it costs one microEUR more, the newer order wins.
    expect(sellerThatTrades([1, 1, 2, 0, 0, 150])).toEqual([2]);
  });

  it('is the same for the same seed and differs between seeds', () => {
    const step = truthfulTraders(30, createRng(1n));
    const once = zeroIntelligence(step, createRng(7n));
    expect(zeroIntelligence(step, createRng(7n))).toEqual(once);
    expect(zeroIntelligence(step, createRng(8n)).trades).not.toEqual(once.trades);
  });

  it('comes far closer to the optimum than random pairs', () => {
    const { ci95Low } = efficiency(zeroIntelligence, 100, 50);
    expect(ci95Low!).toBeGreaterThan(0.85);
  });

  it('uses values outside the grid prices as they are', () => {
    const rich = plainStep([], {
      members: [
        { member: 0, netWh: 10, zone: 0, valueMicroEurPerKwh: 50 },
        { member: 1, netWh: -10, zone: 0, valueMicroEurPerKwh: 50 },
      ],
    });
    const prices = new Set<number>();
    for (let seed = 0n; seed < 200n; seed++) {
      for (const trade of zeroIntelligence(rich, createRng(seed)).trades)
        prices.add(trade.priceMicroEurPerKwh!);
    }
    expect([...prices]).toEqual([50]);
  });
});
