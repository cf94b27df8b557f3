/** Tracks the energy a member has committed, so that it never commits more than its imbalance. */
import { assert } from '../../../platform/util/errors.ts';
import { sum, sumBy } from '../../../platform/util/sums.ts';
import { type ContractTerms, contractKey } from './messages.ts';

export interface SignedContract {
  readonly terms: ContractTerms;
  readonly sequence: number;
  /** Whether the contract is on the chain. */
  included: boolean;
}

export interface Commitments {
  /** Energy that is not offered, signed or included. */
  freeWh(): number;
  /** Energy that is signed or included, and so is unavailable to the auction too. */
  committedWh(): number;
  /** Energy that open offers hold. */
  heldWh(): number;
  /** Sets the part of the imbalance that may no longer be offered or signed. */
  withhold(energyWh: number): void;
  /** Reserves energy for an outgoing offer. */
  hold(dialogue: string, energyWh: number): void;
  release(dialogue: string): void;
  /** A sequence that no offer or signature uses, or null when all are in use. */
  takeSequence(): number | null;
  returnSequence(sequence: number): void;
  /** Records this member's signature. The energy stays reserved until inclusion or expiry. */
  sign(terms: ContractTerms): void;
  /** Records the inclusion of one of this member's contracts, which may be unknown after a restart. */
  include(terms: ContractTerms): 'known' | 'new' | 'again';
  /** A reorganisation removed the contract; it may be included again before it expires. */
  exclude(key: string): boolean;
  /** Releases the contracts that can no longer be included at this height. */
  expire(height: number): ContractTerms[];
  contracts(): readonly Readonly<SignedContract>[];
}

export interface CommitmentOptions {
  account: number;
  /** Imbalance to trade, 0..2^32-1 Wh. */
  quantityWh: number;
  /** Sequences first..first + count - 1 belong to contracts. */
  firstSequence: number;
  sequenceCount: number;
  /** Blocks beyond an expiry height, if the partner set one, before an absent contract counts as void. */
  releaseDepth: number;
  /** Contracts known to have been signed before a restart. Their energy and sequences stay reserved. */
  signed?: readonly Readonly<SignedContract>[] | undefined;
}

export function createCommitments(given: CommitmentOptions): Commitments {
  const held = new Map<string, number>();
  const signed = new Map(given.signed?.map((each) => [contractKey(each.terms), { ...each }]));
  const sequences = new Set(given.signed?.map(({ sequence }) => sequence));
  let withheldWh = 0;

  const committedWh = () => sumBy([...signed.values()], ({ terms }) => terms.energyWh);
  const freeWh = () => given.quantityWh - withheldWh - committedWh() - sum([...held.values()]);
  const sequenceOf = (terms: ContractTerms) =>
    terms.seller === given.account ? terms.sellerSequence : terms.buyerSequence;

  return {
    // The free energy can be negative after a restart, when forgotten contracts appear on the chain.
    freeWh: () => Math.max(0, freeWh()),
    committedWh,
    heldWh: () => sum([...held.values()]),
    withhold(energyWh) {
      withheldWh = energyWh;
    },
    hold(dialogue, energyWh) {
      assert(!held.has(dialogue) && energyWh <= freeWh(), 'an offer fits what is free');
      held.set(dialogue, energyWh);
    },
    release: (dialogue) => void held.delete(dialogue),
    takeSequence() {
      for (let i = 0; i < given.sequenceCount; i++) {
        const sequence = given.firstSequence + i;
        if (sequences.has(sequence)) continue;

        sequences.add(sequence);
        return sequence;
      }

      return null;
    },
    returnSequence: (sequence) => void sequences.delete(sequence),
    sign(terms) {
      assert(terms.energyWh <= freeWh(), 'a contract fits what is free');
      signed.set(contractKey(terms), { terms, sequence: sequenceOf(terms), included: false });
    },
    include(terms) {
      const known = signed.get(contractKey(terms));
      if (known?.included) return 'again';

      const sequence = sequenceOf(terms);
      // The chain's terms override the local record.
      signed.set(contractKey(terms), { terms, sequence, included: true });
      sequences.add(sequence);
      return known === undefined ? 'new' : 'known';
    },
    exclude(key) {
      const contract = signed.get(key);
      if (!contract?.included) return false;
      contract.included = false;
      return true;
    },
    expire(height) {
      const expired: ContractTerms[] = [];
      for (const [key, { terms, included, sequence }] of signed) {
        if (included || height <= terms.expiryHeight + given.releaseDepth) continue;

        signed.delete(key);
        sequences.delete(sequence);
        expired.push(terms);
      }

      return expired;
    },
    contracts: () => [...signed.values()],
  };
}
