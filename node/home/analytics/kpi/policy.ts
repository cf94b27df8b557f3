/** The effects of a regulator's policy file, by step and by member. */
import type { PolicyAmounts } from '../../../chain/accounting/member-step.ts';
import { sumBigints } from '../../../platform/util/sums.ts';
import type { Sanction } from './sanctions.ts';

/** A step whose incentives were not announced, or will be reduced at settlement. */
export interface IncentiveNotice {
  readonly step: number;
  readonly reason: 'settled' | 'open' | 'too-far' | 'export-levy-capped' | 'reward-capped';
  readonly capMicroEurPerKwh?: number;
}

/** Amounts posted to the chain for one step. The limits on postings keep them safe integers. */
export interface PolicyResult {
  step: number;
  error: string | null;
  /** Rewards before they were reduced to the fund's balance. */
  requestedNanoEur: number;
  rewardsNanoEur: number;
  penaltiesNanoEur: number;
  suspensions: number;
  /** Steps from this one to the start of each suspension; absent without any. */
  suspensionDelays?: number[];
  expulsions: number;
  /** Absent without any. */
  sanctions?: Sanction[];
  /** The policy decided at the tip, and the step settled differently in the end. */
  isReorganised?: boolean;
  /** Steps whose incentives this decision set or changed. */
  readonly announcedSteps: number[];
  readonly notices: IncentiveNotice[];
}

/** `changeNanoEur` is the change to the member's balance. */
export function addPolicyAmount(line: PolicyAmounts, changeNanoEur: bigint): void {
  if (changeNanoEur > 0n) line.policyRewardNanoEur = (line.policyRewardNanoEur ?? 0n) + changeNanoEur;
  else line.policyPenaltyNanoEur = (line.policyPenaltyNanoEur ?? 0n) - changeNanoEur;
}

export function policyTotal(lines: readonly PolicyAmounts[], key: keyof PolicyAmounts): bigint {
  return sumBigints(lines, (line) => line[key] ?? 0n);
}
