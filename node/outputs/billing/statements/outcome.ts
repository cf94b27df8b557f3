/** Replaces a month's provisional saving by that of its final settlement. Also runs in the browser. */
import {
  createHasher,
  listCorrections,
  type Span,
  settledIn,
} from '../../../chain/accounting/corrections.ts';
import type { Activity } from '../activity.ts';

/** As `settledIn`, for an account. */
export const bookedFor = (hashOf: (reference: string) => string, account: Activity, span: Span) =>
  settledIn(listCorrections({ hashOf }, account), span);

/** The saving is unknown where the chain has booked a settlement whose result this node lacks. */
export function monthOutcome(genesisRoot: string, account: Activity, span: Span) {
  const { outcome, final } = account;
  const booked = bookedFor(createHasher(genesisRoot), account, span);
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
