import { expect, it } from 'vitest';
import { tuneNodeProcess } from './tuning.ts';

it.each([
  [12, false],
  [29, false],
  [30, true],
  [510, true],
])('in a network of %i nodes, spends CPU time to save memory: %s', (nodesInNetwork, isLean) => {
  const { flags, env } = tuneNodeProcess({ nodesInNetwork, nodesInProcess: 1, isPaced: true });

  expect(flags.some((flag) => flag.startsWith('--heap-growing-percent'))).toBe(isLean);
  expect(env?.MALLOC_ARENA_MAX).toBe(isLean ? '1' : undefined);
});
