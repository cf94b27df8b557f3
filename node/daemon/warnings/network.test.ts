import { describe, expect, it } from 'vitest';
import { checkNetwork } from '../../cli/commands/doctor/network.ts';
import { trackNetwork } from './network.ts';

const HEALTHY = {
  seeds: [{ address: '/dns4/hub.test/tcp/4001', result: 'connected' }],
  peers: 1,
  directConnections: 1,
  announced: [],
  isDialled: false,
  relayFailure: null,
  portMappingFailure: null,
};
const ALONE = { peers: 0, directConnections: 0 };

/** Member 0 of a chain on which `authors` mined in turn, a block every 20 s. */
function track(given, { miners = [0, 1, 2], authors = miners } = {}) {
  const state = { nowMs: 0, diagnosis: { ...HEALTHY, ...given } };
  let tip = null;
  for (let height = 0; height < 30; height++)
    tip = { height, timestampMs: height * 20_000, author: authors[height % authors.length], parent: tip };

  const chain = { tip: () => tip, miners: () => miners.map((member) => ({ member })) };
  const access = {
    config: { member: 0, p2p: {} },
    core: { chain },
    refusedBlocks: () => [],
    network: { diagnose: () => state.diagnosis, bans: () => [] },
  };
  const tracker = trackNetwork(access, () => state.nowMs);
  return {
    doctor: () => checkNetwork(tracker.health()),
    at(nowMs, change = {}) {
      Object.assign(state, { nowMs, diagnosis: { ...state.diagnosis, ...change } });
      return tracker.warnings();
    },
  };
}

it.each([
  [false, '/ip4/10.0.0.2/tcp/9'],
  [true, 'incoming connection from /ip4/10.0.0.2/tcp/9'],
])('a seed that is connected through another address is ok, and says so', (isInbound, text) => {
  const through = { address: '/ip4/10.0.0.2/tcp/9/p2p/12D3KooW', isInbound };
  const [, seed] = track({ seeds: [{ ...HEALTHY.seeds[0], through }] }).doctor();

  expect(seed).toMatchObject({
    state: 'ok',
    detail: `/dns4/hub.test/tcp/4001: connected through another address (${text})`,
  });
});

describe('a node without peers', () => {
  const seeds = [{ address: '/dns4/hub.test/tcp/4001/p2p/12D3KooW', result: 'name-unknown' }];

  it('warns after a minute, with the cause, until a peer connects', () => {
    const node = track({ ...ALONE, seeds });
    expect(node.at(59_999)).toEqual([]);
    expect(node.at(60_000)).toEqual([
      {
        code: 'NO_PEERS',
        message: expect.stringContaining('seed node /dns4/hub.test/tcp/4001: name unknown'),
        remedy: expect.stringContaining('spelling'),
      },
    ]);
    expect(node.at(61_000, HEALTHY)).toEqual([]);
    expect(node.at(120_999, ALONE)).toEqual([]);
  });

  it('fails doctor at once if it has seeds or fellow miners', () => {
    const states = (...args) =>
      track(...args)
        .doctor()
        .map(({ name, state }) => `${name} ${state}`);
    expect(states({ ...ALONE, seeds }, { miners: [0] })).toEqual(['peers bad', 'seed note']);
    expect(states({ ...ALONE, seeds: [] })).toEqual(['peers bad']);
    expect(states({ seeds })).toEqual(['peers ok', 'seed note']);
    expect(states({})).toEqual(['peers ok', 'seed ok']);
  });

  it("is healthy as a chain's only miner", () => {
    const node = track({ ...ALONE, seeds: [] }, { miners: [0] });
    expect([node.at(3_600_000), node.doctor()[0].state]).toEqual([[], 'ok']);
  });
});

describe('an announced address', () => {
  const announced = ['/dns4/home1.test/tcp/4001'];

  it('warns when nobody has connected to it for three minutes', () => {
    const node = track({ announced });
    expect(node.at(179_999)).toEqual([]);
    expect(node.at(180_000)).toMatchObject([
      { code: 'ADDRESS_UNREACHED', message: expect.stringContaining(announced[0]) },
    ]);
    expect(node.at(181_000, { isDialled: true })).toEqual([]);
  });

  it('does not warn if this node has dialled every active miner, or announces nothing', () => {
    expect(track({ announced }, { authors: [0, 1] }).at(600_000)).toEqual([]);
    expect(track({}).at(600_000)).toEqual([]);
  });
});

it('warns about three failed relayed dials in a row, and about a failed port mapping', () => {
  const node = track({});
  expect(node.at(0, { relayFailure: { count: 2, error: 'Invalid ip' } })).toEqual([]);
  expect(
    node.at(0, {
      relayFailure: { count: 3, error: 'Invalid ip' },
      portMappingFailure: { cause: 'no router', remedy: 'allow UPnP' },
    }),
  ).toMatchObject([
    { code: 'RELAY_FAILING', message: expect.stringContaining('Invalid ip') },
    { code: 'PORT_MAPPING_FAILED', message: expect.stringContaining('no router'), remedy: 'allow UPnP' },
  ]);
});
