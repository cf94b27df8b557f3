/** The statement of a light node's member for the steps whose blocks it has pruned: one record per step. */

import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import { computeBalanceNanoEur, FUND } from '../../../chain/protocol/accounts.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { findFirstKeptStep, putKeptRecord, readKeptRecord } from '../../store/light/kept-records.ts';
import { amountOf } from '../history/sums.ts';
import type { View } from '../history/view.ts';
import type { Queries } from '../queries.ts';
import { notKept } from '../retention.ts';
import type { Posted } from './statement-rows.ts';

/** One step of the statement, as stored. It cannot be computed again, so later releases must read this shape. */
export interface KeptStep {
  readonly step: number;
  openingNanoEur: bigint;
  readonly posted: Posted[];
  /** At most one, with its outcome in `settled`. */
  readonly readings: Result<'prosumer_getStatement'>['readings'];
  readonly settled: StepOutcome[];
  /** The member's admission or departure, if a block during this step recorded it. */
  readonly actions: { kind: number; member: number; fromStep: number }[];
}

export function writeKeptSteps(
  { access }: Queries,
  member: number,
  steps: readonly KeptStep[],
): Promise<void> {
  const ops = steps.flatMap((kept) => {
    const hasPosting = kept.posted.some(
      ({ line }) => line.posting !== undefined && line.counterparty !== FUND,
    );
    return putKeptRecord(member, kept, hasPosting || kept.actions.length > 0);
  });
  return access.store.raw.write(ops, { sync: true });
}

/** Reads the record of a pruned step. Throws HISTORY_NOT_KEPT, STORE_RECORD_DAMAGED. */
export async function readKeptStep({ access }: Queries, member: number, step: number): Promise<KeptStep> {
  const kept = await readKeptRecord<KeptStep>(access.store.raw, member, step);
  if (kept !== null) return kept;

  const message = `step ${step} is unavailable: this node has neither its blocks nor its statement`;
  throw notKept(message, { step });
}

/** The first step for which the node has the member's statement. */
export async function findFirstStatementStep(
  { access }: Queries,
  { base }: View,
  member: number,
): Promise<number> {
  return access.store.isLight ? findFirstKeptStep(access.store.raw, member, base.firstStep) : base.firstStep;
}

/** A member's balance before a step, and the sum of its lines from that step on. */
export async function splitBalance(
  queries: Queries,
  view: View,
  member: number,
  step: number,
): Promise<{ earlier: bigint; later: bigint }> {
  const { origin, sums } = await view.totals();
  const summed = amountOf(sums, member);
  const balanceNanoEur = computeBalanceNanoEur(view.state.account(member));
  // A light node that began at a checkpoint lacks the balance there, and derives it from the proven one.
  const carried = queries.access.store.isLight && origin > 0 ? balanceNanoEur - summed : 0n;

  const earlier =
    step < view.base.firstStep
      ? (await readKeptStep(queries, member, step)).openingNanoEur
      : carried + amountOf((await view.boundary(step)).sums, member);
  return { earlier, later: carried + summed - earlier };
}
