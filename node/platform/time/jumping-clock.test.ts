import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { createJumpingClock } from './jumping-clock.ts';

const HOUR_MS = 3_600_000;

async function passTurns(): Promise<void> {
  for (let turn = 0; turn < 50; turn++) await setImmediate();
}

it('jumps from timer to timer, and no further than its limit', async () => {
  const clock = createJumpingClock(0);
  const fired: number[] = [];
  for (const hours of [3, 1, 2])
    clock.after(hours * HOUR_MS, () => fired.push(clock.nowMs() / HOUR_MS), false);
  clock.after(1, () => fired.push(0), false)();

  clock.setLimit(2.5 * HOUR_MS);
  await expect.poll(clock.nowMs).toBe(2.5 * HOUR_MS);
  await passTurns();
  expect(fired).toEqual([1, 2]);
});

it('waits for the work of other threads', async () => {
  vi.spyOn(performance, 'now').mockReturnValue(0);
  const clock = createJumpingClock(0);
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  clock.hold(promise);

  clock.setLimit(HOUR_MS);
  await passTurns();
  vi.restoreAllMocks();
  expect(clock.nowMs()).toBe(0);

  finish();
  await expect.poll(clock.nowMs).toBe(HOUR_MS);
});

it('delivers only messages while it stands', async () => {
  const clock = createJumpingClock(0);
  const fired: string[] = [];
  clock.after(500, () => fired.push('second'), true);
  clock.after(100, () => fired.push('first'), true);
  clock.after(1, () => fired.push('timer'), false);

  await expect.poll(() => fired).toEqual(['first', 'second']);
  expect(clock.nowMs()).toBe(0);
});
