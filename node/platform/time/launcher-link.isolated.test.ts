import { EventEmitter } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { followLauncher, PACED_VARIABLE, readAllowance, reportTip } from './launcher-link.ts';

const STANDING = { realMs: 0, chainMs: 0, rate: 0, untilMs: 0 };

/** Stands in for the IPC channel. */
async function connectLauncher() {
  const channel = new EventEmitter();
  const sent = [];
  const send = (message) => sent.push(message);
  const env = { [PACED_VARIABLE]: '1' };
  vi.stubGlobal('process', Object.assign(channel, { env, send, hrtime: process.hrtime }));
  onTestFinished(() => vi.unstubAllGlobals());

  const pace = (message) => channel.emit('message', { pace: STANDING, mining: {}, ...message });
  const following = followLauncher();
  pace({});
  await following;
  return { pace, listMetGoals: () => sent.flatMap(({ metGoalId }) => metGoalId ?? []) };
}

it('announces the first tip that meets a goal, and holds the next block until a new goal', async () => {
  const { pace, listMetGoals } = await connectLauncher();
  const reach = (height, finalHeight) => reportTip('00', { height, finalHeight, marketClockMs: 0 });
  pace({ goal: { id: 4, marks: { height: 10, finalHeight: 2 } } });

  reach(9, 2);
  reach(10, 1);
  expect([listMetGoals(), readAllowance({ height: 11, author: 0 })]).toEqual([[], undefined]);

  reach(10, 2);
  expect([listMetGoals(), readAllowance({ height: 11, author: 0 })]).toEqual([[4], 'held']);

  reach(11, 3);
  pace({ goal: { id: 5, marks: { height: 12 } } });
  expect([listMetGoals(), readAllowance({ height: 12, author: 0 })]).toEqual([[4], undefined]);
});

it('lets only the chosen miners mine, at their given rate and up to the last height', async () => {
  const { pace } = await connectLauncher();
  pace({ mining: { lastHeight: 7, only: { members: [3], hashesPerSecond: 500 } } });

  expect(readAllowance({ height: 7, author: 3 })).toBe(500);
  expect(readAllowance({ height: 7, author: 2 })).toBe('held');
  expect(readAllowance({ height: 8, author: 3 })).toBe('held');
});
