import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { reportSync } from '../access/sync-report.ts';
import { watchSync } from './sync-watch.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** The chain grows by one block a second. */
function startSync({ height = 0, targetHeight, isLight = true, start = 'genesis' }) {
  const status = { state: 'catching-up', cause: null, isBehind: true, gap: null, targetHeight };
  const top = { height };
  const movesTip = !isLight && start === 'genesis';
  const chain = {
    tip: () => (movesTip ? top : { height }),
    bestHeader: () => (movesTip ? { height: targetHeight } : top),
    miners: () => [{ member: 0 }],
    rules: { genesis: { params: { spacingMs: 1000 } } },
  };
  const access = {
    config: { name: 'home', member: 1, chain: { start } },
    store: { isLight, waiting: () => null },
    core: { chain, sync: { status: () => status } },
    refusedBlocks: () => [],
  };

  const printed = [];
  const options = { onWaiting: (message) => printed.push(message) };
  access.syncProgress = watchSync({ log: { info() {} }, options, teardown: { add() {} } }, access);

  function run(seconds, blocksPerSecond) {
    for (let passed = 0; passed < seconds; passed += 2.5) {
      top.height += 2.5 * blocksPerSecond;
      vi.advanceTimersByTime(2500);
    }
    return reportSync(access);
  }
  return { run, status, printed };
}

it.each([{ isLight: true }, { isLight: false }, { isLight: false, start: 'snapshot' }])(
  'gives the share done, the time left and the way to a checkpoint: %j',
  (kind) => {
    // It gains 99 blocks a second on the chain, so 118,800 blocks take 1,200 s.
    expect(startSync({ targetHeight: 148_800, ...kind }).run(300, 100)).toMatchObject({
      progress: { doneBps: 2016, remainingMs: 1_200_000 },
      detail: 'catching up, at block 30000 of 148800: 20 % done, about 20 min left',
      remedy: expect.stringMatching(/data resync.*--from-checkpoint.*trust whoever gave you/),
    });
  },
);

it.each([
  [59_400, false],
  [59_401, true],
])('with %i blocks left, at 59,400 in ten minutes, names the checkpoint: %s', (left, isNamed) => {
  expect(startSync({ targetHeight: 4000 + left }).run(40, 100).remedy !== null).toBe(isNamed);
});

it('does not take a slow start for a long sync', () => {
  const { run, printed } = startSync({ targetHeight: 10_000 });

  expect(run(10, 4)).toMatchObject({ progress: { remainingMs: null }, remedy: null });
  expect(run(30, 100).detail).toContain('about 1 min left');
  expect(printed.join()).not.toContain('checkpoint');
});

it('counts the share from where a returning node began', () => {
  const { run } = startSync({ height: 900_000, targetHeight: 904_000 });

  expect(run(10, 100).detail).toContain('25 % done, less than a minute left');
});

it('follows the recent speed, and leaves out an outage', () => {
  const { run, status } = startSync({ targetHeight: 15_700 });
  run(60, 100);
  expect(run(60, 10).progress.remainingMs).toBe(1_011_112);

  Object.assign(status, { state: 'stuck', cause: 'no-progress' });
  expect(run(20, 0).progress).toBeUndefined();

  Object.assign(status, { state: 'catching-up', cause: null });
  expect(run(40, 10).progress.remainingMs).toBe(966_667);
});

it('promises no time to a node that does not gain on the chain', () => {
  expect(startSync({ targetHeight: 1000 }).run(60, 0.8).detail).toContain('time left not known yet');
});

it.each([
  [5, []],
  [70, ['at block 3250 of', 'checkpoint', 'at block 6250 of', 'home: in sync']],
])('prints for a sync of %i s: %j', (seconds, parts) => {
  const { run, status, printed } = startSync({ targetHeight: 100_000 });
  run(seconds, 100);
  Object.assign(status, { state: 'in-sync', isBehind: false });
  run(90, 0);

  expect(printed).toEqual(parts.map((part) => expect.stringContaining(part)));
});
