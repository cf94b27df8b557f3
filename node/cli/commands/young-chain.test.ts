/** What the first commands say of a chain that has only just begun. */
import { beforeEach, expect, it } from 'vitest';
import { ask } from '../testing/fake-node.ts';
import { enterSandbox } from '../testing/sandbox.ts';

beforeEach(enterSandbox);

const chain_getInfo = {
  height: 1,
  finalHeight: 0,
  step: -1,
  phase: 'orders',
  finality: { reached: false, quorum: 7 },
};
const STALL = { code: 'FINALITY_STALLED', message: 'no block has become final', remedy: 'start the miners' };

it.each(['status', 'chain info'])(
  '%s calls finality stalled only if the node warns of that',
  async (typed) => {
    const young = await ask(typed, { chain_getInfo, node_health: { warnings: [] } });
    expect(young.out).toContain('waiting for blocks from 7 different miners');
    expect(young.out).not.toMatch(/stalled|quorum|step +-1/);

    // Miners that cannot vote stall finality although a quorum of them is mining.
    const active = { ...chain_getInfo, finality: { reached: true, quorum: 7 } };
    const stalled = await ask(typed, { chain_getInfo: active, node_health: { warnings: [STALL] } });
    expect(stalled.out).toContain('finality has stalled');
  },
);

it.each([
  [
    'market trades',
    { market_listTrades: { items: [], nextCursor: null } },
    'no trades yet: step 0 has not begun',
  ],
  ['market book', { market_getOrderBook: { bids: [], asks: [] } }, 'no orders for this step are in a block'],
  ['price history', { price_getHistory: { items: [], nextToStep: null } }, 'no step has been settled yet'],
  [
    'price accuracy',
    { price_getAccuracy: { member: null, horizons: [] } },
    /^no prediction for the community/,
  ],
  ['audit list', { audit_list: { items: [], nextToStep: null } }, /^no predictions yet/],
  ['regulator registrations', { regulator_listRegistrations: { items: [] } }, /^no registrations/],
  ['peers', { net_peers: [] }, /^no peers are connected/],
  ['peers --banned', { net_bans: [] }, 'no peers are banned'],
])('%s says why its list is empty', async (typed, answers, sentence) => {
  expect((await ask(typed, { chain_getInfo, ...answers })).lines.at(-1)).toMatch(sentence);
});

it('status hides what is ok, and nothing else', async () => {
  const node_health = {
    clock: { state: 'ok', offsetMs: 0, peers: 4, agreeing: 4 },
    checks: [
      { name: 'peers', ok: true, detail: '4 peers' },
      { name: 'storage', ok: true, detail: 'sound' },
      { name: 'disk', ok: false, detail: 'full' },
    ],
    network: {
      seeds: [
        { address: '/a', detail: 'connected', remedy: null },
        { address: '/b', detail: 'silent', remedy: 'start it' },
      ],
    },
  };
  const short = (await ask('status', { node_health })).lines;
  const verbose = (await ask('status --verbose', { node_health })).lines;

  expect(short.slice(-4)).toEqual([
    'ok peers: 4 peers',
    'not ok disk: full',
    'not ok seed node /b: silent',
    'start it',
  ]);
  expect(
    verbose.filter((line) => !short.includes(line)).map((line) => line.split(/:| \S*\d| \//)[0]),
  ).toEqual(['clock ok, offset', 'started', 'data', 'ok storage', 'ok seed node']);
});
