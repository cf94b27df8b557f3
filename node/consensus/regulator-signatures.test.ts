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

/** What a chain says of a decree that these regulators signed, in this order. */
function signedBy({ rules, genesisState }: TestChain, regulators: readonly number[], body = suspension) {
  const transaction = signTransaction(rules, body, regulators.map(regulatorSigner));
  return checkSignatures(rules, genesisState, transaction)?.code ?? null;
}

/** All rows of up to three of four signers, the fourth being nobody's regulator. */
function rows(): number[][] {
  const all: number[][] = [[]];
  for (const row of all) if (row.length < 3) for (let next = 0; next < 4; next++) all.push([...row, next]);
  return all;
}

describe('a decree', () => {
  it.each([1, 2, 3])(
    'of %i of three regulators counts with exactly so many, each once, in their order',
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

  it('of every kind is the regulators’', () => {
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

  it('does not count twice by a signature over something else', () => {
    const chain = createTestChain({ regulators: 2, threshold: 2 });
    const other = decree('suspend', { step: 0, sequence: 1 }, { member: 1, untilStep: 9, evidence: PROOF });
    const [, second] = signTransaction(chain.rules, other).signatures;
    const [first] = signTransaction(chain.rules, suspension).signatures;
    const mixed = { body: suspension, signatures: [first!, second!] };
    expect(checkSignatures(chain.rules, chain.genesisState, mixed)?.code).toBe('TX_SIGNATURE');
  });
});

describe('a registration', () => {
  it('is signed by the key that it brings', () => {
    const { rules, genesisState } = createTestChain();
    const body = register(0, createTestMember(12));
    const code = (index: number) =>
      checkSignatures(rules, genesisState, signTransaction(rules, body, [accountSigner(index)]))?.code ??
      null;
    expect([code(12), code(11)]).toEqual([null, 'TX_SIGNATURE']);
  });
});

describe('a reading of the feeder', () => {
  it('is signed by its key, and by nobody where there is none', () => {
    const body = reading(0, NETWORK_OPERATOR, 5);
    const fed = createTestChain({ feeder: true });
    const code = ({ rules, genesisState }: TestChain, signer = feederSigner()) =>
      checkSignatures(rules, genesisState, signTransaction(rules, body, [signer]))?.code ?? null;
    expect(code(fed)).toBeNull();
    expect(code(fed, meterSigner(0))).toBe('TX_SIGNATURE');
    expect(code(createTestChain())).not.toBeNull();
  });
});

describe('a key that was exchanged', () => {
  it('signs no more; the new one does', () => {
    const { rules, genesisState } = createTestChain();
    const state = genesisState.fork();
    state.setMember(1, { ...state.member(1), key: accountSigner(70).publicKey });
    const body = appeal(0, 1, PROOF);
    const code = (signer: number) =>
      checkSignatures(rules, state, signTransaction(rules, body, [accountSigner(signer)]))?.code ?? null;
    expect([code(1), code(70)]).toEqual(['TX_SIGNATURE', null]);
  });
});
