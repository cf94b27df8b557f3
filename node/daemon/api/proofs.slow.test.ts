/** Proofs of decrees and the policy history, in a community with an active regulator. */
import { beforeAll, describe, expect, it } from 'vitest';
import { encode } from '../../chain/protocol/codec.ts';
import { checkProofText, type ProvenFact } from '../../chain/protocol/proof-check.ts';
import { proofFileToText } from '../../chain/protocol/proof-file.ts';
import { RegulatorAction } from '../../chain/protocol/receipts.ts';
import { SignedHeader } from '../../chain/protocol/types.ts';
import { loadVerifier, signerFromSeed } from '../../platform/crypto/ed25519.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import type { ParamsInput } from '../rpc/schema/methods.ts';
import { blocksFrom } from './history/branch.ts';
import { createPolicyHistory } from './history/statement-policies.ts';
import { queriesOf } from './queries.ts';
import { createFixture, type Fixture } from './testing/access.ts';

const REGULATOR = signerFromSeed(new Uint8Array(32).fill(1));
const EVIDENCE = 'e'.repeat(64);

let fixture: Fixture;
beforeAll(async () => {
  fixture = await createFixture(7, { regulators: [REGULATOR], threshold: 1 });
  await fixture.run(10_000);
  await order({ kind: 'suspend', member: 'p-0002', untilStep: 40, evidence: EVIDENCE });
  const { nextStep } = await fixture.call('regulator_getPolicy');
  for (const networkFeeBps of [300, 400]) {
    await order({ kind: 'policy', change: { networkFeeBps }, fromStep: nextStep + networkFeeBps / 100 + 1 });
    await fixture.run(6000);
  }
  while ((await fixture.call('regulator_getPolicy')).nextStep <= nextStep + 6) await fixture.run(4000);
});

type Ordered = ParamsInput<'regulator_propose'>['action'];
const order = (action: Ordered) => fixture.as({ regulator: REGULATOR }).call('regulator_propose', { action });

/** The proof of an action, checked from its header alone. */
async function proven(action: NonNullable<ParamsInput<'chain_getProof'>['action']>): Promise<ProvenFact> {
  const row = await fixture.call('chain_getProof', { action });
  const node = fixture.core.chain.node(row.blockHash)!;
  const bytes = (hex: string) => fromHex(hex)!;
  const text = proofFileToText({
    genesisRoot: bytes(row.genesisRoot),
    miners: row.miners.map(({ index, encoded, branch }) => ({
      index,
      encoded: bytes(encoded),
      branch: branch.map(bytes),
    })),
    headers: [encode(SignedHeader, node.signed)],
    tip: null,
    proofs: [
      {
        subject: row.subject,
        height: row.blockHeight,
        gindex: BigInt(row.gindex),
        encoded: bytes(row.encoded),
        branch: row.branch.map(bytes),
      },
    ],
  });
  const checked = checkProofText(text, { verifier: loadVerifier().verifier, hasWork: () => true });
  if (!checked.ok) throw new Error(`${checked.check} ${checked.where} ${checked.message}`);
  return checked.facts[0]!;
}

describe("the regulator's decrees", () => {
  it('are proven by the id that names them in an appeal, by their root, and by kind and member', async () => {
    const { items } = await fixture.call('regulator_listActions', { kind: 'suspend' });
    const suspension = items[0]!.action!;
    const byId = await proven({ id: suspension });
    expect(byId.value).toMatchObject({ kind: 1, member: 2 });
    expect((byId.value as RegulatorAction).transaction.toHex()).toBe(suspension);
    const byRoot = await proven({ id: RegulatorAction.hashTreeRoot(byId.value as RegulatorAction).toHex() });
    expect(byRoot).toEqual(byId);
    expect(await proven({ kind: 'suspend', member: '2' })).toEqual(byId);
    const none = await fixture.fail('chain_getProof', { action: { kind: 'suspend', member: '3' } });
    expect(none.data.reason).toBe('ACTION_NOT_FOUND');
  });

  it('are proven newest first', async () => {
    const { items } = await fixture.call('regulator_listActions', { kind: 'policy-in-force' });
    expect(items).toHaveLength(2);
    const newest = await proven({ kind: 'policy-in-force' });
    expect(newest).toMatchObject({ height: items[0]!.blockHeight, value: { fromStep: items[0]!.fromStep } });
  });
});

describe('the policy history', () => {
  it('gives for every block the policy that cleared its steps, up to the one in the state', async () => {
    const queries = queriesOf(fixture.access);
    const history = createPolicyHistory(queries);
    const { items } = await fixture.call('regulator_listActions', { kind: 'policy-in-force' });
    const [second, first] = items.map(({ fromStep }) => fromStep);
    const fees = new Map<number, number>();
    for (const node of blocksFrom(fixture.core.chain, 1)) {
      await history.follow(node);
      const { receipts } = await queries.walk.receipts(node);
      for (const { step } of receipts.clearings) fees.set(step, history.atClearing(step).networkFeeBps);
      // Empty runs clear nothing, but activate pending changes.
    }
    expect(history.known().map(({ networkFeeBps }) => networkFeeBps)).toEqual([400, 300, 200]);
    const { state } = fixture.core.chain.execution(fixture.core.chain.tip());
    expect(history.known()[0]).toEqual(state.policy());
    for (const [step, fee] of fees) expect(fee).toBe(step < first! ? 200 : step < second! ? 300 : 400);
  });
});
