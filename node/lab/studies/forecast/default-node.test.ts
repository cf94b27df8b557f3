import { expect, it } from 'vitest';
import { scoreDefaultNode } from './default-node.ts';

const HOUR_MS = 3_600_000;

/** Ten days of two hours. The value rises by 1 within a day, and by 10 from one day to the next. */
const days = Array.from({ length: 10 }, (_, day) =>
  [0, 1].map((hour) => ({
    startMs: (24 * day + hour) * HOUR_MS,
    lengthMs: HOUR_MS,
    value: 10 * day + hour,
    lastWeek: 10 * (day - 7) + hour,
  })),
);

function score(horizon, expectFrom) {
  const startNode = () => {
    const learnt = [];
    return { learn: ({ value }) => learnt.push(value), expect: () => expectFrom(learnt) };
  };
  return scoreDefaultNode([{ days, startNode }], { firstDay: 8, lastDay: 9, horizon });
}

it.each([
  [24, (9 + 10) / 2],
  [1, (9 + 1) / 2],
])('forecasts at horizon %i from earlier values only', (horizon, MAE) => {
  expect(score(horizon, (learnt) => learnt.at(-1) ?? null).node).toMatchObject({ MAE, rMAE: MAE / 70 });
});

it('scores each day with nodes that have seen up to six days', () => {
  // Such a node repeats its first value, which is 10 to 60 below the day's first.
  const { node, nodeFirstWeek } = score(24, (learnt) => learnt[0] ?? null);

  expect(nodeFirstWeek.MAE).toBe(35.5);
  expect(node.MAE).toBe(85.5);
});
