import { afterEach, expect, it, vi } from 'vitest';
import { main } from './boot.ts';

const saveCache = vi.hoisted(() => vi.fn());
vi.mock('../platform/files/cached-bundle.ts', () => ({
  loadBundle: () => ({ exports: { main: async () => undefined }, saveCache }),
}));
afterEach(() => vi.restoreAllMocks());

it.each([
  [1, 1],
  [75, 0],
])('after a run of %i s, saves %i caches', async (seconds, saves) => {
  saveCache.mockClear();
  vi.spyOn(process, 'uptime').mockReturnValue(seconds);
  await main(['testnet', 'run']);

  expect(saveCache).toHaveBeenCalledTimes(saves);
});
