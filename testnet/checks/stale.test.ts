import { describe, expect, it } from 'vitest';
import { staleRateAt } from '../../node/reports/chain/stale-rate.ts';
import { createRng } from '../../node/util/rng.ts';
import { staleCheck } from './stale.ts';

const MAX = 0.08;
/** Blocks every 5 s that take so long to the others. */
const check = (propagationMs: number, stale: number, mined = 200) =>
  staleCheck({ mined, stale, propagationMs, meanBlockMs: 5000 }, MAX);

describe('the rate of stale blocks', () => {
  it('follows from the delay', () => {
    expect(staleRateAt(0, 5000)).toBe(0);
    expect(staleRateAt(250, 5000)).toBeCloseTo(0.044, 3);
  });

  it('may be above what the delay explains by 3 points and three standard errors', () => {
    // 100 ms explain 1.8 %: 4.8 % + 4.5 % of 200 blocks are 18.6.
    expect([18, 19].map((stale) => check(100, stale).ok)).toEqual([true, false]);
    // Of 20 000 blocks chance adds 0.5 points only: 5.2 %.
    expect([1047, 1050].map((stale) => check(100, stale, 20_000).ok)).toEqual([true, false]);
  });

  it('may be above the limit by three standard errors, whatever the delay', () => {
    // 400 ms explain 6.9 %: 8 % + 5.8 % of 200 blocks are 27.5.
    expect([27, 28].map((stale) => check(400, stale).ok)).toEqual([true, false]);
  });

  it('may not be far below either: then the delay is not what was measured', () => {
    // 400 ms explain 6.9 %, less 3 points and 0.4: 3.53 % of 20 000 are 706.8.
    expect([707, 706].map((stale) => check(400, stale, 20_000).ok)).toEqual([true, false]);
    // 1 s explains 16 %, more than the limit allows.
    for (const stale of [1000, 2000, 3000]) expect(check(1000, stale, 20_000).ok).toBe(false);
  });

  it('is not judged where nothing was measured', () => {
    const none = { mined: 200, stale: 0, propagationMs: null, meanBlockMs: 5000 };
    expect(staleCheck(none, MAX).ok).toBe(false);
    expect(check(100, 0, 0).ok).toBe(false);
  });

  it('passes at the very limit in all but a few runs', () => {
    const rng = createRng(7n);
    // 300 ms explain 5.3 %, so the limit is 8 %.
    const runs = Array.from({ length: 2000 }, () => {
      const stale = Array.from({ length: 200 }, () => rng.below(100) < 8).filter(Boolean).length;
      return check(300, stale).ok;
    });
    expect(runs.filter((ok) => !ok).length).toBeLessThan(20);
  });
});
