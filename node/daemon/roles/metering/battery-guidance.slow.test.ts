import { describe, expect, it } from 'vitest';
import { runInverter, type Scenario } from './testing/inverter.ts';

describe('a modelled 3 kW inverter', () => {
  /** 300 W, and an oven of 2.5 kW that heats for 70 of every 190 seconds: more than the inverter has left. */
  const cycling = (second: number) => 300 + (second % 190 < 70 ? 2500 : 0);
  const sale: Scenario = { tradeW: -800, meterSeconds: 10, netLoadW: cycling };

  it.each<[string, Partial<Scenario>]>([
    ['a meter every second', { meterSeconds: 1 }],
    ['a meter every 10 s', {}],
    ['a meter every minute', { meterSeconds: 60 }],
    ['a meter every 5 minutes', { meterSeconds: 300 }],
    ['a steady load', { netLoadW: () => 300 }],
    ['a contract known in advance', { knownAt: -900 }],
    ['a result that arrives after 5 minutes', { knownAt: 300 }],
    ['a purchase', { tradeW: 800 }],
    ['a sale of PV beyond its power', { tradeW: -5000, netLoadW: () => -5200, knownAt: -900 }],
  ])('delivers a trade within its limits, with %s', (_, change) => {
    const { delivered, excess, peakW, changesPerHour, leastPauseSeconds } = runInverter({
      ...sale,
      ...change,
    });
    expect(delivered).toBeGreaterThanOrEqual(0.85);
    expect(excess).toBeLessThan(0.1);
    expect(peakW).toBeLessThanOrEqual(3000);
    expect(leastPauseSeconds).toBeGreaterThanOrEqual(60);
    expect(changesPerHour).toBeLessThanOrEqual(60);
  });
});
