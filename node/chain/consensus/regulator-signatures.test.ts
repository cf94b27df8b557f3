import { describe, expect, it } from 'vitest';
import {
  accountSigner,
  appeal,
  createTestMember,
  decree,
  feederSigner,
  meterSigner,
  reading,
  register,
  regulatorSigner,
} from '../market/testing/helpers.ts';
import { NETWORK_OPERATOR } from '../protocol/accounts.ts';
import type { TransactionBody } from '../protocol/types.ts';
import { checkSignatures } from './apply-block.ts';
import { createTestChain, signTransaction, type TestChain } from './testing/helpers.ts';

const PROOF = new Uint8Array(32).fill(1);
const suspension = decree('suspend', { step: 0, sequence: 0 }, { member: 1, untilStep: 9, evidence: PROOF });

/** The validation result for a decree signed by these regulators, in this order. */
function signedBy({ rules, genesisState }: TestChain, regulators: readonly number[], body = suspension) {
  const transaction = signTransaction(rules, body, regulators.map(regulatorSigner));
  return checkSignatures(rules, genesisState, transaction)?.code ?? null;
}

/** All sequences of up to three of four signers; the fourth is not a regulator. */
function rows(): number[][] {
  const all: number[][] = [[]];
  for (const row of all) if (row.length < 3) for (let next = 0; next < 4; next++) all.push([...row, next]);
  return all;
}

describe('a decree', () => {
  it.each([1, 2, 3])(
    'with a threshold of %i of three needs exactly that many distinct signers, in order',
    (m) => {
      const chain = createTestChain({ regulators: 3, threshold: m });
      const all = rows();
      const accepted = all.filter((row) => signedBy(chain, row) === null);
      const ascending: Record<number, number[][]> = {
        1: [[0], [1], [2]],
        2: [
          [0, 1],
          [0, 2],
          [1, 2],
        ],
        3: [[0, 1, 2]],
      };
      expect(accepted).toEqual(ascending[m]);
      for (const row of all.filter((each) => !accepted.includes(each))) {
        expect(signedBy(chain, row)).toBe('TX_SIGNATURE');
      }
    },
  );

  it("of any kind needs the regulators' signatures", () => {
    const chain = createTestChain({ regulators: 3, threshold: 2 });
    const at = { step: 0, sequence: 0 };
    const { policy } = chain.rules.genesis;
    const bodies: TransactionBody[] = [
      decree('admit', at, { registration: PROOF, miner: false }),
      decree('expel', at, { member: 1, evidence: PROOF }),
      decree('policy', at, { policy, fromStep: 9 }),
      decree('rotateKey', at, { member: 1, key: accountSigner(77).publicKey }),
      suspension,
    ];
    for (const body of bodies) {
      expect(signedBy(chain, [0, 2], body)).toBeNull();
      expect(signedBy(chain, [0], body)).toBe('TX_SIGNATURE');
      const members = signTransaction(chain.rules, body, [accountSigner(0), accountSigner(1)]);
      expect(checkSignatures(chain.rules, chain.genesisState, members)?.code).toBe('TX_SIGNATURE');
    }
  });

  it('does not count a signature over other data', () => {
    const chain = createTestChain({ regulators: 2, threshold: 2 });
    const other = decree('suspend', { step: 0, sequence: 1 }, { member: 1, untilStep: 9, evidence: PROOF });
    const [, second] = signTransaction(chain.rules, other).signatures;
    const [first] = signTransaction(chain.rules, suspension).signatures;
    const mixed = { body: suspension, signatures: [first!, second!] };
    expect(checkSignatures(chain.rules, chain.genesisState, mixed)?.code).toBe('TX_SIGNATURE');
  });
});

describe('a registration', () => {
  it('is signed by the key that it registers', () => {
    const { rules, genesisState } = createTestChain();
    const body = register(0, createTestMember(12));
    const code = (index: number) =>
      checkSignatures(rules, genesisState, signTransaction(rules, body, [accountSigner(index)]))?.code ??
      null;
    expect([code(12), code(11)]).toEqual([null, 'TX_SIGNATURE']);
  });
});

describe('a feeder reading', () => {
  it('needs the feeder key, and is refused if there is none', () => {
    const body = reading(0, NETWORK_OPERATOR, 5);
    const fed = createTestChain({ feeder: true });
    const code = ({ rules, genesisState }: TestChain, signer = feederSigner()) =>
      checkSignatures(rules, genesisState, signTransaction(rules, body, [signer]))?.code ?? null;
    expect(code(fed)).toBeNull();
    expect(code(fed, meterSigner(0))).toBe('TX_SIGNATURE');
    expect(code(createTestChain())).not.toBeNull();
  });
});

describe('a rotated key', () => {
  it('is no longer accepted, but the new one is', () => {
    const { rules, genesisState } = createTestChain();
    const state = genesisState.fork();
    state.setMember(1, { ...state.member(1), key: accountSigner(70).publicKey });
    const body = appeal(0, 1, PROOF);
    const code = (signer: number) =>
      checkSignatures(rules, state, signTransaction(rules, body, [accountSigner(signer)]))?.code ?? null;
    expect([code(1), code(70)]).toEqual(['TX_SIGNATURE', null]);
  });
});
