/** Compares a variant with today's community, for the same people. */
import type { Variant } from '../../../inputs/community/file/variant-schema.ts';
import type { AloneMember, Evaluation } from './evaluate.ts';
import { annuityFactor, cents, centsAddingUp, paybackYears, roundTo, total, YEAR_DAYS } from './finance.ts';
import { ownerNotes, type Party } from './owners.ts';
import { byCase } from './summary.ts';
import type { PlanCases, PlanComparison, PlanOutcome, PlanStake } from './types.ts';

export interface Assumptions {
  readonly days: number;
  readonly discountPercent: number;
  readonly co2KgPerKwh: number;
}

export interface Alternatives {
  readonly variant: Variant;
  readonly parties: readonly Party[];
  readonly today: Evaluation;
  readonly changed: Evaluation;
  /** The neighbours who join, as they are today. */
  readonly joining: readonly AloneMember[];
}

type Case = keyof PlanCases<unknown>;

/** Cost and net import of the community plus the non-members. */
function sideOf(inside: Evaluation, outside: readonly AloneMember[], name: Case) {
  const aloneCost = (member: AloneMember) =>
    name === 'netted' ? member.uncontrolledCost : member.controlledAloneCost;
  return {
    cost: cents(inside[name].cost + total(outside.map(aloneCost))),
    netImportWh: inside[name].netImportWh + total(outside.map(({ netImportWh }) => netImportWh[name])),
  };
}

/** By name, in the netted case. */
function billsOf(inside: Evaluation, outside: readonly AloneMember[]): Map<string, number> {
  return new Map([
    ...outside.map(({ name, uncontrolledCost }) => [name, uncontrolledCost] as const),
    ...inside.members.map(({ name, nettedCost, incentive }) => [name, nettedCost - incentive] as const),
  ]);
}

function leavingOf({ today, changed }: Alternatives): AloneMember[] {
  const staying = new Set(changed.members.map(({ name }) => name));
  return today.members.filter(({ name }) => !staying.has(name));
}

function outcomeOf(alternatives: Alternatives, assumptions: Assumptions, name: Case) {
  const { investment = 0, lifetimeYears, runningCostPerYear = 0 } = alternatives.variant;
  const perYear = YEAR_DAYS / assumptions.days;
  const before = sideOf(alternatives.today, alternatives.joining, name);
  const after = sideOf(alternatives.changed, leavingOf(alternatives), name);
  const yearlyGain = cents((before.cost - after.cost) * perYear - runningCostPerYear);
  const avoidedKwh = (before.netImportWh - after.netImportWh) / 1000;
  return {
    costToday: before.cost,
    costWithVariant: after.cost,
    yearlyGain,
    paybackYears: paybackYears(investment, yearlyGain),
    netPresentValue:
      lifetimeYears === undefined
        ? null
        : cents(yearlyGain * annuityFactor(assumptions.discountPercent, lifetimeYears) - investment),
    co2AvoidedKgPerYear: roundTo(avoidedKwh * assumptions.co2KgPerKwh * perYear, 1),
  };
}

/** By name, each member's gain from controlling its own devices without a community. */
function ownGainsOf(inside: Evaluation, outside: readonly AloneMember[]): Map<string, number> {
  return new Map(
    [...outside, ...inside.members].map((each) => [
      each.name,
      each.uncontrolledCost - each.controlledAloneCost,
    ]),
  );
}

/** Without owners, each member keeps the change in its own devices' gain, for example under another tariff. */
function ownExtrasOf(alternatives: Alternatives, days: number): number[] {
  const before = ownGainsOf(alternatives.today, alternatives.joining);
  const after = ownGainsOf(alternatives.changed, leavingOf(alternatives));
  return alternatives.parties.map(({ name }) => ((after.get(name)! - before.get(name)!) * YEAR_DAYS) / days);
}

/**
 * Yearly, by party. Settlement divides the netted case. How members would divide a gain from coordination depends on
 * the prices that they agree on, so it is counted for the owners.
 */
function gainsOf(alternatives: Alternatives, days: number, totals: PlanCases<number>): PlanCases<number[]> {
  const { parties, variant } = alternatives;
  const before = billsOf(alternatives.today, alternatives.joining);
  const after = billsOf(alternatives.changed, leavingOf(alternatives));
  const own = parties.map(({ name }) => (((before.get(name) ?? 0) - after.get(name)!) * YEAR_DAYS) / days);
  const earned = total(own.filter((_, i) => parties[i]!.earnsForOwners)) - (variant.runningCostPerYear ?? 0);
  const netted = centsAddingUp(
    parties.map(({ share, earnsForOwners }, i) => (earnsForOwners ? 0 : own[i]!) + share * earned),
    totals.netted,
  );
  const extra = centsAddingUp(
    parties.some(({ share }) => share > 0)
      ? parties.map(({ share }) => share * (totals.optimum - totals.netted))
      : ownExtrasOf(alternatives, days),
  );
  return { netted, optimum: netted.map((gain, i) => cents(gain + extra[i]!)) };
}

/** A total loss that appears in no member's own figure is unallocated, so any member may bear it. */
function losersOf(members: readonly PlanStake[], optimumGain: number) {
  const lostCases = (member: PlanStake) =>
    Object.values(member.netPresentValue ?? member.yearlyGain).filter((gain) => gain < 0).length;
  const names = (test: (member: PlanStake) => boolean) => members.filter(test).map(({ name }) => name);
  const isUndividedLoss = optimumGain < 0 && members.every(({ yearlyGain }) => yearlyGain.optimum >= 0);
  return {
    losers: names((member) => lostCases(member) === 2),
    possibleLosers: names((member) => isUndividedLoss || lostCases(member) === 1),
  };
}

export function compare(
  alternatives: Alternatives,
  assumptions: Assumptions,
): Omit<PlanComparison, 'pessimistic'> {
  const { variant, parties } = alternatives;
  const { investment = 0, lifetimeYears = null, runningCostPerYear = 0 } = variant;
  const outcomes = byCase((name) => outcomeOf(alternatives, assumptions, name));
  const gains = gainsOf(
    alternatives,
    assumptions.days,
    byCase((name) => outcomes[name].yearlyGain),
  );
  const paid = centsAddingUp(parties.map(({ share }) => share * investment));
  const factor = lifetimeYears === null ? null : annuityFactor(assumptions.discountPercent, lifetimeYears);
  const values =
    factor && byCase((name) => centsAddingUp(gains[name].map((gain, i) => gain * factor - paid[i]!)));
  const members = parties.map(
    ({ name, role, share }, i): PlanStake => ({
      name,
      role,
      ownerPercent: roundTo(100 * share, 2),
      investment: paid[i]!,
      yearlyGain: byCase((each) => gains[each][i]!),
      netPresentValue: values ? byCase((each) => values[each][i]!) : null,
    }),
  );
  const ownersGain = byCase((name) => cents(total(gains[name].filter((_, i) => parties[i]!.share > 0))));

  return {
    investment,
    lifetimeYears,
    runningCostPerYear,
    ...byCase(
      (name): PlanOutcome => ({
        ...outcomes[name],
        ownersYearlyGain: ownersGain[name],
        ownersPaybackYears: paybackYears(investment, ownersGain[name]),
        unallocatedYearlyGain: cents(outcomes[name].yearlyGain - total(gains[name])),
      }),
    ),
    members,
    ...losersOf(members, outcomes.optimum.yearlyGain),
    notes: ownerNotes(variant, parties),
  };
}
