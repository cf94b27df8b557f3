/** Runs the stored plans, each on a small network of its own. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { build, wattmesh } from '../../testing/daemon.ts';
import { makeTestnetHome } from '../../testing/testnet.ts';
import { readPlan } from './plan.ts';

const LIMIT_MS = 600_000;

const { dir: home, remove } = makeTestnetHome();
beforeAll(build, LIMIT_MS);
afterAll(remove);

it.each([
  ['cut-off-homes', { partition: 1, kill: 1, 'black-hole': 1, corrupt: 1 }],
  ['split-miners', { partition: 1, topology: 1, skew: 1 }],
])('the plan %s loses nothing', { timeout: LIMIT_MS }, async (name, faults) => {
  const [plan, dir] = [fileURLToPath(new URL(`testing/${name}.json`, import.meta.url)), join(home, name)];
  const { code, out, err } = await wattmesh(
    'testnet',
    'chaos',
    'storm',
    '--plan',
    plan,
    '--dir',
    dir,
    '--json',
  );
  expect(code, err).toBe(0);

  const report = JSON.parse(out);
  expect(report).toMatchObject({ seed: '1', bars: [], figures: { faults, outcomes: { lost: 0 } } });
  expect(readPlan(join(dir, 'plan.json'))).toEqual({ ...readPlan(plan), source: expect.anything() });

  const { detail } = report.checks.find((check) => check.name.startsWith('every answer'));
  expect(detail).toMatch(/^[1-4] accepted/);
  expect(detail).toContain(`${report.figures.writes.accepted} accepted`);
  expect(detail).not.toContain('RPC_');
});
