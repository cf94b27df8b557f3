import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { backdate, scheduleGenesis } from './first-start.ts';

const NOW_MS = 10_000_000;
const MANIFEST = createManifest({ preset: 'demo', seed: '7', timeMs: 0, portBase: 1, miners: 1, members: 2 });

beforeEach(() => void vi.spyOn(Date, 'now').mockReturnValue(NOW_MS));
afterEach(() => vi.restoreAllMocks());

// The first step takes orders for 24 s, and the start may use half of that.
it.each([
  [1000, 0],
  [12_000, 0],
  [12_001, 1],
])('a start of %i ms puts the genesis %i ms ahead', (startMs, aheadMs) => {
  expect(scheduleGenesis(MANIFEST, startMs).timeMs).toBe(NOW_MS + aheadMs);
});

// A run takes 66 s, and 12 s for each step.
it.each([
  [2, undefined, 180_000],
  [undefined, undefined, 708_000],
  [2, 200_000, 200_000],
])('a paced run of %s steps and at least %s ms begins %i ms ago', (steps, leastMs, agoMs) => {
  expect(backdate(MANIFEST, steps, leastMs).timeMs).toBe(NOW_MS - agoMs);
});
