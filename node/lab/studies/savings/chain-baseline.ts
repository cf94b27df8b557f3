/** Adds the stand-alone and off-chain parts to the flows of a finished run on nodes, real or simulated. */

import { inferMetering } from '../../../chain/accounting/member-step.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { configuredHome } from '../../../daemon/roles/member/configured-home.ts';
import { pastOf } from '../../../daemon/roles/member/household-history.ts';
import { PRIORS } from '../../../daemon/roles/member/priors.ts';
import { privateTermsOf } from '../../../daemon/roles/member/private-terms.ts';
import { createCommunityForecast } from '../../../home/agent/community-forecast.ts';
import { createHomeForecast } from '../../../home/agent/home-forecast.ts';
import type { MarketView } from '../../../home/agent/interface.ts';
import { createOutlook, type PublishedPrices } from '../../../home/agent/outlook.ts';
import { PRICING } from '../../../home/agent/pricing.ts';
import { policyOfStep, type SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import { homeBatteries, type StandAloneFlow } from '../../../home/analytics/kpi/stand-alone.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import type { CommunityPlan } from '../../../inputs/community/file/plan.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import type { ChainData, Clearing } from '../../../outputs/reports/chain/collect.ts';
import { pricedSteps } from '../../../outputs/reports/chain/kpis.ts';
import type { FlowsOf, HouseFlows } from '../../../outputs/reports/chain/steps.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { createOffChainBook } from './off-chain.ts';
import { createStandAloneHome, needsPlanner } from './stand-alone.ts';

interface RunNode {
  readonly config: NodeConfig;
  readonly model?: HomeModel | undefined;
}

interface FinishedRun {
  readonly genesis: Genesis;
  readonly flowsOf: FlowsOf;
  readonly plan: CommunityPlan | undefined;
  readonly nodes: readonly RunNode[];
  readonly publishedPrices?: PublishedPrices | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** By member. */
export const modelsOf = ({ genesis, nodes }: Pick<FinishedRun, 'genesis' | 'nodes'>): HomeModel[] =>
  genesis.members.map((_, member) => nodes.find(({ config }) => config.member === member)?.model ?? {});

/** The market view of a stand-alone home planning a step: that step's price, and the last temperature. */
function viewBefore(
  genesis: Genesis,
  settled: SettledStep,
  clearings: ReadonlyMap<number, Clearing>,
): MarketView {
  const { step } = settled;
  const planned = clearings.get(step)!;
  const { wholesaleMicroEurPerKwh, temperatureCentiC } = clearings.get(step - 1) ?? planned;
  return {
    clockMs: deliveryStartMs(genesis, step - 1),
    height: step,
    wholesaleMicroEurPerKwh,
    temperatureCentiC,
    references: new Map([[step, planned.wholesaleMicroEurPerKwh]]),
    policy: policyOfStep(genesis, settled),
    isNetted: () => true,
    bonusBps: BPS_ONE,
    penaltyBps: BPS_ONE,
    suspendedUntilStep: 0,
  };
}

/** By member: its first settled step, if its flows are known in all of its steps. */
function findKnownHomes(steps: readonly SettledStep[]): Map<number, number> {
  const firstSteps = new Map<number, number>();
  const unknown = new Set<number>();
  for (const { step, lines, flows } of steps) {
    for (const { member } of lines) {
      if (!firstSteps.has(member)) firstSteps.set(member, step);
      if (flows[member] === undefined) unknown.add(member);
    }
  }

  for (const member of unknown) firstSteps.delete(member);
  return firstSteps;
}

/** The households' agents, configured as on their nodes, by member; only for homes whose flows are known. */
function createHomes(run: FinishedRun, steps: readonly SettledStep[]) {
  const firstSteps = findKnownHomes(steps);
  const { genesis, nodes, publishedPrices } = run;
  const policies = [...new Set(steps.map((settled) => policyOfStep(genesis, settled)))];
  const history = nodes.find(({ model }) => model?.start)?.model?.start?.history;
  const outlook = createOutlook({ genesis, usual: PRIORS, history, publishedPrices });
  const community = createCommunityForecast({ genesis, outlook, homes: () => [] });
  const batteries = homeBatteries(genesis, undefined, modelsOf(run));

  const homes = nodes.flatMap(({ config, model }) => {
    const { member: account, household } = config;
    if (account === null || household === null || !firstSteps.has(account)) return [];

    const member = genesis.members[account]!;
    const home = configuredHome(member, { config, model });
    const battery = { ...batteries[account]!, powerW: home.batteryPowerW };
    const equipment = { ...privateTermsOf(genesis, model), genesis, battery, dispatcher: household.battery };

    const planner = () => ({
      ...equipment,
      account,
      neighbourhood: member.neighbourhood,
      connectionW: member.connectionW,
      forecast: createHomeForecast({ genesis, home, outlook, hasNoLoad: equipment.hasNoLoad }),
      past: household.knowsPast ? pastOf({ config, genesis, member, model }, firstSteps.get(account)!) : [],
      pricing: PRICING[household.pricing],
      sizing: household.sizing,
      trading: household.batteryTrading ? { reserveWh: household.batteryReserveWh } : null,
      community,
      rng: createRng(0n),
    });

    const isPassive = battery.capacityWh === 0 && !equipment.flexible?.length;
    const plans = policies.some((policy) =>
      needsPlanner({ ...equipment, genesis: { ...genesis, policy } }, model),
    );
    const alone = createStandAloneHome(equipment, plans ? planner() : null);
    return [[account, { ...alone, isPassive }] as const];
  });

  return { outlook, community, homes: new Map(homes) };
}

/** By step and member. Null unless every step from the first on was settled. */
async function replayAlone(
  data: ChainData,
  run: FinishedRun,
  steps: readonly SettledStep[],
): Promise<StandAloneFlow[][] | null> {
  if (steps.length === 0 || steps.some(({ step }, i) => step !== i)) return null;
  const isSoleHome = run.genesis.members.filter(hasHousehold).length === 1;

  const { outlook, community, homes } = createHomes(run, steps);
  const clearings = new Map(data.clearings.map((clearing) => [clearing.step, clearing]));

  const decide = (step: number): void => {
    if (step >= steps.length) return;
    const view = viewBefore(run.genesis, steps[step]!, clearings);
    outlook.observe(view);
    community.observe([]);
    for (const { member } of steps[step]!.lines) homes.get(member)?.decide(step, view);
  };
  decide(0);

  const byStep: StandAloneFlow[][] = [];
  for (const { step, lines } of steps) {
    await yieldToSignal(run.signal);
    // As on a node, a home decides a step before the previous one is delivered.
    decide(step + 1);

    const flows: StandAloneFlow[] = [];
    for (const line of lines) {
      const home = homes.get(line.member);
      if (home === undefined) continue;

      const {
        loadWh,
        pvWh,
        storedWh,
        flexibleWh = 0,
        curtailedWh = 0,
      } = run.flowsOf(accountName(line.member), step)!;
      const alone = home.deliver(step, { loadWh: loadWh - flexibleWh, pvWh: pvWh + curtailedWh });

      // These homes behaved as they would alone, and their meters are more exact than a replay.
      const isUnchanged = (home.isPassive || isSoleHome) && inferMetering(line, []).metering === 'exact';
      const netWh = line.importWh - line.exportWh;
      const uncontrolledWh = home.isPassive ? netWh : alone.uncontrolledWh;
      flows[line.member] = isUnchanged ? { ...alone, netWh, uncontrolledWh, storedWh, loadWh, pvWh } : alone;
    }

    byStep.push(flows);
  }
  return byStep;
}

/** The stand-alone cost of a home whose flows are unknown in some step is based on its metered flows. */
export async function withBaseline(data: ChainData, run: FinishedRun): Promise<FlowsOf> {
  const { genesis, flowsOf, plan } = run;
  const steps = pricedSteps(data, run);
  const alone = await replayAlone(data, run, steps);
  const withOffChain = createOffChainBook(genesis, plan && { plan, models: modelsOf(run) });

  const known = new Map<string, HouseFlows>();
  for (const settled of steps) {
    const { step } = settled;
    const flows: SettledStep['flows'] = settled.flows.map(
      (home, member) => home && { ...home, standAlone: alone?.[step]?.[member] },
    );

    for (const [member, home] of withOffChain({ ...settled, flows }).flows.entries()) {
      if (home === undefined) continue;
      const { standAlone, offChain } = home;
      known.set(`${accountName(member)} ${step}`, {
        ...flowsOf(accountName(member), step)!,
        standAlone,
        offChain,
      });
    }
  }

  return (member, step) => known.get(`${member} ${step}`) ?? flowsOf(member, step);
}
