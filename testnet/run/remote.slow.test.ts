/** What a report waits for, and what it asks of which node. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { hashPolicyFile } from '../../node/inputs/community/testnet-file.ts';
import * as recovery from '../network/recovery.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { askControllerReport } from './controller.ts';
import { wasDecidedByFile } from './policy.ts';
import { reportTestnet } from './remote.ts';
import * as results from './results.ts';
import { awaitLastStep } from './watch.ts';

afterEach(() => vi.restoreAllMocks());

/** Reports without waiting, and returns what would be judged. */
async function report({ testnet, addresses, nodes }, options, served) {
  const urls = addresses.map(({ url }) => url);
  nodes.n01.answers.lab_getTestnet = () => ({
    manifest: testnet.manifest,
    urls,
    stopped: [],
    withheldTariffs: 0,
    ...served,
  });
  nodes.n01.answers.node_info ??= () => ({});
  vi.spyOn(recovery, 'awaitFinality').mockResolvedValue({});
  const concludeRun = vi.spyOn(results, 'concludeRun').mockResolvedValue({});

  const { signal } = new AbortController();
  await reportTestnet({ url: urls[0], dir: 'out', waitMs: 0, signal, output: { line() {} }, ...options });
  return concludeRun.mock.lastCall;
}

it('states the rate of a paced clock, and waits in its time', async () => {
  const net = scriptTestnet();
  const pacedClock = { nowMs: 5000, elapsedMs: 9000, realElapsedMs: 2000, singleProcess: true };
  net.nodes.n01.answers.node_info = () => ({ pacedClock });

  const [, ending] = await report(net, { steps: 2, waitMs: undefined });
  expect(ending).toMatchObject({ clockRate: 4.5, singleProcess: true });
  expect(recovery.awaitFinality.mock.lastCall[0].nowMs()).toBeLessThan(Date.parse('1971'));
});

// Steps 0 and 1 are final.
it.each([
  [2, 3, 2, true],
  [undefined, 3, 3, false],
  [undefined, null, 24, false],
])('with --steps %s and %s described, reports %i steps', async (typed, described, steps, ok) => {
  const net = scriptTestnet();

  expect(
    await report(net, { steps: typed, prices: 'p.csv' }, { steps: described, withheldTariffs: 2 }),
  ).toMatchObject([
    {
      steps,
      addresses: net.addresses,
      testnet: { dir: 'out' },
      localCopies: { prices: 'p.csv' },
      unknownTariffs: 2,
    },
    { finished: { name: `step ${steps - 1} settled and final`, ok }, wasLaunched: false, clockRate: 1 },
  ]);
});

it.each([
  [[], 5000, false],
  [[], null, true],
  [['n04'], 5000, true],
])(
  'with %j stopped and a disturbance until %s, awaits a recovery: %s',
  async (stopped, untilMs, hadFault) => {
    const net = scriptTestnet();
    net.nodes.n02.answers.lab_getActivity = () => ({ disturbances: [{ untilMs }] });
    const [run] = await report(net, { steps: 2 }, { stopped });

    const [wait, isAwaited] = recovery.awaitFinality.mock.lastCall;
    expect([run.listStopped(), isAwaited]).toEqual([stopped, hadFault]);
    expect(wait.listRunning()).toEqual(net.addresses.slice(0, 4 - stopped.length));
  },
);

const STALL = { message: 'finality has stopped', remedy: 'start them' };

it.each([
  [
    { groups: [['n01'], ['n02']], finalityStall: STALL },
    /^warning: finality has stopped; start them$/,
    STALL.message,
  ],
  [
    { groups: [['n01', 'n02'], ['n03']] },
    /^warning: the network is split \(n01, n02 \| n03\).* heal$/,
    undefined,
  ],
])('says first what is in the way of %j', async (network, warning, stall) => {
  const net = scriptTestnet();
  net.nodes.n01.answers.lab_getNodes = () => network;
  const line = vi.fn();

  const [, { finality }] = await report(net, { all: true, output: { line } });
  expect(line.mock.calls[0][0]).toMatch(warning);
  expect(finality.stall).toBe(stall);
});

it.each([
  [30, 2],
  [29, 1],
])('with --all and block %i final on every node, reports %i steps at once', async (finalHeight, steps) => {
  const net = scriptTestnet();
  net.nodes.n04.finalHeight = finalHeight;

  expect(await report(net, { all: true, steps: 9, waitMs: undefined })).toMatchObject([
    { steps, isPartial: false },
    { finished: { ok: true }, restartLimitMs: 0 },
  ]);
});

it('fails if its node does not answer in time', async () => {
  const net = scriptTestnet();
  net.nodes.n01.isSilent = true;
  await expect(report(net)).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' });
});

it.each([
  [{}, [null, 'block 30 to be final on n04']],
  [{ chainMs: 59_999 }, ['the end of step 1']],
  [{ finalHeight: 29 }, [expect.stringContaining('settlement of step 1')]],
  [{ isComplete: false }, [expect.stringContaining('last decision')]],
])('waits for the regulator, and then for all nodes: %j', async (given, expected) => {
  const { chainMs = 60_000, finalHeight = 30, isComplete = true } = given;
  const net = scriptTestnet({ policyFile: 'policy.mjs' });
  net.nodes.n03.answers.lab_getPolicyResults = ({ steps }) => ({ isComplete: isComplete && steps === 2 });
  net.nodes.n03.finalHeight = finalHeight;
  net.nodes.n04.finalHeight = 29;

  const until = vi.fn((condition) => condition());
  await awaitLastStep(
    { ...net, steps: 2 },
    { until, listRunning: async () => net.addresses, chainMs: () => chainMs },
  );
  expect(until.mock.settledResults.map(({ value }) => value.awaited)).toEqual(expected);
});

it('names the tips that a paced testnet should announce', async () => {
  const net = scriptTestnet();
  const goals = [];
  let chainMs = 0;

  // Step 1 can be settled from 60 s, which the market clock reaches at height 30.
  const moments = [
    [20, 10],
    [30, 20],
    [35, 25],
    [41, 31],
  ];
  const until = async (condition) => {
    for (;;) {
      const [height, finalHeight] = moments.shift() ?? [41, 31];
      net.setAll({ height, finalHeight });
      chainMs = 2000 * height;

      const finding = await condition();
      if (finding.awaited === null) return finding;
      goals.push(finding.goal);
    }
  };

  await awaitLastStep(
    { ...net, steps: 2 },
    { until, listRunning: async () => net.addresses, chainMs: () => chainMs },
  );
  expect(goals).toEqual([{ marketClockMs: 60_000 }, { finalHeight: 31 }, { finalHeight: 31 }]);
});

it.each([
  [['own'], true],
  [['other'], false],
  [['own', 'other'], false],
])('credits a policy file with a run of the versions %j: %s', async (versions, isCredited) => {
  const net = scriptTestnet();
  const path = join(net.testnet.dir, 'policy.mjs');
  writeFileSync(path, '');

  const fileHashes = versions.map((version) => (version === 'own' ? hashPolicyFile(path) : version));
  net.nodes.n03.answers.lab_getPolicyResults = () => ({ fileHashes });
  expect(await wasDecidedByFile(net, path, (url) => callOf({ url }))).toBe(isCredited);
});

it('adds up the tallies of the controlled homes, and names the earliest fault', async () => {
  const net = scriptTestnet({ controller: { file: 'mine.mjs', members: [0, 2, 3] } });
  const tallies = {
    n01: { name: 'Mine', calls: 40, changed: 30, limited: 20, fallbacks: 10, firstFault: { step: 5 } },
    n04: { name: 'Mine', calls: 4, changed: 3, limited: 2, fallbacks: 1, firstFault: { step: 2 } },
  };
  net.setAll({ answers: { prosumer_getDecisions: (_, token) => ({ controller: tallies[token] }) } });
  net.nodes.n03.isSilent = true;

  expect(
    await askControllerReport({ ...net, readToken: (name) => name, measureController: () => 'effect' }),
  ).toEqual({
    name: 'Mine',
    calls: 44,
    changed: 33,
    limited: 22,
    fallbacks: 11,
    firstFault: { step: 2 },
    silentNodes: ['n03'],
    effect: 'effect',
  });
});
