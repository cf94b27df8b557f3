import { expect, it } from 'vitest';
import { plannedChain } from './testing/planned-chain.ts';

// Member 2's reading is the last of three in the blocks of steps 0 and 1, and the only one in the later blocks.
const flowsWh = [100, 200, 300];
const { call } = plannedChain([
  { flowsWh },
  { flowsWh },
  { flowsWh, silent: [0, 1] },
  { flowsWh, silent: [0, 1] },
]);

it.each([
  [1, [[3], [2], [1], [0]]],
  [
    2,
    [
      [3, 2],
      [1, 0],
    ],
  ],
  [3, [[3, 2, 1], [0]]],
])("skips no transaction below a cursor's block, in pages of %i", async (limit, expected) => {
  const pages = [];
  let cursor: string | undefined;
  do {
    const { items, nextCursor } = await call('prosumer_listTransactions', { id: 'p-0002', limit, cursor });
    pages.push(items.map(({ step }) => step));
    cursor = nextCursor;
  } while (cursor !== null);

  expect(pages).toEqual(expected);
});
