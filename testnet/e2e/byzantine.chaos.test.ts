/** Runs every named hostile-peer attack against a real node in an honest network. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { buildGenesis, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { nodeModel } from '../../node/inputs/community/home-models.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { writeHomeModel } from '../../node/inputs/community/model-file.ts';
import type { AttackReport } from '../byzantine/attack.ts';
import { ATTACKS, runByzantinePeer } from '../byzantine/index.ts';
import { planTestnet } from '../setup/description.ts';
import { buildNodeConfig, deriveNodeKeys } from '../setup/folders.ts';
import { build, type Daemon, startDaemon } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const NODES = 4;
/** There is one more miner than there are nodes; the attacker holds the extra key. */
const MINERS = NODES + 1;
const LIMIT_MS = 900_000;

let home: string;
let manifest: Manifest;
let genesisText: string;
const daemons: Daemon[] = [];

async function startNode(planned): Promise<void> {
  const root = join(home, planned.name);
  const node = { ...planned, rpcPort: 0, p2pPort: 0, mqttPort: null, hashPower: 0.1 };
  const seeds = daemons.map(({ address }) => address);

  writeNodeFolder(root, {
    genesis: genesisText,
    config: { ...buildNodeConfig(manifest, node, seeds), lab: null },
    keys: deriveNodeKeys(manifest, node),
  });
  writeHomeModel(root, nodeModel(node));
  daemons.push(await startDaemon(root));
}

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-byzantine-'));
  await build();
  manifest = await planTestnet(
    { seed: '7', miners: MINERS, prosumers: 0, warmUpDays: 0 },
    { timeMs: Date.now() },
  );
  genesisText = genesisFileText(buildGenesis(manifest), { development: true });
  for (const node of manifest.nodes.slice(0, NODES)) await startNode(node);
  await untilChain(daemons[0]!, 'everybody linked, and blocks that are final', async () => {
    const views = await Promise.all(
      daemons.map(async ({ call }) => ({
        peers: (await call('net_peers', {})).length,
        final: (await call('chain_getInfo', {})).finalHeight,
      })),
    );
    return views.every(({ peers, final }) => peers === NODES - 1 && final > 0);
  });
}, 600_000);
afterAll(async () => {
  const exits = await Promise.all(daemons.map((daemon) => daemon.stop()));
  expect(exits.map(({ code, err }) => ({ code, err }))).toEqual(daemons.map(() => ({ code: 0, err: '' })));
  removeNetworkFolder(home);
});

describe('a hostile peer', () => {
  it('has at least forty attacks, with unique names', () => {
    expect(new Set(ATTACKS.map(({ name }) => name)).size).toBe(ATTACKS.length);
    expect(ATTACKS.length).toBeGreaterThanOrEqual(40);
  });

  it(
    'does no harm by any of its attacks',
    async () => {
      const [target, ...others] = daemons as [Daemon, ...Daemon[]];
      const reports: AttackReport[] = await runByzantinePeer({
        target: { p2p: target.address, rpc: target.url },
        honest: others.map(({ url }, i) => ({ name: manifest.nodes[i + 1].name, url })),
        genesis: genesisFromJson(genesisText),
        keys: { memberSeed: keySeedsOf(manifest, manifest.nodes[NODES]).account },
        seed: 1n,
        signal: AbortSignal.timeout(LIMIT_MS),
        log() {},
      });
      expect(reports.map(({ attack }) => attack)).toEqual(ATTACKS.map(({ name }) => name));
      expect(reports.filter(({ outcome }) => outcome === 'skipped')).toEqual([]);
      expect(reports.filter(({ ok }) => !ok)).toEqual([]);
    },
    LIMIT_MS,
  );
});
