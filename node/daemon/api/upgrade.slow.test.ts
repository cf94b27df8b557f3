/** One chain from protocol 5 to 6 and up to an unknown version; two of three regulators must sign. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { signerFromSeed } from '../../platform/crypto/ed25519.ts';
import type { ParamsInput } from '../rpc/schema/methods.ts';
import type { UpgradeFile } from '../rpc/schema/upgrade.ts';
import { openInstalledUpgrade } from '../store/upgrade/installed.ts';
import { upgradeWarnings } from '../warnings/upgrade.ts';
import { createFixture, type Fixture } from './testing/access.ts';

type Action = ParamsInput<'regulator_propose'>['action'];

const REGULATORS = [1, 2, 3].map((byte) => signerFromSeed(new Uint8Array(32).fill(byte)));
const FROM_STEP = 8;
let dir: string;
let fixture: Fixture;
let partial: UpgradeFile;
let signed: UpgradeFile;

const regulator = (index: number) => fixture.as({ regulator: REGULATORS[index]! });
const refusal = async (action: Action) =>
  (await regulator(0).fail('regulator_propose', { action })).data.reason;

function open(name: string) {
  return openInstalledUpgrade(join(dir, name), fixture.core, async (transaction) => {
    const now = { wallMs: Math.floor(fixture.access.nowMs()), monoMs: fixture.simulation.nowMs() };
    const effects = fixture.core.step({ type: 'upgradeFile', requestId: 1, transaction }, now);
    return effects.find((effect) => effect.type === 'submitted')!;
  });
}

async function enact(action: Action) {
  const { transaction } = await regulator(2).call('regulator_propose', { action });
  const result = await regulator(0).call('regulator_cosign', { transaction });
  await fixture.run(90_000);
  return result;
}

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-upgrade-'));
  fixture = await createFixture(7, { regulators: REGULATORS, threshold: 2, version: 5 });
  await fixture.run(10_000);
  partial = (await regulator(2).call('upgrade_createFile', { fromStep: FROM_STEP })).file;
  signed = (await regulator(0).call('upgrade_signFile', { file: partial })).file;
});
afterAll(() => rmSync(dir, { recursive: true }));

describe('on protocol 5', () => {
  it.each<[string, () => UpgradeFile]>([
    ['UPGRADE_QUORUM', () => partial],
    ['UPGRADE_QUORUM', () => ({ ...partial, signatures: [...partial.signatures, ...partial.signatures] })],
    ['UPGRADE_CHAIN', () => ({ ...signed, genesisHash: '0'.repeat(64) })],
    ['UPGRADE_SIGNATURE', () => ({ ...signed, fromStep: FROM_STEP + 1 })],
    ['UPGRADE_VERSION', () => ({ ...signed, version: 7 })],
  ])('refuses a file with %s and stores nothing', async (reason, file) => {
    const miner = fixture.as({ upgrade: await open('refused') });
    expect((await miner.fail('upgrade_installFile', { file: file() })).data.reason).toBe(reason);
    expect(existsSync(join(dir, 'refused'))).toBe(false);
  });

  it('refuses an early step, a non-miner and transactions of protocol 6', async () => {
    expect((await regulator(0).fail('upgrade_createFile', { fromStep: 1 })).data.reason).toBe(
      'UPGRADE_TIME_LOCK',
    );
    expect((await fixture.fail('upgrade_installFile', { file: signed })).data.reason).toBe(
      'UPGRADE_NOT_MINER',
    );
    expect(await refusal({ kind: 'upgrade', version: 6, fromStep: 50 })).toBe('TX_VERSION');
    expect(await refusal({ kind: 'policy', change: { tariff: { sharing: { vatBps: 1 } } } })).toBe(
      'TX_VERSION',
    );
  });

  it('warns of a corrupt stored file until a valid one is installed', async () => {
    writeFileSync(join(dir, 'corrupt'), JSON.stringify(signed).slice(0, 200));
    const upgrade = await open('corrupt');
    expect(upgradeWarnings({ ...fixture.access, upgrade })).toMatchObject([{ code: 'UPGRADE_FILE' }]);
    await upgrade.install(signed);
    expect(upgradeWarnings({ ...fixture.access, upgrade })).toEqual([]);
    await expect(upgrade.install(partial)).rejects.toMatchObject({ code: 'UPGRADE_QUORUM' });
    expect(JSON.parse(readFileSync(join(dir, 'corrupt'), 'utf8'))).toEqual(signed);
  });

  it('activates a reloaded file with surplus signatures in any order', async () => {
    const { file } = await regulator(1).call('upgrade_signFile', { file: signed });
    expect(file.signatures).toHaveLength(3);
    await (await open('valid')).install(file);
    const miner = fixture.as({ upgrade: await open('valid') });
    expect((await miner.call('upgrade_inspectFile', { file })).status).toBe('installed');
    expect((await miner.call('node_info')).protocol?.pending).toMatchObject({
      fromStep: FROM_STEP,
      source: 'file',
    });
    await fixture.run(200_000);
    expect(await miner.call('node_info')).toMatchObject({ protocolVersion: 6, protocol: { pending: null } });
  });
});

describe('on protocol 6', () => {
  const sharing = async () => (await fixture.call('regulator_getPolicy')).tariff.sharing;

  it('shows the default sharing terms and changes only the named ones', async () => {
    expect(await sharing()).toMatchObject({ key: 'dynamic', lossProtection: true });
    const sharesBps = { 'p-0003': 2500, 'p-0001': 7500 };
    await enact({ kind: 'policy', change: { tariff: { sharing: { key: 'static', sharesBps } } } });
    await enact({ kind: 'policy', change: { tariff: { sharing: { vatBps: 1000 } } } });
    await enact({ kind: 'policy', change: { objective: 'none' } });
    expect(await sharing()).toMatchObject({ key: 'static', sharesBps: [0, 7500, 0, 2500, 0], vatBps: 1000 });
  });

  it.each([
    [{ 'p-0005': 1 }, /p-0005 is not a member/],
    [[0, 0, 0, 0, 0, 1], /p-0005 is not a member/],
    [[6000, 6000], /shares/],
  ])('refuses the shares %j', async (sharesBps, message) => {
    const action = { kind: 'policy', change: { tariff: { sharing: { sharesBps } } } };
    expect((await regulator(0).fail('regulator_propose', { action })).message).toMatch(message);
  });

  it('schedules the next version without a warning, and cancels it', async () => {
    expect(await refusal({ kind: 'cancelUpgrade' })).toBe('UPGRADE_VERSION');
    expect(await refusal({ kind: 'upgrade', version: 7, fromStep: 1 })).toBe('UPGRADE_TIME_LOCK');
    const pending = { kind: 'upgrade', fromStep: 0xffff_ffff } as const;
    expect(await enact({ ...pending, version: 7 })).toMatchObject(pending);
    expect((await fixture.call('regulator_listActions')).pending).toMatchObject([pending]);
    expect(upgradeWarnings(fixture.access)).toEqual([]);
    expect(await enact({ kind: 'cancelUpgrade' })).toMatchObject({ kind: 'cancelUpgrade' });
    expect((await fixture.call('regulator_listActions')).pending).toEqual([]);
  });
});

it('a chain that schedules an unknown version warns', async () => {
  const regulator = signerFromSeed(new Uint8Array(32).fill(1));
  const newest = await createFixture(7, { regulators: [regulator], threshold: 1, version: 7 });
  await newest.run(6000);
  const action = { kind: 'upgrade', version: 8, fromStep: 0xffff_ffff };
  await newest.as({ regulator }).call('regulator_propose', { action });
  for (let i = 0; i < 20 && newest.core.mempool.list().length > 0; i++) await newest.run(2000);
  expect(upgradeWarnings(newest.access)).toMatchObject([
    { code: 'PROTOCOL_UNSUPPORTED', remedy: expect.stringContaining('protocol 8') },
  ]);
});
