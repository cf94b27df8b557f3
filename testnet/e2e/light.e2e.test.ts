/** A miner and two households whose light nodes share a process, as real daemons. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findMethod, METHOD_NAMES } from '../../node/daemon/rpc/schema/methods.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { startTestnet, type Testnet } from '../kit/index.ts';
import { findTestnet, runningNodes } from '../launcher/state.ts';
import { build } from '../testing/daemon.ts';
import { untilChain } from '../testing/until-chain.ts';

const FULL = 'n01';
const LIGHT = ['n02', 'n03'];
const LIMIT_MS = 600_000;

let net: Testnet;
beforeAll(async () => {
  await build();
  net = await startTestnet({ miners: 1, prosumers: 2, agents: false, warmUpDays: 0, realTime: true });
}, LIMIT_MS);
afterAll(() => net.close(), LIMIT_MS);

const callOf = (name: string) => net.node(name).call;
const listProcesses = () => runningNodes(net.dir, findTestnet(net.dir).manifest);
const fullNode = () => ({ call: callOf(FULL) });

async function follows(name: string): Promise<boolean> {
  const { height } = await callOf(FULL)('chain_getInfo', {});
  const [{ items }, own] = await Promise.all([
    callOf(FULL)('chain_getHeaders', { from: height, limit: 1, order: 'asc' }),
    callOf(name)('chain_getHeaders', { from: height, limit: 1, order: 'asc' }),
  ]);
  return height > 1 && own.items[0]?.hash === items[0]!.hash;
}

/** Refusals that a full node in this testnet would give as well. */
const ORDINARY_REFUSALS = {
  lab_advance: 'USAGE',
  member_report: 'EVIDENCE_NONE',
  chain_getCheckpoint: 'CHECKPOINT_UNAVAILABLE',
  member_leave: 'TX_DUPLICATE',
  member_recordMeter: 'METER_RECORD',
  member_register: 'TX_DUPLICATE',
  net_addPeer: 'PEER_INVALID',
  net_banPeer: 'PEER_INVALID',
  net_dropPeer: 'PEER_INVALID',
  net_unbanPeer: 'PEER_INVALID',
  recovery_acceptFile: 'RECOVERY_CHAIN',
  recovery_inspectFile: 'RECOVERY_CHAIN',
  sub_subscribe: 'RPC_WEBSOCKET_ONLY',
  sub_unsubscribe: 'RPC_WEBSOCKET_ONLY',
  tx_submit: 'TX_MALFORMED',
};

describe('light nodes in one process', () => {
  it(
    'follow the miner, and their orders get into its blocks',
    async () => {
      const pids = new Set([...listProcesses().values()].map(({ pid }) => pid));
      expect(pids.size).toBe(2);
      for (const name of LIGHT) await untilChain(fullNode(), `${name} follows`, () => follows(name));
      const call = callOf(LIGHT[0]!);
      const { id } = await call('market_submitOrder', {
        side: 'buy',
        energyWh: 10,
        limitMicroEurPerKwh: 100_000,
      });
      await untilChain(fullNode(), 'a block holds the order', async () => {
        const { blockHash } = await call('tx_get', { id });
        return blockHash !== null && (await callOf(FULL)('tx_get', { id })).blockHash === blockHash;
      });
      expect(await call('chain_verify', {})).toMatchObject({ ok: true, firstFailure: null });
      await expect(call('community_getKpis', {})).rejects.toMatchObject({ code: 'LIGHT_DISABLED' });
      // A metrics scrape reports the values that a light node has, and marks the rest as unknown.
      const { url } = net.node(LIGHT[0]!);
      const scrape = await (await fetch(new URL('/metrics', url))).text();
      expect(scrape).toMatch(/^wattmesh_peers_received_bytes_total [1-9]\d+$/m);
      expect(scrape).toMatch(/^wattmesh_market_next_step_to_clear \d+$/m);
      expect(scrape).toMatch(/^wattmesh_fund_euros nan$/im);
    },
    LIMIT_MS,
  );

  it(
    'notice a wrong clock, and that it was corrected',
    async () => {
      const call = callOf(LIGHT[0]!);
      const clockWarnings = async () =>
        (await call('node_health', {})).warnings!.filter(({ code }) => code.startsWith('CLOCK_'));
      const state = async (name: string) => (await callOf(name)('node_health', {})).clock?.state;
      await until('the full node has measured its clock', async () => (await state(FULL)) === 'ok');
      await call('dev_setClockSkew', { skewMs: 3_630_000 });
      await until('the warning appears', async () => (await clockWarnings()).length > 0);
      expect((await clockWarnings())[0]!.message).toContain('1 h ahead');
      await call('dev_setClockSkew', { skewMs: 0 });
      await until('the clock is right', async () => (await state(LIGHT[0]!)) === 'ok');
      expect(await clockWarnings()).toEqual([]);
    },
    LIMIT_MS,
  );

  it(
    'end and start one by one; a pause, which would stop both, is refused',
    async () => {
      const [first, second] = LIGHT as [string, string];
      await expect(net.pause(first)).rejects.toMatchObject({ code: 'NODE_SHARED' });
      await net.kill(first);
      expect([...listProcesses().keys()]).toEqual([FULL, second]);
      await untilChain(fullNode(), 'the other goes on', () => follows(second));
      await net.start(first);
      await untilChain(fullNode(), 'it follows again', () => follows(first));
      await untilChain(
        fullNode(),
        'it knows the state',
        async () => (await callOf(first)('node_health', {})).ready,
      );
      expect(await callOf(first)('chain_verify', {})).toMatchObject({ ok: true });
    },
    LIMIT_MS,
  );

  it(
    'answer every method that is declared for them',
    async () => {
      const call = callOf(LIGHT[1]!);
      await untilChain(
        fullNode(),
        'a step is final',
        async () => (await call('billing_getPeriod', {})).finalUntilStep > 0,
      );

      const { member } = await call('node_info', {});
      const order = { side: 'buy', energyWh: 10, limitMicroEurPerKwh: 100_000 } as const;
      const { id } = await call('market_submitOrder', order);
      const ownParams = {
        billing_getActivity: { member, fromStep: 0, untilStep: 1 },
        chain_verify: {},
        dev_setClockSkew: { skewMs: 0 },
        dev_setLinks: { rules: [] },
        lab_act: { verb: 'heal' },
        market_cancelOrder: { id },
        market_getStep: {},
        market_listOrders: {},
        market_submitOrder: { ...order, energyWh: 20 },
        // The example's host must not be dialled.
        net_addPeer: { address: 'nowhere' },
        tx_get: { id },
        tx_getTimeline: { id },
      };

      // rpc.discover reads only the schema, and is slow in a process of low priority. The shutdown comes last.
      // The kit's tests sign a contract on a light node.
      const apart = ['rpc.discover', 'node_shutdown', 'dev_signContract'];
      const names = METHOD_NAMES.filter((name) => findMethod(name)!.light && !apart.includes(name));
      const failures: string[] = [];
      for (const name of [...names, 'node_shutdown']) {
        const example = JSON.stringify(findMethod(name)!.example().params).replaceAll('p-0003', member!);
        await call(name, ownParams[name] ?? JSON.parse(example)).catch(({ code, message }) => {
          if (code === undefined || code !== ORDINARY_REFUSALS[name])
            failures.push(`${name}: ${code}: ${message}`);
        });
      }

      expect(names).toContain('community_getOverview');
      expect(failures).toEqual([]);
    },
    LIMIT_MS,
  );
});
