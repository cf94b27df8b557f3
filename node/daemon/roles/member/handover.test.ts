/** A home that restarts never signs more than it planned, and sits out only if it cannot know what it has signed. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { orderWindow } from '../../../chain/market/windows.ts';
import { scratchFile } from '../../../platform/files/testing/scratch.ts';
import { SECRET_MODE } from '../../../platform/util/testing/platform.ts';
import { takeHandover, writeHandover } from './handover-file.ts';
import { createSuccession } from './succession.ts';
import { createRestartingHomes, GENESIS } from './testing/restarting-homes.ts';

const STEPS = [0, 1, 2, 3, 4];
const SEEDS = Array.from({ length: 5 }, (_, i) =>
  BigInt(100 * Number(process.env.WATTMESH_TEST_SEED ?? 1) + i),
);

/** Stops a home in a random way, and returns whether it then cannot know what it has signed. */
function restartAtRandom(world, home, isRough) {
  const kind = world.rng.below(isRough ? 7 : 3);
  const isStale = kind >= 5 && home.backup !== null && world.nowMs() - home.backup.atMs > 1000;

  if (isStale) world.restoreBackup(home);
  else if (kind === 3) world.crash(home);
  else world.restartCleanly(home, kind !== 4);

  // The second stop comes before an agent has run.
  if (world.rng.below(3) === 0) world.restartCleanly(home);
  return isStale || kind === 3 || kind === 4;
}

function judgeStep(home, step, crashesMs) {
  const plan = home.plans.get(step);
  const signed = home.signed.filter((each) => each.step === step);
  const signedWh = signed.reduce((sum, { energyWh }) => sum + energyWh, 0);
  const slots = new Set(signed.map(({ kind, sequence }) => `${kind} ${sequence}`));

  // A crash counts from the decision, a quarter into the window of 24 s, until one window after the gate.
  const { fromMs, untilMs } = orderWindow(GENESIS, step);
  const isGuarded = crashesMs.some((ms) => ms >= fromMs + 6000 && ms <= untilMs + 24_000);

  return {
    isExcess:
      signedWh > plan.energyWh || slots.size < signed.length || signed.some(({ side }) => side !== plan.side),
    // Less than 10 Wh are not ordered.
    satOut: !isGuarded && signedWh <= plan.energyWh - 10,
    contracts: signed.filter(({ kind }) => kind === 'contract').length,
  };
}

/** Homes 0 and 1 stop only cleanly; the others in every way. */
function runSeed(seed, read) {
  const world = createRestartingHomes(seed, scratchFile().dir, read);
  const crashesMs = world.homes.map(() => []);

  while (world.nowMs() < orderWindow(GENESIS, STEPS.at(-1)).untilMs) {
    world.runRound();
    for (const home of world.homes) {
      if (world.rng.below(50) > 0) continue;
      if (restartAtRandom(world, home, home.account >= 2)) crashesMs[home.account].push(world.nowMs());
    }
  }

  return world.homes.flatMap((home) =>
    STEPS.map((step) => ({
      seed,
      account: home.account,
      step,
      ...judgeStep(home, step, crashesMs[home.account]),
    })),
  );
}

describe('homes whose agents are replaced at random moments', () => {
  it('sign what they planned and no more', () => {
    const steps = SEEDS.flatMap((seed) => runSeed(seed));

    expect(steps.filter(({ isExcess, satOut }) => isExcess || satOut)).toEqual([]);
    expect(steps.filter(({ contracts }) => contracts > 0).length).toBeGreaterThan(steps.length / 5);
  });

  it('sit out if a start ignores the handover', () => {
    expect(SEEDS.some((seed) => runSeed(seed, () => null).some(({ satOut }) => satOut))).toBe(true);
  });

  it('sign too much if a start trusts a stale handover', () => {
    const trust = (path, clock) =>
      takeHandover(path, {
        ...clock,
        nowMs: existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).chainMs : 0,
      });

    expect(SEEDS.some((seed) => runSeed(seed, trust).some(({ isExcess }) => isExcess))).toBe(true);
  });
});

const HANDOVER = { restartedMs: 7, agent: { account: 3, decidedUntil: 5, steps: [] } };
const standingAt = (nowMs) => ({ nowMs, isStanding: true });

describe('the file', () => {
  it.each([
    ['a second later', standingAt(6000), HANDOVER],
    ['over a second later', standingAt(6001), 'unusable'],
    ['over a second earlier', standingAt(3999), 'unusable'],
    ['on a moving clock', { nowMs: 5000, isStanding: false }, 'unusable'],
  ])('is private, and is read only once: %s', (_, clock, expected) => {
    const { path } = scratchFile();
    writeHandover(path, HANDOVER, standingAt(5000));
    expect(statSync(path).mode & 0o777).toBe(SECRET_MODE);

    expect([takeHandover(path, clock), takeHandover(path, standingAt(5000))]).toEqual([expected, null]);
  });

  it('is not used if it is cut short, or lacks a part', () => {
    const { path } = scratchFile();
    const text = JSON.stringify({ chainMs: 5000, ...HANDOVER });

    for (const damaged of ['', 'null', text.slice(0, -1), text.replace('"restartedMs":7,', '')]) {
      writeFileSync(path, damaged);
      expect([takeHandover(path, standingAt(5000)), existsSync(path)]).toEqual(['unusable', false]);
    }
  });
});

it('guards an agent of another account, and one that replaces its predecessor in a running node', () => {
  const start = () => createSuccession({ restartedMs: 5000, handover: HANDOVER });
  expect(start().inherit(3)).toEqual({ restartedMs: 7, handover: HANDOVER.agent });
  expect(start().inherit(4)).toEqual({ restartedMs: 5000 });

  const replaced = start();
  replaced.forget(9000);
  expect(replaced.inherit(3)).toEqual({ restartedMs: 9000 });
});
