/**
 * Compares schemes on the same community: the chain's rules under policies, other systems' rules, and the baselines.
 */

import type { Genesis } from '../../../chain/protocol/types.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { BASELINES, type BaselineName } from '../baselines/baselines.ts';
import { welfareNanoEur } from '../baselines/welfare.ts';
import { bestWelfareNanoEur } from './best-welfare.ts';
import { communityCostNanoEur, type MemberBill, memberBills } from './bills.ts';
import type { CommunityStep } from './community-step.ts';
import { sumExpelled } from './expelled.ts';
import { type KpiReferences, type KpiTable, kpisOf } from './kpi-table.ts';
import { createKpiTally } from './kpi-tally.ts';
import type { Measure } from './measures.ts';
import type { PricePair } from './quality-kpis.ts';
import { netLoadsOf, referencesOf, storedAfter } from './references.ts';
import type { CommunityFlows } from './regulation.ts';
import { communityStepOf, emptyTradeQuality, type SettledStep, type TradeQuality } from './settled-step.ts';
import { isWorseOff, type StoreGain } from './stores.ts';
import { communityStepFromOutcome } from './to-community-step.ts';

/** A scheme's outcome for one community. */
export interface SchemeResult {
  readonly kpis: KpiTable;
  readonly quality: TradeQuality;
  readonly bills: readonly MemberBill[];
  /** By bill: what the member's stores gained beyond stand-alone. Absent: none. */
  readonly storeGains?: readonly StoreGain[];
  /** What homes imported after their expulsion, which the KPIs omit. */
  readonly expelledImportWh?: number;
  /** Only for a run of the chain's rules: its policy's measure, and the flows that give it. */
  readonly regulation?: { readonly measure: Measure; readonly flows: CommunityFlows };
}

/** In nanoEUR. */
export function sumSavingsWithStores({ bills, storeGains = [] }: SchemeResult): number {
  const savings = bills.map(
    (bill, i) => bill.savingsNanoEur + (storeGains[i]?.storedDifferenceNanoEur ?? 0n),
  );
  return Number(savings.reduce((sum, saving) => sum + saving, 0n));
}

export function countWorseOffWithStores({ bills, storeGains = [] }: SchemeResult): number {
  return bills.filter((bill, i) => isWorseOff(bill.savingsNanoEur, storeGains[i])).length;
}

/** An expelled home adds the same amount to each, so it saves nothing. */
const COST_KPIS = [
  'membersCostNanoEur',
  'communityCostNanoEur',
  'standAloneCostNanoEur',
  'gridOnlyCostNanoEur',
] as const;

/** The common reference for all schemes of a community. */
export interface SchemeReference {
  /** The community's cost under the reference rule without a policy. */
  readonly referenceCostNanoEur: bigint;
}

/** A baseline over the metered net loads of a run; the seed determines its random draws. */
function baselineSteps(
  genesis: Genesis,
  steps: readonly SettledStep[],
  given: { name: BaselineName; seed: bigint },
): { steps: CommunityStep[]; welfare: NonNullable<KpiReferences['welfare']> } {
  const { name, seed } = given;
  const rng = createRng(deriveSeed(seed, `baseline ${name}`));

  let welfare = 0n;
  let optimum = 0n;
  const communitySteps = steps.map((settled) => {
    const input = netLoadsOf(genesis, settled);
    const outcome = BASELINES[name](input, rng);
    welfare += welfareNanoEur(input, outcome.trades);
    optimum += bestWelfareNanoEur(input);

    const flows = settled.lines.map(({ member }) => settled.flows[member]!);
    const step = communityStepFromOutcome(input, outcome, { step: settled.step, flows, tier: 'auction' });

    // The baseline traded at break-even prices, which leave the charges out of every imported Wh.
    const charges = settled.prices.buyMicroEurPerKwh - input.gridBuyMicroEurPerKwh;
    step.gridBuyMicroEurPerKwh += charges;
    for (const [row, line] of step.members.entries()) {
      const { standAlone, offChain } = flows[row]!;
      line.costNanoEur += valueNanoEur(line.importWh, charges) + (offChain?.costNanoEur ?? 0n);
      Object.assign(line, { standAlone, offChain });
      step.networkFeesNanoEur += valueNanoEur(line.boughtAuctionWh, charges);
    }

    return step;
  });

  return { steps: communitySteps, welfare: { welfareNanoEur: welfare, optimumNanoEur: optimum } };
}

/** The step with the flows of the stand-alone baseline, where they are known. */
function withoutCommunity(settled: SettledStep): SettledStep {
  const lines = settled.lines.map((line) => {
    const netWh = settled.flows[line.member]?.standAlone?.netWh ?? line.importWh - line.exportWh;
    return { ...line, importWh: Math.max(0, netWh), exportWh: Math.max(0, -netWh) };
  });

  const flows = settled.flows.map((home) => {
    if (home?.standAlone === undefined) return home;
    const { netWh, storedWh, loadWh, pvWh } = home.standAlone;
    const takenWh = netWh - loadWh + pvWh;

    const offChain = home.offChain && {
      ...home.offChain,
      costNanoEur: home.offChain.standAloneNanoEur,
      gridOnlyNanoEur: home.offChain.standAloneNanoEur,
      incentiveNanoEur: 0n,
    };
    const battery = { storedWh, chargedWh: Math.max(0, takenWh), dischargedWh: Math.max(0, -takenWh) };
    return { ...home, ...battery, loadWh, pvWh, offChain };
  });

  return { ...settled, lines, flows };
}

export function schemeReferenceOf(reference: readonly SettledStep[]): SchemeReference {
  return {
    referenceCostNanoEur: communityCostNanoEur(reference.map(communityStepOf)),
  };
}

/**
 * A run of the chain's rules, or of a replica. Welfare: trades at the aggregator's prices, against the optimal trade
 * for the same orders. Price of regulation: the community's extra cost over the reference, fund included.
 */
export function schemeOfRun(
  genesis: Genesis,
  steps: readonly SettledStep[],
  given: { yardstick: SchemeReference; priceForecasts?: readonly PricePair[] },
): SchemeResult {
  const { yardstick, priceForecasts = [] } = given;
  const tally = createKpiTally(genesis);
  const communitySteps = steps.map(tally.add);

  const expelled = steps.map((settled) => sumExpelled(settled));
  const expelledNanoEur = expelled.reduce((sum, { costNanoEur }) => sum + costNanoEur, 0n);
  const expelledImportWh = expelled.reduce((sum, { importWh }) => sum + importWh, 0);

  const withPolicyNanoEur = -communityCostNanoEur(communitySteps) - expelledNanoEur;
  const kpis = tally.kpis({
    priceForecasts,
    regulation: { withoutPolicyNanoEur: -yardstick.referenceCostNanoEur, withPolicyNanoEur },
  });
  for (const key of COST_KPIS) kpis[key] = BigInt(kpis[key]!) + expelledNanoEur;
  return { kpis, quality: tally.quality, bills: tally.totals.bills(), expelledImportWh };
}

/** A baseline on the metered net loads of a run. Pool trades have no individual price, so trade quality is omitted. */
export function schemeOfBaseline(
  genesis: Genesis,
  reference: readonly SettledStep[],
  given: { name: BaselineName; seed: bigint },
): SchemeResult {
  // Without a market no battery would serve its neighbours.
  const loads = given.name === 'grid-only' ? reference.map(withoutCommunity) : reference;
  const { steps, welfare } = baselineSteps(genesis, loads, given);
  const { optimumCostNanoEur } = referencesOf(genesis, loads);
  return {
    kpis: kpisOf(steps, { welfare, optimumCostNanoEur, ...storedAfter(loads.at(-1)) }),
    quality: emptyTradeQuality(),
    bills: memberBills(steps),
  };
}
