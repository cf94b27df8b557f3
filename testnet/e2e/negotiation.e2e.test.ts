/** Members in separate processes negotiate contracts over libp2p, even while one of them is unresponsive. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { buildGenesis, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { createManifest, type Manifest } from '../../node/inputs/community/manifest.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { build, type Daemon, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const LIMIT_MS = 300_000;
/** The first PV system cannot supply three homes, so one always asks the second seller. The first two nodes mine. */
const ROOFS_WP = [2000, 0, 0, 0, 6000];
const SELLERS = [0, 4];
const NODES = 5;
const SILENT = 4;
const PATIENT = 2;
const STRATEGY = fileURLToPath(new URL('../../docs/examples/strategy-patient.mjs', import.meta.url));

type Decisions = Result<'prosumer_getDecisions'>;

const root = mkdtempSync(join(tmpdir(), 'wattmesh-negotiation-'));
const folderOf = (index: number) => join(root, `n${index}`);
const nameOf = (index: number) => `p-000${index}`;
const daemons: Daemon[] = [];

/** The demo's rules among five households at noon, in one neighbourhood. */
function plan(): { genesis: string; manifest: Manifest } {
  const manifest = createManifest({ preset: 'demo', seed: '11', timeMs: Date.now() + 3000, portBase: 1 });
  const full = buildGenesis(manifest);
  const members = full.members.slice(0, NODES).map((member, index) => ({
    ...member,
    neighbourhood: 0,
    batteryWh: 0,
    residents: 4,
    areaM2: 150,
    pvWp: ROOFS_WP[index]!,
  }));
  // 15-minute steps keep PV output high for the whole test.
  const params = {
    ...full.params,
    calendarStartMs: Date.parse('2025-08-15T10:00:00Z'),
    stepNominalMs: 900_000,
  };
  const genesis = { ...full, params, members, miners: full.miners.slice(0, 2) };
  return { genesis: genesisFileText(genesis, { development: true }), manifest };
}

async function start(index: number, given: ReturnType<typeof plan>): Promise<Daemon> {
  const { genesis, manifest } = given;
  const node = manifest.nodes[index]!;
  const keys = keySeedsOf(manifest, node);
  const isMiner = index < 2;
  const config = NodeConfig.parse({
    name: `n${index}`,
    roles: isMiner ? ['miner', 'prosumer'] : ['prosumer'],
    member: index,
    p2p: { port: 0, seeds: daemons.slice(0, 1).map(({ address }) => address) },
    rpc: { port: 0 },
    mining: { hashPower: 0.2 },
    feeds: { seed: '5' },
    log: {},
    dev: true,
    household: {
      seed: String(100 + index),
      sizing: 'point',
      strategyFile: index === PATIENT ? STRATEGY : null,
    },
  });
  const [peer, account, meter] = [keys.peer, keys.account, keys.meter].map((bytes) => bytes.toHex()) as [
    string,
    string,
    string,
  ];
  const secrets = { peer, account, meter, oracle: null, regulator: null };
  writeNodeFolder(folderOf(index), { genesis, config, keys: secrets });
  return startDaemon(folderOf(index));
}

beforeAll(async () => {
  await build();
  const given = plan();
  daemons.push(await start(0, given));
  daemons.push(...(await Promise.all([1, 2, 3, 4].map((index) => start(index, given)))));
}, LIMIT_MS);
afterAll(async () => {
  daemons[SILENT]?.child.kill('SIGCONT');
  await Promise.all(daemons.map((daemon) => daemon.stop()));
  removeNetworkFolder(root);
});

const decisionsOf = (index: number): Promise<Decisions> =>
  daemons[index]!.call('prosumer_getDecisions', { limit: 500 });
const contractsFrom = async (fromStep: number) => {
  const { items } = await daemons[0]!.call('market_listTrades', { kind: 'P2P', limit: 100 });
  return items.filter(({ step }) => step >= fromStep);
};
const indexOf = (name: string) => Number(name.slice(2));

/** The contract transaction of a trade, from an earlier block. */
async function contractOf({
  step,
  seller,
  buyer,
  blockHeight,
}: Awaited<ReturnType<typeof contractsFrom>>[number]) {
  for (let height = blockHeight; height > 0; height--) {
    const { transactions } = await daemons[0]!.call('chain_getBlock', { height, transactions: 'full' });
    for (const transaction of transactions) {
      if (typeof transaction === 'string' || transaction.kind !== 'contract') continue;
      const isParty = transaction.account === seller && transaction.payload.buyer === indexOf(buyer);
      if (transaction.step === step && isParty) return transaction;
    }
  }
  throw new Error(`no contract of step ${step} between ${seller} and ${buyer}`);
}

describe('negotiation between processes', () => {
  it(
    'ends in contracts that both have signed, and that each can explain',
    async () => {
      await untilChain(
        daemons[0]!,
        'a trade under contract',
        async () => (await contractsFrom(0)).length > 0,
      );
      const [trade] = await contractsFrom(0);
      const { seller, buyer, step, energyWh, priceMicroEurPerKwh } = trade!;
      expect(SELLERS).toContain(indexOf(seller));
      expect(SELLERS).not.toContain(indexOf(buyer));
      const { signatures } = await contractOf(trade!);
      expect(new Set(signatures).size).toBe(2);
      for (const signature of signatures) expect(signature).toHaveLength(128);

      for (const [own, other] of [
        [seller, buyer],
        [buyer, seller],
      ] as const) {
        const { negotiations, steps } = await decisionsOf(indexOf(own));
        const about = negotiations.filter((said) => said.step === step && said.partner === other);
        expect(about).toContainEqual(
          expect.objectContaining({ kind: 'included', energyWh, priceMicroEurPerKwh }),
        );
        expect(about.some(({ kind }) => kind === 'accept' || kind === 'contract')).toBe(true);
        expect(steps.find((decision) => decision.step === step)).toMatchObject({
          side: own === seller ? 'ask' : 'bid',
        });
      }
    },
    LIMIT_MS,
  );

  it('are private: reading them requires the token of the node', async () => {
    const { code, err } = await wattmesh('rpc', 'prosumer_getDecisions', '--rpc', daemons[0]!.url);
    expect({ code, err }).toMatchObject({ code: 5, err: expect.stringContaining('RPC_UNAUTHORISED') });
  });

  it(
    'lapse where a member has fallen silent, and go on among the others',
    async () => {
      // It still announces its intents, but hears the buyers too late to respond. A pause would race with its responses.
      const buyers = [1, 2, 3];
      const rule = { name: 'deaf', peers: [daemons[SILENT]!.peerId], delayMs: 3000 };
      for (const index of buyers) await daemons[index]!.call('dev_setLinks', { rules: [rule] });
      const lastIntent = async () =>
        (await decisionsOf(SILENT)).negotiations.findLast(({ kind }) => kind === 'intent');
      const deafAfter = (await lastIntent())?.step ?? -1;

      let reason: string | undefined;
      await untilChain(daemons[0]!, 'a dialogue with the silent member lapses', async () => {
        const said = (await Promise.all(buyers.map(decisionsOf))).flatMap(({ negotiations }) => negotiations);
        reason = said.find(
          ({ kind, partner, step }) => kind === 'lapsed' && partner === nameOf(SILENT) && step > deafAfter,
        )?.reason;
        return reason !== undefined;
      });

      const silentFrom = (await lastIntent())!.step;
      daemons[SILENT]!.child.kill('SIGSTOP');
      expect(reason).toMatch(/^(?:no response within \d+ ms|refused or unreachable: .*)$/);
      await untilChain(daemons[0]!, 'others trade', async () => {
        const trades = await contractsFrom(silentFrom);
        return trades.some(({ seller }) => seller === nameOf(0));
      });
      for (const { seller, step } of await contractsFrom(silentFrom + 1)) {
        expect({ step, seller }).not.toMatchObject({ seller: nameOf(SILENT) });
      }
    },
    LIMIT_MS,
  );

  it('follow a custom strategy of a member', async () => {
    const { negotiations } = await decisionsOf(PATIENT);
    // On a busy machine the strategy's thread may time out; the dialogue must still end cleanly.
    const faults = negotiations.filter(({ kind }) => kind === 'fault');
    expect(faults.filter(({ reason }) => !reason.includes('STRATEGY_TIMEOUT'))).toEqual([]);
    expect(negotiations.map(({ reason }) => reason).join('\n')).toMatch(
      /is wanted now|within reach|as good as|no suitable partner/,
    );
    const { code, out } = await wattmesh('prosumer', 'decisions', '--data-dir', folderOf(PATIENT));
    expect(code).toBe(0);
    for (const words of ['Steps', 'Negotiations', 'wants to buy']) expect(out).toContain(words);
    const none = await wattmesh('prosumer', 'decisions', '--data-dir', folderOf(PATIENT), '--step', '9999');
    expect(none.out).toContain('No decisions yet');
  });

  it('leave no miner under suspicion', async () => {
    const { authors } = await daemons[3]!.call('mining_getOmissions');
    expect(authors.length).toBeGreaterThan(0);
    for (const { blocksWithOmissions, blocks } of authors) {
      expect(blocksWithOmissions).toBeLessThanOrEqual(Math.ceil(blocks / 10));
    }
  });
});

describe('wattmesh start --strategy', () => {
  it('reports an invalid file and does not start', async () => {
    await daemons[1]!.stop();
    const failed = await wattmesh('start', '--data-dir', folderOf(1), '--strategy', join(root, 'none.mjs'));
    expect(failed.code).not.toBe(0);
    expect(failed.err).toContain('STRATEGY_FILE');
    expect(failed.err).toContain('docs/guides/strategies.md');
  });
});
