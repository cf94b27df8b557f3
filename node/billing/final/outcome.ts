/** Replaces a month's provisional saving by that of its final settlement. Also runs in the browser. */
import { referenceHex, referenceOf } from '../../market/postings.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { fromHex } from '../../util/bytes.ts';
import { NANO_PER_CENT } from '../cents.ts';
import { correctionsOf, overlaps, partIn, type Span, totalOf } from './postings.ts';

type Activity = Result<'billing_getActivity'>['items'][number];

/** The hash under which a chain stores a reference. */
export const hasherOf =
  (genesisRoot: string) =>
  (reference: string): string =>
    referenceHex(referenceOf(fromHex(genesisRoot)!, reference));

/** What settlement has booked for a span, and whether that is within a cent of a difference. */
export function bookedFor(hashOf: (reference: string) => string, account: Activity, span: Span) {
  const parts = correctionsOf({ hashOf }, account)
    .filter((entry) => entry.purpose !== 'clearing' && overlaps(entry, span))
    .map((entry) => partIn(entry, span));
  const nanoEur = totalOf(parts);
  const equals = (differenceNanoEur: string): boolean =>
    Math.abs(Number(BigInt(differenceNanoEur) - nanoEur)) < Number(NANO_PER_CENT);
  return { parts, nanoEur, equals };
}

/** The saving is unknown where the chain has booked a settlement whose result this node lacks. */
export function monthOutcome(genesisRoot: string, account: Activity, span: Span) {
  const { outcome, final } = account;
  const booked = bookedFor(hasherOf(genesisRoot), account, span);
  if (final && booked.equals(final.differenceNanoEur)) {
    const { savingNanoEur, standAloneNanoEur } = final;
    const costNanoEur = String(BigInt(standAloneNanoEur) - BigInt(savingNanoEur));
    const membersWorseOff = Number(BigInt(savingNanoEur) < 0n);
    return {
      basis: 'final' as const,
      outcome: { ...outcome, savingNanoEur, standAloneNanoEur, costNanoEur, membersWorseOff },
    };
  }
  if (!booked.parts.some(({ purpose }) => purpose === 'settlement'))
    return { basis: 'provisional' as const, outcome };
  return {
    basis: 'unknown' as const,
    outcome: { ...outcome, savingNanoEur: null, standAloneNanoEur: null, membersWorseOff: null },
  };
}
