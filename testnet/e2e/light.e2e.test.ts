/** A miner and two households whose light nodes share a process, as real daemons. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clientOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { manifestPath, nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { nodeModel } from '../../node/inputs/community/home-models.ts';
import { createManifest, type Manifest } from '../../node/inputs/community/manifest.ts';
import { writeHomeModel } from '../../node/inputs/community/model-file.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { killNode, startDownNode } from '../launcher/control.ts';
import { type StartOptions, startNodes } from '../launcher/launcher.ts';
import { stopProcesses } from '../launcher/processes.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { pauseNode } from '../network/faults.ts';
import { configOf, keysOf, peerAddress } from '../setup/folders.ts';
import { reservePorts } from '../setup/ports.ts';
import { build, until } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const FULL = 'n01';
const LIGHT = ['n11', 'n12'];
const LIMIT_MS = 600_000;

let testnet: Testnet;
const options: StartOptions = {
  nodeScript: join(import.meta.dirname, '../../dist/node.mjs'),
  bound: true,
  signal: new AbortController().signal,
  startLimitMs: 90_000,
  readyLimitMs: 90_000,
  onProgress: () => {},
};

/** A single miner is enough: it provides all full-node services. */
function plan(portBase: number): Manifest {
  const light = { nodesPerProcess: 2, prosumers: 2 };
  const all = createManifest({ preset: 'demo', seed: '5', timeMs: Date.now() + 3000, portBase, light });
  const [first] = all.nodes;
  const miner = { ...first!, roles: ['miner' as const, 'prosumer' as const, 'regulator' as const] };
  const nodes = [miner, ...all.nodes.slice(-2)].map((node, member) => ({ ...node, member, hashPower: 0.2 }));
  return { ...all, nodes };
}

beforeAll(async () => {
  await build();
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-light-'));
  const ports = await reservePorts(36);
  const manifest = plan(ports.base);
  testnet = { dir, manifest };
  const genesis = genesisFileText(buildGenesis(manifest), { development: true });
  const seed = await peerAddress(manifest, manifest.nodes[0]!);
  for (const node of manifest.nodes) {
    const config = configOf(manifest, node, node.name === FULL ? [] : [seed]);
    writeNodeFolder(nodeFolder(dir, node.name), { genesis, config, keys: keysOf(manifest, node) });
    writeHomeModel(nodeFolder(dir, node.name), nodeModel(node));
  }
  writeFileSync(manifestPath(dir), JSON.stringify(manifest));
  await startNodes(testnet, manifest.nodes, ports, options);
}, LIMIT_MS);

afterAll(async () => {
  const running = [...runningNodes(testnet.dir, testnet.manifest).values()];
  await stopProcesses(running, 10_000);
  removeNetworkFolder(testnet.dir);
}, LIMIT_MS);

function callOf(name: string): RpcCall {
  const root = nodeFolder(testnet.dir, name);
  return clientOf({ url: readRunningFile(root)!.url, token: readToken(root), timeoutMs: 30_000 }).call;
}

const fullNode = () => ({ call: callOf(FULL) });

async function follows(name: string): Promise<boolean> {
  const { height } = await callOf(FULL)('chain_getInfo', {});
  const [{ items }, own] = await Promise.all([
    callOf(FULL)('chain_getHeaders', { from: height, limit: 1, order: 'asc' }),
    callOf(name)('chain_getHeaders', { from: height, limit: 1, order: 'asc' }),
  ]);
  return height > 1 && own.items[0]?.hash === items[0]!.hash;
}

describe('light nodes in one process', () => {
  it(
    'follow the miner, and their orders get into its blocks',
    async () => {
      const pids = new Set([...runningNodes(testnet.dir, testnet.manifest).values()].map(({ pid }) => pid));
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
      const { url } = readRunningFile(nodeFolder(testnet.dir, LIGHT[0]!))!;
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
      expect(() => pauseNode(testnet, first)).toThrowError(expect.objectContaining({ code: 'NODE_SHARED' }));
      await killNode(testnet, first);
      expect([...runningNodes(testnet.dir, testnet.manifest).keys()]).toEqual([FULL, second]);
      await untilChain(fullNode(), 'the other goes on', () => follows(second));
      await startDownNode(testnet, first, options);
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
});
