/** Which blocks an advance allows. `waiting.slow.test.ts` tests where it ends. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { faultsPath } from '../../../node/daemon/testnet-support/faults-file.ts';
import { ownRecord } from '../../launcher/processes.ts';
import { type ScriptedTestnet, scriptTestnet } from '../../testing/scripted-testnet.ts';
import type { NetworkParts } from '../parts.ts';
import { advance } from './advance.ts';
import { advanceFor } from './requested-advance.ts';

let net: ScriptedTestnet;
let parts: NetworkParts;

beforeEach(() => {
  net = scriptTestnet();
  for (const [i, name] of ['n01', 'n02', 'n03'].entries()) {
    const node = net.nodes[name];
    node.answers.mining_getInfo = () => ({ enabled: node.isMining, member: `p-000${i}` });
  }

  const runTo = vi.fn(async ({ height }) => net.setAll({ height, branch: 'a' }));
  const clock = { pacer: {}, nowMs: () => 80_000, run: vi.fn(), runTo, stand() {} };
  parts = { testnet: net.testnet, start: { signal: new AbortController().signal }, clock };
});

const listGoals = () => parts.clock.runTo.mock.calls.map(([goal, , mining]) => ({ ...goal, ...mining }));

function isolateN03() {
  writeFileSync(faultsPath(net.testnet.dir), JSON.stringify({ links: {}, skewsMs: { n03: -60_000 } }));
}

it("counts a command's steps from the last settled one", async () => {
  const path = join(net.testnet.dir, 'advance');
  writeFileSync(`${path}.request`, '');
  parts.clock.runTo.mockImplementation(async () => net.setAll({ height: net.nodes.n01.height + 1 }));

  // Step 2 was settled at height 36, and step 5 is at 54.
  const advanced = await advanceFor(parts, { path, sender: ownRecord(net.testnet.dir) }, { steps: 3 });
  expect(advanced).toMatchObject({ from: { settledStep: 2 }, settledStep: 5, height: 54 });
});

it('mines one more block where rivals tie at the goal', async () => {
  parts.clock.runTo.mockImplementationOnce(async () => {
    net.setAll({ height: 42 });
    net.nodes.n02.branch = 'b';
  });

  expect((await advance(parts, { blocks: 2 })).height).toBe(43);
  expect(listGoals()).toEqual([{ height: 42 }, { height: 43 }]);
});

it.each([
  [9999, 42],
  [10_000, undefined],
])('for a node that has lagged for %i ms, limits the height to %s', async (lagMs, lastHeight) => {
  let realMs = 0;
  const realTime = vi.spyOn(performance, 'now').mockImplementation(() => (realMs += 1000));
  onTestFinished(() => realTime.mockRestore());

  parts.clock.runTo.mockImplementationOnce(async () => {
    net.setAll({ height: 42 });
    net.nodes.n04.height = 41;
  });
  parts.clock.run
    .mockImplementationOnce(() => (parts.clock.nowMs = () => 80_000 + lagMs))
    .mockImplementationOnce(() => net.setAll({ height: 42 }));

  await advance(parts, { blocks: 2 });
  expect(parts.clock.run.mock.calls.map(([, mining]) => mining.lastHeight)).toEqual([42, lastHeight]);
});

it.each([
  ['a light node', 'n04', 35, undefined, 42],
  ['the miner with the highest tip', 'n01', 50, undefined, 42],
  ['the named miner', 'n01', 50, ['n01'], 52],
])('ends on the right branch if %s is stranded', async (_, name, height, by, expected) => {
  let realMs = 0;
  const realTime = vi.spyOn(performance, 'now').mockImplementation(() => (realMs += 1000));
  onTestFinished(() => realTime.mockRestore());

  Object.assign(net.nodes[name], { height, branch: 'b' });
  net.nodes[name].answers.lab_getStatus = () => ({ sync: { cause: 'stranded' } });
  parts.clock.runTo.mockImplementation(async (goal) => {
    const branch = by ? 'b' : 'a';
    for (const node of Object.values(net.nodes)) if (node.branch === branch) node.height = goal.height;
  });

  expect((await advance(parts, { blocks: 2, by })).height).toBe(expected);
});

/** n01 is stranded and the only node that mines. Each poll takes one block spacing; returns a count of the polls. */
function leaveStrandedMiner(onPoll = (_) => {}) {
  net.setAll({ isMining: false });
  Object.assign(net.nodes.n01, { height: 50, branch: 'b', isMining: true });
  net.nodes.n01.answers.lab_getStatus = () => ({ sync: { cause: 'stranded' } });

  let polls = 0;
  parts.clock.nowMs = () => 100_000 + 2000 * polls;
  parts.clock.runTo.mockImplementation(async () => onPoll(++polls));
  return () => polls;
}

it('soon gives up if only a stranded node mines', async () => {
  const countPolls = leaveStrandedMiner();

  await expect(advance(parts, { blocks: 1 })).rejects.toThrow('only stranded nodes are mining: n01');
  expect(countPolls()).toBeLessThan(10);
});

it('waits for the late block of a stranded miner that is named', async () => {
  leaveStrandedMiner((polls) => (net.nodes.n01.height = polls < 20 ? 50 : 51));

  expect((await advance(parts, { blocks: 1, by: ['n01'] })).height).toBe(51);
});

it("counts from a named miner's lower tip, and gives it the whole network's hash rate", async () => {
  isolateN03();
  Object.assign(net.nodes.n03, { height: 30, branch: 'b' });
  parts.clock.runTo.mockImplementation(async ({ height }) => Object.assign(net.nodes.n03, { height }));
  parts.testnet.manifest.nodes = parts.testnet.manifest.nodes.map((node) => ({ ...node, hashPower: 0.5 }));

  expect((await advance(parts, { blocks: 2, by: ['n03'] })).height).toBe(32);
  expect(listGoals()).toEqual([
    { height: 32, lastHeight: 32, only: { members: [2], hashesPerSecond: 33_750 } },
  ]);
});

it('divides that hash rate among several named miners, and lets them decide a tie', async () => {
  parts.testnet.manifest.nodes = parts.testnet.manifest.nodes.map((node) => ({ ...node, hashPower: 0.5 }));

  await advance(parts, { blocks: 2, by: ['n01', 'n03'] });
  expect(listGoals()).toEqual([{ height: 42, only: { members: [0, 2], hashesPerSecond: 16_875 } }]);
});

it.each([
  ['in real time', ['n01'], () => (parts.clock.pacer = undefined), /in real time/],
  ['on two sides', ['n01', 'n03'], isolateN03, /n01 and n03 cannot mine together/],
  ['for a light node', ['n04'], () => {}, /n04 .* no miner's seat/],
  ['for a node that is down', ['n02'], () => net.exit('n02'), /n02 .* stopped or paused/],
  ['for an idle miner', ['n02'], () => (net.nodes.n02.isMining = false), /n02 .* mining is stopped/],
])('refuses named miners %s', async (_, by, prepare, message) => {
  prepare();

  await expect(advance(parts, { blocks: 1, by })).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringMatching(message),
  });
  expect(listGoals()).toEqual([]);
});
