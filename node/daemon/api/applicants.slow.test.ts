import { beforeAll, expect, test } from 'vitest';
import { createTestMember, testSigner } from '../../chain/market/testing/helpers.ts';
import { createBody, encode } from '../../chain/protocol/codec.ts';
import { type Signer, transactionMessage } from '../../chain/protocol/signing.ts';
import { Transaction, type TransactionBody } from '../../chain/protocol/types.ts';
import { KeyProofs, proveKeys } from '../../platform/p2p/membership/credentials.ts';
import { type ApplicantServer, answerApplicant } from '../setup/admission/applicant-server.ts';
import { encodeMessage } from '../setup/admission/messages.ts';
import { registrationBody } from '../setup/admission/registration.ts';
import { createRoster } from '../setup/admission/roster.ts';
import { collectSeeds } from '../setup/join.ts';
import { createFixture, type Fixture } from './testing/access.ts';

const applicant = testSigner('applicant');
let fixture: Fixture;
let server: ApplicantServer;

beforeAll(async () => {
  fixture = await createFixture(1);
  await fixture.run(10_000);
  const { core, submit } = fixture.access;
  const offer = encodeMessage({ genesis: true });
  server = {
    ...core.chain.rules,
    core,
    submit,
    offer,
    isLight: false,
    peerId: 'node',
    seeds: ['/dns4/a.test/tcp/4001', 'broken', '/ip4/127.0.0.1/tcp/4001', '/dns4/b.test/tcp/4001'],
    statusOf: createRoster(core.chain),
  };
});

const answer = async (bytes: Uint8Array, from = 'guest') =>
  new TextDecoder().decode((await answerApplicant(server, from, bytes))!);

async function ask(signer: Signer, request: object, from?: string) {
  const proofs = encode(
    KeyProofs,
    proveKeys([signer], server.genesisRoot, { from: 'guest', to: 'node' }),
  ).toHex();
  return JSON.parse(await answer(encodeMessage({ ...request, proofs }), from));
}

function register(body: TransactionBody) {
  const signatures = [applicant.sign(transactionMessage(server.genesisRoot, body))];
  return ask(applicant, { type: 'register', transaction: encode(Transaction, { body, signatures }).toHex() });
}

test("a joining household copies the node's seeds, except the node itself and its loopback ones", async () => {
  const bytes = (await answerApplicant(server, 'guest', new Uint8Array()))!;
  const address = '/dns4/b.test/tcp/4001';
  expect(collectSeeds({ address, bytes })).toEqual([address, '/dns4/a.test/tcp/4001']);
  expect(collectSeeds({ address, bytes: encodeMessage({ membersOnly: true }) })).toEqual([address]);
});

test('the public terms hold no key or household attribute', async () => {
  const text = await answer(new Uint8Array());
  expect(text.match(/[0-9a-f]{64}/g)).toEqual([fixture.core.chain.genesis.idHex, server.genesisRoot.toHex()]);
  expect(text).not.toMatch(/residents|pvWp|areaM2/);
  expect(JSON.parse(text).defaults.latitudeMicroDeg % 100_000).toBe(0);
});

test('the genesis is sent to a member, but not to its meter or to a peer that replays its proof', async () => {
  const { account, meter } = fixture.community.members[0]!;
  expect(await ask(account, { type: 'genesis' })).toEqual({ genesis: true });
  expect(await ask(meter, { type: 'genesis' })).toEqual({ refused: 'the genesis is for members only' });
  expect(await ask(account, { type: 'genesis' }, 'other')).toEqual({
    refused: expect.stringContaining('not signed'),
  });
});

test('an applicant submits only its own registration, which gives it no access', async () => {
  const { openStep: step } = await ask(applicant, { type: 'status' });
  const cancel = createBody({ kind: 'cancel', step, account: 0, sequence: 0, payload: { orderSequence: 0 } });
  expect((await register(cancel)).refused).toContain('only submit a registration');
  expect((await register(registrationBody(createTestMember(9), step))).refused).toContain('another key');
  const own = registrationBody(createTestMember(9, { key: applicant.publicKey }), step);
  expect((await register(own)).status).toBe('submitted');
  await fixture.run(20_000);
  expect((await ask(applicant, { type: 'status' })).status).toBe('registered');
  expect(await ask(applicant, { type: 'genesis' })).toEqual({ refused: 'the genesis is for members only' });
});
