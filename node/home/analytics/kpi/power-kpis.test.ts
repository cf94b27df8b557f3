import { describe, expect, it } from 'vitest';
import {
  loadLessPvWh,
  netExchangeWh,
  peakReduction,
  peakToAverageRatio,
  peakWh,
  powerFlatness,
} from './power-kpis.ts';
import { communityStep } from './testing/steps.ts';

describe('series', () => {
  it('net the whole community, at the meters and without batteries', () => {
    const steps = [
      communityStep([
        { member: 0, loadWh: 500, importWh: 500 },
        { member: 1, pvWh: 900, chargedWh: 300, exportWh: 600 },
      ]),
    ];
    expect(netExchangeWh(steps)).toEqual([-100]);
    expect(loadLessPvWh(steps)).toEqual([-400]);
  });
});

describe('peaks', () => {
  it('count exports like imports', () => {
    expect(peakWh([3, -8, 5])).toBe(8);
    expect(peakWh([])).toBe(0);
    expect(peakReduction([3, -6], [10, -12])).toBe(0.5);
    expect(peakReduction([12], [10])).toBeCloseTo(-0.2, 12);
    expect(peakReduction([1], [0, 0])).toBeNull();
  });

  it('are relative to the mean exchange', () => {
    expect(peakToAverageRatio([4, -4, 4])).toBe(1);
    expect(peakToAverageRatio([6, 0, -3])).toBe(2);
    expect(peakToAverageRatio([0, 0])).toBeNull();
    expect(peakToAverageRatio([])).toBeNull();
  });
});

describe('power flatness', () => {
  it('compares standard deviations', () => {
    expect(powerFlatness([5, 5], [0, 10])).toBe(0);
    expect(powerFlatness([2, 4], [0, 10])).toBeCloseTo(0.2, 12);
    expect(powerFlatness([0, 20], [0, 10])).toBe(2);
    expect(powerFlatness([0, 20], [7, 7])).toBeNull();
    expect(powerFlatness([], [])).toBeNull();
  });
});
