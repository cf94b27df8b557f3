/** Money that members pay or receive outside the chain, step by step. */

import { calendarMs } from '../../../chain/market/windows.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { OffChain } from '../../../home/analytics/kpi/community-step.ts';
import type { SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { createIncentiveTally } from '../../../inputs/tariffs/italy.ts';
import type { IncentiveSpec } from '../../../inputs/tariffs/schema.ts';
import { createOwnTerms } from './own-terms.ts';

const NONE: OffChain = {
  costNanoEur: 0n,
  gridOnlyNanoEur: 0n,
  standAloneNanoEur: 0n,
  uncontrolledNanoEur: 0n,
  nettedNanoEur: 0n,
  incentiveNanoEur: 0n,
};

/** Italy's incentive for the flows that `netWhOf` selects from each settled step. */
export function createSchemeTally(
  genesis: Genesis,
  spec: IncentiveSpec,
  netWhOf: (line: SettledStep['lines'][number], settled: SettledStep) => number,
) {
  const tally = createIncentiveTally(spec);
  // Members that only mine do not make a single home a community. Only homes that joined come after them.
  const homes = genesis.members.slice(0, genesis.members.findLastIndex(hasHousehold) + 1);

  return {
    result: tally.result,
    add(settled: SettledStep): void {
      const netImportWh = homes.map(() => 0);
      for (const line of settled.lines) {
        if (line.member < homes.length) netImportWh[line.member] = netWhOf(line, settled);
      }
      const { wholesaleMicroEurPerKwh } = settled.clearing;
      tally.add({ startMs: calendarMs(genesis, settled.step), wholesaleMicroEurPerKwh, netImportWh });
    },
  };
}

/** The incentive is hourly, so a step gets the change of the running total. By member. */
function createIncentives(genesis: Genesis, spec: IncentiveSpec): (settled: SettledStep) => bigint[] {
  const tally = createSchemeTally(genesis, spec, ({ importWh, exportWh }) => importWh - exportWh);
  let paid: readonly bigint[] = [];
  return (settled) => {
    const before = paid;
    tally.add(settled);
    paid = tally.result().byMemberNanoEur;
    return paid.map((amount, member) => amount - (before[member] ?? 0n));
  };
}

/** Returns a function that takes the settled steps in order, and sets `offChain` in their flows where there is any. */
export function createOffChainBook(
  genesis: Genesis,
  community: Pick<LoadedCommunity, 'plan' | 'models'> | null | undefined,
): <Step extends SettledStep>(settled: Step) => Step {
  const spec = community?.plan.file.tariff.incentive;
  const incentivesOf = spec && createIncentives(genesis, spec);
  const ownTermsOf = community && createOwnTerms(genesis, community);
  if (!incentivesOf && !ownTermsOf) return (settled) => settled;

  return (settled) => {
    const incentives = incentivesOf?.(settled) ?? [];
    const own = ownTermsOf?.(settled) ?? [];
    const flows = settled.flows.map(
      (home, member) =>
        home && {
          ...home,
          offChain: { ...NONE, ...own[member], incentiveNanoEur: incentives[member] ?? 0n },
        },
    );
    return { ...settled, flows };
  };
}
