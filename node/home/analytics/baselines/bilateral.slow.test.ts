import { describe, expect, it } from 'vitest';
import { randomBilateral } from './random-bilateral.ts';
import { efficiency } from './testing/efficiency.ts';

describe('random bilateral trade', () => {
  it('reaches about 0.74 of the optimum with 100 truthful traders', () => {
    const { mean } = efficiency(randomBilateral, 100, 200);
    expect(mean!).toBeGreaterThan(0.7);
    expect(mean!).toBeLessThan(0.78);
  });
});
