import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createForecastErrors, type ExpectedStep, hourClass } from './forecast-errors.ts';

const NOON = { hour: 12, imbalanceWh: -1000, turnoverWh: 1950 };
const EVENING = { hour: 18, imbalanceWh: 500, turnoverWh: 450 };

describe('hour classes', () => {
  it('begin at 7, 11, 17 and 22', () => {
    expect([0, 6, 7, 10, 11, 16, 17, 21, 22, 23].map(hourClass)).toEqual([0, 0, 1, 1, 2, 2, 3, 3, 0, 0]);
  });
});

describe('forecast errors', () => {
  it('equal the prior before any observation', () => {
    const errors = createForecastErrors();
    // Ten values: the lowest is the 5 % quantile, and the median lies between the fifth and the sixth.
    expect(errors.quantileWh(NOON, 500)).toBe(0);
    expect(errors.quantileWh(NOON, 5000)).toBe(930);
    expect(errors.quantileWh(EVENING, 5000)).toBe(395);
    expect(errors.quantileWh({ ...NOON, imbalanceWh: 0 }, 9000)).toBe(0);
  });

  it('replace the prior after forty observations', () => {
    const errors = createForecastErrors();
    for (let i = 0; i < 39; i++) errors.learn(NOON, -1000);
    expect(errors.quantileWh(NOON, 100)).toBeLessThan(1000);
    errors.learn(NOON, -1000);
    expect(errors.quantileWh(NOON, 100)).toBe(1000);
  });

  it('are kept per side and hour class', () => {
    const errors = createForecastErrors();
    const fresh = createForecastErrors();
    for (let i = 0; i < 60; i++) errors.learn(NOON, -1000);
    expect(errors.quantileWh(NOON, 5000)).toBe(1000);
    for (const other of [EVENING, { ...NOON, imbalanceWh: 1000 }, { ...NOON, hour: 8 }]) {
      expect(errors.quantileWh(other, 5000)).toBe(fresh.quantileWh(other, 5000));
    }
  });

  it('count a shortfall as a shortfall on both sides', () => {
    for (const [expected, less, more] of [
      [NOON, 0, -2000],
      [EVENING, 0, 1000],
    ] as const) {
      const [short, long] = [createForecastErrors(), createForecastErrors()];
      for (let i = 0; i < 60; i++) {
        short.learn(expected, less);
        long.learn(expected, more);
      }
      expect(short.quantileWh(expected, 5000)).toBe(0);
      expect(long.quantileWh(expected, 5000)).toBe(2 * Math.abs(expected.imbalanceWh));
    }
  });

  it('are ignored when less than 10 Wh were expected', () => {
    const [nine, ten] = [createForecastErrors(), createForecastErrors()];
    const at = (imbalanceWh: number): ExpectedStep => ({ ...EVENING, imbalanceWh });
    for (let i = 0; i < 60; i++) {
      nine.learn(at(9), 9);
      ten.learn(at(10), 10);
    }
    expect(nine.quantileWh(EVENING, 5000)).toBe(395);
    expect(ten.quantileWh(EVENING, 5000)).toBe(500);
  });

  it('are dropped after sixty newer ones', () => {
    const errors = createForecastErrors();
    const fresh = createForecastErrors();
    for (let i = 0; i < 60; i++) fresh.learn(NOON, -1000);
    errors.learn(NOON, 500);
    for (let i = 0; i < 59; i++) errors.learn(NOON, -1000);
    expect(errors.shortfallBps(NOON, 1000)).toBeGreaterThan(fresh.shortfallBps(NOON, 1000));
    errors.learn(NOON, -1000);
    expect(errors.shortfallBps(NOON, 1000)).toBe(fresh.shortfallBps(NOON, 1000));
  });

  it('give the expected shortfall of an order', () => {
    const errors = createForecastErrors();
    expect(errors.shortfallBps(NOON, 0)).toBe(0);
    for (let i = 0; i < 60; i++) errors.learn(NOON, i % 2 === 0 ? -1000 : 0);
    // Half of the expected surpluses did not occur.
    expect(errors.shortfallBps(NOON, 1000)).toBe(5000);
    expect(errors.shortfallBps(NOON, 1_000_000)).toBeGreaterThan(9900);
  });

  it('give whole energies that rise with the share, and shortfalls that rise with the energy', async () => {
    const wh = fc.integer({ min: -5000, max: 5000 });
    const expected = fc.record({
      hour: fc.integer({ min: 0, max: 23 }),
      imbalanceWh: wh,
      turnoverWh: fc.nat(8000),
    });
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(expected, wh), { maxLength: 80 }),
        expected,
        fc.nat(10_000),
        fc.nat(10_000),
        (seen, coming, a, b) => {
          const errors = createForecastErrors();
          for (const [was, came] of seen) errors.learn(was, came);
          const [low, high] = [Math.min(a, b), Math.max(a, b)];
          const [less, more] = [errors.quantileWh(coming, low), errors.quantileWh(coming, high)];
          expect(Number.isSafeInteger(less) && less >= 0 && less <= more).toBe(true);
          const [few, many] = [errors.shortfallBps(coming, less), errors.shortfallBps(coming, more)];
          expect(Number.isInteger(few) && few >= 0 && few <= many && many <= 10_000).toBe(true);
        },
      ),
    );
  });
});
