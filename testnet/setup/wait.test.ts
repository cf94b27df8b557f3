import { expect, it } from 'vitest';
import { waitUntil } from './wait.ts';

/** Holds from that poll on. */
function holdFrom(poll) {
  let polls = 0;
  return () => ({ awaited: ++polls < poll ? `poll ${polls + 1}` : null, polls });
}

it.each([
  [{}, { awaited: null, polls: 3 }],
  [{ limitMs: 0 }, { awaited: 'poll 2', polls: 1 }],
  [{ givesUp: ({ polls }) => polls === 2 }, { awaited: 'poll 3', polls: 2 }],
])('with %j, returns the finding %j', async (wait, finding) => {
  expect(await waitUntil(holdFrom(3), { pollMs: 0, ...wait })).toEqual(finding);
});

it.each([
  ['a poll', () => new Promise(() => {})],
  ['a sleep', holdFrom(2)],
])('rejects with the reason of an interruption during %s', async (_, condition) => {
  const controller = new AbortController();
  const waiting = waitUntil(condition, { signal: controller.signal, pollMs: 3_600_000 });

  setImmediate(() => controller.abort('the reason'));
  await expect(waiting).rejects.toBe('the reason');
});
