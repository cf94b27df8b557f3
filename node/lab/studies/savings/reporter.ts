/** Builds the savings report from the settled steps of a market-only study or a full simulation. */

import { computePoolPrices, sharingTerms } from '../../../chain/market/sharing/terms.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import { localClock, localeOf } from '../../../chain/protocol/locale.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { HomeEnergy } from '../../../home/agent/home-forecast.ts';
import { createBillTotals, type MemberBill } from '../../../home/analytics/kpi/bills.ts';
import type { CommunityStep } from '../../../home/analytics/kpi/community-step.ts';
import type { SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { HomeBattery } from '../../../home/analytics/kpi/stand-alone.ts';
import { createStoreTally, type StoreGain, type StoreTally } from '../../../home/analytics/kpi/stores.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { createOptimumSolver, type OptimumSolver } from '../optimum/optimum.ts';
import { createEnergyTally, type MemberEnergy } from './energy.ts';
import { createSupplierPrices, equipmentOf } from './members.ts';
import { createNettedCost } from './netted.ts';
import { createSchemeTally } from './off-chain.ts';
import type { MemberSavings, SavingsReport, SavingsRow } from './types.ts';

export interface SavingsOptions {
  readonly name: string;
  readonly genesis: Genesis;
  readonly batteries: readonly HomeBattery[];
  readonly community: Pick<LoadedCommunity, 'plan' | 'models' | 'warnings'> | null;
  /** By member. */
  readonly models: readonly HomeModel[];
  readonly steps: number;
  /** Default: true. */
  readonly optimum?: boolean | undefined;
}

export interface SavingsReporter {
  /** Takes steps whose flows have their stand-alone and off-chain parts. */
  add(settled: SettledStep, step: CommunityStep): void;
  /** Call after the last step. */
  report(): SavingsReport;
}

interface Account extends MemberBill, MemberEnergy, StoreGain {
  readonly ownDevicesGainNanoEur: bigint;
  readonly hasIncentive: boolean;
  readonly isNetMetered: boolean;
}

/** A smaller gap between netted cost and optimum is within the solver's tolerance and the rounding to whole Wh. */
const MIN_POTENTIAL = { nanoEur: 10_000_000, share: 0.001 };

function rowOf(accounts: readonly Account[]): SavingsRow {
  const money = (key: keyof Account & `${string}NanoEur`) =>
    String(accounts.reduce((sum, account) => sum + account[key], 0n));
  const wh = (of: (account: Account) => number) => accounts.reduce((sum, account) => sum + of(account), 0);
  const loadWh = wh((account) => account.loadWh);
  const sufficiency = (gridWh: number) => (loadWh === 0 ? null : Math.max(0, 1 - gridWh / loadWh));
  return {
    standAloneCostNanoEur: money('standAloneNanoEur'),
    costNanoEur: money('costNanoEur'),
    savingNanoEur: money('savingsNanoEur'),
    incentiveNanoEur: accounts[0]?.hasIncentive ? money('incentiveNanoEur') : null,
    uncontrolledCostNanoEur: money('uncontrolledNanoEur'),
    ownDevicesGainNanoEur: money('ownDevicesGainNanoEur'),
    storedDifferenceWh: wh((account) => account.storedDifferenceWh),
    storedDifferenceNanoEur: money('storedDifferenceNanoEur'),
    storedUncertaintyNanoEur: money('storedUncertaintyNanoEur'),
    loadWh,
    pvWh: wh((account) => account.pvWh),
    curtailedWh: wh((account) => account.curtailedWh),
    receivedWh: wh((account) => account.receivedWh),
    suppliedWh: wh((account) => account.suppliedWh),
    selfSufficiency: sufficiency(wh((account) => account.importWh - account.receivedWh)),
    standAloneSelfSufficiency: sufficiency(wh((account) => account.standAloneImportWh)),
    isLoadKnown: !accounts.some(
      (account) => account.hasUnknownFlows || (account.isNetMetered && account.pvWh > 0),
    ),
  };
}

function solverFor({ genesis, batteries, models, steps, community }: SavingsOptions): Promise<OptimumSolver> {
  const terms = sharingTerms(genesis, genesis.policy.tariff);
  const clock = localClock(genesis.policy);
  return createOptimumSolver({
    homes: genesis.members.filter(hasHousehold),
    batteries,
    models,
    calendar: genesis,
    steps,
    offsetMs: (utcMs) => clock(utcMs).offsetMs,
    hasCharges: terms.networkMicroEurPerKwh + terms.leviesMicroEurPerKwh > 0,
    incentive: community?.plan.file.tariff.incentive,
  });
}

/** By member; those without a line take no part in the step. */
function exogenousOf({ lines, flows }: SettledStep): HomeEnergy[] {
  const energy: HomeEnergy[] = [];
  for (const { member } of lines) energy[member] = flows[member]!.standAlone?.exogenous ?? flows[member]!;
  return energy;
}

function flexibilityOf(
  solver: OptimumSolver | null,
  nettedNanoEur: bigint,
  actualNanoEur: bigint,
  members: readonly MemberSavings[],
) {
  const costs = { nettedCostNanoEur: String(nettedNanoEur), actualCostNanoEur: String(actualNanoEur) };
  if (solver === null) return { ...costs, optimum: null, capture: null };

  const { costNanoEur, isLowerBound } = solver.result();
  const potential = Number(nettedNanoEur - costNanoEur);
  const least = Math.max(MIN_POTENTIAL.nanoEur, MIN_POTENTIAL.share * Math.abs(Number(nettedNanoEur)));
  const hasDevices = members.some(({ equipment: own }) => own.batteryKwh + own.cars + own.waterHeaters > 0);
  const capture = Number(nettedNanoEur - actualNanoEur) / potential;

  return {
    ...costs,
    optimum: { costNanoEur: String(costNanoEur), isLowerBound },
    capture: hasDevices && potential >= least ? Number(capture.toFixed(6)) : null,
  };
}

function accountsOf(
  { genesis, community }: SavingsOptions,
  bills: readonly MemberBill[],
  energy: readonly MemberEnergy[],
  stores: StoreTally,
): Account[] {
  return bills
    .filter(({ member }) => hasHousehold(genesis.members[member]!))
    .map((bill) => ({
      ...bill,
      ...energy[bill.member]!,
      ownDevicesGainNanoEur: bill.uncontrolledNanoEur - bill.standAloneNanoEur,
      ...stores.gain(bill.member),
      hasIncentive: community?.plan.file.tariff.incentive !== undefined,
      isNetMetered: community?.models[bill.member]?.isNetMetered === true,
    }));
}

const isModelled = ({ series }: HomeModel = {}): boolean => !series?.loadWh || !series.pvWh;

export async function createSavingsReporter(options: SavingsOptions): Promise<SavingsReporter> {
  const { name, genesis, community, models } = options;
  const file = community?.plan.file;
  const solver = options.optimum === false ? null : await solverFor(options);

  const spec = file?.tariff.incentive;
  const incentive = spec && createSchemeTally(genesis, spec, (line) => line.importWh - line.exportWh);
  const bills = createBillTotals();
  const energy = createEnergyTally(genesis);
  const netted = createNettedCost(genesis, spec);
  const suppliers = createSupplierPrices(genesis, models);
  const stores = createStoreTally(genesis, models);
  let fundChangeNanoEur = 0n;

  const memberOf = (account: Account): MemberSavings => ({
    id: accountName(account.member),
    name: file?.members[account.member]?.name ?? accountName(account.member),
    ...rowOf([account]),
    ...(account.hasUnknownFlows && {
      hasUnknownFlows: true,
      selfSufficiency: null,
      standAloneSelfSufficiency: null,
    }),
    nettedCostNanoEur: String(netted.memberCostNanoEur(account.member)),
    equipment: equipmentOf(options, account.member),
    supplierPrices: suppliers.of(account.member),
    sharedByMonthWh: account.sharedByMonthWh,
    sharedByHourWh: account.sharedByHourWh,
  });

  return {
    add(settled, step) {
      const prices = { ...settled.prices, ...computePoolPrices(genesis.policy.tariff, settled.prices) };
      bills.add(step);
      energy.add(settled, step);
      netted.add(settled);
      suppliers.add(settled);
      incentive?.add(settled);
      fundChangeNanoEur += step.fundDeltaNanoEur;
      stores.add(settled);

      const { wholesaleMicroEurPerKwh } = settled.clearing;
      solver?.add({ step: settled.step, wholesaleMicroEurPerKwh, prices, energy: exogenousOf(settled) });
    },
    report() {
      const accounts = accountsOf(options, bills.result(), energy.members, stores);
      const total = rowOf(accounts);
      const members = accounts.map(memberOf);
      const actual = BigInt(total.standAloneCostNanoEur) - BigInt(total.savingNanoEur) - fundChangeNanoEur;

      return {
        name,
        ...localeOf(genesis.policy),
        language: file?.billing?.language ?? 'en',
        isSynthetic: accounts.some(({ member }) => isModelled(models[member])),
        total,
        fundChangeNanoEur: String(fundChangeNanoEur),
        ...flexibilityOf(solver, netted.costNanoEur(), actual, members),
        ...energy.result(),
        members,
        incentiveNotes: [...(incentive?.result().notices ?? [])],
        warnings: [...(community?.warnings ?? [])],
      };
    },
  };
}
