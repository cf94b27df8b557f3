import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createRng } from '../util/rng.ts';
import { createClock, readMachineMs } from './clock.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pace = (inMs, chainMs, rate, untilMs = Number.POSITIVE_INFINITY) => ({
  realMs: readMachineMs() + inMs,
  chainMs,
  rate,
  untilMs,
});

it('is the system clock until it is paced', () => {
  const clock = createClock();
  const run = vi.fn();
  clock.after(100, run);
  vi.advanceTimersByTime(100);

  expect(run).toHaveBeenCalledOnce();
  expect([clock.wallMs(), clock.monoMs(), clock.pace()]).toEqual([Date.now(), performance.now(), null]);
});

it('changes its rate at the published moment, and stands at the end of a pace', () => {
  const clock = createClock();
  clock.follow(pace(0, 1000, 4));
  const startMs = clock.monoMs();
  clock.follow(pace(100, 1400, 0.5, 1500));

  const readings = [50, 50, 100, 5000].map((ms) => vi.advanceTimersByTime(ms) && clock.wallMs());
  expect(readings).toEqual([1200, 1400, 1450, 1500]);
  expect(clock.monoMs() - startMs).toBe(500);
});

it('runs timers in chain time and in order, and none while it stands', () => {
  const clock = createClock();
  const fired = [];
  clock.follow(pace(0, 0, 0, 0));
  for (const ms of [800, 400, 2000]) clock.after(ms, () => fired.push([ms, clock.wallMs()]));
  clock.after(600, () => fired.push('cancelled'))();
  vi.advanceTimersByTime(60_000);
  expect(fired).toEqual([]);

  clock.follow(pace(0, 0, 4, 1000));
  vi.advanceTimersByTime(60_000);
  expect(fired).toEqual([
    [400, 400],
    [800, 800],
  ]);

  clock.follow(pace(0, 1000, 1));
  vi.advanceTimersByTime(1000);
  expect(fired[2]).toEqual([2000, 2000]);
});

it('never runs backwards or fires a timer early, however late the paces arrive', () => {
  const rng = createRng(46n);
  const clock = createClock();
  clock.follow(pace(0, 10_000, 4));
  const earlinessMs = [];

  for (let round = 0; round < 300; round++) {
    const [beforeMs, delayMs] = [clock.wallMs(), rng.below(2000)];
    clock.after(delayMs, () => earlinessMs.push(beforeMs + delayMs - clock.wallMs()));
    clock.follow(pace(40 - rng.below(200), beforeMs - rng.below(300), rng.below(5), beforeMs + 1000));
    vi.advanceTimersByTime(rng.below(400));
    expect(clock.wallMs()).toBeGreaterThanOrEqual(beforeMs);
  }

  clock.follow(pace(0, clock.wallMs(), 1));
  vi.advanceTimersByTime(3000);
  expect(earlinessMs).toHaveLength(300);
  expect(Math.max(...earlinessMs)).toBeLessThanOrEqual(0);
});

it.each([{}, { jumps: true }])('at most doubles the delay of a message on a slow clock: %o', (mode) => {
  const clock = createClock();
  const send = vi.fn();
  clock.follow({ ...pace(0, 0, 0.1, 0), ...mode });
  clock.delayMessage(1400, send);

  vi.advanceTimersByTime(2799);
  expect(send).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(send).toHaveBeenCalledOnce();
});
