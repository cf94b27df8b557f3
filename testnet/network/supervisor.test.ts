/** The limits that the supervisor of a paced testnet keeps, and the requests that it serves. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { markPaced } from '../launcher/paced-mark.ts';
import * as processes from '../launcher/processes.ts';
import * as state from '../launcher/state.ts';
import { hurryDuring, sweepRequests } from './clock/clock-requests.ts';
import { requireRoom } from './clock/requested-advance.ts';
import { keepRealSpeed, reserveChainTime } from './supervisor.ts';

afterEach(() => vi.restoreAllMocks());

describe('the stored time', () => {
  it('stays 5 to 10 s ahead of every time that a node may reach', () => {
    const { dir } = scratchFile();
    const reserve = reserveChainTime(dir, 0);

    for (const untilMs of [0, 300, 5000, 5001, 9000, 60_000]) {
      expect(reserve(untilMs)).toBe(true);
      expect(state.readClock(dir) - untilMs).toBeGreaterThanOrEqual(5000);
      expect(state.readClock(dir) - untilMs).toBeLessThanOrEqual(10_000);
    }
  });

  it('allows no later time until a full disk has space again', () => {
    const { dir } = scratchFile();
    const reserve = reserveChainTime(dir, 0);
    vi.spyOn(state, 'writeClock').mockImplementationOnce(() => {
      throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    });

    expect([reserve(100), reserve(100), state.readClock(dir)]).toEqual([false, true, 10_100]);
  });
});

it('keeps real speed between requests although a fifth of each round is lost, and after an advance', () => {
  const chooseRate = keepRealSpeed();
  let chainMs = 0;
  for (let realMs = 0; realMs < 60_000; realMs += 100) {
    if (realMs === 30_000) chainMs += 500_000;
    chainMs += 80 * chooseRate({ chainMs, realMs });
  }

  expect(Math.abs(chainMs - 560_000)).toBeLessThan(1200);
});

describe('the room before real time', () => {
  // Step N is due at 10 + 12 (N + 1) + 6 seconds, so step 9 at 136 s.
  const params = { firstStepDelayMs: 10_000, stepMs: 12_000, readingWindowMs: 6000, spacingMs: 2000 };
  const ask = (goal, systemMs) => () =>
    requireRoom({ timeMs: 0, params }, goal, { position: { settledStep: 2 }, chainMs: 56_000, systemMs });

  it('ends with the last step that is due', () => {
    expect(ask({ settledStep: 9 }, 136_000)).not.toThrow();
    expect(ask({ settledStep: 9 }, 135_999)).toThrow(
      'the most that you can advance is 6 steps, up to step 8',
    );
  });

  it('counts seconds', () => {
    expect(ask({ seconds: 80 }, 136_000)).not.toThrow();
    expect(ask({ seconds: 80 }, 135_999)).toThrow('the most that you can advance is 79 seconds');
  });

  it('counts blocks at their spacing', () => {
    expect(ask({ blocks: 40 }, 136_000)).not.toThrow();
    expect(ask({ blocks: 41 }, 136_000)).toThrow('the most that you can advance is about 40 blocks');
  });
});

describe('a request', () => {
  function supervise() {
    const { dir } = scratchFile();
    markPaced({ dir, manifest: { timeMs: 0 } }, { singleProcess: false });
    state.writeState(dir, { version: 1, startedMs: 0, supervisor: processes.ownRecord(dir) });
    return dir;
  }

  it('lasts as long as the work that asks for speed', async () => {
    const dir = supervise();

    expect(await hurryDuring(dir, async () => sweepRequests(dir))).toMatchObject([{ goal: null }]);
    expect(sweepRequests(dir)).toEqual([]);
  });

  it('is removed once its command has been killed', async () => {
    const dir = supervise();

    await hurryDuring(dir, async () => {
      vi.spyOn(processes, 'isRunning').mockReturnValue(false);
      expect(sweepRequests(dir)).toEqual([]);
      expect(readdirSync(join(dir, 'clock-requests'))).toEqual([]);
    });
  });
});
