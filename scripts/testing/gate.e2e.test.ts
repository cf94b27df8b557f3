/** The runner of .ci/run, in a copy whose stages are replaced. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { birthOf } from '../../testnet/launcher/processes.ts';

const STAGES = `
SHARDS=(even odd)
stage_first() { true; }
stage_even() { true; }
stage_odd() { true; }
stage_commands() { true; }
stage_fail() { false; true; }
stage_hang() {
  echo loop.test.ts >"$CI_RUNNING_TESTS"
  setsid sleep 60 >/dev/null 2>&1 &
  echo "detached $!"
  sleep 60
}
`;

function runGate(argv, { limitS = 60, gate = 'first' } = {}) {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-gate-'));
  onTestFinished(() => rmSync(root, { recursive: true }));

  const [head, tail] = readFileSync(new URL('../../.ci/run', import.meta.url), 'utf8').split(/^(?=case )/m);
  mkdirSync(join(root, '.ci'));
  writeFileSync(join(root, '.ci/run'), `${head}${STAGES}GATE=(${gate})\n${tail}`);

  const env = { ...process.env, CI_STAGE_LIMIT_S: String(limitS) };
  const { status, stdout } = spawnSync('bash', ['.ci/run', ...argv], { cwd: root, env, encoding: 'utf8' });
  const table = stdout.split('== skipped')[1] ?? '';
  const rows = [...table.matchAll(/^(\w+) +\d+ s {2}(.+)$/gm)].map(([, name, result]) => `${name} ${result}`);
  return { status, stdout, rows };
}

it.each([
  [[], ['first ok']],
  [['--all'], ['first ok', 'even ok', 'odd ok']],
  [['odd'], ['odd ok']],
  [
    ['commands', 'odd'],
    ['commands ok', 'odd ok'],
  ],
])('with %j, gives %j', (argv, rows) => {
  expect(runGate(argv)).toMatchObject({ status: 0, rows });
});

it.each([
  [[], ['first ok', 'fail FAILED']],
  [['--all'], ['first ok', 'fail FAILED', 'even ok', 'odd ok']],
  [
    ['fail', 'odd', 'fail'],
    ['fail FAILED', 'odd ok', 'fail FAILED'],
  ],
])('with %j and a command that fails, gives %j', (argv, rows) => {
  expect(runGate(argv, { gate: 'first fail' })).toMatchObject({ status: 1, rows });
});

it('runs nothing if a name is unknown', () => {
  expect(runGate(['first', 'frist'])).toMatchObject({ status: 2, stdout: '' });
});

it('names the running file of a stage that times out, and kills its detached processes', async () => {
  const { status, stdout, rows } = runGate(['hang', 'odd'], { limitS: 5 });
  expect({ status, rows }).toEqual({ status: 1, rows: ['hang TIMED OUT in loop.test.ts', 'odd ok'] });

  const pid = Number(/detached (\d+)/.exec(stdout)[1]);
  await expect.poll(() => birthOf(pid), { timeout: 20_000 }).toBeNull();
});
