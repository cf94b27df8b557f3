import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { optimum } from '../baselines/optimum.ts';
import { communities } from '../baselines/testing/markets.ts';
import { welfareNanoEur } from '../baselines/welfare.ts';
import { bestWelfareNanoEur } from './best-welfare.ts';

it('equals that of the linear programme, including fees', async () => {
  let crossings = 0;
  await fc.assert(
    fc.property(communities({ fees: true, values: false }), (step) => {
      const { trades, networkFeesNanoEur } = optimum(step, createRng(0n));
      expect(bestWelfareNanoEur(step)).toBe(welfareNanoEur(step, trades));
      if (networkFeesNanoEur > 0n) crossings++;
    }),
    { numRuns: 2_000 },
  );
  expect(crossings).toBeGreaterThan(100);
});
