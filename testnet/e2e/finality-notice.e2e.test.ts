/**
 * Compares what a testnet says about finality with the final height that follows, for each kind of fault on both sides of
 * its limit. Four miners have a quorum of three.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { askStall } from '../../node/daemon/testnet-support/quorum-facts.ts';
import { startTestnet, type Testnet } from '../kit/index.ts';
import { build } from '../testing/daemon.ts';

const BLOCKS_PER_ADVANCE = 10;
/** Several times what a block needs to become final. */
const BLOCKS_TO_WAIT = 60;
/** A miner that is left out makes this a matter of luck. */
const MAX_BLOCKS = 300;
const [ONE, TWO] = [['n04'], ['n03', 'n04']];

let net: Testnet;

const each = (act) => async (names) => {
  for (const name of names) await act(name);
};
const heal = () => net.heal();
const resetClocks = each((name) => net.skew(name, 0));

/** By kind: how to apply it to some nodes, and how to end it. */
const FAULTS = {
  kill: [each((name) => net.kill(name)), each((name) => net.start(name))],
  pause: [each((name) => net.pause(name)), each((name) => net.resume(name))],
  'mine stop': [
    each((name) => net.node(name).call('mining_stop')),
    each((name) => net.node(name).call('mining_start')),
  ],
  partition: [(names) => net.partition([names]), heal],
  'one-way partition': [(names) => net.partition([names], { oneWay: true }), heal],
  'black hole': [each((name) => net.blackHole(name)), heal],
  topology: [(names) => net.connect([['n01', 'n02'], names.includes('n03') ? TWO : ['n02', 'n03']]), heal],
  'skew 10 s': [each((name) => net.skew(name, 10_000)), resetClocks],
  'skew 14 s': [each((name) => net.skew(name, 14_000)), resetClocks],
  'delay 300 ms': [each((name) => net.slow(name, { delayMs: 300 })), heal],
  'delay 5 s': [each((name) => net.slow(name, { delayMs: 5000 })), heal],
  '1000 kbit/s': [each((name) => net.throttle(name, { kbitPerSecond: 1000 })), heal],
  '50 kbit/s': [each((name) => net.throttle(name, { kbitPerSecond: 50 })), heal],
};

/** The highest tip and final block of the nodes that answer. */
async function readHeights(silent) {
  const asked = net.nodes.filter(({ name }) => !silent.includes(name));
  const infos = await Promise.all(asked.map(({ name }) => net.node(name).call('chain_getInfo')));
  return {
    height: Math.max(...infos.map(({ height }) => height)),
    finalHeight: Math.max(...infos.map(({ finalHeight }) => finalHeight)),
  };
}

/** Whether a block that is mined from now on becomes final. */
async function finalisesWithin(blocks, silent = []) {
  const { height } = await readHeights(silent);

  for (let mined = 0; mined < blocks; mined += BLOCKS_PER_ADVANCE) {
    await net.advance({ blocks: BLOCKS_PER_ADVANCE });
    if ((await readHeights(silent)).finalHeight > height) return true;
  }
  return false;
}

async function compare(kind, names, statement) {
  const [apply, end] = FAULTS[kind];
  const silent = ['kill', 'pause'].includes(kind) ? names : [];
  await apply(names);

  try {
    const stall = await askStall(net.dir);
    expect(stall?.message.split(':')[0] ?? null).toBe(statement && `finality ${statement}`);

    // "May stop" allows either outcome.
    if (statement === null) expect(await finalisesWithin(MAX_BLOCKS, silent)).toBe(true);
    if (statement === 'has stopped') expect(await finalisesWithin(BLOCKS_TO_WAIT, silent)).toBe(false);
  } finally {
    await end(names);
  }

  expect(await askStall(net.dir)).toBeNull();
  expect(await finalisesWithin(MAX_BLOCKS)).toBe(true);
}

function useTestnet(options) {
  beforeAll(async () => {
    await build();
    net = await startTestnet({ miners: 4, prosumers: 0, agents: false, warmUpDays: 0, ...options });
  }, 300_000);
  afterAll(() => net?.close(), 300_000);
}

const listCuts = (...kinds) =>
  kinds.flatMap((kind) => [
    [kind, ONE, null],
    [kind, TWO, 'has stopped'],
  ]);

describe('in one process', { timeout: 600_000 }, () => {
  useTestnet({ singleProcess: true, seed: 15401 });

  it.each([
    ...listCuts('kill', 'mine stop', 'partition', 'one-way partition', 'black hole', 'topology'),
    ['skew 10 s', TWO, null],
    ['skew 14 s', ONE, null],
    ['skew 14 s', TWO, 'may stop'],
    ['delay 300 ms', TWO, null],
    ['delay 5 s', TWO, 'may stop'],
    ['1000 kbit/s', TWO, null],
    ['50 kbit/s', TWO, 'may stop'],
  ])('%s on %j: the notice is %s', compare);
});

describe('with a process for each node', { timeout: 600_000 }, () => {
  useTestnet({ seed: 15402 });

  it.each(listCuts('pause'))('%s on %j: the notice is %s', compare);
});
