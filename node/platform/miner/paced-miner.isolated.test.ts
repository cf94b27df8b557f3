/** A miner on a paced clock searches on the main thread, where other work delays it. */
import { setTimeout as nextTimers, setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { chainClock } from '../time/clock.ts';
import { reportHashLag } from '../time/launcher-link.ts';
import { createMiner } from './miner.ts';

vi.mock('../time/launcher-link.ts', () => ({ reportHashLag: vi.fn() }));

const JOB = { id: 1, rootAt: () => new Uint8Array(32), target: 0n, earliestMs: 0 };

const standAt = (chainMs) => chainClock.follow({ realMs: 0, chainMs, rate: 0, untilMs: chainMs });

async function finishSearch() {
  await nextTimers(1);
  do await nextTurn();
  while (reportHashLag.mock.lastCall[0] > 0);
}

it('makes up for the hashes that it owes and reports them, but owes none for idle time', async () => {
  standAt(0);
  const miner = createMiner({
    workerUrl: new URL('file:///no-thread-is-started.mjs'),
    hashesPerSecond: 1000,
    spacingMs: 2000,
    hasher: 'node-crypto',
    randomBytes: (length) => new Uint8Array(length),
    now: chainClock.wallMs,
    onFound: () => expect.unreachable(),
    onError: () => expect.unreachable(),
  });
  onTestFinished(miner.stop);
  await miner.start();
  miner.mine(JOB);

  standAt(3000);
  await finishSearch();
  expect(miner.stats().hashesTotal).toBeCloseTo(3000, -1);
  // The first call searches 512 hashes.
  expect(Math.max(...reportHashLag.mock.calls.flat())).toBeCloseTo(3000 - 512, -1);

  miner.cancel();
  standAt(9000);
  miner.mine(JOB);
  await finishSearch();
  // Three slices of 200 ms.
  expect(miner.stats().hashesTotal).toBeCloseTo(3600, -1);
});
