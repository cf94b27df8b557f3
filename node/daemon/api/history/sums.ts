/** Additive per-step figures: the sum over a range is the difference of two running totals. */

import { type Totals, zeroTotals } from '../../../chain/accounting/digest.ts';
import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import type { SharingOutcome } from '../../rpc/schema/outcome.ts';

const ZERO_MEMBER = {
  /** Sum of the statement lines. */
  amountNanoEur: 0n,
  costNanoEur: 0n,
  savingNanoEur: 0n,
  sharedWh: 0,
  nettedWh: 0,
  settledSteps: 0,
  estimatedSteps: 0,
  unpricedSteps: 0,
};

type MemberSums = typeof ZERO_MEMBER;

export interface Sums {
  market: Totals;
  sharedWh: number;
  nettedWh: number;
  /** Per member and step, import less export where that is positive. Estimated readings are left out, as in `sharedWh`. */
  netImportWh: number;
  /** What a regulator posted to named members, in the step of the booking, as on their statements. */
  posted: Record<'reward' | 'penalty', bigint>;
  members: Record<number, MemberSums>;
}

export const zeroSums = (): Sums => ({
  market: zeroTotals(),
  sharedWh: 0,
  nettedWh: 0,
  netImportWh: 0,
  posted: { reward: 0n, penalty: 0n },
  members: {},
});

/**
 * Converts sums that a light node stored up to release 0.4.0. Those merged several kinds of payment, which stay merged:
 * no method of a light node reads them.
 */
export function convertOldSums(old: Sums): Sums {
  const { feesNanoEur, ...market } = old.market as Totals & { feesNanoEur: bigint };
  return { ...zeroSums(), ...old, market: { ...zeroTotals(), ...market, feesOnTradesNanoEur: feesNanoEur } };
}

export const amountOf = (sums: Sums, member: number): bigint => sums.members[member]?.amountNanoEur ?? 0n;

/** The member's entry, created if absent. */
export function ensureMemberSums(sums: Sums, member: number): MemberSums {
  sums.members[member] ??= { ...ZERO_MEMBER };
  return sums.members[member];
}

function combineFields<K extends string, T extends Record<K, number | bigint>>(a: T, b: T, sign: 1 | -1): T {
  const sum: Record<K, number | bigint> = { ...a };
  for (const key of Object.keys(a) as K[]) {
    const left: number | bigint = a[key];
    const right: number | bigint = b[key];
    sum[key] = typeof left === 'bigint' ? left + BigInt(sign) * BigInt(right) : left + sign * Number(right);
  }

  return sum as T;
}

/** `a + sign * b`; neither is changed. */
export function combineSums(a: Sums, b: Sums, sign: 1 | -1): Sums {
  const members = { ...a.members };
  for (const [key, part] of Object.entries(b.members)) {
    members[Number(key)] = combineFields(members[Number(key)] ?? ZERO_MEMBER, part, sign);
  }

  return {
    market: combineFields<keyof Totals, Totals>(a.market, b.market, sign),
    sharedWh: a.sharedWh + sign * b.sharedWh,
    nettedWh: a.nettedWh + sign * b.nettedWh,
    netImportWh: a.netImportWh + sign * b.netImportWh,
    posted: combineFields(a.posted, b.posted, sign),
    members,
  };
}

export function addOutcome(sums: Sums, step: StepOutcome): void {
  sums.sharedWh += step.sharedWh;
  sums.nettedWh += step.nettedWh;

  for (const outcome of step.members) {
    const { member, costNanoEur, standAloneNanoEur, sharedWh, nettedWh, isEstimated } = outcome;
    const own = ensureMemberSums(sums, member);
    own.costNanoEur += costNanoEur;
    own.savingNanoEur += (standAloneNanoEur ?? 0n) - costNanoEur;
    own.sharedWh += sharedWh;
    own.nettedWh += nettedWh;

    own.settledSteps++;
    if (isEstimated) own.estimatedSteps++;
    else sums.netImportWh += Math.max(0, outcome.netImportWh);
    if (standAloneNanoEur === null) own.unpricedSteps++;
  }
}

/** The outcome for the community, or for one member. */
export function describeOutcome(sums: Sums, member: number | null = null): SharingOutcome {
  const own = member === null ? null : (sums.members[member] ?? ZERO_MEMBER);
  const settled = (own ? [own] : Object.values(sums.members)).filter(({ settledSteps }) => settledSteps > 0);
  const total = settled.reduce((sum, part) => combineFields(sum, part, 1), ZERO_MEMBER);
  const isPriced = total.unpricedSteps === 0;

  return {
    savingNanoEur: isPriced ? moneyToJson(total.savingNanoEur) : null,
    standAloneNanoEur: isPriced ? moneyToJson(total.costNanoEur + total.savingNanoEur) : null,
    costNanoEur: moneyToJson(total.costNanoEur),
    sharedWh: (own ?? sums).sharedWh,
    nettedWh: (own ?? sums).nettedWh,
    members: settled.length,
    membersWorseOff: isPriced ? settled.filter(({ savingNanoEur }) => savingNanoEur < 0n).length : null,
    estimatedReadings: total.estimatedSteps,
  };
}
