/** What each test runner prints of a failed test, and whether that leads to its history. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { build, wattmesh } from '../testing/daemon.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const project = mkdtempSync(join(tmpdir(), 'wattmesh-runners-'));
const run = promisify(execFile);

const FAILING_TEST = `test('fails', () =>
  withTestnet({ miners: 1, prosumers: 0, warmUpDays: 0, singleProcess: true, seed: 1758 }, async (net) => {
    await net.slow('n01', { delayMs: 5 });
    assert.equal(net.nodes.length, 2, ['a node', 'is missing'].join(' '));
  }), 120_000);`;
const IMPORTS = "import assert from 'node:assert'; import { withTestnet } from 'wattmesh/testnet';";
const REQUIRES =
  "const assert = require('node:assert'); const { withTestnet } = require('wattmesh/testnet');";

beforeAll(async () => {
  await build();
  cpSync(join(ROOT, 'scripts/runners'), project, { recursive: true });
  await run('npm', ['ci', '--ignore-scripts'], { cwd: project });

  symlinkSync(ROOT, join(project, 'node_modules/wattmesh'), 'junction');
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(project, 'node_modules/vitest'), 'junction');
  mkdirSync(join(project, 'tmp'));
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

it.each([
  ['node.test.mjs', `${IMPORTS} import { test } from 'node:test';`, ['--test']],
  ['vitest.test.mjs', `${IMPORTS} import { test } from 'vitest';`, ['node_modules/vitest/vitest.mjs', 'run']],
  ['jest.test.cjs', REQUIRES, ['node_modules/jest/bin/jest.js', '--testMatch', '**/*.test.cjs', '--']],
])('%s prints the assertion, and the command that shows its history', async (file, head, runner) => {
  writeFileSync(join(project, file), `${head}\n${FAILING_TEST}`);
  const env = { PATH: process.env.PATH, TMPDIR: join(project, 'tmp'), NO_COLOR: '1' };
  const { code, stdout, stderr } = await run(process.execPath, [...runner, file], {
    cwd: project,
    env,
  }).catch((error) => error);
  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('a node is missing')]);

  const [, command] = /wattmesh (testnet history --dir \/\S+)/.exec(stdout + stderr);
  expect((await wattmesh(...command.split(' '))).out).toContain('slow n01 5 ms');
});
