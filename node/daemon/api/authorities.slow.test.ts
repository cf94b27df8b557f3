/** Key changes and a recovery by RPC, with five miners (quorum four) and two of three regulators. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createProofRules } from '../../chain/consensus/finality-proof.ts';
import { checkProofText } from '../../chain/protocol/proof-check.ts';
import { signerFromSeed } from '../../platform/crypto/ed25519.ts';
import { proofTextOf } from '../rpc/proof-text.ts';
import type { CheckpointFile } from '../rpc/schema/authorities.ts';
import type { ParamsInput } from '../rpc/schema/methods.ts';
import { loadAccepted } from '../store/recovery/files.ts';
import { authorityWarnings } from '../warnings/authorities.ts';
import { createFixture, type Fixture } from './testing/access.ts';

type Action = ParamsInput<'regulator_propose'>['action'];

const signer = (number: number) => signerFromSeed(new Uint8Array(32).fill(number));
const key = (number: number) => signer(number).publicKey.toHex();
let dataDir: string;
let fixture: Fixture;
let file: CheckpointFile;
let lastDecree: string;

const regulator = (number: number) => fixture.as({ regulator: signer(number) });
const authorities = () => fixture.call('regulator_getAuthorities');
const coreOf = (node: number) => fixture.simulation.machines[node]!.core!;

async function enact(action: Action, cosigner = 2): Promise<void> {
  const { transaction } = await regulator(1).call('regulator_propose', { action });
  lastDecree = (await regulator(cosigner).call('regulator_cosign', { transaction })).id!;
  await fixture.run(20_000);
}

beforeAll(async () => {
  dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-authorities-'));
  fixture = await createFixture(7, { regulators: [1, 2, 3].map(signer), threshold: 2, version: 6 });
  await fixture.run(20_000);
});
afterAll(() => rmSync(dataDir, { recursive: true }));

it.each<[string, Action]>([
  ['AUTHORITY_COUNT', { kind: 'changeMiner', remove: 'p-0001' }],
  ['AUTHORITY_DUPLICATE', { kind: 'changeMiner', remove: 'p-0001', add: 'p-0002' }],
  ['AUTHORITY_FORM', { kind: 'changeOracle' }],
  ['AUTHORITY_UNKNOWN', { kind: 'changeOracle', remove: key(9) }],
  ['AUTHORITY_THRESHOLD', { kind: 'changeRegulator', remove: key(3), threshold: 3 }],
  ['AUTHORITY_LOCKOUT', { kind: 'changeRegulator', add: key(9), threshold: 4 }],
  ['REGISTER_KEY', { kind: 'changeRegulator', remove: key(3), add: '0'.repeat(64) }],
])('refuses a change with %s', async (reason, action) => {
  expect((await regulator(1).fail('regulator_propose', { action })).data.reason).toBe(reason);
});

it('moves the right to sign from a replaced regulator key to the new one', async () => {
  await enact({ kind: 'changeRegulator', remove: key(3), add: key(4) });
  const action = { kind: 'changeOracle', add: key(5) } as const;
  expect((await regulator(3).fail('regulator_propose', { action })).data.reason).toBe(
    'REGULATOR_KEY_UNKNOWN',
  );
  await enact(action, 4);
  expect((await authorities()).regulators).toEqual([1, 2, 4].map(key));
});

it('keeps oracle numbers and reuses a vacant one', async () => {
  await enact({ kind: 'changeOracle', remove: fixture.community.oracles[1]!.publicKey.toHex() });
  expect((await authorities()).oracles.map(({ oracle }) => oracle)).toEqual([0, 2, 3]);
  await enact({ kind: 'changeOracle', add: key(6) });
  const [warning] = authorityWarnings({ ...fixture.access, oracleKey: signer(6).publicKey });
  expect(warning?.remedy).toContain('"oracle" to 1');
});

it('leaves changes pending without a quorum, and accepts only a complete checkpoint', async () => {
  expect((await regulator(1).fail('recovery_createFile')).data.reason).toBe('RECOVERY_NOT_NEEDED');
  for (const node of [3, 4]) fixture.simulation.crash(node);
  for (const node of [3, 4])
    await enact({ kind: 'changeMiner', remove: `p-000${node}`, add: `p-000${node}`, key: key(10 + node) });
  expect((await regulator(1).fail('recovery_createFile')).data.reason).toBe('RECOVERY_TOO_EARLY');
  await fixture.run(80_000);
  const partial = (await regulator(1).call('recovery_createFile')).file;
  const signed = await regulator(4).call('recovery_signFile', { file: partial });
  expect(signed.changes.map(({ added }) => added?.key)).toEqual([13, 14].map(key));
  expect(signed.changes.map(({ removed }) => removed?.member)).toEqual(['p-0003', 'p-0004']);
  expect(await fixture.call('recovery_inspectFile', { file: partial })).toMatchObject({
    status: 'partly-signed',
    missing: 1,
    signedBy: [key(1)],
    finalHeight: fixture.core.chain.finalOnDisk().height,
  });
  expect(await authorities()).toMatchObject({ quorum: 4, pendingMiners: signed.changes });
  file = signed.file;
  const other = '1'.repeat(64);
  for (const [reason, params] of [
    ['RECOVERY_QUORUM', { file: partial, trust: file.blockHash }],
    ['RECOVERY_QUORUM', { file: { ...file, signatures: [...partial.signatures, ...partial.signatures] } }],
    ['RECOVERY_CHAIN', { file: { ...file, genesisHash: other } }],
    ['RECOVERY_BLOCK', { file: { ...file, blockHash: other } }],
    ['RECOVERY_BLOCK', { file, trust: other }],
  ] as const) {
    expect((await fixture.as({ dataDir }).fail('recovery_acceptFile', params)).data.reason).toBe(reason);
  }
  expect(existsSync(join(dataDir, 'checkpoints.json'))).toBe(false);
});

it('needs the confirmed hash on a light node, whose regulator keys come from a header that is not final', async () => {
  const light = fixture.as({ dataDir, config: { ...fixture.access.config, roles: ['light'] } });
  expect((await light.fail('recovery_acceptFile', { file })).data.hint).toContain('--trust');
  expect((await light.call('recovery_acceptFile', { file, trust: file.blockHash })).status).toBe('accepted');
});

it('restores finality only on nodes that accept the checkpoint', async () => {
  const { simulation } = fixture;
  const { height } = await fixture.as({ dataDir }).call('recovery_acceptFile', { file });
  for (const node of [3, 4]) {
    Object.assign(simulation.machines[node]!.options.miner!, { signer: signer(10 + node) });
    await simulation.restart(node);
  }
  const accept = (node: number) => loadAccepted(join(dataDir, 'checkpoints.json'), coreOf(node).chain);
  const warnings = () => authorityWarnings({ ...fixture.access, core: coreOf(2) }).map(({ code }) => code);
  for (const node of [1, 3, 4]) accept(node);
  await fixture.run(90_000);
  expect(coreOf(0).chain.final().height).toBeGreaterThan(height!);
  expect(coreOf(2).chain.final().height).toBeLessThan(height!);
  expect(warnings()).toEqual(['RECOVERY_PENDING']);
  accept(2);
  await fixture.run(30_000);
  expect(coreOf(2).chain.final().height).toBeGreaterThan(height!);
  expect(warnings()).toEqual([]);
  expect((await authorities()).pendingMiners).toEqual([]);
  expect((await fixture.call('recovery_inspectFile', { file })).status).toBe('in-force');
  expect((await fixture.call('chain_verify')).firstFailure).toBeNull();
});

it('proves headers signed by later keys, but not without their changes', async () => {
  const row = await fixture.call('chain_getProof', { transactionId: lastDecree, headers: 64 });
  const rules = { ...createProofRules(fixture.core.chain.rules.verifier), hasWork: () => true };
  const check = (minerChanges: string[]) => checkProofText(proofTextOf([{ ...row, minerChanges }]), rules);
  expect(check(row.minerChanges!)).toMatchObject({ ok: true });
  expect(check([])).toMatchObject({ ok: false, check: 'signature' });
  const altered = row.minerChanges!.map((hex) => hex.replace(key(13), key(9)));
  expect(check(altered)).toMatchObject({ ok: false, where: 'minerChanges[0].signature' });
});

it('shows a block after the recovery to be final only to a reader who trusts the checkpoint', async () => {
  const text = proofTextOf([await fixture.call('chain_getProof', { policy: {} })]);
  const check = (checkpoints: string[]) =>
    checkProofText(text, {
      ...createProofRules(coreOf(0).chain.rules.verifier, checkpoints),
      hasWork: () => true,
    });
  expect(check([])).toMatchObject({ ok: true, final: false });
  expect(check([file.blockHash])).toMatchObject({ ok: true, final: true });
});

it('signs no checkpoint for a change that a quorum has voted for', async () => {
  const { chain } = coreOf(0);
  const action = { kind: 'changeMiner', remove: 'p-0002', add: 'p-0002', key: key(12) } as const;
  const { transaction } = await regulator(1).call('regulator_propose', { action });
  await regulator(2).call('regulator_cosign', { transaction });
  for (let seconds = 0; seconds < 120; seconds++) {
    await fixture.run(1000);
    const [change] = (await authorities()).pendingMiners;
    if (change !== undefined && chain.justifiedHeight(chain.tip()) >= change.height) break;
  }
  expect((await authorities()).pendingMiners).toHaveLength(1);
  expect((await regulator(1).fail('recovery_createFile')).data.reason).toBe('RECOVERY_NOT_NEEDED');
});

it('needs each signer to confirm the loss of miners that could form a quorum', async () => {
  fixture = await createFixture(7, { regulators: [1, 2, 3].map(signer), threshold: 2, version: 6 });
  await fixture.run(10_000);
  const mine = async (blocks: number) => {
    const height = fixture.core.chain.tip().height + blocks;
    for (let i = 0; i < 200 && fixture.core.chain.tip().height < height; i++) await fixture.run(5000);
  };
  for (const node of [2, 3, 4]) fixture.simulation.crash(node);
  await enact({ kind: 'changeMiner', remove: 'p-0004', add: 'p-0004', key: key(14) });
  await mine(15);
  // Three of five are missing, one short of a quorum.
  const { file } = await regulator(1).call('recovery_createFile');
  fixture.simulation.crash(1);
  await mine(16);
  const refusal = {
    message: expect.stringContaining('4 of 5 miners are missing (p-0001, p-0002, p-0003, p-0004)'),
    data: {
      reason: 'RECOVERY_MAY_SPLIT',
      hint: expect.stringMatching(/heals by itself.*--confirm-miners-lost/),
    },
  };
  expect(await regulator(1).fail('recovery_createFile')).toMatchObject(refusal);
  expect(await regulator(2).fail('recovery_signFile', { file })).toMatchObject(refusal);
  expect((await regulator(1).call('recovery_createFile', { confirmMinersLost: true })).file).toEqual(file);
  expect((await regulator(2).call('recovery_signFile', { file, confirmMinersLost: true })).status).toBe(
    'signed',
  );
});
