import { expect, it } from 'vitest';
import { planSweep } from './options.ts';

const plan = (sweep) => planSweep({ delayMs: [0], seeds: 1, ...sweep }, (name) => name);

it('lists each combination once, and numbers the seeds from the first', () => {
  const { settings, seeds } = plan({ delayMs: [400, 0, 400], blockSeconds: [2, 5], seed: '9', seeds: 2 });

  expect(settings.map(({ delayMs, blockSeconds }) => `${delayMs}/${blockSeconds}`)).toEqual([
    '400/2',
    '0/2',
    '400/5',
    '0/5',
  ]);
  expect(seeds).toEqual(['9', '10']);
});

it('takes the miners from hash powers in any unit', () => {
  expect(plan({ hashShares: [50, 25, 25, 0] })).toMatchObject({
    hashShares: [0.5, 0.25, 0.25, 0],
    settings: [{ miners: 4 }],
  });
});

it.each([
  [{ delayMs: [10_000] }, { delayMs: [10_001] }, 'invalid delayMs 10001'],
  [{ delayMs: [0] }, { delayMs: [0, -1] }, 'invalid delayMs -1'],
  [{ delayMs: [0.5] }, { delayMs: [] }, 'delayMs has no value'],
  [{ blockSeconds: [2] }, { blockSeconds: [1.9] }, 'invalid blockSeconds 1.9'],
  [{ blockSeconds: [60] }, { blockSeconds: [61] }, 'invalid blockSeconds 61'],
  [{ miners: [2] }, { miners: [1] }, 'invalid miners 1'],
  [{ miners: [100] }, { miners: [101] }, 'invalid miners 101'],
  [{ miners: [4] }, { miners: [4.5] }, 'invalid miners 4.5'],
  [{ selfish: [0, 0.49] }, { selfish: [0.5] }, 'invalid selfish 0.5'],
  [{ blocks: 20_000 }, { blocks: 20_001 }, 'invalid blocks 20001'],
  [{ seeds: 1 }, { seeds: Number.NaN }, 'invalid seeds NaN'],
  [{ seed: 0 }, { seed: -1 }, 'invalid seed "-1"'],
  [{ topology: ['ring'] }, { topology: ['ring', 'mesh'] }, 'invalid topology "ring,mesh"'],
  [{ hashShares: [1, 0] }, { hashShares: [0, 0] }, 'invalid hashShares 0,0'],
  [{ hashShares: [1, 1] }, { hashShares: [0.4] }, 'invalid hashShares 0.4'],
  [{ hashShares: [2, 1], miners: [2] }, { hashShares: [2, 1], miners: [10] }, 'lists 2 miners'],
  [{ hashShares: [2, 1], selfish: [0] }, { hashShares: [2, 1], selfish: [0.3] }, 'cannot be used with'],
  [{ finalityDepth: [1, 200] }, { finalityDepth: [201] }, 'invalid finalityDepth 201'],
  [{ authorSpacing: [true] }, { authorSpacing: [] }, 'authorSpacing has no value'],
  [{ miners: [100], blocks: 3900 }, { miners: [100], blocks: 20_000 }, 'too large'],
  [{ miners: [2], blocks: 300, seeds: 1000 }, { miners: [2], blocks: 3000, seeds: 1000 }, 'too large'],
  // The same blocks cost more with stale ones, with more hops, and where finality never comes.
  [
    { miners: [40], blocks: 20_000, delayMs: [200] },
    { miners: [40], blocks: 20_000, delayMs: [10_000] },
    'too large',
  ],
  [{ blocks: 10, seeds: 500, delayMs: [4000] }, { blocks: 10, seeds: 500, delayMs: [8000] }, 'too large'],
  [{ miners: [100], delayMs: [1000] }, { miners: [100], delayMs: [1000], topology: ['ring'] }, 'too large'],
  [
    { hashShares: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1], blocks: 10, seeds: 1000 },
    { hashShares: [1, 1, 1, 1, 1, 1, 0, 0, 0, 0], blocks: 10, seeds: 1000 },
    'too large',
  ],
])('accepts %j, and refuses %j', (good, bad, message) => {
  expect(plan(good).settings).not.toEqual([]);
  expect(() => plan(bad)).toThrow(
    expect.objectContaining({ code: 'USAGE', message: expect.stringContaining(message) }),
  );
});
