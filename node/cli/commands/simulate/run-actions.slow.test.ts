import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeDataFolders } from '../../../../testnet/setup/folders.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { buildGenesis } from '../../../inputs/community/genesis.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import { readManifest } from '../../../inputs/community/manifest-file.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { NodeConfig, NodeKeys } from '../../../inputs/config/node-config.ts';
import { createHouseholdRun } from '../../../lab/simulation/engine/household-run.ts';
import { type SimulatedBooks, simulateCommunity } from '../../../lab/studies/community/run.ts';
import { communityOf } from '../../../lab/studies/community/simulated-community.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { identityFromSeed } from '../../../platform/p2p/identity.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { sum } from '../../../platform/util/sums.ts';

const SEED = '42';
const STEPS = 2;

let home: string;
beforeAll(async () => {
  await installHasher();
  home = mkdtempSync(join(tmpdir(), 'wattmesh-simulate-'));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

const simulate = (seed: string, steps = STEPS): Promise<SimulatedBooks> =>
  simulateCommunity({ preset: 'demo', steps, seed }, new AbortController().signal);

let shared: Promise<SimulatedBooks> | null = null;
const books = (): Promise<SimulatedBooks> => (shared ??= simulate(SEED));

describe('the community of a simulation', () => {
  it('is that of a testnet of the same preset and seed: households, weather, keys, hash powers', async () => {
    const dir = join(home, 'net');
    const options = { preset: 'demo', seed: SEED, timeMs: 1_760_000_000_000, portBase: 20_000 };
    await writeDataFolders(dir, createManifest(options));
    const { nodes, document, manifest } = communityOf('demo', SEED);
    const testnet = readManifest(dir)!;
    expect(nodes).toHaveLength(12);
    for (const [i, node] of testnet.nodes.entries()) {
      const folder = dataFolder(nodeFolder(dir, node.name));
      // Ports, faults and brokers apply only to real processes.
      const { p2p: _, rpc: __, dev: ___, lab: ____, metering: _____, ...config } = nodes[i]!.config;
      expect(NodeConfig.parse(JSON.parse(readFileSync(folder.config, 'utf8')))).toMatchObject(config);
      const keys = NodeKeys.parse(JSON.parse(readFileSync(folder.keys, 'utf8')));
      const publicKeyOf = (hex: string | null) =>
        hex === null ? null : signerFromSeed(fromHex(hex)!).publicKey.toHex();
      for (const purpose of ['account', 'meter', 'oracle'] as const) {
        const signer = nodes[i]!.keys[purpose];
        expect(signer === null ? null : signer.publicKey.toHex()).toBe(publicKeyOf(keys[purpose]));
      }
      expect(nodes[i]!.peerId).toBe(identityFromSeed(fromHex(keys.peer)!).peerId);
    }
    expect({ ...document.genesis, timeMs: 0 }).toEqual({ ...buildGenesis(testnet), timeMs: 0 });
    expect(document.genesis.timeMs).toBe(manifest.timeMs);
  });

  it('does not depend on the time of day', () => {
    expect(communityOf('demo', SEED).document).toEqual(communityOf('demo', SEED).document);
    expect(communityOf('demo', '43').document).not.toEqual(communityOf('demo', SEED).document);
  });

  it('configures the agents from the preset', () => {
    const [first] = communityOf('polito-2025', SEED).nodes;
    expect(first!.config.household).toMatchObject({ pricing: 'seed', battery: 'greedy', negotiation: 'off' });
  });

  it('is refused where the preset does not exist', () => {
    expect(() => communityOf('nowhere', SEED)).toThrowError(
      expect.objectContaining({ code: 'PRESET_UNKNOWN' }),
    );
  });
});

describe('the books of a simulation', () => {
  // `testnet/e2e/simulate.e2e.test.ts` checks that the same seed gives the same books.
  it('are others for another seed', async () => {
    const first = await books();
    const other = await simulate('43', 1);
    expect(other.summary.simulation.traceHash).not.toBe(first.summary.simulation.traceHash);
    expect(other.files['prosumer_stats.csv']).not.toBe(first.files['prosumer_stats.csv']);
  });

  it('settle every step on one final chain of real work, with nothing left over', async () => {
    const { summary, files } = await books();
    expect(summary.checks.filter((check) => !check.ok)).toEqual([]);
    expect(summary.checks.map((check) => check.name)).toContain('every block executed again on one node');
    expect(summary.nodes.map((node) => node.verified)).toEqual([true, ...Array(11).fill(false)]);
    expect(new Set(summary.nodes.map((node) => `${node.hash} ${node.stateRoot}`)).size).toBe(1);
    expect(summary.priceByStep.map(({ step }) => step)).toEqual([0, 1]);
    const { simulation, blocks, blocksMined } = summary;
    expect([simulation.residualWh, simulation.residualNanoEur]).toEqual([0, '0']);
    expect(blocks).toBeGreaterThan(12);
    expect(blocksMined).toBeGreaterThanOrEqual(blocks);
    // A block at the minimum difficulty takes 4 096 hashes on average, and at least one.
    expect(simulation.hashes).toBeGreaterThan(1000 * blocksMined);
    const rows = (name: string) =>
      files[name]!.trimEnd()
        .split('\n')
        .slice(1)
        .map((line) => line.split(','));
    expect(rows('prosumer_stats.csv')).toHaveLength(12 * STEPS);
    // This run knows the flows behind the meters.
    const stats = parse<Record<string, string>>(files['prosumer_stats.csv']!, { columns: true });
    for (const row of stats) {
      expect([row.pv_generation_wh, row.load_wh, row.battery_level_wh].join()).toMatch(/^\d+,\d+,\d+$/);
    }
    const saved = stats.reduce((sum, row) => sum + BigInt(row.saving_nano_eur!), 0n);
    expect(summary.outcome).toMatchObject({ basis: 'own-home', savingsNanoEur: String(saved) });
    expect(rows('blockchain_stats.csv')).toHaveLength(STEPS);
    const hashes = [...files['blockchain_stats.csv']!.matchAll(/\b[0-9a-f]{64}\b/g)].map(([hash]) => hash);
    expect(hashes).toHaveLength(STEPS);
    for (const hash of hashes) expect(hash).toMatch(/^000/);
  });

  it('list each trade of the summary once', async () => {
    const { summary, files } = await books();
    const rows = parse<Record<string, string>>(files['trades.csv']!, { columns: true });
    expect(rows).not.toEqual([]);

    for (const [kind, tier] of Object.entries(summary.tiers)) {
      const energies = rows.filter((row) => row.kind === kind).map((row) => Number(row.energy_wh));
      expect([energies.length, sum(energies)], kind).toEqual([tier.trades, tier.energyWh]);
    }
  });
});

describe('the books of a configured simulation', () => {
  it('have the days, the steps and the neighbourhoods of the file', async () => {
    const config = `{
        "hours": 0.5, "step_minutes": 15, "date": "2024-01-31",
        "community": {
          "num_prosumers": 10, "num_neighbourhoods": 2,
          "neighbourhoods_pool": {"Borgo Nuovo": [45, 45.01, 7, 7.01], "Riva": [45.1, 45.11, 7, 7.01]}
        }
      }`;
    const given = { preset: 'demo', config, steps: undefined, seed: SEED };
    const { summary, files } = await simulateCommunity(given, new AbortController().signal);
    expect(summary.checks.filter((check) => !check.ok)).toEqual([]);
    expect([summary.steps, summary.nodes.length]).toEqual([2, 10]);
    const [header, ...rows] = files['prosumer_stats.csv']!.trimEnd().split('\n');
    // Cells before the first quoted one hold no commas.
    const column = (name: string) => rows.map((row) => row.split(',')[header!.split(',').indexOf(name)]);
    expect(new Set(column('neighbourhood'))).toEqual(new Set(['Borgo Nuovo', 'Riva']));
    expect(rows).toHaveLength(20);
    expect(files['prosumer_stats.csv']).toContain('2024-01-30T23:15:00.000Z');
  });
});

describe('a simulated node', () => {
  it('serves its identity, and refuses writes', async () => {
    const { document, nodes } = communityOf('demo', SEED);
    const run = await createHouseholdRun({ seed: 1n, document, nodes, hashesPerSecond: 4000 });
    await run.simulation.run(20_000);
    const { call } = run.nodes[0]!;
    const info = await call('node_info');
    expect([info.name, info.peerId]).toEqual(['n01', nodes[0]!.peerId]);
    const mining = await call('mining_getInfo');
    expect(mining.declaredHashesPerSecond).toBe(
      Math.round(nodes[0]!.config.mining.hashPower * document.genesis.params.hashUnit),
    );
    const totals = await Promise.all(run.nodes.map((node) => node.call('mining_getInfo')));
    expect(totals.reduce((sum, { hashesTotal }) => sum + hashesTotal, 0)).toBe(run.hashes());
    expect(totals.reduce((sum, { blocksMined }) => sum + blocksMined, 0)).toBeGreaterThan(0);
    expect(totals.filter(({ member }) => member !== null)).toHaveLength(10);
    await expect(call('chain_getReorgs', {})).rejects.toMatchObject({ code: 'SIMULATED_NODE' });
    await expect(call('chain_getBlock', { height: 9999 })).rejects.toMatchObject({ code: 'BLOCK_NOT_FOUND' });
  });
});
