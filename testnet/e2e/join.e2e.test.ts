/** A household joins a running community from another data folder, over an address that is not loopback. */
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import type { Joined } from '../../node/daemon/setup/join.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { build, type Daemon, wattmesh } from '../testing/daemon.ts';
import { editGenesis, withWideWindows } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { paceDaemons } from '../testing/paced-daemons.ts';

const LIMIT_MS = 600_000;
const EVIDENCE = 'e'.repeat(64);

/** A non-loopback address of this machine, or null if it has none. */
function outsideHost(): string | null {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? null;
}

const OUTSIDE = outsideHost();
const HOST = OUTSIDE ?? '127.0.0.1';

const { startMs, startDaemon, untilChain } = paceDaemons(2);
const root = mkdtempSync(join(tmpdir(), 'wattmesh-join-'));
const COMMUNITY = join(root, 'community');
const HOME = join(root, 'home');
let community: Daemon;
let home: Daemon;
let address: string;

beforeAll(async () => {
  await build();
  expect(await wattmesh('init', '--data-dir', COMMUNITY, '--p2p-host', '0.0.0.0')).toMatchObject({ code: 0 });
  // A random founder's surplus could cover the new home by netting, which is not a trade.
  editGenesis(COMMUNITY, (genesis) => ({
    ...withWideWindows(genesis),
    timeMs: startMs,
    members: genesis.members.map((founder) => ({ ...founder, pvWp: 0, batteryWh: 0 })),
  }));
  community = await startDaemon(COMMUNITY);
  address = readRunningFile(COMMUNITY)!.p2p.find((text) => text.startsWith(`/ip4/${HOST}/`))!;
}, LIMIT_MS);
afterAll(async () => {
  await home?.stop();
  await community?.stop();
  removeNetworkFolder(root);
});

/** Runs a command that must succeed, and returns its JSON output. */
async function ask<T>(dataDir: string, ...argv: string[]): Promise<T> {
  const { code, out, err } = await wattmesh(...argv, '--data-dir', dataDir, '--json');
  expect({ argv, code, err: code === 0 ? '' : err }).toEqual({ argv, code: 0, err: '' });
  return JSON.parse(out) as T;
}

const member = () => community.call('prosumer_get', { id: 'p-0001' });

/** A new home has uncertain forecasts and would place no orders at first, so make it order its expected energy. */
function tradeAllOfIt(): void {
  const file = dataFolder(HOME).config;
  const config = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ ...config, household: { ...config.household, sizing: 'point' } }));
}

/** The steps settled for the new member in blocks from the given height. */
async function settledSteps(fromHeight: number): Promise<number[]> {
  const { height: tip } = await community.call('chain_getInfo');
  const steps: number[] = [];
  for (let height = fromHeight; height <= tip; height++) {
    const { receipts } = await community.call('chain_getBlock', { height });
    const own = receipts?.settlements.filter((line) => line.member === 'p-0001') ?? [];
    steps.push(...own.map(({ step }) => step));
  }
  return steps;
}

describe('init --join', () => {
  it('explains why joining fails', async () => {
    const cases: [string[], number, string][] = [
      [['nowhere'], 2, 'JOIN_ADDRESS'],
      [['/ip4/127.0.0.1/tcp/9'], 3, 'JOIN_UNREACHABLE'],
      [[address], 5, 'join with --dev'],
      [[address, '--dev', '--residents', '0'], 2, 'residents'],
      [[address, '--dev', '--heating', 'candles'], 2, 'Choices'],
      [[address, '--preset', 'demo'], 2, 'mutually exclusive'],
    ];
    for (const [argv, code, text] of cases) {
      const failed = await wattmesh('init', '--data-dir', HOME, '--join', ...argv);
      expect({ argv, code: failed.code, out: failed.out }).toEqual({ argv, code, out: '' });
      expect(failed.err).toContain(text);
      expect(failed.err).toMatch(/error: .+ \([A-Z_]+\)\n.+\n$/);
    }
    expect(readdirSync(root)).toEqual(['community']);
    const alone = await wattmesh('init', '--data-dir', HOME, '--pv-wp', '100');
    expect(alone).toMatchObject({ code: 2, err: expect.stringContaining('--pv-wp needs --join') });
    const taken = await wattmesh('init', '--data-dir', COMMUNITY, '--join', address, '--dev');
    expect(taken).toMatchObject({ code: 5, err: expect.stringContaining('DATA_FOLDER_IN_USE') });
  });

  it('writes the genesis, new keys and a household with a rounded location', async () => {
    const place = ['--latitude', '45.071234', '--longitude', '7.686789'];
    const household = ['--connection-w', '4500', '--heating', 'heat_pump', '--neighbourhood', '31'];
    const joined = await ask<Joined>(HOME, 'init', '--join', address, '--dev', ...place, ...household);
    expect(joined.home).toMatchObject({ latitudeMicroDeg: 45_070_000, longitudeMicroDeg: 7_690_000 });
    const [theirs, ours] = [dataFolder(COMMUNITY), dataFolder(HOME)];
    expect(readFileSync(ours.genesis, 'utf8')).toBe(readFileSync(theirs.genesis, 'utf8'));
    const config = NodeConfig.parse(JSON.parse(readFileSync(ours.config, 'utf8')));
    expect(config).toMatchObject({
      member: null,
      p2p: { seeds: [address] },
      household: { home: joined.home },
    });
    for (const name of readdirSync(HOME)) {
      expect(readFileSync(join(HOME, name), 'utf8')).not.toMatch(/45\.?0712|7\.?6867/);
    }
  });
});

describe('a household', () => {
  it(
    'follows the chain, registers, is admitted, and is metered and settled from the next step on',
    async () => {
      tradeAllOfIt();
      home = await startDaemon(HOME);
      await untilChain(community, 'the same chain on both', async () => {
        const [theirs, ours] = await Promise.all([community, home].map(({ call }) => call('chain_getInfo')));
        return ours!.height > 0 && ours!.height >= theirs!.height - 1;
      });
      expect(await ask(HOME, 'member', 'status')).toMatchObject({ status: 'unknown', member: null });
      expect(await wattmesh('regulator', 'lift', 'p-0000', '--data-dir', HOME)).toMatchObject({
        code: 5,
        err: expect.stringContaining('REGULATOR_KEY_MISSING'),
      });

      const { registration } = await ask<Result<'member_register'>>(HOME, 'member', 'register');
      await untilChain(community, 'the registration', async () => {
        const { items } = await community.call('regulator_listRegistrations');
        return items.some(({ id }) => id === registration);
      });
      const again = await wattmesh('member', 'register', '--data-dir', HOME);
      expect(again).toMatchObject({ code: 5, err: expect.stringContaining('wattmesh member status') });
      expect(await ask(COMMUNITY, 'regulator', 'admit', registration)).toMatchObject({ status: 'pending' });
      await untilChain(community, 'the node knows who it is', async () => {
        return (await home.call('member_status')).status === 'admitted';
      });
      expect(await ask(HOME, 'member', 'status')).toMatchObject({ member: 'p-0001', memberStatus: 'active' });
      expect((await home.call('node_info')).member).toBe('p-0001');

      const { items: acts } = await community.call('regulator_listActions', { kind: 'admit' });
      const [admitted] = acts;
      const { fromStep } = admitted!;
      await untilChain(
        community,
        'its first step is settled',
        async () => (await member()).nextMeteredStep > fromStep,
      );
      expect(await settledSteps(admitted!.blockHeight)).toContain(fromStep);
      const { items: trades } = await community.call('market_listTrades', { member: 'p-0001' });
      expect(trades.length).toBeGreaterThan(0);
      expect(trades.every(({ step }) => step >= fromStep)).toBe(true);
      expect(await member()).toMatchObject({ substitutedWh: 0, connectionW: 4500 });
      expect((await member()).importWh).toBeGreaterThan(0);
      // Its neighbourhood is not in the genesis.
      const { negotiations } = await home.call('prosumer_getDecisions', { kind: 'negotiation' });
      expect(negotiations.length).toBeGreaterThan(0);
      expect(readFileSync(dataFolder(HOME).log, 'utf8')).not.toContain('AGENT_FAILED');
    },
    LIMIT_MS,
  );

  it.skipIf(OUTSIDE === null)(
    'reached the community over an address that is not loopback (skipped: this machine has none)',
    async () => {
      const peers = await home.call('net_peers');
      expect(peers.map((peer) => peer.address.split('/')[2])).toEqual([OUTSIDE]);
    },
  );

  it(
    'may not trade while it is suspended, and may again once that is lifted',
    async () => {
      const untilStep = (await community.call('regulator_getPolicy')).nextStep + 50;
      const sanction = ['--until-step', String(untilStep), '--evidence', EVIDENCE];
      await ask(COMMUNITY, 'regulator', 'suspend', 'p-0001', ...sanction);
      await untilChain(community, 'the suspension', async () => {
        return (await home.call('member_status')).memberStatus === 'suspended';
      });
      const order = ['market', 'order', 'buy', '--kwh', '0.01', '--max', '0.2'];
      expect(await wattmesh(...order, '--data-dir', HOME)).toMatchObject({
        code: 5,
        err: expect.stringContaining('TX_SUSPENDED'),
      });
      await ask(COMMUNITY, 'regulator', 'lift', 'p-0001');
      await untilChain(community, 'the end of it', async () => {
        return (await home.call('member_status')).memberStatus === 'active';
      });
      expect(await ask(HOME, ...order)).toMatchObject({ account: 'p-0001', status: 'pending' });
    },
    LIMIT_MS,
  );
});

describe('a lost account key', () => {
  it(
    'is replaced: a node that lacks the new one says so, before and after the change, until it restarts',
    async () => {
      const { publicKey, status } = await ask<{ publicKey: string; status: string }>(HOME, 'key', 'rotate');
      expect(status).toBe('waiting');
      const { key: old } = await home.call('member_status');
      expect(old).not.toBe(publicKey);
      await ask(COMMUNITY, 'regulator', 'rotate-key', 'p-0001', publicKey);
      await untilChain(
        community,
        'a warning',
        async () => 'keyWarning' in (await home.call('member_status')),
      );
      expect(await home.call('member_status')).toMatchObject({
        status: 'admitted',
        keyWarning: { message: expect.stringContaining('will stop') },
      });

      await untilChain(community, 'the change is in force', async () => {
        return (await home.call('member_status')).status === 'unknown';
      });
      for (const command of [['status'], ['member', 'status']]) {
        const { out } = await wattmesh(...command, '--data-dir', HOME);
        expect(out).toMatch(new RegExp(`p-0001, ${publicKey} \\(MEMBER_KEY_REPLACED\\)\n +restart`));
        expect(out).not.toContain('member register');
      }
      expect(await (await fetch(`${home.url}/home.json`)).json()).toMatchObject({ tasks: ['key'] });

      await home.stop();
      home = await startDaemon(HOME);
      expect(await home.call('member_status')).toMatchObject({ status: 'admitted', key: publicKey });
      expect(await ask(HOME, 'key', 'rotate')).toEqual({ status: 'done', publicKey });
      expect(await ask(HOME, 'key', 'list')).toMatchObject({
        keys: expect.arrayContaining([expect.objectContaining({ name: 'account', publicKey })]),
        nextAccount: null,
      });
    },
    LIMIT_MS,
  );
});
