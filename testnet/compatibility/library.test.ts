/** The library on the proof files of a release, and on invalid input. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createClient, type VerifiedProof, verifyProof } from '../../node/library/index.ts';
import { GENESIS, readRecorded, unpackFixture } from './testing/fixture.ts';

type Recorded = { proofs: { values: Record<'trade' | 'balance', VerifiedProof> } };

const released = readRecorded<Recorded>('0.1.0', 'answers').proofs.values;
const folder = mkdtempSync(join(tmpdir(), 'wattmesh-library-'));
const read = (name: string) => readFileSync(join(folder, name), 'utf8');
const invalid = (check: string) =>
  expect.objectContaining({ code: 'PROOF_INVALID', details: expect.objectContaining({ check }) });
const usage = expect.objectContaining({ code: 'USAGE' });

beforeAll(() => unpackFixture('0.1.0', folder));
afterAll(() => rmSync(folder, { recursive: true }));

it.each(['trade', 'balance'] as const)('verifies a %s proof as text, bytes and parsed JSON', (subject) => {
  const text = read(`proof-${subject}.json`);
  const expected = released[subject];
  expect(verifyProof(text, { genesis: read(GENESIS) })).toMatchObject(expected);
  expect(
    verifyProof(Buffer.from(text), { genesis: `0x${expected.genesisRoot.toUpperCase()}` }),
  ).toMatchObject(expected);
  expect(verifyProof(JSON.parse(text))).toMatchObject(expected);
});

it.each(['trade', 'balance', 'clearing'])(
  'says that one miner vouches for a released %s proof',
  (subject) => {
    const text = read(`proof-${subject}.json`);
    const { final, vouchedBy, facts, headers } = verifyProof(text, { checkpoints: [] });
    expect(final).toBe(false);
    expect(vouchedBy).toContain(headers[0]!.author);
    expect(facts[0]).toMatchObject({ final: false, vouchedBy: headers[0]!.author });
    expect(() => verifyProof(text, { requireFinal: true })).toThrow(invalid('finality'));
  },
);

it('verifies an auction certificate and rejects an altered one', () => {
  const file = JSON.parse(read('proof-clearing.json'));
  expect(verifyProof(file).facts.map(({ subject }) => subject)).toContain('clearing');
  file.certificate.tradedWh += 1;
  expect(() => verifyProof(file)).toThrow(invalid('clearing'));
});

it('rejects another community and an altered value', () => {
  const file = JSON.parse(read('proof-trade.json'));
  expect(() => verifyProof(file, { genesis: '00'.repeat(32) })).toThrow(invalid('genesis'));
  file.proofs[0].encoded = `ff${file.proofs[0].encoded.slice(2)}`;
  expect(() => verifyProof(file)).toThrow(invalid('branch'));
});

it.each(['', 'trade.json', '{}', {}, null, undefined, 7])('rejects %j as a proof', (proof) => {
  expect(() => verifyProof(proof as never)).toThrow(invalid('format'));
});

it.each([
  { genesis: 'genesis.json' },
  { genesis: undefined },
  { root: '00' },
  '00',
  { requireFinal: true, root: '00' },
])('does not skip the genesis check for the options %j', (options) => {
  expect(() => verifyProof(read('proof-trade.json'), options as never)).toThrow(usage);
});

it.each([undefined, {}, 'localhost:8645', { url: 'http://127.0.0.1', timeoutMs: 0 }])(
  'rejects the client options %j',
  (options) => {
    expect(() => createClient(options as never)).toThrow(usage);
  },
);
