import { describe, expect, it } from 'vitest';
import { staleRateAt } from '../../node/outputs/reports/chain/stale-rate.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { staleCheck } from './stale.ts';

const MAX = 0.08;
/** Blocks every 5 s with the given propagation delay. */
const check = (propagationMs: number, stale: number, mined = 200) =>
  staleCheck({ mined, stale, propagationMs, meanBlockMs: 5000 }, MAX);

describe('the rate of stale blocks', () => {
  it('is predicted from the propagation delay', () => {
    expect(staleRateAt(0, 5000)).toBe(0);
    expect(staleRateAt(250, 5000)).toBeCloseTo(0.044, 3);
  });

  it('may exceed the prediction by 3 points plus three standard errors', () => {
    // 100 ms predicts 1.8 %: 4.8 % + 4.5 % of 200 blocks is 18.6.
    expect([18, 19].map((stale) => check(100, stale).ok)).toEqual([true, false]);
    // With 20 000 blocks, sampling error adds only 0.5 points: 5.2 %.
    expect([1047, 1050].map((stale) => check(100, stale, 20_000).ok)).toEqual([true, false]);
  });

  it('may exceed the limit by three standard errors, regardless of the delay', () => {
    // 400 ms predicts 6.9 %: 8 % + 5.8 % of 200 blocks is 27.5.
    expect([27, 28].map((stale) => check(400, stale).ok)).toEqual([true, false]);
  });

  it('may not be far below the prediction, which would mean a mismeasured delay', () => {
    // 400 ms predicts 6.9 %, minus 3 points and 0.4: 3.53 % of 20 000 is 706.8.
    expect([707, 706].map((stale) => check(400, stale, 20_000).ok)).toEqual([true, false]);
    // 1 s predicts 16 %, which exceeds the limit.
    for (const stale of [1000, 2000, 3000]) expect(check(1000, stale, 20_000).ok).toBe(false);
  });

  it('must only stay below the prediction and its tolerance if the preset has no limit', () => {
    // 1 s predicts 16.5 %: 19.5 % + 8.4 % of 200 blocks is 55.8.
    const isOk = (stale) =>
      staleCheck({ mined: 200, stale, propagationMs: 1000, meanBlockMs: 5000 }, null).ok;

    expect([0, 54, 57].map(isOk)).toEqual([true, true, false]);
  });

  it('allows for the quick blocks of the start, and for nothing at a steady pace', () => {
    const isOk = (blockTimesMs, stale) =>
      staleCheck({ mined: 100, stale, propagationMs: 250, meanBlockMs: 1500, blockTimesMs }, null).ok;
    const times = (timeOf) => Array.from({ length: 71 }, (_, height) => timeOf(height));

    // 250 ms in 1.5 s predicts 13.9 %: 16.9 % + 11.2 % of 100 blocks is 28.2.
    const steady = times((height) => 1500 * height);
    expect([28, 29].map((stale) => isOk(steady, stale))).toEqual([true, false]);

    // Ten blocks in 0.3 s each predict 52.8 %, and sixty in 1.7 s 12.4 %, together 18.2 %: 21.2 % + 12.3 % is 33.4.
    const quickStart = times((height) => (height <= 10 ? 300 * height : 1700 * height - 14_000));
    expect([33, 34].map((stale) => isOk(quickStart, stale))).toEqual([true, false]);
  });

  it('is not checked without measurements', () => {
    const none = { mined: 200, stale: 0, propagationMs: null, meanBlockMs: 5000 };
    expect(staleCheck(none, MAX).ok).toBe(false);
    expect(check(100, 0, 0).ok).toBe(false);
  });

  it('passes in nearly all runs when exactly at the limit', () => {
    const rng = createRng(7n);
    // 300 ms predicts 5.3 %, so the limit is 8 %.
    const runs = Array.from({ length: 2000 }, () => {
      const stale = Array.from({ length: 200 }, () => rng.below(100) < 8).filter(Boolean).length;
      return check(300, stale).ok;
    });
    expect(runs.filter((ok) => !ok).length).toBeLessThan(20);
  });
});
