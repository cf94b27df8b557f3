/** The postings of final settlement, and how to recognise them on a chain that stores only hashes of references. */

import { fromHex } from '../../platform/util/bytes.ts';
import { sumBigints } from '../../platform/util/sums.ts';
import { hashReference, referenceHex } from '../market/postings.ts';

export interface Span {
  readonly fromStep: number;
  /** Exclusive. */
  readonly untilStep: number;
}

export interface Posting extends Span {
  readonly kind: 'correction-credit' | 'correction-debit' | 'payment' | 'payout';
  readonly account: string;
  readonly amountNanoEur: string;
  readonly reference: string;
  /** Official minus billed energy. */
  readonly importWh: number;
  readonly exportWh: number;
}

/** A correction on the chain. Credits are positive. */
export interface Booked extends Span {
  /** `energy`: a final reading, or single intervals that release 0.1.0 corrected at the aggregator's prices. */
  readonly purpose: 'settlement' | 'clearing' | 'energy';
  readonly amountNanoEur: bigint;
  readonly hash: string;
  readonly bookedStep: number;
  readonly importWh: number;
  readonly exportWh: number;
}

/** A member's payments, payouts and corrections, as statement lines. */
export interface PostedAccount {
  readonly member: string;
  readonly postings: readonly {
    readonly kind: string;
    readonly step: number;
    readonly amountNanoEur: string | bigint;
    readonly posting?: (Span & { reference: string; importWh: number; exportWh: number }) | undefined;
  }[];
}

const CENT_NANO_EUR = 10_000_000;

/** The hash under which a chain stores a reference. */
export const createHasher =
  (genesisRoot: string) =>
  (reference: string): string =>
    referenceHex(hashReference(fromHex(genesisRoot)!, reference));

/** Keeps a transaction within its size limit. */
export const MAX_POSTINGS_AT_ONCE = 500;

/** Revisions count each member's postings of a month from 1. */
export const settlementReference = (root: string, member: string, revision: number): string =>
  `settle/${root}/${member}/${revision}`;
export const clearingReference = (member: string, fromStep: number, revision: number): string =>
  `clear/${member}/${fromStep}/${revision}`;

export function correction(creditNanoEur: bigint, rest: Omit<Posting, 'kind' | 'amountNanoEur'>): Posting {
  const isCredit = creditNanoEur > 0n;
  const amountNanoEur = String(isCredit ? creditNanoEur : -creditNanoEur);
  return { kind: isCredit ? 'correction-credit' : 'correction-debit', amountNanoEur, ...rest };
}

export const creditOf = ({ kind, amountNanoEur }: Posting): bigint =>
  BigInt(amountNanoEur) * (kind === 'correction-credit' || kind === 'payment' ? 1n : -1n);

export const sumBooked = (parts: readonly Pick<Booked, 'amountNanoEur'>[]): bigint =>
  sumBigints(parts, ({ amountNanoEur }) => amountNanoEur);

export const overlaps = (a: Span, b: Span): boolean => a.fromStep < b.untilStep && b.fromStep < a.untilStep;

/** More than any month's revisions, and than the corrections that one run of intervals had. */
const REVISIONS = Array.from({ length: 64 }, (_, n) => n);

export const isClearingHash = (
  hashOf: (reference: string) => string,
  member: string,
  fromStep: number,
  hash: string,
): boolean => REVISIONS.some((n) => hashOf(clearingReference(member, fromStep, n)) === hash);

export function listCorrections(
  { hashOf }: { hashOf(reference: string): string },
  { member, postings }: PostedAccount,
): Booked[] {
  return postings
    .filter(({ kind }) => kind === 'correction-credit' || kind === 'correction-debit')
    .map(({ posting, amountNanoEur, step }) => {
      const { reference: hash, ...rest } = posting!;
      const isClearing = isClearingHash(hashOf, member, rest.fromStep, hash);
      const isEnergy =
        hashOf(`final reading ${member}`) === hash ||
        REVISIONS.some((n) => hashOf(`reconcile/${member}/${rest.fromStep}/${n}`) === hash);

      const purpose = isClearing ? 'clearing' : isEnergy ? 'energy' : 'settlement';
      return { ...rest, purpose, hash, bookedStep: step, amountNanoEur: BigInt(amountNanoEur) };
    });
}

/** The part of a correction that falls into a span, by steps. The parts of adjacent spans add up exactly. */
export function partIn(booked: Booked, span: Span): Booked {
  const length = BigInt(booked.untilStep - booked.fromStep);
  const fromStep = Math.max(booked.fromStep, span.fromStep);
  const untilStep = Math.min(booked.untilStep, span.untilStep);

  const upTo = (value: bigint, step: number): bigint => (value * BigInt(step - booked.fromStep)) / length;
  const part = (value: bigint): bigint => upTo(value, untilStep) - upTo(value, fromStep);

  return {
    ...booked,
    fromStep,
    untilStep,
    amountNanoEur: part(booked.amountNanoEur),
    importWh: Number(part(BigInt(booked.importWh))),
    exportWh: Number(part(BigInt(booked.exportWh))),
  };
}

/** The amount that settlement has booked for a span, and whether it is within a cent of a given difference. */
export function settledIn(corrections: readonly Booked[], span: Span) {
  const parts = corrections
    .filter((entry) => entry.purpose !== 'clearing' && overlaps(entry, span))
    .map((entry) => partIn(entry, span));

  const nanoEur = sumBooked(parts);
  const equals = (differenceNanoEur: string): boolean =>
    Math.abs(Number(BigInt(differenceNanoEur) - nanoEur)) < CENT_NANO_EUR;
  return { parts, nanoEur, equals };
}
