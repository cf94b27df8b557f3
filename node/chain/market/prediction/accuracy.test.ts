import { describe, expect, it } from 'vitest';
import { errorBps, smoothed } from './accuracy.ts';
import { realisedPrice } from './realised.ts';

describe('the error of a prediction', () => {
  it('is a share of the price paid, rounded down and capped at 100 %', () => {
    expect(errorBps(110_000, 100_000)).toBe(1000);
    expect(errorBps(90_000, 100_000)).toBe(1000);
    expect(errorBps(100_001, 100_000)).toBe(0);
    expect(errorBps(199_999, 100_000)).toBe(9999);
    expect([200_000, 300_000].map((price) => errorBps(price, 100_000))).toEqual([10_000, 10_000]);
    expect(errorBps(-100_000, 100_000)).toBe(10_000);
    expect(errorBps(-90_000, -100_000)).toBe(1000);
  });

  it('is relative to one cent if the price is closer to zero', () => {
    expect(errorBps(1000, 0)).toBe(1000);
    expect(errorBps(9999, 10_000)).toBe(1);
    expect(errorBps(10_000, 9999)).toBe(1);
  });
});

describe('smoothing', () => {
  it('moves a fraction of the way, rounded down', () => {
    expect(smoothed(1000, 2000, 500)).toBe(1050);
    expect(smoothed(1000, 999, 500)).toBe(999);
    expect(smoothed(999, 1000, 500)).toBe(999);
    expect(smoothed(7, 70, 0)).toBe(7);
    expect(smoothed(7, 70, 10_000)).toBe(70);
  });
});

describe('the realised price', () => {
  it('is the price paid per kWh, rounded down, or null without a purchase', () => {
    expect(realisedPrice({ energyWh: 3, paidNanoEur: 10n })).toBe(3);
    expect(realisedPrice({ energyWh: 3, paidNanoEur: -10n })).toBe(-4);
    expect(realisedPrice({ energyWh: 0, paidNanoEur: 0n })).toBeNull();
  });

  it('stays within 1000 EUR/kWh', () => {
    expect(realisedPrice({ energyWh: 1, paidNanoEur: 1_000_000_000n })).toBe(1_000_000_000);
    expect(realisedPrice({ energyWh: 1, paidNanoEur: 1_000_000_001n })).toBe(1_000_000_000);
    expect(realisedPrice({ energyWh: 1, paidNanoEur: -(10n ** 30n) })).toBe(-1_000_000_000);
  });
});
