/** How much time the commands that wait for nodes take from a manual clock. Blocks are 2 s apart. */
import { beforeEach, expect, it, vi } from 'vitest';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { markPaced } from '../../../../testnet/launcher/paced-mark.ts';
import { ownRecord } from '../../../../testnet/launcher/processes.ts';
import { writeState } from '../../../../testnet/launcher/state.ts';
import * as requests from '../../../../testnet/network/clock/clock-requests.ts';
import * as injector from '../../../../testnet/network/injector.ts';
import * as waiting from '../../../../testnet/setup/wait.ts';
import { type ScriptedTestnet, scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import * as quorumFacts from '../../../daemon/testnet-support/quorum-facts.ts';
import * as survey from '../../../daemon/testnet-support/survey.ts';
import * as build from '../../../platform/files/node-script.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';
import { run } from '../../testing/served-chain.ts';

let net: ScriptedTestnet;
/** Chain seconds that were asked for, and real ones, of which each poll takes one. */
let passed: { chain: number; real: number };

beforeEach(() => {
  enterSandbox();
  net = scriptTestnet();
  const { dir } = net.testnet;
  markPaced(net.testnet, { singleProcess: false, manualClock: true });
  writeState(dir, { version: 1, startedMs: 0, supervisor: ownRecord(dir) });
  rememberTestnet(dir);

  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');
  vi.spyOn(quorumFacts, 'askStall').mockResolvedValue(null);
  vi.spyOn(injector, 'createInjector').mockReturnValue({
    start: async () => 'its address',
    resume: async () => {},
    skew: async () => {},
    heal: async () => ({ silent: [], remainingBans: [] }),
  });

  passed = { chain: 0, real: 0 };
  vi.spyOn(performance, 'now').mockImplementation(() => 1000 * passed.real);
  vi.spyOn(requests, 'requestAdvance').mockImplementation(async (_, { seconds }) => {
    passed.chain += seconds;
    return { from: { step: 4 }, step: 5 };
  });

  const { waitUntil } = waiting;
  vi.spyOn(waiting, 'waitUntil').mockImplementation((condition, wait) => {
    const poll = () => condition().finally(() => passed.real++);
    return waitUntil(poll, { ...wait, pollMs: 0 });
  });
});

function lagUntil(seconds, cause = null) {
  net.nodes.n02.answers.node_health = () => ({
    sync: passed.chain < seconds ? { state: 'catching-up', cause } : { state: 'in-sync' },
  });
}

it.each(['start n02', 'resume n02', 'skew n02 0'])(
  '"%s" lets the node catch up, and says so',
  async (line) => {
    lagUntil(2);

    const { code, err } = await runTyped(`testnet ${line}`);
    expect([code, passed.chain]).toEqual([0, 2]);
    expect(err).toContain('advanced the manual clock from step 4 to step 5');
  },
);

it('gives a node ten block spacings, and then names it', async () => {
  lagUntil(Infinity);

  expect((await runTyped('testnet start n02')).err).toContain('Not in sync yet: n02');
  expect(passed.chain).toBe(20);
});

it.each([
  [null, 1],
  ['no-peers', 10],
])('with the cause %s, first waits %i s in real time', async (cause, seconds) => {
  lagUntil(1, cause);

  await runTyped('testnet start n02');
  // One poll precedes the wait, and one follows it.
  expect(passed).toEqual({ chain: 1, real: seconds + 2 });
});

it('gives healed nodes 15 block spacings to agree', async () => {
  const nodes = ['a', 'b'].map((hash) => ({ name: hash, state: 'up', roles: [], hash }));
  const apart = { nodes, groups: [['a', 'b']], branches: [], faults: [], findings: [] };
  vi.spyOn(survey, 'createSurvey').mockReturnValue(async () => apart);

  expect((await runTyped('testnet heal --wait')).err).toContain(
    'advance the clock: wattmesh testnet advance',
  );
  expect(passed.chain).toBe(30);
});

it('ends a heal without an advance once the bans of a disagreement return', async () => {
  const apart = { nodes: [], groups: [], branches: [], faults: [], findings: [] };
  const findings = [{ kind: 'refusal', text: 'n03 refused block 20', outlastsHeal: true }];
  const look = vi
    .fn()
    .mockResolvedValueOnce(apart)
    .mockResolvedValue({ ...apart, findings });
  vi.spyOn(survey, 'createSurvey').mockReturnValue(look);

  expect((await runTyped('testnet heal --wait')).err).toMatch(
    /cannot bring the nodes.*\nn03 refused block 20/,
  );
  expect(passed.chain).toBe(0);
});

it('a report takes no time, and names the advance after which its steps are final', async () => {
  const { dir, manifest } = net.testnet;
  const urls = net.addresses.map(({ url }) => url);
  net.nodes.n01.answers = {
    lab_getTestnet: () => ({ manifest, urls, steps: null, stopped: [], withheldTariffs: 0 }),
    node_info: () => ({ pacedClock: { nowMs: 80_000, testnet: { dir, manualClock: true } } }),
  };

  const { err } = await run('testnet', 'report', '--url', urls[0], '--steps', '8', '--out', 'report');
  expect(err).toContain('only 2 of 8 steps are final');
  // Five times the finality depth of 12 blocks makes ten steps, after step 7.
  expect(err).toMatch(/wattmesh testnet advance --to-step 17\n/);
  expect(passed.chain).toBe(0);
});
