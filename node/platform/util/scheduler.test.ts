import { describe, expect, it } from 'vitest';
import { createRng } from './rng.ts';
import { createScheduler, type Scheduler } from './scheduler.ts';

/** The order and times of a thousand actions that are scheduled or cancelled, and that schedule further actions. */
function course(usual: Scheduler['after'], scheduler: Scheduler): string[] {
  const rng = createRng(7n);
  const ran: string[] = [];
  const ids: number[] = [];
  const act = (name: number) => (): void => {
    ran.push(`${scheduler.nowMs()} ${name}`);
    if (name >= 1000) return;
    const after = rng.below(2) === 0 ? scheduler.after : usual;
    ids.push(after([5, 50][rng.below(2)]!, act(name + 1)), scheduler.after(rng.below(60), act(name + 500)));
    if (rng.below(4) === 0) scheduler.cancel(ids[rng.below(ids.length)]!);
  };
  for (let i = 0; i < 5; i++) scheduler.after(i, act(0));
  scheduler.runUntil(700);
  return ran;
}

describe('scheduler', () => {
  it('runs afterUsual actions in the same order as ordinary ones', () => {
    const [plain, usual] = [createScheduler(), createScheduler()];
    const expected = course(plain.after, plain);
    expect(expected.length).toBeGreaterThan(1000);
    expect(course(usual.afterUsual, usual)).toEqual(expected);
    expect(usual.size()).toBe(plain.size());
  });

  it('runs what is due at the limit, and nothing later', () => {
    const scheduler = createScheduler();
    const ran: number[] = [];
    scheduler.afterUsual(10, () => ran.push(10));
    scheduler.after(11, () => ran.push(11));
    scheduler.runUntil(9);
    expect(ran).toEqual([]);
    scheduler.runUntil(10);
    expect([ran, scheduler.nowMs(), scheduler.size()]).toEqual([[10], 10, 1]);
  });
});
