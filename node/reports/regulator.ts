/** The regulator's payments in a run, and the effect of its policy. */
import {
  addPayments,
  type CommunityFlows,
  noPayments,
  type RegulatorPayments,
} from '../analytics/kpi/regulation.ts';
import type { SettledStep } from '../analytics/kpi/settled-step.ts';
import { OBJECTIVES } from '../market/regulator.ts';
import { localeOf } from '../protocol/locale.ts';
import type { Genesis, Policy } from '../protocol/types.ts';
import { kwhText } from './format.ts';
import type { PolicyReport } from './policy.ts';

/** Two market-only studies of the same homes, weather, prices and seed. */
export interface PolicyEffect {
  withPolicy: CommunityFlows;
  withoutPolicy: CommunityFlows;
}

export interface RegulatorReport {
  /** The name of the objective or of the policy file, followed by any changes of the objective. */
  policy: string;
  currency: string;
  /** Decimal nanoEUR. */
  payments: RegulatorPayments<string>;
  /** Null: not measured. */
  effect: PolicyEffect | null;
}

export function paymentsOfSteps(steps: readonly Pick<SettledStep, 'lines' | 'trades'>[]): RegulatorPayments {
  const payments = noPayments();
  for (const step of steps) addPayments(payments, step);
  return payments;
}

export interface ObjectiveChange {
  fromStep: number;
  objective: number;
}

/** The changes of objective below `steps`. `policies` are in the order in which they took effect. */
export function objectiveChanges(
  genesis: Pick<Genesis, 'policy'>,
  policies: readonly { fromStep: number; policy: Policy }[],
  steps: number,
): ObjectiveChange[] {
  return policies
    .map(({ fromStep, policy }) => ({ fromStep, objective: policy.objective }))
    .filter(({ fromStep, objective }, i, all) => {
      return fromStep < steps && objective !== (all[i - 1] ?? genesis.policy).objective;
    });
}

export function regulatorReportOf(run: {
  genesis: Genesis;
  customPolicy: PolicyReport | undefined;
  changes?: readonly ObjectiveChange[];
  payments: RegulatorPayments;
  effect: PolicyEffect | null;
}): RegulatorReport {
  const { genesis, customPolicy, changes = [], payments, effect } = run;
  const first = customPolicy?.name ?? OBJECTIVES[genesis.policy.objective]!;
  const later = changes.map(({ fromStep, objective }) => `${OBJECTIVES[objective]} from step ${fromStep}`);
  return {
    policy: [first, ...later].join(', then '),
    currency: localeOf(genesis.policy).currency,
    payments: {
      leviesNanoEur: String(payments.leviesNanoEur),
      penaltiesNanoEur: String(payments.penaltiesNanoEur),
      rewardsNanoEur: String(payments.rewardsNanoEur),
      bonusesNanoEur: String(payments.bonusesNanoEur),
      refundsNanoEur: String(payments.refundsNanoEur),
    },
    effect,
  };
}

const CENT_NANO_EUR = 10_000_000;

/** Amounts below a cent keep four decimals, so that a small payment is not shown as zero. */
function amountText(nanoEur: string | number): string {
  const amount = Number(nanoEur);
  return (amount / 1e9).toFixed(amount !== 0 && Math.abs(amount) < CENT_NANO_EUR ? 4 : 2);
}

function signed(value: number, decimals: number): string {
  const text = Math.abs(value).toFixed(decimals);
  return Number(text) === 0 ? text : `${value < 0 ? '-' : '+'}${text}`;
}

function energyChange(beforeWh: number, afterWh: number): string {
  const [before, after] = [beforeWh, afterWh].map((wh) => kwhText(wh, { decimals: 1 }));
  const change = beforeWh === 0 ? '' : ` (${signed((100 * (afterWh - beforeWh)) / beforeWh, 1)} %)`;
  return `${before} to ${after} kWh${change}`;
}

function effectSentences({ withoutPolicy: before, withPolicy: after }: PolicyEffect, currency: string) {
  const cost = `${amountText(before.costNanoEur)} to ${amountText(after.costNanoEur)} ${currency}`;
  return [
    `Estimated effect: shared energy from ${energyChange(before.sharedWh, after.sharedWh)}, grid import from ${energyChange(before.gridImportWh, after.gridImportWh)}, community cost from ${cost}.`,
    "The estimate compares two market-only studies of the same homes and seed, without and with the policy. Their totals can differ from this run's; their cost is net of the energy left in batteries.",
  ];
}

/** Empty if there was no policy and the fund moved no money. */
export function regulatorSentences(report: RegulatorReport | undefined): string[] {
  if (report === undefined) return [];
  const { policy, currency, payments, effect } = report;
  const hasPolicy = policy !== 'none';
  if (!hasPolicy && Object.values(payments).every((amount) => amount === '0')) return [];
  const amount = (key: keyof RegulatorPayments) => `${amountText(payments[key])} ${currency}`;
  const paid = `Collected ${amount('leviesNanoEur')} in levies and ${amount('penaltiesNanoEur')} in penalties; paid ${amount('rewardsNanoEur')} in rewards, ${amount('bonusesNanoEur')} in bonuses and ${amount('refundsNanoEur')} in refunds.`;
  if (effect !== null) return [paid, ...effectSentences(effect, currency)];
  return hasPolicy
    ? [paid, 'To measure the effect: wattmesh simulate compare --policies none,POLICY']
    : [paid];
}

export function regulatorLines(report: RegulatorReport | undefined): string[] {
  const sentences = regulatorSentences(report);
  if (sentences.length === 0) return [];
  return [`Regulator: ${report!.policy}`, ...sentences.map((sentence) => `  ${sentence}`)];
}
