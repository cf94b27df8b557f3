/** Inputs and decisions of the regulator's audit of a settled step. All energies are whole Wh, >= 0. */
import type { Policy } from '../../protocol/types.ts';

/**
 * Source of a member's energies in a step: a reading of exactly this step, a substitution for a missing reading, or a
 * catch-up reading that also covers earlier steps without one.
 */
export type Metering = 'exact' | 'substituted' | 'catch-up';

export interface AuditedMember {
  readonly member: number;
  readonly metering: Metering;
  /** Metered or substituted. */
  readonly importWh: number;
  readonly exportWh: number;
  /** Agreed with members: contracts and auction fills. */
  readonly boughtWh: number;
  readonly soldWh: number;
  /** Deviation from the agreed position, before any netting; one of the two is 0, except in a catch-up. */
  readonly gridBoughtWh: number;
  readonly gridSoldWh: number;
  /** Present where the step settles on delivery. */
  readonly sharing?: { readonly deliveredWh: number; readonly avoidableWh: number } | undefined;
}

export interface AuditedStep {
  readonly step: number;
  /** The first step that has not cleared: a suspension decided now covers it, and no further one. */
  readonly nextStepToClear: number;
  /** In any order, each member once. */
  readonly members: readonly AuditedMember[];
  readonly wholesaleMicroEurPerKwh: number;
  /** Threshold between cheap and expensive steps: the genesis default. */
  readonly defaultWholesaleMicroEurPerKwh: number;
  /** See `VersionRules.sparesBreaches`. */
  readonly sparesBreaches?: boolean;
}

/** The regulator's per-member state, kept between steps. */
export interface Standing {
  /** Number of steps that the objective rewarded and penalised; neither decreases. */
  readonly rewardCount: number;
  readonly penaltyCount: number;
  readonly bonusBps: number;
  readonly penaltyBps: number;
  /** Agreements broken in a row, 0..255. */
  readonly brokenSteps: number;
  /** The member cannot trade with other members before this step. */
  readonly suspendedUntilStep: number;
}

/** Reasons for a counter change or a suspension; the index is the bit in `PolicyDecision.reasons`. Part of receipts. */
export const REASONS = [
  'TRADED_WITH_MEMBER',
  'BOUGHT_FROM_AGGREGATOR',
  'USED_SURPLUS',
  'SHARED_SURPLUS',
  'SUPPLIED_SHORTAGE',
  'IGNORED_SURPLUS',
  'BOUGHT_ABOVE_AVERAGE',
  'KEPT_AGREEMENT',
  'SUPPLIED_DEAR_STEP',
  'ROUND_TRIP',
  'BROKE_AGREEMENT',
  'BROKE_AGREEMENTS_IN_A_ROW',
  'TRADED_ABOVE_HALF_AVERAGE',
] as const;
export type Reason = (typeof REASONS)[number];

export interface PolicyDecision {
  readonly member: number;
  readonly standing: Standing;
  /** True if this audit suspends the member; an older suspension may still be in effect. */
  readonly suspend: boolean;
  /** Bit set over `REASONS`. */
  readonly reasons: number;
}

/** The part of a policy that objectives read. */
export type Tiers = Pick<Policy, 'bonusTiers' | 'penaltyTiers'>;

/**
 * An objective of the regulator: computes every member's standing after a step. Pure and linear in the number of
 * members. Decisions follow the order of the step's members; permuting or relabelling members does the same to them.
 */
export type Objective = (
  tiers: Tiers,
  step: AuditedStep,
  before: (member: number) => Standing,
) => PolicyDecision[];
