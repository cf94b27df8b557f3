import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DEFAULT_MAX_POWER_W, observe, openCounter } from './counter.ts';

const LIMITS = { maxPowerW: DEFAULT_MAX_POWER_W, burstMs: 1000 };
const U = 4_210_000;

/** The energy counted from values that arrive at the given minutes; by default one per minute. */
function countedWh(values: readonly number[], minutes = values.map((_, n) => n)): number {
  const points = values.map((valueWh, n) => ({ valueWh, receivedMs: minutes[n]! * 60_000, clockMs: null }));
  return points.reduce((counter, point) => observe(counter, point, LIMITS).counter, openCounter(points[0]!))
    .series.totalWh;
}

describe('a counter', () => {
  it.each([
    ['a new meter', [0, 20, 40], 40],
    ['repeated zeros first', [0, 0, 0, U, U + 20], 20],
    ['repeated zeros later', [U, 0, 0, 0, U + 80], 80],
    ['a spike first', [2 * U, U, U + 20], 20],
    ['a repeated spike', [U, 2 * U, 2 * U, U + 60], 60],
    ['a spike of two rising values', [U, U + 20, 2 * U, 2 * U + 20, U + 80, U + 100], 100],
    ['a small spike', [U, U + 20, U + 540, U + 60], 60],
    ['a small dip of two values', [U, U + 20, U - 500, U - 480, U + 80], 80],
    ['a false reset', [U, U + 20, 0, 20, U + 80, U + 100], 100],
    ['a reset, then a spike', [U, U + 20, 0, 700_000, 40, 60], 80],
    ['a spike, then a reset', [U, U + 20, 2 * U, 0, 20], 40],
    ['a reset seen after the first Wh', [U, U + 20, 15, 35], 55],
    ['two resets in a row', [U, U + 20, 0, 20, 40, 0, 20], 80],
    ['a zero, then a fall-back', [U, U + 20, 0, U - 2000, U - 1980], 40],
    ['a fall-back that is caught up', [U, U + 20, U - 30, U - 10, U + 10, U + 30], 80],
    ['rounding noise', [U, U - 1, U, U - 1, U - 1, U], 0],
    ['whole kWh', [U, U, U + 1000, U + 1000], 1000],
  ])('handles %s', (_, values, wh) => expect(countedWh(values)).toBe(wh));

  it.each([
    ['a week of silence', [U, U + 900_000], [0, 10_080], 900_000],
    ['a value that was stuck', [U, U, U, U + 9000], [0, 300, 599, 600], 9000],
    ['a queue that drains at once', [U, U + 3000, U + 6000, U + 9000], [0, 180, 180, 180], 9000],
    ['a queue that overflowed', [U, U + 20, U + 40, U + 12_000, U + 12_020], [0, 600, 600, 601, 602], 12_020],
    ['a cached value after silence', [U, U + 20, U + 12_000, U + 12_100], [0, 600, 605, 610], 12_100],
    ['a jump well after silence', [U, U + 20, U + 40, U + 50_000, U + 50_020], [0, 600, 610, 620, 621], 60],
    ['a zero long before the true value', [0, U, U + 20], [0, 20_000, 20_001], 20],
    ['a jump that time would make possible', [U, U + 50_000, U + 50_020], [0, 1, 600], 20],
    ['a zero before a small true value', [0, 8000, 8900], [0, 5, 65], 900],
  ])('handles %s', (_, values, minutes, wh) => expect(countedWh(values, minutes)).toBe(wh));

  it('counts exactly the energy used, through any series of separate faults', async () => {
    const episode = fc.record({
      fault: fc.constantFrom('spike', 'dip', 'zeros', 'reset', 'fall-back', 'replaced'),
      sizeWh: fc.oneof(fc.integer({ min: 250, max: 3000 }), fc.integer({ min: 250, max: 900_000 })),
      loads: fc.array(fc.integer({ min: 60, max: 100 }), { minLength: 12, maxLength: 16 }),
    });
    await fc.assert(
      fc.property(fc.array(episode, { maxLength: 6 }), fc.constantFrom(0.2, 1, 5, 60), (episodes, period) => {
        const values = [U, U + 80];
        let usedWh = 80;
        for (const { fault, sizeWh, loads } of episodes) {
          let shown = values.at(-1)!;
          if (fault === 'spike') values.push(shown + sizeWh);
          else if (fault === 'dip') values.push(Math.max(0, shown - sizeWh));
          else if (fault === 'zeros') values.push(0, 0, 0);
          else {
            shown = { reset: 0, 'fall-back': Math.max(shown >> 1, shown - sizeWh), replaced: shown + U }[
              fault
            ];
            values.push(shown);
          }
          for (const wh of loads) {
            shown += wh;
            usedWh += wh;
            values.push(shown);
          }
        }
        expect(
          countedWh(
            values,
            values.map((_, n) => n * period),
          ),
        ).toBe(usedWh);
      }),
      { seed: 21, numRuns: 1000 },
    );
  });
});
