/** Plays the scenarios on a made-up network, sound and with a planted fault for each of their own checks and targets. */
import { expect, it, vi } from 'vitest';
import { createManifest } from '../../../node/inputs/community/manifest.ts';
import { concludeCheck } from '../../../node/outputs/reports/chain/check.ts';
import { createRng } from '../../../node/platform/util/rng.ts';
import { evaluateTiming } from '../report.ts';
import { loadScenario, SCENARIOS } from './scenarios.ts';

const world = vi.hoisted(() => ({ plant: '', height: 0, isHealed: false }));

vi.mock('../../../node/platform/files/atomic-write.ts');
vi.mock('./steps.ts', () => ({ restartWith: async () => {} }));
vi.mock('../../../node/daemon/rpc/client-pool.ts', () => ({
  callOf: () => async () => ({ height: world.plant === 'no-blocks' ? world.height : world.height + 100 }),
}));
vi.mock('../../../node/daemon/store/chain/deep-fork/summary.ts', () => ({
  readSummaries: () => (world.isHealed && world.plant !== 'no-report' ? [{}] : []),
}));
vi.mock('../../byzantine/index.ts', () => ({
  ATTACKS: [],
  runByzantinePeer: async () => [
    { attack: 'flood', sent: 9, ok: world.plant !== 'overrun', outcome: 'banned' },
  ],
}));
vi.mock('../../../node/chain/protocol/genesis-file.ts', async (original) => ({
  ...(await original()),
  genesisFromJson: () => ({}),
}));
vi.mock('node:fs', async (original) => ({ ...(await original()), readFileSync: () => '' }));

const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: 1, portBase: 20_000 });
const names = manifest.nodes.map(({ name }) => name);

function createNet() {
  let healthCalls = 0;
  const answers = {
    chain_getInfo: () => ({ firstHeight: world.plant === 'no-pruning' ? 0 : 1000 }),
    node_health: () =>
      healthCalls++ < 2
        ? { ready: world.plant === 'stays-ready', sync: { cause: 'pruned' } }
        : { sync: { state: world.plant === 'stays-away' ? 'stuck' : 'in-sync', height: 1000 } },
  };

  const net = {
    nodes: names.map((name) => ({ name, url: name })),
    node: () => ({ call: async (method) => answers[method]?.() ?? {} }),
    advance: async () =>
      Object.assign(world, { height: world.height + (world.plant === 'no-blocks' ? 0 : 5) }),
    heal: async () => Object.assign(world, { isHealed: true }),
  };
  return new Proxy(net, { get: (known, name) => known[name] ?? (async () => {}) });
}

/** The names of the scenario's checks and timing targets that it misses. */
async function play(name, plant) {
  Object.assign(world, { plant, height: 10, isHealed: false });
  const missed = [];
  const note = (check, holds) => void (holds || missed.push(check));

  await (await loadScenario(name)).run(createNet(), {
    testnet: { dir: '/net', manifest },
    rng: createRng(1n),
    minutes: 0,
    kills: 3,
    names,
    miners: names.slice(0, 10),
    figures: { faults: {}, backAtTipMs: [], oneTipMs: [] },
    watch: { onFault() {} },
    log() {},
    topHeight: async () => world.height,
    waitOneTip: async (wait) =>
      new Map((wait.names ?? names).map((node) => [node, plant === 'late' ? 61_000 : 1])),
    waitUntil: async (condition) => (await condition()).awaited === null,
    bar: (bar) => note(bar.name, evaluateTiming(bar, { sane: true }).verdict === 'ok'),
    conclude: (check, findings) => note(check, concludeCheck(check, findings).status === 'passed'),
  });
  return missed;
}

const BACK = ['resync time, 95th percentile', 'resync time, slowest'];
const HEALED = ['convergence after the heal'];

const PLANTS = [
  ['kill-minority', 'late', BACK],
  ['kill-9-of-10', 'late', ['convergence after the restarts']],
  ['rolling-restart', 'late', BACK],
  ['split-5-5', 'late', HEALED],
  ['pause-miner', 'late', HEALED],
  ['storm', 'late', HEALED],
  ['bad-lines', 'late', HEALED],
  ['hashrate-shock', 'no-blocks', ['the chain goes on']],
  ['long-split', 'no-blocks', ['the chain goes on']],
  ['long-split', 'no-report', ['every node of the losing side reports its abandoned branch']],
  ['byzantine-peer', 'overrun', ['the community withstands: flood']],
  ['long-absence', 'no-pruning', ['a peer prunes']],
  ['long-absence', 'stays-ready', ['a node behind the pruning says so']],
  ['long-absence', 'stays-away', ['a checkpoint brings it back']],
  ['long-absence', 'late', HEALED],
];

it.each(PLANTS)('%s with the fault "%s" misses %j, and nothing without it', async (name, plant, missed) => {
  expect(await play(name, '')).toEqual([]);
  expect(await play(name, plant)).toEqual(missed);
});

it('plants a fault in every scenario that has a check of its own', () => {
  const unplanted = SCENARIOS.filter(({ name }) => !PLANTS.some(([planted]) => planted === name));
  expect(unplanted.map(({ name }) => name)).toEqual(['corrupt-and-heal']);
});
