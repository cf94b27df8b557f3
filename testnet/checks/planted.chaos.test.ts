/** Every check fails on real processes with its planted fault. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, it } from 'vitest';
import { EXIT } from '../../node/cli/exit-codes.ts';
import { makeTestnetHome } from '../testing/testnet.ts';
import { EDITS, LIVE_FAULTS } from './testing/live-faults.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const LIMIT_MS = 1_800_000;
const SMALL = ['--miners', '3', '--prosumers', '0', '--warm-up-days', '0'];

const { dir: copy, remove } = makeTestnetHome();
afterAll(remove);

beforeAll(() => {
  for (const path of [
    'node',
    'testnet',
    'scripts',
    'docs',
    'package.json',
    'package-lock.json',
    'tsconfig.json',
  ]) {
    cpSync(join(ROOT, path), join(copy, path), { recursive: true });
  }
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');

  for (const [path, from, to] of EDITS) {
    writeFileSync(join(copy, path), readFileSync(join(copy, path), 'utf8').replace(from, to));
  }
  execFileSync(process.execPath, ['scripts/build.mjs'], { cwd: copy });
}, LIMIT_MS);

async function expectToFail(fault, { expect, onTestFinished }) {
  const { plant, fails, scenario, options = [], size = SMALL } = fault;
  const dir = join(copy, `net-${LIVE_FAULTS.indexOf(fault)}`);
  const planted = { cwd: copy, env: { ...process.env, PLANT: plant } };
  const testnet = (...argv) =>
    new Promise((resolve) => {
      const report = (error, out, err) => resolve({ code: error?.code ?? 0, out, err });
      execFile(process.execPath, ['dist/cli.mjs', 'testnet', ...argv, '--dir', dir], planted, report);
    });

  const files = scenario === undefined ? [] : [`${dir}.mjs`];
  for (const file of files)
    writeFileSync(file, `export default { name: 'planted', async run(net) { ${scenario} } };`);
  if (scenario !== undefined && fault.command === undefined) {
    onTestFinished(() => testnet('down'));
    await testnet('up', ...size);
  }

  const usual = scenario === undefined ? ['run', ...size, '--steps', '4'] : ['chaos'];
  const [command, ...flags] = fault.command?.split(' ') ?? usual;
  const { out, err, code } = await testnet(command, ...files, ...flags, ...options, '--json');

  expect(code, err).toBe(EXIT.checkFailed);
  const failed = JSON.parse(out).checks.filter(({ status }) => status === 'failed');
  expect(
    fails.filter((part) => !failed.some(({ name }) => name.includes(part))),
    err,
  ).toEqual([]);
}

const { together, alone } = Object.groupBy(LIVE_FAULTS, ({ isAlone }) => (isAlone ? 'alone' : 'together'));
it.concurrent.for(together)('$plant fails $fails', { timeout: LIMIT_MS }, expectToFail);
it.for(alone)('$plant fails $fails', { timeout: LIMIT_MS }, expectToFail);
