/** What the commands refuse so that a paced testnet keeps its clock, and what they say about it. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { markPaced } from '../../../../testnet/launcher/paced-mark.ts';
import { ownRecord } from '../../../../testnet/launcher/processes.ts';
import { type Testnet, writeState } from '../../../../testnet/launcher/state.ts';
import { sweepRequests, writeAnswer } from '../../../../testnet/network/clock/clock-requests.ts';
import { scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import * as build from '../../../platform/files/node-script.ts';
import { until } from '../../../platform/util/testing/until.ts';
import { interrupt } from '../../interrupt.ts';
import { run } from '../../testing/served-chain.ts';
import { createProgressText } from './advance-actions.ts';
import { findResumable } from './inventory-actions.ts';

let testnet: Testnet;

beforeEach(() => {
  ({ testnet } = scriptTestnet());
  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');
  vi.stubEnv('XDG_STATE_HOME', testnet.dir);
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const type = (line) => run('testnet', ...line.split(' '), '--dir', testnet.dir);

function supervise() {
  markPaced(testnet, { singleProcess: false });
  writeState(testnet.dir, { version: 1, startedMs: 0, supervisor: ownRecord(testnet.dir) });
}

it.each([
  ['advance', 2, /not created with --paced.*\n.*wattmesh testnet up --manual-clock\n/],
  ['save elsewhere', 2, /cannot be saved, because it was not created with --paced/],
  ['advance --seconds 0', 2, /invalid --seconds 0/],
  ['advance --steps 0', 2, /invalid --steps 0/],
  ['advance --to-step 1.5', 2, /invalid --to-step 1.5/],
  ['advance --steps 1 --blocks 1', 2, /blocks.*steps/],
  ['advance --by n01', 2, /--by needs --blocks/],
  ['up --paced --meter n01=tasmota', 2, /--paced cannot be used with --meter/],
  ['up --single-process --meter n01=tasmota', 2, /--single-process cannot be used with --meter/],
  ['up --from elsewhere --seed 1', 2, /--seed cannot be used with --from/],
  ['up --manual-clock', 5, /created without --manual-clock/],
  ['up --paced', 5, /created without --paced/],
])('on a testnet in real time, refuses %s', async (line, code, error) => {
  expect(await type(line)).toMatchObject({ code, out: '', err: expect.stringMatching(error) });
});

it.each(['advance', 'start n02', 'start meters', 'add'])(
  'without the supervisor, "%s" starts nothing in real time',
  async (line) => {
    markPaced(testnet, { singleProcess: false });

    const { code, err } = await type(line);
    expect(code).not.toBe(0);
    expect(err).toContain(`resume it: wattmesh testnet up --dir ${testnet.dir}`);
    expect(readdirSync(join(testnet.dir, 'nodes'))).not.toContain('x01');
  },
);

it('runs no scenario on a paced testnet, whose time the checks would misread', async () => {
  supervise();

  const { code, err } = await type('chaos pause-miner');
  expect(code).toBe(2);
  expect(err).toContain('is paced, and a scenario cannot control its clock');
});

it('lets a bare up find a paced testnet that runs', () => {
  supervise();
  rememberTestnet(testnet.dir);

  expect(findResumable()).toBe(testnet.dir);
});

it.each([
  [
    'advance',
    { steps: 1 },
    /^Advanced 2 steps and 13 blocks in .* s: step 4 is settled, and the tip is block 43\.\nfinality has stopped: 0 miners run/,
  ],
  ['advance --blocks 12', { blocks: 12 }, /^Advanced 2 steps and 13 blocks/],
  ['advance --blocks 2 --by p-0001 n01', { blocks: 2, by: ['n02', 'n01'] }, /^Advanced 2 steps/],
  ['advance --seconds 1.5', { seconds: 1.5 }, /^Advanced 1.5 seconds and 13 blocks/],
  ['advance --to-step 0', { settledStep: 0 }, /^Nothing to do: step 4 is settled/],
])('"%s" asks for %o, and says what was reached', async (line, goal, text) => {
  supervise();
  const command = type(line);
  await until('the request is written', () => sweepRequests(testnet.dir).length > 0);

  const [request] = sweepRequests(testnet.dir);
  writeAnswer(request, { result: { height: 43, settledStep: 4, from: { height: 30, settledStep: 2 } } });

  expect(request.goal).toEqual(goal);
  expect((await command).out).toMatch(text);
  expect(readdirSync(join(testnet.dir, 'clock-requests'))).toEqual([]);
});

it('says that a deleted testnet is gone, and does not advise resuming it', async () => {
  supervise();
  const command = type('advance');
  await until('the request is written', () => sweepRequests(testnet.dir).length > 0);

  rmSync(testnet.dir, { recursive: true });
  const { err } = await command;
  mkdirSync(testnet.dir);
  expect(err).toMatch(/was deleted, moved or replaced \(FOLDER_GONE\)/);
});

it.each([true, false])('says of an interrupted save whether it goes on: %s', async (hasBegun) => {
  supervise();
  const command = type(`save ${testnet.dir}-saved`);
  await until('the request is written', () => sweepRequests(testnet.dir).length > 0);

  if (hasBegun) writeAnswer(sweepRequests(testnet.dir)[0], { progress: { done: 0, total: 1 } });
  interrupt('SIGTERM');

  const { code, err } = await command;
  expect([code, err.includes('but the save goes on')]).toEqual([130, hasBegun]);
});

it('estimates the time left from the steps after the first', () => {
  const describe = createProgressText('steps settled');

  expect(describe({ done: 1, total: 720 }, 30_000)).toBe('1/720 steps settled');
  expect(describe({ done: 3, total: 720 }, 34_000)).toBe('3/720 steps settled');
  expect(describe({ done: 120, total: 720 }, 268_000)).toMatch(
    /^120\/720 steps settled, about 20 min.* left$/,
  );
});
