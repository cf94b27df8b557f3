import { describe, expect, it } from 'vitest';
import { staleRateAt } from '../../node/outputs/reports/chain/stale-rate.ts';
import { staleCheck } from './stale.ts';

const MAX = 0.08;
/** Blocks every 5 s with the given propagation delay. */
const check = (propagationMs: number, stale: number, mined = 200) =>
  staleCheck({ mined, stale, propagationMs, meanBlockMs: 5000 }, MAX);

// The counts are quantiles of the binomial distribution at 1/2000, computed separately.
describe('the rate of stale blocks', () => {
  it('is predicted from the propagation delay', () => {
    expect(staleRateAt(0, 5000)).toBe(0);
    expect(staleRateAt(250, 5000)).toBeCloseTo(0.044, 3);
  });

  it('may exceed the prediction by 3 points, and by chance', () => {
    // 100 ms predicts 1.8 %: 4.8 % of 200 blocks is 9.6.
    expect([21, 22].map((stale) => check(100, stale).ok)).toEqual([true, false]);
    // With 20 000 blocks, sampling error adds only 0.5 points: 5.3 %.
    expect([1058, 1059].map((stale) => check(100, stale, 20_000).ok)).toEqual([true, false]);
  });

  it('may exceed the limit only by chance, regardless of the delay', () => {
    // 400 ms predicts 6.9 %: 8 % of 200 blocks is 16.
    expect([30, 31].map((stale) => check(400, stale).ok)).toEqual([true, false]);
  });

  it('may not be far below the prediction, which would mean a mismeasured delay', () => {
    // 400 ms predicts 6.9 %, minus 3 points: 3.95 % of 20 000 is 789.
    expect([700, 699].map((stale) => check(400, stale, 20_000).ok)).toEqual([true, false]);
    // 1 s predicts 16 %, which exceeds the limit.
    for (const stale of [1000, 2000, 3000]) expect(check(1000, stale, 20_000).ok).toBe(false);
  });

  it('must only stay below the prediction and its tolerance if the preset has no limit', () => {
    // 1 s predicts 16.5 %: 19.5 % of 200 blocks is 39.
    const isOk = (stale) =>
      staleCheck({ mined: 200, stale, propagationMs: 1000, meanBlockMs: 5000 }, null).ok;

    expect([0, 58, 59].map(isOk)).toEqual([true, true, false]);
  });

  it('allows for the quick blocks of the start, and for nothing at a steady pace', () => {
    const isOk = (blockTimesMs, stale) =>
      staleCheck({ mined: 100, stale, propagationMs: 250, meanBlockMs: 1500, blockTimesMs }, null).ok;
    const times = (timeOf) => Array.from({ length: 71 }, (_, height) => timeOf(height));

    // 250 ms in 1.5 s predicts 13.9 %, so 16.9 % are allowed.
    const steady = times((height) => 1500 * height);
    expect([30, 31].map((stale) => isOk(steady, stale))).toEqual([true, false]);

    // Ten blocks in 0.3 s each predict 52.8 %, and sixty in 1.7 s 12.4 %, together 18.2 %, so 21.2 % are allowed.
    const quickStart = times((height) => (height <= 10 ? 300 * height : 1700 * height - 14_000));
    expect([35, 36].map((stale) => isOk(quickStart, stale))).toEqual([true, false]);
  });

  it('is not checked without measurements', () => {
    const none = { mined: 200, stale: 0, propagationMs: null, meanBlockMs: 5000 };
    expect(staleCheck(none, MAX).ok).toBe(false);
    expect(check(100, 0, 0).ok).toBe(false);
  });

  it.each([10, 30, 100, 200, 500])('fails under one in a thousand sound runs of %i blocks', (mined) => {
    // 300 ms predicts 5.3 %, so the limits are 2.3 and 8 %.
    for (const rate of [0.023, 0.053, 0.08]) {
      let chances = [1];
      for (let block = 0; block < mined; block++)
        chances = [...chances, 0].map(
          (chance, stale, all) => chance * (1 - rate) + (all[stale - 1] ?? 0) * rate,
        );

      const alarms = chances.filter((_, stale) => !check(300, stale, mined).ok);
      expect(alarms.reduce((sum, chance) => sum + chance, 0)).toBeLessThan(0.001);
    }
  });
});
