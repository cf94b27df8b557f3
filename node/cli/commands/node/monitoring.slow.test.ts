/** What `status`, `peers`, `mine`, `top`, `community kpis` and `doctor` make of a node's answers. */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { findMethod } from '../../../daemon/rpc/schema/methods.ts';
import { initNode } from '../../../daemon/setup/init.ts';
import { ask, failWith, markRunning, NODE_URL, readExample, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';
import * as checks from '../doctor/checks.ts';

beforeEach(enterSandbox);

const makeWarning = (code) => ({ code, message: 'cause', remedy: 'remedy' });

describe('status', () => {
  it('labels each time on a paced testnet, whose chain has another date', async () => {
    const outbox = { waiting: 1, kinds: ['order'], oldestMs: 2000 };
    const node_info = { outbox, startedMs: 86_400_000, pacedClock: { nowMs: 3000 } };

    expect((await ask('status --verbose', { node_info })).lines).toEqual(
      expect.arrayContaining([
        'outbox 1 transaction (order) waiting for a block since 1970-01-01 00:00:02 UTC, chain time',
        "chain time 1970-01-01 00:00:03 UTC, on the testnet's simulated clock",
        'started 1970-01-02 00:00:00 UTC, real time',
      ]),
    );
  });

  it('prints every field, check and warning', async () => {
    const protocol = {
      supportedVersion: 8,
      activated: [{ fromStep: 10 }, { fromStep: 20 }],
      pending: { version: 8, fromStep: 96, activationMs: 1000, source: 'file' },
    };
    const outbox = { waiting: 3, kinds: ['order', 'reading'], oldestMs: 2000 };

    const { lines } = await ask('status --verbose', {
      node_info: {
        listen: ['/a', '/b'],
        genesisHash: 'aa',
        version: '1.2.3',
        protocolVersion: 7,
        protocol,
        outbox,
        pricesPublishedUntilMs: 3000,
        startedMs: 4000,
      },
      chain_getInfo: { hash: 'bb' },
      node_health: {
        ready: false,
        clock: { state: 'ok', offsetMs: -1500, peers: 4, agreeing: 3 },
        checks: [
          { name: 'peers', ok: true, detail: '4' },
          { name: 'disk', ok: false, detail: 'full' },
        ],
        network: {
          seeds: [
            { address: '/c/p2p/id', detail: 'silent', remedy: 'start it' },
            { address: '/d', result: 'untried', detail: 'no result yet', remedy: null },
          ],
        },
        warnings: [makeWarning('A')],
        notices: [makeWarning('B')],
      },
    });

    expect(lines).toEqual([
      'node node-03 (miner, prosumer)',
      `rpc ${NODE_URL}`,
      'p2p /a',
      'p2p /b',
      'peer id 12D3KooWExample',
      'member p-0003',
      'chain demo aa',
      'build 1.2.3+9f8e7d6c',
      expect.stringMatching(/^protocol 7 from step 20 .* 8\)/),
      expect.stringMatching(/^upgrade protocol 8 from step 96, .*:01 UTC .*file/),
      'height 42 bb',
      'final 30',
      'step 3 (phase: delivery)',
      expect.stringMatching(/^outbox 3 transactions \(order, reading\) .*:02 UTC/),
      expect.stringMatching(/^prices .* 01:00:03 Europe\/Rome/),
      expect.stringMatching(/^clock ok, offset -1\.5 s against 3 of 4 /),
      'started 1970-01-01 00:00:04 UTC',
      'data /data/node-03',
      'ready no',
      'ok peers: 4',
      'not ok disk: full',
      'not ok seed node /c: silent',
      'start it',
      'n/a seed node /d: no result yet',
      'warning: cause (A)',
      'remedy',
      'note: cause (B)',
      'remedy',
    ]);
  });

  it.each([
    [{ state: 'in-sync' }, true],
    [{ state: 'stuck', cause: 'no-peers' }, true],
    [{ state: 'stuck', cause: 'silent-peers' }, true],
    [{ state: 'catching-up' }, false],
  ])('without a quorum and with sync %j says what finality waits for: %s', async (sync, isWaiting) => {
    const { out } = await ask('status', {
      node_health: { sync },
      chain_getInfo: { finality: { reached: false } },
    });

    expect(out.includes('waiting for blocks')).toBe(isWaiting);
  });

  it('gives the remedy for a long sync', async () => {
    const sync = { state: 'catching-up', detail: '3 % done', remedy: 'use a checkpoint' };
    const checks = ['sync', 'readiness'].map((name) => ({ name, ok: false, detail: sync.detail }));

    const { lines } = await ask('status', { node_health: { sync, checks } });
    expect(lines.slice(-2)).toEqual(['not ok sync: 3 % done', 'use a checkpoint']);
  });

  it.each([
    ['status', 'out'],
    ['chain info', 'err'],
  ])('%s gives the progress of a light node that has no state yet', async (typed, stream) => {
    const sync = { state: 'catching-up', detail: '3 % done' };

    const printed = await ask(typed, {
      node_health: { sync, checks: [{ name: 'sync', ok: false, detail: sync.detail }] },
      chain_getInfo: failWith('LIGHT_DISABLED'),
    });
    expect(printed[stream]).toContain('3 % done');
  });

  it('prints its three answers as JSON', async () => {
    const [info, health, chain] = ['node_info', 'node_health', 'chain_getInfo'].map(readExample);

    expect(JSON.parse((await ask('status --json')).out)).toMatchObject({ info, health, chain });
  });
});

it('lists peers and bans, with the names of known homes', async () => {
  const peer = { address: '/a/p2p/id', direction: 'inbound', score: -3, meshTopics: ['block', 'tx'] };
  const answers = {
    net_peers: [
      { ...peer, peerId: '12D3KooWExample', rttMs: 0, rttAgeMs: 185_000 },
      { ...peer, peerId: 'other', rttMs: null, rttAgeMs: null },
    ],
    net_bans: [
      { peerId: 'other', untilMs: 1000, reason: 'spam' },
      { peerId: 'third', untilMs: null, reason: 'banned by the owner' },
    ],
  };

  expect((await ask('peers', answers)).lines.slice(1)).toEqual([
    'n03 (p-0002) 12D3KooWExample /a inbound -3 0 3 min 5 s block tx',
    '- other /a inbound -3 - - block tx',
  ]);
  expect((await ask('peers --banned', answers)).lines.slice(1)).toEqual([
    '- other 1970-01-01 00:00:01 UTC spam',
    '- third unbanned banned by the owner',
  ]);
});

it('prints the figures of mining', async () => {
  const rates = { hashesPerSecond: 90, declaredHashesPerSecond: 100, hashesTotal: 5000, hasher: 'wasm' };
  const counts = { blocks: 9, blocksWithOmissions: 2, omittedTransactions: 5 };
  const answers = {
    mining_getInfo: {
      ...rates,
      enabled: true,
      member: 'p-0003',
      blocksMined: 7,
      blocksStale: 2,
      currentHeight: 43,
    },
    mining_getOmissions: { toleranceMs: 1500, authors: ['a', 'b'].map((author) => ({ author, ...counts })) },
  };

  expect((await ask('mine info', answers)).lines).toEqual([
    'mining yes',
    'member p-0003',
    'hash rate 90 H/s of 100 declared',
    'hashes 5000',
    'hasher wasm',
    'blocks 7 mined, 2 stale',
    'searching block 43',
  ]);
  expect((await ask('mine omissions', answers)).lines).toEqual([
    expect.stringContaining(' 1.5 s '),
    'author blocks with omissions omitted',
    'a 9 2 5',
    'b 9 2 5',
  ]);
  expect((await ask('mine stop')).out).toContain('mining: no');
});

it('names the node of a miner that omitted transactions', async () => {
  const counts = { blocks: 9, blocksWithOmissions: 2, omittedTransactions: 5 };
  const answers = { mining_getOmissions: { authors: [{ author: 'p-0002', ...counts }] } };

  expect((await ask('mine omissions', answers)).lines).toContain('n03 (p-0002) 9 2 5');
  expect(JSON.parse((await ask('mine omissions --json', answers)).out).authors).toEqual([
    { author: 'p-0002', authorName: 'n03', ...counts },
  ]);
});

describe('community kpis', () => {
  it('prints the sums and every miner', async () => {
    const blocksPerMiner = [
      { member: 'p-0002', blocks: 5 },
      { member: 'p-0004', blocks: 1 },
    ];
    const { figures } = findMethod('community_getKpis').example().result;
    const kpis = {
      toStep: 4,
      figures: {
        ...figures,
        rewardsNanoEur: '2000000',
        bonusesNanoEur: '3000000',
        refundsNanoEur: '4100000',
      },
      residualWh: 6,
      blocksPerMiner,
    };

    const { lines } = await ask('community kpis', { community_getKpis: kpis });

    expect(lines[0]).toContain('steps 0 to 4, 3 ');
    expect(lines.slice(-8)).toEqual([
      'rewards 0.0020 CHF',
      'bonuses 0.0030 CHF',
      'refunds 0.0041 CHF',
      'trades 14',
      'community price 0.2213 CHF/kWh',
      'fund 1.0000 CHF',
      'residuals 6 Wh, 0 nanoCHF',
      'blocks n03 (p-0002) 5, p-0004 1',
    ]);
  });

  it.each([
    [0, 3, true],
    [1, 3, false],
    [0, 2, false],
  ])('for steps %i to %i shows the saving of a run of four steps: %s', async (fromStep, toStep, isShown) => {
    const run = { steps: 4, saving: { savingNanoEur: '7770000000', membersWorseOff: 0 } };

    const { out } = await ask('community kpis', {
      community_getKpis: { fromStep, toStep },
      chain_getInfo: { ended: { run } },
    });

    expect(out.includes('7.77')).toBe(isShown);
  });
});

describe('top', () => {
  it.each([
    [10, 0, [7, 8, 9, 10, 11, 12]],
    [10, 9, [9, 10, 11, 12]],
    [-1, 0, [0, 1, 2]],
  ])('in step %i, with history from step %i, reads the steps %j', async (step, fromStep, steps) => {
    const { out, calls } = await ask('top --json', {
      chain_getInfo: { step },
      community_getKpis: { fromStep },
      market_getStep: (params) => params,
      price_getForecast: failWith('PREDICTION_NOT_FOUND'),
    });

    expect(JSON.parse(out)).toMatchObject({ steps: steps.map((step) => ({ step })), forecast: [] });
    expect(Object.fromEntries(calls)).toMatchObject({
      market_listTrades: { limit: 8 },
      chain_getBlocks: { limit: 12 },
    });
  });

  it('prints one frame with the figures in their units', async () => {
    const outcome = {
      savingNanoEur: '2500000000',
      sharedWh: 750,
      membersWorseOff: 1,
      members: 9,
      estimatedReadings: 0,
    };

    const { out, lines } = await ask('top --once', {
      community_getKpis: { outcome, figures: { meteredLocalShare: 0.311 } },
      net_peers: [{}, {}],
      chain_getBlocks: {
        items: [
          { height: 42, author: 'p-0002' },
          { height: 41, author: 'p-0004' },
        ],
      },
      market_getStep: {
        energy: { p2pWh: 100, auctionWh: 200, gridBuyWh: 300, gridSellWh: 400 },
        zonePrices: [{ priceMicroEurPerKwh: 150_000 }, { priceMicroEurPerKwh: 140_000 }],
      },
    });

    expect(lines).toContain('saved 2.50 CHF against the same energy at grid prices; 1 of 9 lost');
    expect(out).toMatch(/peers 2\n.* 31\.1 % .*shared 0\.750 kWh +fund 1\.0000 CHF/s);
    expect(out).toMatch(
      /negotiated trades +█{3}·+ +0\.100 kWh\n.* 0\.200 kWh\n.*to members .* 0\.300 kWh\n.* 0\.400 kWh/,
    );
    expect(lines).toEqual(
      expect.arrayContaining([
        '42 n03 | 41 p-0004',
        '> 3 delivery 9 orders, 4 trades 0.1400 CHF/kWh',
        '3 auction p-0007 > p-0003 0.750 kWh 0.1425 CHF/kWh',
        `p-0003 ${'█'.repeat(30)} 5`,
      ]),
    );
  });

  it('does not hide a failed request for the forecast', async () => {
    expect((await ask('top --once', { price_getForecast: failWith('RPC_TIMEOUT') })).code).toBe(6);
  });
});

describe('doctor', () => {
  const network = { peers: 1, needsPeers: true, seeds: [] };

  it.each([
    [{}, 'peers', 'ok'],
    [{ network: { ...network, peers: 0 } }, 'peers', 'bad'],
    [{ network: { ...network, peers: 0, needsPeers: false } }, 'peers', 'ok'],
    [
      { network: { ...network, seeds: [{ address: '/a', detail: 'silent', remedy: 'start it' }] } },
      'seed',
      'note',
    ],
    [{ sync: { state: 'in-sync' } }, 'sync', 'ok'],
    [{ sync: { state: 'catching-up' } }, 'sync', 'note'],
    [{ sync: { state: 'stuck' } }, 'sync', 'bad'],
    [{ sync: { state: 'stuck', cause: 'no-peers' } }, 'sync', 'note'],
    [{ warnings: [makeWarning('MINER_KEY_SHARED')] }, 'miners', 'bad'],
    [{ notices: [makeWarning('CREDIT_LOW')] }, 'credit', 'note'],
    [{ warnings: [makeWarning('NO_PEERS')] }, 'billing', 'ok'],
  ])('judges %j as %s: %s, and fails only if that is bad', async (health, name, state) => {
    // These two measure the machine, which takes over a second.
    for (const check of ['checkTimer', 'checkDisk']) vi.spyOn(checks, check).mockReturnValue({ state: 'ok' });
    await initNode({ preset: 'demo', dataDir: '.', rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
    markRunning('.');

    const { code, out } = await runWithNodes('doctor --data-dir . --json', {
      node_health: { network, warnings: [], ...health },
    });

    const { ok, findings } = JSON.parse(out);
    expect(findings.filter((finding) => finding.name === name)).toMatchObject([{ state }]);
    expect([ok, code]).toEqual(state === 'bad' ? [false, 7] : [true, 0]);
  });
});
