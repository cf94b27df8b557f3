import { expect, it } from 'vitest';
import { findLastTradedStep } from './last-traded.ts';

it.each([
  [{ AUCTION: [25, 24, 19, 3], P2P: [23] }, 19],
  [{ AUCTION: [24], P2P: [0] }, 0],
  [{ AUCTION: [], P2P: [] }, 23],
])('opens 24 steps with the trades %j on step %d', async (trades, expected) => {
  const listTwo = async ({ kind, cursor = 0 }) => ({
    items: trades[kind].slice(cursor, cursor + 2).map((step) => ({ step })),
    nextCursor: cursor + 2 < trades[kind].length ? cursor + 2 : null,
  });

  expect(await findLastTradedStep(24, listTwo)).toBe(expected);
});
