/** What the long commands pass to their work, and how they report its result. The work itself is replaced. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import * as healing from '../../../../testnet/chaos/heal.ts';
import { makeReport } from '../../../../testnet/chaos/report.ts';
import * as chaos from '../../../../testnet/chaos/run.ts';
import * as remote from '../../../../testnet/run/remote.ts';
import * as local from '../../../../testnet/run/run.ts';
import { type ScriptedTestnet, scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import { checkThat, concludeCheck } from '../../../outputs/reports/chain/check.ts';
import { run } from '../../testing/served-chain.ts';

const PASSED = checkThat('first', true, 'held');
const FAILED = checkThat('second', false, 'broken');

let net: ScriptedTestnet;
let dir: string;

beforeEach(() => {
  net = scriptTestnet();
  dir = net.testnet.dir;
});
afterEach(() => vi.restoreAllMocks());

const type = (line) => run('testnet', ...line.split(' ').map((word) => word.replace('DIR', dir)));

function finishWith(checks) {
  const summary = { preset: 'demo', nodes: [], outcome: null, checks };
  vi.spyOn(local, 'runTestnet').mockResolvedValue({ summary, dir });
  vi.spyOn(remote, 'reportTestnet').mockResolvedValue({ summary });
  return summary;
}

describe('run and report', () => {
  beforeEach(() => void finishWith([PASSED]));

  it.each([
    ['run', { speed: Infinity, keep: false, fresh: true }],
    ['run --speed 0.1 --verbose', { speed: 0.1 }],
    ['run --speed 17 --steps 25', { speed: 17, steps: 25 }],
    ['run --single-process', { speed: Infinity, singleProcess: true }],
    ['run --single-process --speed 100', { speed: 100 }],
    ['run --real-time', { speed: undefined, keep: false }],
    ['run --keep', { speed: undefined, keep: true }],
  ])('"%s" runs with %j', async (line, options) => {
    expect((await type(line)).code).toBe(0);
    expect(local.runTestnet.mock.calls).toMatchObject([[options, { isVerbose: line.includes('--verbose') }]]);
  });

  it.each([
    'run --speed 0.09',
    'run --real-time --speed 1',
    'report --dir DIR --steps 0',
    'report --dir DIR --wait-seconds -1',
    'report --url localhost:1 --out DIR',
  ])('refuse "%s"', async (line) => {
    expect((await type(line)).code).toBe(2);
  });

  it('asks the first full node that runs, and writes into its testnet', async () => {
    net.exit('n01');
    await type('report --dir DIR --wait-seconds 0');
    expect(remote.reportTestnet.mock.calls).toMatchObject([
      [{ url: net.addresses[1].url, dir, steps: undefined, waitMs: 0 }],
    ]);

    for (const name of ['n02', 'n03']) net.exit(name);
    expect((await type('report --dir DIR')).err).toContain('no full node');
  });

  it.each(['--dir DIR', '--url http://127.0.0.1:21000'])(
    'passes on the options of "report %s"',
    async (target) => {
      await type(`report ${target} --steps 1 --wait-seconds 90 --out DIR/out --verbose`);

      expect(remote.reportTestnet.mock.lastCall[0]).toMatchObject({
        url: 'http://127.0.0.1:21000',
        steps: 1,
        waitMs: 90_000,
        dir: join(dir, 'out'),
        output: { isVerbose: true },
      });
    },
  );

  it.each(['run', 'report --dir DIR'])(
    '"%s" prints its summary and exits with 7 if one check fails',
    async (line) => {
      const summary = finishWith([PASSED, FAILED]);
      const { code, out, err } = await type(`${line} --json`);

      expect([code, JSON.parse(out)]).toEqual([7, summary]);
      expect(err).toContain('error: second: broken (');
    },
  );
});

it('"report" names a skipped check, and gives the remedy of a stall', async () => {
  const summary = finishWith([FAILED, concludeCheck('third', { skip: 'nothing to see' })]);
  remote.reportTestnet.mockResolvedValue({ summary, stall: { remedy: 'start the miners' } });

  expect(await type('report --dir DIR')).toMatchObject({
    out: expect.stringMatching(
      /1 failed, 1 skipped\.\n.*\n +Not checked: whether third \(nothing to see\)\n/,
    ),
    err: expect.stringContaining('(CHECK_FAILED)\nstart the miners'),
  });
});

describe('chaos', () => {
  function endWith({ checks = [PASSED], valueMs = 1240 } = {}) {
    const report = makeReport({
      scenario: 'storm',
      seed: 9n,
      dir,
      clock: 'real-time',
      durationMs: 61_260,
      violations: [],
      checks,
      bars: [{ name: 'resync', valueMs, limitMs: 2000 }],
      figures: { notBack: [], faults: {}, backAtTipMs: [], oneTipMs: [] },
      observation: { accounts: null, questions: [] },
      calibration: { sane: true },
    });
    const timeline = { endMs: 9000, lanes: [], heights: [], stalls: [], miners: [], faults: [] };
    const events = [{ atMs: 2500, chainMs: 8000, text: 'kill n01' }];
    return vi.spyOn(chaos, 'runChaos').mockResolvedValue({ report, timeline, events });
  }

  it.each([
    ['storm', { seed: 42n, minutes: 5, kills: 12, quick: false }],
    ['split-5-5 --miners 4 --real-time', { miners: 4, clock: 'real-time' }],
    [
      'storm --miners 3 --prosumers 1 --paced --no-writes',
      { miners: 3, prosumers: 1, clock: 'paced', writes: false },
    ],
    [
      'kill-minority --seed 9 --minutes 0.5 --kills 1 --quick',
      { seed: 9n, minutes: 0.5, kills: 1, quick: true },
    ],
  ])('passes on "%s"', async (words, options) => {
    const runChaos = endWith();
    expect((await type(`chaos ${words} --dir DIR`)).code).toBe(0);
    expect(runChaos.mock.calls[0].slice(0, 2)).toMatchObject([
      { name: words.split(' ')[0] },
      { ...options, dir },
    ]);
  });

  it.each([
    ['--json', { checks: [PASSED, FAILED] }, 7, 'error: second: broken ('],
    ['--json', { valueMs: 2001 }, 7, 'error: resync: 2001 ms, limit 2000 ms ('],
    ['--json', { checks: [FAILED] }, 7, 'chaos storm --plan '],
    ['--plan none.json', {}, 2, 'none.json is not a file'],
    ['--minutes 0', {}, 2, '--minutes'],
  ])('with %s and the result %j exits with %i', async (words, result, code, cause) => {
    endWith(result);
    expect(await type(`chaos storm ${words}`)).toMatchObject({ code, err: expect.stringContaining(cause) });
  });

  it('tells how to repeat a failure on a new testnet of the same size', async () => {
    endWith({ checks: [FAILED] });
    const { err } = await type('chaos split-5-5 --miners 4 --dir DIR');
    expect(err).toMatch(/chaos split-5-5 --seed 9 --real-time --miners 4$/m);
  });

  it.each([
    ['split-5-5 --single-process', '--single-process is only for the scenario storm'],
    ['split-5-5 --paced --real-time', 'different clocks'],
    ['split-5-5 --prosumers 1.5', 'invalid --prosumers 1.5'],
    ['storm --miners 3 --dir DIR', 'its size and clock are fixed'],
  ])('refuses "%s"', async (words, cause) => {
    expect(await type(`chaos ${words}`)).toMatchObject({ code: 2, err: expect.stringContaining(cause) });
  });

  it.each([
    ['other.json', 'report.html'],
    ['summary.json', 'chaos-report.html'],
  ])('beside %s writes its times to %s', async (present, page) => {
    endWith();
    writeFileSync(join(dir, present), '');
    await type('chaos storm');

    const text = readFileSync(join(dir, page), 'utf8').replace(/(<[^<>]+>\s*)+/g, '|');
    for (const part of ['Seed 9, 61.3 s', '|2.5|8.0|kill n01|', '|resync|passed|1.2 s, limit 2 s|']) {
      expect(text.includes(part), part).toBe(true);
    }
  });
});

it('"heal --wait" prints the outcome, and keeps it in the folder', async () => {
  const result = { silent: [], outcome: { height: 9, transactions: [{ id: 'aa' }] } };
  vi.spyOn(healing, 'healAndWait').mockResolvedValue(result);

  expect(JSON.parse((await type('heal --wait --json --dir DIR')).out)).toMatchObject(result);
  expect(JSON.parse(readFileSync(join(dir, 'last-heal.json'), 'utf8'))).toEqual(result.outcome);
});

it.each([
  [{ killed: 1 }, /^Stopped .*1 needed SIGKILL.*nothing left/],
  [{ stopped: 1, left: [{ pid: 7 }] }, /still running: pid 7$/],
])('the shutdown %j is reported', (result, line) => {
  expect(local.describeStop({ stopped: 0, killed: 0, left: [], busyPorts: [], ...result })).toMatch(line);
});
