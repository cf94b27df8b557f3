/** Builds the savings report from the settled steps of a market-only study or a full simulation. */
import { createBillTotals, type MemberBill } from '../../analytics/kpi/bills.ts';
import type { CommunityStep } from '../../analytics/kpi/community-step.ts';
import type { SettledStep } from '../../analytics/kpi/settled-step.ts';
import type { HomeBattery } from '../../analytics/kpi/stand-alone.ts';
import type { LoadedCommunity } from '../../community/file/plan.ts';
import { poolPrices, sharingTerms } from '../../market/sharing/terms.ts';
import { calendarMs } from '../../market/windows.ts';
import { accountName } from '../../protocol/accounts.ts';
import { hasHousehold } from '../../protocol/households.ts';
import { localeOf } from '../../protocol/locale.ts';
import type { Genesis } from '../../protocol/types.ts';
import { createIncentiveTally } from '../../tariffs/italy.ts';
import { createOptimumSolver, type OptimumSolver } from '../optimum/optimum.ts';
import { createEnergyTally, type MemberEnergy } from './energy.ts';
import type { SavingsReport, SavingsRow } from './types.ts';

export interface SavingsOptions {
  readonly name: string;
  readonly genesis: Genesis;
  readonly batteries: readonly HomeBattery[];
  readonly community: LoadedCommunity | null;
  /** Default: true. */
  readonly optimum?: boolean | undefined;
}

export interface SavingsReporter {
  add(settled: SettledStep, step: CommunityStep): void;
  /** Call after the last step. */
  report(): SavingsReport;
}

interface Account extends MemberBill, MemberEnergy {
  readonly incentiveNanoEur: bigint | undefined;
  readonly isNetMetered: boolean;
}

/** A smaller possible saving is within the solver's tolerance and the rounding to whole Wh. */
const MIN_POTENTIAL_NANO_EUR = 1_000_000n;

function rowOf(accounts: readonly Account[]): SavingsRow {
  const money = (key: keyof Account & `${string}NanoEur`) =>
    String(accounts.reduce((sum, account) => sum + (account[key] ?? 0n), 0n));
  const wh = (of: (account: Account) => number) => accounts.reduce((sum, account) => sum + of(account), 0);
  const loadWh = wh((account) => account.loadWh);
  const sufficiency = (gridWh: number) => (loadWh === 0 ? null : Math.max(0, 1 - gridWh / loadWh));
  return {
    standAloneCostNanoEur: money('standAloneNanoEur'),
    costNanoEur: money('costNanoEur'),
    savingNanoEur: money('savingsNanoEur'),
    incentiveNanoEur: accounts[0]?.incentiveNanoEur === undefined ? null : money('incentiveNanoEur'),
    loadWh,
    pvWh: wh((account) => account.pvWh),
    receivedWh: wh((account) => account.receivedWh),
    suppliedWh: wh((account) => account.suppliedWh),
    selfSufficiency: sufficiency(wh((account) => account.importWh - account.receivedWh)),
    standAloneSelfSufficiency: sufficiency(wh((account) => account.standAloneImportWh)),
    isLoadKnown: !accounts.some((account) => account.isNetMetered && account.pvWh > 0),
  };
}

function solverFor({ genesis, batteries }: SavingsOptions): Promise<OptimumSolver> {
  const terms = sharingTerms(genesis, genesis.policy.tariff);
  return createOptimumSolver({
    batteries,
    connectionsW: genesis.members.map(({ connectionW }) => connectionW),
    stepMs: genesis.params.stepNominalMs,
    hasCharges: terms.networkMicroEurPerKwh + terms.leviesMicroEurPerKwh > 0,
  });
}

function againstOptimum(solver: OptimumSolver | null, total: SavingsRow, fundChangeNanoEur: bigint) {
  if (solver === null) return { optimum: null, capture: null };
  const { costNanoEur, isLowerBound } = solver.result();
  const potential = BigInt(total.standAloneCostNanoEur) - costNanoEur;
  const earned = BigInt(total.savingNanoEur) + (fundChangeNanoEur < 0n ? fundChangeNanoEur : 0n);
  return {
    optimum: { costNanoEur: String(costNanoEur), isLowerBound },
    capture:
      potential < MIN_POTENTIAL_NANO_EUR ? null : Number((Number(earned) / Number(potential)).toFixed(6)),
  };
}

export async function createSavingsReporter(options: SavingsOptions): Promise<SavingsReporter> {
  const { name, genesis, community } = options;
  const file = community?.plan.file;
  const solver = options.optimum === false ? null : await solverFor(options);
  const incentive = file?.tariff.incentive && createIncentiveTally(file.tariff.incentive);
  const bills = createBillTotals();
  const energy = createEnergyTally(genesis);
  let fundChangeNanoEur = 0n;
  return {
    add(settled, step) {
      const { prices, clearing } = settled;
      bills.add(step);
      energy.add(settled, step);
      fundChangeNanoEur += step.fundDeltaNanoEur;
      solver?.add(new Map(step.members.map(({ member, loadWh, pvWh }) => [member, loadWh - pvWh])), {
        ...prices,
        ...poolPrices(genesis.policy.tariff, prices),
      });
      if (!incentive) return;
      const netImportWh = genesis.members.map(() => 0);
      for (const line of step.members) netImportWh[line.member] = line.importWh - line.exportWh;
      const { wholesaleMicroEurPerKwh } = clearing;
      incentive.add({ startMs: calendarMs(genesis, step.step), wholesaleMicroEurPerKwh, netImportWh });
    },
    report() {
      const paid = incentive?.result();
      const accounts = bills
        .result()
        .filter(({ member }) => hasHousehold(genesis.members[member]!))
        .map(
          (bill): Account => ({
            ...bill,
            ...energy.members[bill.member]!,
            incentiveNanoEur: paid && (paid.byMemberNanoEur[bill.member] ?? 0n),
            isNetMetered: community?.models[bill.member]?.isNetMetered === true,
          }),
        );
      const total = rowOf(accounts);
      return {
        name,
        ...localeOf(genesis.policy),
        total,
        ...againstOptimum(solver, total, fundChangeNanoEur),
        ...energy.result(),
        members: accounts.map((account) => ({
          id: accountName(account.member),
          name: file?.members[account.member]?.name ?? accountName(account.member),
          ...rowOf([account]),
          sharedByMonthWh: account.sharedByMonthWh,
          sharedByHourWh: account.sharedByHourWh,
        })),
        incentiveNotes: [...(paid?.notices ?? [])],
        warnings: [...(community?.warnings ?? [])],
      };
    },
  };
}
