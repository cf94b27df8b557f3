import { describe, expect, it } from 'vitest';
import { SAMPLE_READING } from '../../rpc/schema/meters.ts';
import { lightHandlers } from '../light.ts';
import { listUnreadyReasons } from '../readiness.ts';
import { createNode, getBlock, state, toCalendarMs } from '../testing/small-market.ts';

const syncWith = (status) => ({
  sync: { status: () => ({ state: 'stuck', cause: null, gap: null, targetHeight: 50, ...status }) },
});
const behind = syncWith({ state: 'catching-up', isBehind: true });
const soleMiner = { miners: () => [{ member: 1 }] };

it('identifies the node, also to Ethereum clients', async () => {
  const genesis = { idHex: `${'f'.repeat(52)}0123456789ab` };
  const { call } = createNode({
    chain: { genesis },
    config: { roles: ['oracle'] },
    agent: { publishedUntilMs: () => 88 },
  });

  expect(await call('node_info')).toMatchObject({
    version: '1.2.3',
    genesisRoot: state.genesisRoot.toHex(),
    peerId: 'self',
    roles: ['oracle'],
    listen: ['/own'],
    dataDir: '/data/node-01',
    startedMs: 77,
    pricesPublishedUntilMs: 88,
  });
  expect(await call('web3_clientVersion')).toBe('wattmesh/1.2.3');
  expect(await call('eth_chainId')).toBe('0x123456789ab');
});

it.each([
  [[], true, { damage: () => [{ repaired: true }], nowMs: () => 0 }],
  [['peers'], true, { network: { peers: () => [] } }],
  [['sync'], true, { core: behind }],
  [['chain'], true, { chain: { safeMode: () => 'deep fork' } }],
  [['storage'], true, { damage: () => [{ repaired: false }] }],
  [['storage'], true, { store: { raw: { hasCorruptTable: () => true } } }],
  [
    ['disk'],
    true,
    { metering: { store: { failure: () => ({ code: 'METER_STORE_FAILED', message: 'EIO' }) } } },
  ],
  [
    ['disk'],
    true,
    { core: { outbox: { saveFailure: () => ({ code: 'STORE_IO_FAILED', message: 'EIO' }) } } },
  ],
  [['disk'], false, { isDiskFull: () => true }],
  [['disk'], false, { store: { waiting: () => ({ code: 'DISK_FULL', message: 'full' }) } }],
])('node_health fails exactly the checks %j', async (names, isReady, changes) => {
  const { ready, checks } = await createNode(changes).call('node_health');
  expect([checks.filter(({ ok }) => !ok).map(({ name }) => name), ready]).toEqual([names, isReady]);
});

it.each([
  [[], {}],
  [['mesh'], { network: { meshPeers: () => [] } }],
  [['no peers'], { network: { peers: () => [] }, core: syncWith({ cause: 'no-peers' }) }],
  [['no peers', 'refuse'], { network: { peers: () => [], isRefused: () => true } }],
  [['45 of 50'], { core: behind }],
  [['clock'], { core: syncWith({ cause: 'clock', isBehind: true }) }],
  [['answers'], { core: syncWith({ cause: 'silent-peers' }) }],
  [[], { chain: soleMiner, network: { meshPeers: () => [] }, core: syncWith({ cause: 'silent-peers' }) }],
  [[], { chain: soleMiner, network: { peers: () => [] }, core: syncWith({ cause: 'no-peers' }) }],
  [['45 of 50'], { chain: soleMiner, core: behind }],
  [['cut off at block 45'], { core: syncWith({ cause: 'no-peers' }) }],
  [[], { store: { isLight: true }, network: { meshPeers: () => [] } }],
  [['no full node'], { store: { isLight: true }, core: syncWith({ cause: 'no-peers' }) }],
  [['no state'], { store: { isLight: true }, chain: { execution: () => ({ state: {} }) } }],
])('the reasons against readiness are %j', (words, changes) => {
  expect(listUnreadyReasons(createNode(changes).access)).toEqual(
    words.map((word) => expect.stringContaining(word)),
  );
});

it('gives peers, bans and delays in whole numbers', async () => {
  const peer = {
    peerId: 'a',
    address: '/b',
    direction: 'inbound',
    agent: 'c',
    meshTopics: ['tx'],
    isSilent: true,
  };
  const { call } = createNode({
    network: {
      peers: () => [{ ...peer, connectedAtMs: 5.9, score: 2.6, rttMs: 7.6, rttAgeMs: 40.7 }],
      bans: () => [{ peerId: 'd', reason: 'x'.repeat(201), untilMs: 9000.9, by: 'node' }],
    },
    arrivals: () =>
      [100, 5000, 9, 30, 20].map((delayMs, author) => ({
        height: 1,
        hash: getBlock(1).idHex,
        author,
        delayMs,
      })),
  });

  expect(await call('net_peers')).toEqual([{ ...peer, connectedAtMs: 5, score: 3, rttMs: 8, rttAgeMs: 41 }]);
  expect(await call('net_bans')).toEqual([
    { peerId: 'd', reason: 'x'.repeat(200), untilMs: 9000, by: 'node' },
  ]);
  expect(await call('net_propagation')).toMatchObject({ medianMs: 20, slowestMs: 100 });
});

it('a miner on standby counts only once it has a seat', async () => {
  const stats = { hashesPerSecond: 5, declaredHashesPerSecond: 6, hashesTotal: 7, hasher: 'test' };
  const [seated, standby] = [1, null].map((author) =>
    createNode({ miner: { stats: () => stats }, core: { author: () => author, mining: () => true } }),
  );

  expect(await seated.call('mining_getInfo')).toMatchObject({
    ...stats,
    enabled: true,
    blocksMined: 9,
    blocksStale: 1,
  });
  expect(await standby.call('mining_getInfo')).toMatchObject({
    enabled: false,
    member: null,
    hashesTotal: 0,
  });
  expect(await standby.refuse('mining_start')).toBe('MINING_DISABLED');
});

it.each([
  ['wattmesh regulator miner add', []],
  ['its seat is pending', [{ member: 1 }]],
])('a miner on standby is told "%s" if the decreed seats are %j', async (hint, decreed) => {
  const standby = createNode({
    miner: {},
    core: { author: () => null },
    chain: { miners: () => [] },
    state: { miners: () => decreed },
  });

  expect((await standby.fail('mining_start', {})).data.hint).toContain(hint);
});

it.each([
  ['before step 0', -5, 0],
  ['later', 7, 7],
])('a first reading is due a step and a half after a start %s', async (_, startStep, fromStep) => {
  const store = { latest: () => null, lastClose: () => null, counters: () => ({}), syncMs: () => [] };
  const gateway = { meters: [{ meterId: 'own', map: 'wattmesh' }] };
  const startedMs = toCalendarMs(startStep);

  for (const lateMs of [0, 1]) {
    const nowMs = () => toCalendarMs(fromStep + 1.5) + lateMs;
    const { call } = createNode({
      metering: { url: 'broker', isConnected: () => true, gateway, store, startedMs, nowMs },
    });
    expect((await call('meters_list')).meters).toMatchObject([{ isFirstReadingDue: lateMs > 0 }]);
  }
});

it("meters_* read the named meter, by default the member's", async () => {
  const close = { step: 1, importWh: 2, exportWh: 3, readings: 4, attested: false };
  const latest = (meterId) => ({ ...SAMPLE_READING, meterId, sequence: 0 });
  const store = {
    latest,
    lastClose: () => ({ ...close, telemetryRoot: new Uint8Array(32) }),
    counters: () => ({}),
    syncMs: () => Array.from({ length: 100 }, (_, i) => i + 0.1),
    readingAt: () => null,
    readings: (meterId, { after, through }) => (after < 0 && through >= 0 ? [latest(meterId)] : []),
  };
  const meters = ['own', 'feeder'].map((meterId) => ({ meterId, map: 'wattmesh' }));
  const { call } = createNode({
    metering: { url: 'broker', isConnected: () => false, gateway: { meters }, store },
  });

  expect(await call('meters_list')).toMatchObject({
    isConnected: false,
    syncP99Ms: 99,
    meters: [
      { payload: 'wattmesh', filters: ['energy/meters/own'], lastStep: close },
      { latest: latest('feeder') },
    ],
  });
  for (const meterId of [undefined, 'feeder']) {
    expect(await call('meters_latest', { meterId })).toEqual({ reading: latest(meterId ?? 'own') });
    expect(await call('meters_readings', { meterId })).toEqual({ readings: [latest(meterId ?? 'own')] });
  }
});

describe('a light node', () => {
  const { access } = createNode();

  it('refuses the methods and accounts whose data it lacks', () => {
    const answer = () => 'answered';
    const handlers = lightHandlers(access, {
      prosumer_get: answer,
      prosumer_list: answer,
      billing_getActivity: answer,
    });
    const refusal = expect.objectContaining({ code: 'LIGHT_DISABLED' });

    expect([handlers.prosumer_get(), handlers.billing_getActivity({ member: '1' })]).toEqual([
      'answered',
      'answered',
    ]);
    expect(() => handlers.prosumer_list()).toThrow(refusal);
    expect(() => handlers.billing_getActivity({})).toThrow(refusal);
  });

  it.each([
    ['0', { ok: true }],
    ['-1', { ok: false, firstFailure: { rule: 'LIGHT_BALANCE' } }],
  ])('with a residual of %s verifies as %j', async (residualNanoEur, verdict) => {
    const all = { chain_verify: () => ({ ok: true }), prosumer_getStatement: () => ({ residualNanoEur }) };
    expect(await lightHandlers(access, all).chain_verify({})).toMatchObject(verdict);
  });
});
