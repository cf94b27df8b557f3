/** Measures what a controller changes, by running the same homes and seed without it. */
import { accountFromName } from '../../../chain/protocol/accounts.ts';
import { communityStepOf } from '../../../home/analytics/kpi/settled-step.ts';
import { type ControllerChoice, isControlled } from '../../../inputs/community/controller-choice.ts';
import type { ControllerCosts, ControllerEffect } from '../../../outputs/reports/controller.ts';
import { type StudiedCommunity, savingsOptionsOf } from '../market/community.ts';
import { sumCostNanoEur } from '../savings/members.ts';
import { createSavingsReporter } from '../savings/reporter.ts';
import type { MemberSavings, SavingsReport } from '../savings/types.ts';
import { type PolicyTerms, runUnderPolicy } from './run.ts';

export function compareController(
  choice: ControllerChoice,
  savings: SavingsReport,
  without: SavingsReport,
): ControllerEffect {
  const sumCosts = (includes: (member: MemberSavings) => boolean): ControllerCosts => ({
    costNanoEur: sumCostNanoEur(savings.members.filter(includes)),
    costWithoutNanoEur: sumCostNanoEur(without.members.filter(includes)),
  });
  const isOwn = ({ id }: MemberSavings) => isControlled(choice, accountFromName(id));
  const homes = savings.members.filter(isOwn);

  return {
    ...sumCosts(isOwn),
    currency: savings.currency,
    isEstimate: false,
    homes: homes.map(({ id, name }) => ({ id, name, ...sumCosts((member) => member.id === id) })),
    others: homes.length === savings.members.length ? null : sumCosts((member) => !isOwn(member)),
  };
}

async function studySavings(
  community: StudiedCommunity,
  terms: PolicyTerms,
  signal: AbortSignal,
): Promise<SavingsReport> {
  const reporter = await createSavingsReporter({ ...savingsOptionsOf(community, terms), optimum: false });

  await runUnderPolicy(
    community,
    { ...terms, phase: 'estimate', onStep: (settled) => reporter.add(settled, communityStepOf(settled)) },
    signal,
  );
  return reporter.report();
}

/**
 * `community` is warmed up. A market-only run passes its own savings as `known`; for a testnet, both sides are studies.
 * Null without a controller. Throws CONTROLLER_FILE, POLICY_FILE, and the signal's reason.
 */
export async function measureController(
  community: StudiedCommunity,
  terms: PolicyTerms,
  signal: AbortSignal,
  known?: SavingsReport,
): Promise<ControllerEffect | null> {
  if (community.controller === undefined) return null;

  const savings = known ?? (await studySavings(community, terms, signal));
  const without = await studySavings({ ...community, controller: undefined }, terms, signal);
  return { ...compareController(community.controller, savings, without), isEstimate: known === undefined };
}
