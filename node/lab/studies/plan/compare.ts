/** Compares a variant with today's community, for the same people. */
import type { Variant } from '../../../inputs/community/file/variant-schema.ts';
import { sum } from '../../../platform/util/sums.ts';
import type { AloneMember, Evaluation } from './evaluate.ts';
import { annuityFactor, cents, centsAddingUp, paybackYears, roundTo, YEAR_DAYS } from './finance.ts';
import { ownerNotes, type Party } from './owners.ts';
import { byCase } from './summary.ts';
import type { PlanCases, PlanComparison, PlanOutcome, PlanReport, PlanStake } from './types.ts';

export type Assumptions = Readonly<Pick<PlanReport, 'days' | 'discountPercent' | 'co2KgPerKwh'>>;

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
function sumCostAndImport(community: Evaluation, nonMembers: readonly AloneMember[], name: Case) {
  const aloneCost = (member: AloneMember) =>
    name === 'netted' ? member.uncontrolledCost : member.controlledAloneCost;
  return {
    cost: cents(community[name].cost + sum(nonMembers.map(aloneCost))),
    netImportWh: community[name].netImportWh + sum(nonMembers.map(({ netImportWh }) => netImportWh[name])),
  };
}

/** Each household's cost after incentives, by name. */
function listNettedBills(community: Evaluation, nonMembers: readonly AloneMember[]): Map<string, number> {
  return new Map([
    ...nonMembers.map(({ name, uncontrolledCost }) => [name, uncontrolledCost] as const),
    ...community.members.map(({ name, nettedCost, incentive }) => [name, nettedCost - incentive] as const),
  ]);
}

function findLeavers({ today, changed }: Alternatives): AloneMember[] {
  const staying = new Set(changed.members.map(({ name }) => name));
  return today.members.filter(({ name }) => !staying.has(name));
}

function computeOutcome(alternatives: Alternatives, assumptions: Assumptions, name: Case) {
  const { investment = 0, lifetimeYears, runningCostPerYear = 0 } = alternatives.variant;
  const perYear = YEAR_DAYS / assumptions.days;

  // Both sides cover the same people: joiners stand alone before the change, and leavers after it.
  const before = sumCostAndImport(alternatives.today, alternatives.joining, name);
  const after = sumCostAndImport(alternatives.changed, findLeavers(alternatives), name);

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
function listControlGains(community: Evaluation, nonMembers: readonly AloneMember[]): Map<string, number> {
  return new Map(
    [...nonMembers, ...community.members].map((each) => [
      each.name,
      each.uncontrolledCost - each.controlledAloneCost,
    ]),
  );
}

/** Without owners, each member keeps the change in its own devices' gain, for example under another tariff. */
function compareControlGains(alternatives: Alternatives, days: number): number[] {
  const before = listControlGains(alternatives.today, alternatives.joining);
  const after = listControlGains(alternatives.changed, findLeavers(alternatives));
  return alternatives.parties.map(({ name }) => ((after.get(name)! - before.get(name)!) * YEAR_DAYS) / days);
}

/**
 * Yearly, by party. Settlement divides the netted case. How members would divide a gain from coordination depends on
 * the prices that they agree on, so it is counted for the owners.
 */
function divideGains(
  alternatives: Alternatives,
  days: number,
  totals: PlanCases<number>,
): PlanCases<number[]> {
  const { parties, variant } = alternatives;
  const before = listNettedBills(alternatives.today, alternatives.joining);
  const after = listNettedBills(alternatives.changed, findLeavers(alternatives));
  const billSavings = parties.map(
    ({ name }) => (((before.get(name) ?? 0) - after.get(name)!) * YEAR_DAYS) / days,
  );

  // What a party earns for the owners is divided by their shares, after running costs.
  const ownersIncome =
    sum(billSavings.filter((_, i) => parties[i]!.earnsForOwners)) - (variant.runningCostPerYear ?? 0);
  const netted = centsAddingUp(
    parties.map(
      ({ share, earnsForOwners }, i) => (earnsForOwners ? 0 : billSavings[i]!) + share * ownersIncome,
    ),
    totals.netted,
  );

  const coordination = centsAddingUp(
    parties.some(({ share }) => share > 0)
      ? parties.map(({ share }) => share * (totals.optimum - totals.netted))
      : compareControlGains(alternatives, days),
  );
  return { netted, optimum: netted.map((gain, i) => cents(gain + coordination[i]!)) };
}

/** A total loss that appears in no member's own figure is unallocated, so any member may bear it. */
function findLosers(members: readonly PlanStake[], optimumGain: number) {
  const countLosingCases = (member: PlanStake) =>
    Object.values(member.netPresentValue ?? member.yearlyGain).filter((gain) => gain < 0).length;
  const names = (test: (member: PlanStake) => boolean) => members.filter(test).map(({ name }) => name);
  const isUndividedLoss = optimumGain < 0 && members.every(({ yearlyGain }) => yearlyGain.optimum >= 0);

  // A loser loses in both the netted and the optimum case, a possible loser in one.
  return {
    losers: names((member) => countLosingCases(member) === 2),
    possibleLosers: names((member) => isUndividedLoss || countLosingCases(member) === 1),
  };
}

export function compare(
  alternatives: Alternatives,
  assumptions: Assumptions,
): Omit<PlanComparison, 'pessimistic'> {
  const { variant, parties } = alternatives;
  const { investment = 0, lifetimeYears = null, runningCostPerYear = 0 } = variant;
  const outcomes = byCase((name) => computeOutcome(alternatives, assumptions, name));
  const gains = divideGains(
    alternatives,
    assumptions.days,
    byCase((name) => outcomes[name].yearlyGain),
  );

  const invested = centsAddingUp(parties.map(({ share }) => share * investment));
  const annuity = lifetimeYears === null ? null : annuityFactor(assumptions.discountPercent, lifetimeYears);
  const presentValues =
    annuity && byCase((name) => centsAddingUp(gains[name].map((gain, i) => gain * annuity - invested[i]!)));

  const members = parties.map(
    ({ name, role, share }, i): PlanStake => ({
      name,
      role,
      ownerPercent: roundTo(100 * share, 2),
      investment: invested[i]!,
      yearlyGain: byCase((each) => gains[each][i]!),
      netPresentValue: presentValues ? byCase((each) => presentValues[each][i]!) : null,
    }),
  );
  const ownersGain = byCase((name) => cents(sum(gains[name].filter((_, i) => parties[i]!.share > 0))));

  return {
    investment,
    lifetimeYears,
    runningCostPerYear,
    ...byCase(
      (name): PlanOutcome => ({
        ...outcomes[name],
        ownersYearlyGain: ownersGain[name],
        ownersPaybackYears: paybackYears(investment, ownersGain[name]),
        unallocatedYearlyGain: cents(outcomes[name].yearlyGain - sum(gains[name])),
      }),
    ),
    members,
    ...findLosers(members, outcomes.optimum.yearlyGain),
    notes: ownerNotes(variant, parties),
  };
}
