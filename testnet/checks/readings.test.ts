import { expect, it } from 'vitest';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import type { BlockSeen } from '../../node/outputs/reports/chain/collect.ts';
import { readingsLine } from './readings.ts';

// The readings of step 0 are due from 36 s to 48 s, those of step 1 from 48 s to 60 s.
const genesis = buildGenesis(createManifest({ preset: 'demo', seed: '1', timeMs: 0, portBase: 1 }));
const blocks = [30, 35, 50, 55, 61].map(
  (seconds) => ({ marketClockMs: 1000 * seconds, timestampMs: 1000 * (seconds + 5) }) as BlockSeen,
);
const settled = (...steps: boolean[][]) => ({
  blocks,
  settlements: steps.flatMap((members, step) => members.map((substituted) => ({ step, substituted }))),
});

it('states that no reading was estimated', () => {
  expect(readingsLine(genesis, settled([false, false], [false, false]))).toBe(
    'Readings: 4 in 2 steps, none estimated',
  );
});

it('distinguishes a gap between blocks from a missing reading', () => {
  expect(readingsLine(genesis, settled([true, true], [false, true]))).toBe(
    'Readings: 4 in 2 steps, 3 estimated: 2 in step 0 (by chance, no block was mined in time), ' +
      '1 in step 1 (a node or meter was down or late)',
  );
});
