/** The costs of one community, in currency units and not rounded. Unchanged homes are computed once for all variants. */

import type { HomeModel } from '../../../home/household/model.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { supplierOf } from '../../../inputs/community/file/suppliers.ts';
import { isEligible } from '../../../inputs/tariffs/italy.ts';
import { describeShortfalls } from '../../../outputs/reports/peaks.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import { sum } from '../../../platform/util/sums.ts';
import { hasDevices } from '../optimum/members.ts';
import { type ControlledHome, controlled, type UncontrolledHome, uncontrolled } from './alone.ts';
import { computeFee, computeMarkups, findInvoiceTerms } from './billing.ts';
import { createEnergySource } from './energy.ts';
import { incentiveOn, settleNetted } from './netted.ts';
import { optimise, type PlannedHome } from './optimise.ts';
import type { PlanPeriod } from './prices.ts';
import type { PlanCases } from './types.ts';

export interface AloneMember extends PlannedHome {
  readonly name: string;
  readonly flows: UncontrolledHome;
  readonly uncontrolledCost: number;
  readonly bestAloneCost: number;
  readonly controlledAloneCost: number;
  /** Energy from the grid minus energy to the grid, without and with control. */
  readonly netImportWh: PlanCases<number>;
}

export interface EvaluatedMember extends AloneMember {
  readonly nettedCost: number;
  readonly incentive: number;
}

/** One way to run the community. */
interface Operation {
  /** Net of the incentive. */
  readonly cost: number;
  readonly incentive: number;
  readonly gridImportWh: number;
  readonly netImportWh: number;
  readonly isLowerBound: boolean;
}

export interface Evaluation extends PlanCases<Operation> {
  readonly community: LoadedCommunity;
  readonly members: readonly EvaluatedMember[];
  /** The minimum cost if the incentive is ignored. */
  readonly optimumCost: number;
  readonly sharedWh: number;
  readonly notices: readonly string[];
}

export interface Evaluator {
  alone(community: LoadedCommunity): Promise<AloneMember[]>;
  evaluate(community: LoadedCommunity): Promise<Evaluation>;
}

export const units = (nanoEur: bigint): number => Number(nanoEur) / 1e9;
const cheaper = (a: Operation, b: Operation): Operation => (b.cost < a.cost ? b : a);

function createAlone(period: PlanPeriod, curtails: boolean, signal: AbortSignal): Evaluator['alone'] {
  const energyOf = createEnergySource(signal);
  const known = new WeakMap<HomeModel, { flows: UncontrolledHome; best: ControlledHome }>();

  return async (community) => {
    const { models, plan } = community;
    const energy = await energyOf(community);

    const members: AloneMember[] = [];
    for (const [m, model] of models.entries()) {
      const supplier = period.pricesOf(supplierOf(plan.file, m));
      const home = { home: plan.homes[m]!, model, energy: energy[m]!, supplier };

      const flows = known.get(model)?.flows ?? uncontrolled(period, home);
      const best = known.get(model)?.best ?? (await controlled(period, home, flows, { curtails, signal }));
      known.set(model, { flows, best });

      members.push({
        ...home,
        name: plan.file.members[m]!.name,
        flows,
        uncontrolledCost: units(flows.costNanoEur),
        bestAloneCost: units(best.bestNanoEur),
        controlledAloneCost: units(best.controlledNanoEur),
        netImportWh: { netted: flows.netImportWh, optimum: best.netImportWh },
      });
      await yieldToSignal(signal);
    }

    return members;
  };
}

async function optimumOf(
  period: PlanPeriod,
  { community: { plan }, members, netted, sharedWh }: ReturnType<typeof evaluateNetted>,
  curtails: boolean,
  signal: AbortSignal,
) {
  const common = period.pricesOf(supplierOf(plan.file));

  const hasControl = members.some(
    ({ model }) => hasDevices(model) || (curtails && model.exportLimitW !== undefined),
  );
  const nettedCost = netted.cost + netted.incentive;
  if (!hasControl && members.every(({ supplier }) => supplier === common)) {
    return { optimum: netted, optimumCost: nettedCost };
  }

  const terms = findInvoiceTerms(plan.file);
  const fees = members.length * computeFee(terms, period);
  const solve = async (incentive?: typeof plan.file.tariff.incentive): Promise<Operation> => {
    const result = await optimise(period, common, members, { curtails, incentive, terms, signal });
    const passedOn = units(result.incentiveNanoEur) * (terms?.incentiveShare ?? 1);
    return {
      cost: units(result.costNanoEur) + fees + (units(result.incentiveNanoEur) - passedOn),
      incentive: passedOn,
      gridImportWh: result.gridImportWh,
      netImportWh: result.gridImportWh - result.gridExportWh,
      isLowerBound: result.isLowerBound,
    };
  };

  const solved = await solve();
  // A single home cannot gain from sharing, so discard the few cents that the idealised programme saves.
  const alone = { ...solved, cost: sum(members.map(({ controlledAloneCost }) => controlledAloneCost)) };
  const avoidsFees = sharedWh === 0 && fees > 0 && alone.cost < solved.cost;
  const plain = members.length === 1 || avoidsFees ? alone : solved;

  const { incentive } = plan.file.tariff;
  const best = incentive && isEligible(members.length) ? await solve(incentive) : plain;
  return { optimum: cheaper(cheaper(best, plain), netted), optimumCost: Math.min(plain.cost, nettedCost) };
}

/** Shares the homes' uncontrolled flows. */
export function evaluateNetted(
  period: PlanPeriod,
  community: LoadedCommunity,
  homes: readonly AloneMember[],
): Omit<Evaluation, 'optimum' | 'optimumCost'> {
  const { file } = community.plan;
  const meters = homes.map(({ flows, supplier }) => ({ netWh: flows.netWh, supplier }));
  const settled = settleNetted(period.steps, period.pricesOf(supplierOf(file)), meters);
  const paid = file.tariff.incentive && incentiveOn(period, file.tariff.incentive, meters);

  const terms = findInvoiceTerms(file);
  // Homes that share nothing need no community, so a first roof brings the fee with it.
  const fee = settled.sharedWh > 0 ? computeFee(terms, period) : 0;
  const addedBy = (side: 'buy' | 'sell', wh: number, nanoEur: bigint) =>
    wh === 0 ? 0 : (wh / 1000) * computeMarkups(terms, units(nanoEur) / (wh / 1000))[side];

  const members = homes.map((home, m) => {
    const { receivedWh, receivedNanoEur, suppliedWh, suppliedNanoEur } = settled.shares[m]!;
    const invoiced =
      addedBy('buy', receivedWh, receivedNanoEur) - addedBy('sell', suppliedWh, suppliedNanoEur) + fee;
    return {
      ...home,
      nettedCost: units(settled.costsNanoEur[m]! + home.flows.monthlyNanoEur) + invoiced,
      incentive: units(paid?.byMemberNanoEur[m] ?? 0n) * (terms?.incentiveShare ?? 1),
    };
  });

  const netted = {
    cost: sum(members.map(({ nettedCost, incentive }) => nettedCost - incentive)),
    incentive: sum(members.map(({ incentive }) => incentive)),
    gridImportWh: settled.gridImportWh,
    netImportWh: sum(members.map(({ flows }) => flows.netImportWh)),
    isLowerBound: false,
  };

  const notices = [...(paid?.notices ?? []), ...describeShortfalls(listShortMembers(members))];
  return { community, members, netted, sharedWh: settled.sharedWh, notices };
}

/**
 * Today's community decides for all variants whether plants are curtailed at negative prices, by the rule of a study's
 * optimum. Otherwise the first battery would be credited with the gain from curtailing.
 */
export function createEvaluator(period: PlanPeriod, today: LoadedCommunity, signal: AbortSignal): Evaluator {
  const curtails = today.models.some(hasDevices);
  const alone = createAlone(period, curtails, signal);
  return {
    alone,
    async evaluate(community) {
      const shared = evaluateNetted(period, community, await alone(community));
      return { ...shared, ...(await optimumOf(period, shared, curtails, signal)) };
    },
  };
}

/** The members whose connection leaves a car or water heater short, even if it charges at once. */
export const listShortMembers = (members: readonly AloneMember[]) =>
  members.flatMap(({ name, flows }) => (flows.shortfallWh > 0 ? { name, wh: flows.shortfallWh } : []));
