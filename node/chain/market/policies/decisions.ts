/** Helpers shared by all objectives: update a member's standing from the reasons found in a step. */
import { BPS_ONE } from '../../protocol/units.ts';
import {
  type AuditedMember,
  type AuditedStep,
  type PolicyDecision,
  REASONS,
  type Reason,
  type Standing,
  type Tiers,
} from './interface.ts';
import { tierFactorBps } from './tiers.ts';

/** The names in a decision's bit set, in the order of `REASONS`. */
export function reasonNames(reasons: number): Reason[] {
  return REASONS.filter((_, bit) => (reasons & (1 << bit)) !== 0);
}

/** The bit set of some reasons. */
export function reasonBits(reasons: Iterable<Reason>): number {
  let bits = 0;
  for (const reason of reasons) bits |= 1 << REASONS.indexOf(reason);
  return bits;
}

/** An objective's findings for one member in one step. */
export interface Findings {
  rewards: readonly Reason[];
  penalties: readonly Reason[];
  /** Reason for suspending the member for the next step; null if it is not suspended. */
  suspension: Reason | null;
  brokenSteps: number;
}

/** Counts at most one reward and one penalty for the step, whatever the number of reasons. */
export function decide(
  tiers: Tiers | null,
  step: AuditedStep,
  given: { member: number; before: Standing; found: Findings },
): PolicyDecision {
  const { member, before, found } = given;
  const rewardCount = before.rewardCount + (found.rewards.length > 0 ? 1 : 0);
  const penaltyCount = before.penaltyCount + (found.penalties.length > 0 ? 1 : 0);
  const suspend = found.suspension !== null;

  return {
    member,
    standing: {
      rewardCount,
      penaltyCount,
      bonusBps: tiers === null ? BPS_ONE : tierFactorBps(tiers.bonusTiers, rewardCount),
      penaltyBps: tiers === null ? BPS_ONE : tierFactorBps(tiers.penaltyTiers, penaltyCount),
      brokenSteps: found.brokenSteps,
      suspendedUntilStep: suspend
        ? Math.max(before.suspendedUntilStep, step.nextStepToClear + 1)
        : before.suspendedUntilStep,
    },
    suspend,
    reasons: reasonBits([...found.rewards, ...found.penalties, ...(suspend ? [found.suspension!] : [])]),
  };
}

/**
 * Export minus import of all members with an exact reading, in Wh: positive for a community surplus, negative for a
 * shortage. Substituted and catch-up readings are excluded because they do not describe this step.
 */
export function communityNetWh(step: AuditedStep): bigint {
  let netWh = 0n;
  for (const { metering, importWh, exportWh } of step.members)
    if (metering === 'exact') netWh += BigInt(exportWh - importWh);
  return netWh;
}

/**
 * Predicate for members that buy more from the aggregator than the average member with an exact reading, including
 * members that buy nothing. A member that buys less than its neighbours never matches, regardless of the weather.
 */
export function buyersAboveAverage(step: AuditedStep): (audited: AuditedMember) => boolean {
  let members = 0n;
  let totalWh = 0n;
  for (const { metering, gridBoughtWh } of step.members) {
    if (metering !== 'exact') continue;
    members++;
    totalWh += BigInt(gridBoughtWh);
  }

  return ({ gridBoughtWh }) => BigInt(gridBoughtWh) * members > totalWh;
}

/** Agreed sales minus agreed purchases between members, so circular trades net to zero. */
export function agreedNetWh({ soldWh, boughtWh }: AuditedMember): number {
  return soldWh - boughtWh;
}

/** Whether a member has trade that may be rewarded: delivered energy where that is measured, else agreed energy. */
export function hasTraded({ sharing, boughtWh, soldWh }: AuditedMember): boolean {
  return (sharing?.deliveredWh ?? boughtWh + soldWh) > 0;
}

/** Whether an energy is more than a tenth of what was agreed; without an agreement, whether it is more than 0. */
export function exceedsTolerance(energyWh: number, agreedWh: number): boolean {
  return 10 * energyWh > agreedWh;
}

/** Energy by which a member missed its agreement: a seller's purchase from the aggregator, a buyer's sale to it. */
export function unfulfilledWh(audited: AuditedMember): number {
  const agreed = agreedNetWh(audited);
  if (agreed === 0) return 0;
  return agreed > 0 ? audited.gridBoughtWh : audited.gridSoldWh;
}

const SUSPENDING_BREACHES = 2;
const MAX_BROKEN_STEPS = 255;

/**
 * Counts consecutive agreements broken by more than half. From the second on, each suspends the member for the next
 * step, until one is kept. A step without an agreement or an exact reading neither increments nor resets the count.
 */
export function breach(
  audited: AuditedMember,
  before: Standing,
): Pick<Findings, 'suspension' | 'brokenSteps'> {
  const agreed = Math.abs(agreedNetWh(audited));
  if (agreed === 0 || audited.metering !== 'exact')
    return { suspension: null, brokenSteps: before.brokenSteps };

  if (2 * unfulfilledWh(audited) <= agreed) return { suspension: null, brokenSteps: 0 };
  const brokenSteps = Math.min(before.brokenSteps + 1, MAX_BROKEN_STEPS);
  return {
    suspension: brokenSteps >= SUSPENDING_BREACHES ? 'BROKE_AGREEMENTS_IN_A_ROW' : null,
    brokenSteps,
  };
}
