import { expect, it } from 'vitest';
import { createTestChain, mineHeader } from '../../chain/consensus/testing/helpers.ts';
import { accountSigner } from '../../chain/market/testing/helpers.ts';
import { NO_KEY } from '../../chain/protocol/authorities.ts';
import { encode } from '../../chain/protocol/codec.ts';
import { encodeSignal } from '../../chain/protocol/miner-signal.ts';
import { proveMiner, proveState } from '../../chain/protocol/proof.ts';
import { proofFileToText } from '../../chain/protocol/proof-file.ts';
import { headerMessage } from '../../chain/protocol/signing.ts';
import { type HeaderBody, Miner, Policy, SignedHeader } from '../../chain/protocol/types.ts';
import { requireProof } from './verify.ts';

const { rules, genesisNode, genesisState } = createTestChain({ version: 6 });
const { genesis, genesisRoot, verifier } = rules;

function signed(key: number, fields: Partial<HeaderBody>): SignedHeader {
  const { header } = mineHeader(rules, genesisNode, { stateRoot: genesisState.root(), ...fields });
  return { header, signature: accountSigner(key).sign(headerMessage(genesisRoot, header)) };
}

const giving = (member: number, key: number) =>
  encodeSignal({ kind: 'change', oldKey: NO_KEY, newKey: accountSigner(key).publicKey, member });

/** Miner 0 invents key 21 for miner 1, and with it key 22 for miner 2. There is no decree. */
const changes = [
  signed(0, { height: 1, author: 0, conflicts: giving(1, 21) }),
  signed(21, { height: 2, author: 1, conflicts: giving(2, 22) }),
];

function verify(header: SignedHeader) {
  const { gindex, branch } = proveState(header.header, genesisState.tree(), { subject: 'policy', index: 0 });
  const { height } = header.header.body;
  const text = proofFileToText({
    genesisRoot,
    miners: [0, 1, 2].map((index) => ({
      index,
      encoded: encode(Miner, genesis.miners[index]!),
      branch: proveMiner(genesis, index).branch,
    })),
    minerChanges: changes.map((change) => encode(SignedHeader, change)),
    headers: [encode(SignedHeader, header)],
    tip: null,
    proofs: [{ subject: 'policy', height, gindex, branch, encoded: encode(Policy, genesisState.policy()) }],
  });
  return requireProof(text, genesisRoot, { verifier, hasWork: () => true }).headers[0];
}

it('names the founding miner on whose signature a later key rests', () => {
  expect(verify(signed(21, { height: 3, author: 1 }))).toMatchObject({ author: 1, vouchedBy: 0 });
  expect(verify(signed(22, { height: 3, author: 2 }))).toMatchObject({ author: 2, vouchedBy: 0 });
  expect(verify(signed(1, { height: 3, author: 1 }))).not.toHaveProperty('vouchedBy');
});

it.each([
  ['a version 5 header', { height: 3, version: 5 }],
  ['a header that is not above the change', { height: 1 }],
])('refuses a later key for %s', (_, fields) => {
  expect(() => verify(signed(21, { author: 1, ...fields }))).toThrow('p-0001 did not sign');
});
