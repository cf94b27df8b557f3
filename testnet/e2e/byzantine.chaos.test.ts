/** Runs every named hostile-peer attack against a real node in an honest network. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { versionField } from '../../node/chain/protocol/versions.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { drawHomes } from '../../node/inputs/community/community.ts';
import { requirePreset } from '../../node/inputs/community/configured.ts';
import { deriveKeySeed, publicKeyOf } from '../../node/inputs/community/keys.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { toHex } from '../../node/platform/util/bytes.ts';
import type { AttackReport } from '../byzantine/attack.ts';
import { ATTACKS, runByzantinePeer } from '../byzantine/index.ts';
import { build, type Daemon, startDaemon } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const NODES = 4;
/** There is one more miner than there are nodes; the attacker holds the extra key. */
const MINERS = NODES + 1;
const LIMIT_MS = 900_000;

let home: string;
let genesisText: string;
const daemons: Daemon[] = [];
const seedOf = (index: number, purpose: string) => deriveKeySeed('7', `byzantine ${index} ${purpose}`);

function communityGenesis(): Genesis {
  const preset = requirePreset('demo');
  const homes = drawHomes({ ...preset.community, prosumers: MINERS }, 7n);
  const members = homes.map((house, i) => ({
    key: publicKeyOf(seedOf(i, 'account')),
    meterKey: publicKeyOf(seedOf(i, 'meter')),
    ...house,
    status: 0,
    suspendedUntilStep: 0,
    creditLimitNanoEur: preset.community.creditLimitNanoEur,
  }));
  return {
    name: new TextEncoder().encode('byzantine'),
    timeMs: Date.now(),
    ...versionField(preset.protocol),
    params: preset.params,
    policy: preset.policy,
    members,
    miners: members.map(({ key }, member) => ({ member, key })),
    regulatorThreshold: 1,
    regulators: [publicKeyOf(seedOf(0, 'regulator'))],
    oracles: [publicKeyOf(seedOf(0, 'oracle'))],
    feederKey: new Uint8Array(32),
    grantNanoEur: preset.grantNanoEur,
  };
}

async function startNode(index: number): Promise<void> {
  const root = join(home, `n${index}`);
  writeNodeFolder(root, {
    genesis: genesisText,
    config: NodeConfig.parse({
      name: `n${index}`,
      roles: ['miner', 'prosumer'],
      member: index,
      p2p: { port: 0, seeds: daemons.map(({ address }) => address) },
      rpc: { port: 0 },
      mining: { hashPower: 0.1 },
      feeds: {},
      household: { seed: String(index) },
      log: {},
      dev: true,
    }),
    keys: {
      peer: toHex(seedOf(index, 'peer')),
      account: toHex(seedOf(index, 'account')),
      meter: toHex(seedOf(index, 'meter')),
      oracle: null,
      regulator: null,
    },
  });
  daemons.push(await startDaemon(root));
}

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-byzantine-'));
  await build();
  genesisText = genesisFileText(communityGenesis(), { development: true });
  for (let i = 0; i < NODES; i++) await startNode(i);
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
        honest: others.map(({ url }, i) => ({ name: `n${i + 1}`, url })),
        genesis: genesisFromJson(genesisText),
        keys: { memberSeed: seedOf(MINERS - 1, 'account') },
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
