/** How much time a waiting command asks for. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { markPaced } from '../../launcher/paced-mark.ts';
import { scriptTestnet } from '../../testing/scripted-testnet.ts';
import * as requests from './clock-requests.ts';
import { catchUp, createTimeSource } from './manual-clock.ts';

const { signal } = new AbortController();

beforeEach(() => {
  let realMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (realMs += 2000));
});
afterEach(() => vi.restoreAllMocks());

/** n02 lags until this many seconds have passed. */
async function catchUpAfter(neededSeconds, manualClock) {
  const net = scriptTestnet();
  markPaced(net.testnet, { singleProcess: false, manualClock });
  if (neededSeconds > 0) net.nodes.n02.height = 30;

  let passed = 0;
  vi.spyOn(requests, 'requestAdvance').mockImplementation(async (_, { seconds }) => {
    passed += seconds;
    if (passed >= neededSeconds) net.nodes.n02.height = 40;
    return { from: { step: 3 + passed - seconds }, step: 3 + passed };
  });

  const time = createTimeSource(net.testnet, signal);
  const lagging = await catchUp(net.testnet, ['n02'], { time, signal, spacings: 1 });
  return { lagging, passed, steps: time.readSteps() };
}

it.each([
  [0, true, { lagging: [], passed: 0, steps: null }],
  [1, true, { lagging: [], passed: 1, steps: { from: 3, to: 4 } }],
  [3, true, { lagging: ['n02'], passed: 2, steps: { from: 3, to: 5 } }],
  [1, false, { lagging: [], passed: 0, steps: null }],
])('a node that needs %i s, on a manual clock: %s, ends with %j', async (seconds, manualClock, expected) => {
  expect(await catchUpAfter(seconds, manualClock)).toEqual(expected);
});

it.each([
  ['a light node', 'n04', null, 'n02', []],
  ['a stranded full node', 'n03', 'stranded', 'n02', []],
  ['a full node that may be ahead', 'n03', null, 'n02', ['n02']],
  ['the light node that returned', 'n04', null, 'n04', ['n04']],
])('with %s on another branch', async (_, other, cause, returned, expected) => {
  const net = scriptTestnet();
  markPaced(net.testnet, { singleProcess: false, manualClock: true });
  net.nodes[other].branch = 'b';
  net.nodes[other].answers.node_health = () => ({ sync: { state: cause ? 'stuck' : 'in-sync', cause } });

  const time = createTimeSource(net.testnet, signal);
  expect(await catchUp(net.testnet, [returned], { time, signal, spacings: 0 })).toEqual(expected);
});

it.each([
  ['waits until it has found its light node', ['n02', 'n03'], ['n01']],
  ['does not wait if it is alone', ['n02', 'n03', 'n04'], []],
])('for the only full node, %s', async (_, stopped, expected) => {
  const net = scriptTestnet();
  markPaced(net.testnet, { singleProcess: false, manualClock: true });
  for (const name of stopped) net.exit(name);
  net.nodes.n01.answers.node_health = () => ({ sync: { state: 'syncing', cause: 'no-peers' } });

  const time = createTimeSource(net.testnet, signal);
  expect(await catchUp(net.testnet, ['n01'], { time, signal, spacings: 0 })).toEqual(expected);
});
