import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readPlan } from './plan.ts';

it('reads a plan of 64 MiB, and no larger one', () => {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-plan-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'plan.json');
  const limit = 64 * 1024 * 1024;

  const plan = '{ "miners": 1, "clock": "paced", "seed": 7, "actions": [{ "do": "heal" }] }';
  writeFileSync(path, plan.padStart(limit));
  expect(readPlan(path).actions).toEqual([{ do: 'heal' }]);

  truncateSync(path, limit + 1);
  expect(() => readPlan(path)).toThrow(/cannot run the plan: .* is too large/);
});
