/** One miner and more light nodes than the default connection limit, as real daemons. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { manifestPath, nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { nodeModel } from '../../node/inputs/community/home-models.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { writeHomeModel } from '../../node/inputs/community/model-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { startNodes } from '../launcher/launcher.ts';
import { stopProcesses } from '../launcher/processes.ts';
import { runningNodes } from '../launcher/state.ts';
import { buildNodeConfig, deriveNodeKeys, peerAddress } from '../setup/folders.ts';
import { reservePorts } from '../setup/ports.ts';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

/** Starts a miner and light nodes that dial only it. They have no household, which keeps the test short. */
async function startHomes(homes: number, minerSettings = {}) {
  await build();
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-many-'));
  const ports = await reservePorts(3 * (homes + 10));
  const light = { nodesPerProcess: homes, prosumers: homes };
  const all = createManifest({
    preset: 'turin-100',
    seed: '5',
    timeMs: Date.now(),
    portBase: ports.base,
    light,
  });
  const nodes = [{ ...all.nodes[0], roles: ['miner', 'prosumer', 'regulator'] }, ...all.nodes.slice(10)];
  const manifest = { ...all, nodes: nodes.map((node, member) => ({ ...node, member, mqttPort: null })) };

  const genesis = genesisFileText(buildGenesis(manifest), { development: true });
  const seed = await peerAddress(manifest, manifest.nodes[0]);
  for (const node of manifest.nodes) {
    const config = buildNodeConfig(manifest, node, node.member === 0 ? [] : [seed]);
    Object.assign(config.p2p, { targetPeers: 1 }, node.member === 0 ? minerSettings : {});
    const keys = deriveNodeKeys(manifest, node);
    writeNodeFolder(nodeFolder(dir, node.name), { genesis, config: { ...config, household: null }, keys });
    writeHomeModel(nodeFolder(dir, node.name), nodeModel(node));
  }
  writeFileSync(manifestPath(dir), JSON.stringify(manifest));

  onTestFinished(async () => {
    await stopProcesses([...runningNodes(dir, manifest).values()], 0);
    removeNetworkFolder(dir);
  });
  const started = await startNodes({ dir, manifest }, manifest.nodes, ports, {
    nodeScript: join(import.meta.dirname, '../../dist/node.mjs'),
    bound: true,
    signal: new AbortController().signal,
    startLimitMs: 90_000,
    readyLimitMs: 90_000,
    onProgress: () => {},
  });
  const [miner, ...calls] = started.map(({ running }) => callOf({ url: running.url, timeoutMs: 60_000 }));
  return { miner, homes: calls, log: dataFolder(nodeFolder(dir, manifest.nodes[0].name)).log };
}

it('lets 70 homes follow one miner', { timeout: 300_000 }, async () => {
  const { miner, homes } = await startHomes(70);

  for (const [i, home] of homes.entries()) {
    await untilChain(
      { call: miner },
      `home ${i} has a block`,
      async () => (await home('chain_getInfo', {})).height > 0,
    );
  }
  expect(await miner('net_peers', {})).toHaveLength(70);
});

it("keeps to an operator's limit, and names the setting in the log", { timeout: 300_000 }, async () => {
  const { miner, log } = await startHomes(3, { maxConnections: 2 });

  await until('a refusal', () => readFileSync(log, 'utf8').includes('raise p2p.maxConnections'));
  await until('two peers', async () => (await miner('net_peers', {})).length === 2);
  expect(await miner('net_peers', {})).toHaveLength(2);
});
