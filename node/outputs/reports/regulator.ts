/** The regulator's payments in a run, and the effect of its policy. */

import type { Payments } from '../../chain/accounting/payments.ts';
import { OBJECTIVES } from '../../chain/market/regulator.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import type { Genesis, Policy } from '../../chain/protocol/types.ts';
import { genesisVersion, rulesOfVersion } from '../../chain/protocol/versions.ts';
import { isMeasure, OBJECTIVE_MEASURES } from '../../home/analytics/kpi/measures.ts';
import type { CommunityFlows, MemberPayments } from '../../home/analytics/kpi/regulation.ts';
import type { Sanction, SuspendedTrade } from '../../home/analytics/kpi/sanctions.ts';
import { countText } from '../../platform/util/text.ts';
import {
  describeVerdict,
  type EffectSource,
  explainEffect,
  type PolicyEffect,
  tabulateEffect,
} from './effect.ts';
import { smallAmountText } from './format.ts';
import type { PolicyReport } from './policy.ts';
import { describeSanctions, describeSuspendedTrade, mergeSanctions } from './sanctions.ts';
import { terminalWidth } from './terminal/paragraph.ts';
import { tableLines } from './terminal/table.ts';

/** Levies and penalties go into the fund; the others come out of it. */
type FundPayment = `${'levies' | 'penalties' | 'rewards' | 'bonuses' | 'refunds'}NanoEur`;

export interface RegulatorReport extends EffectSource {
  /** Decimal nanoEUR. */
  payments: Record<FundPayment, string>;
  /** `payments.rewardsNanoEur` plus the policy's rewards that the fund could not pay. Null: unknown. */
  rewardsDueNanoEur: string | null;
  /** Steps from a suspension's cause to its start; absent without suspensions. */
  suspensionDelay?: { leastSteps: number; mostSteps: number; isDecreed: boolean };
  /** With the run's number of steps. Absent without sanctions. */
  sanctions?: { steps: number; items: Sanction[] };
  /** What suspended homes still traded by earlier contracts. Only a run on nodes with a suspension has it. */
  suspendedTrade?: SuspendedTrade;
  /** The members who paid the regulator more than they received from it; absent if there is none. */
  netPayers?: { members: number; withoutBattery: number; mostNanoEur: string; mostMember: string };
}

/** The regulator's totals, and each member's payments. */
interface Paid {
  payments: Payments;
  /** Of the rewards at announced rates. */
  unpaidRewardsNanoEur?: bigint;
  memberPayments?: ReadonlyMap<number, MemberPayments>;
}

function findNetPayers({ members }: Genesis, paid: Paid['memberPayments']): RegulatorReport['netPayers'] {
  const payers = [...(paid ?? [])]
    .map(([member, { levies, rewards, refunds }]) => [member, levies - rewards - refunds] as const)
    .filter(([, amount]) => amount > 0n)
    .sort(([, a], [, b]) => Number(b - a));
  const [most] = payers;
  if (most === undefined) return undefined;

  return {
    members: payers.length,
    withoutBattery: payers.filter(([member]) => members[member]?.batteryWh === 0).length,
    mostNanoEur: String(most[1]),
    mostMember: accountName(most[0]),
  };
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

/** What is known of a run's policy besides its payments. */
export interface Regulation {
  /** The built-in policy that applied while the chain's objective was `none`. */
  nodePolicy?: string | undefined;
  protectMembers?: boolean | undefined;
  customPolicy: PolicyReport | undefined;
  changes?: readonly ObjectiveChange[];
  effect: PolicyEffect | null;
  metered?: CommunityFlows;
  /** Those on the chain. */
  sanctions?: readonly Sanction[] | undefined;
  /** Absent where homes do not negotiate. */
  suspendedTrade?: SuspendedTrade;
}

export function regulatorReportOf(
  run: Paid & Regulation & Pick<EffectSource, 'hasColdStart'> & { genesis: Genesis; steps: number },
): RegulatorReport {
  const { genesis, customPolicy, changes = [], payments, effect, metered, steps, suspendedTrade } = run;
  const items = mergeSanctions(run.sanctions ?? [], customPolicy?.sanctions ?? [], steps);
  const delays = [
    ...new Set(
      items.flatMap(({ kind, causeStep, fromStep }) =>
        kind === 'suspension' && causeStep !== null ? fromStep - causeStep : [],
      ),
    ),
  ];
  const netPayers = findNetPayers(genesis, run.memberPayments);
  const unpaidNanoEur = (run.unpaidRewardsNanoEur ?? 0n) + BigInt(customPolicy?.unpaidRewardsNanoEur ?? 0);

  const isDecreed = customPolicy !== undefined;
  const names = OBJECTIVES.map((name) => (name === 'none' ? (run.nodePolicy ?? name) : name));
  const first = customPolicy?.name ?? names[genesis.policy.objective]!;
  const later = changes.map(({ fromStep, objective }) => `${names[objective]} from step ${fromStep}`);
  const measure = customPolicy ? customPolicy.measure : OBJECTIVE_MEASURES[first];

  return {
    policy: [first, ...later].join(', then '),
    ...(isMeasure(measure) && { measure }),
    ...(first === 'maximise-p2p' &&
      rulesOfVersion(genesisVersion(genesis)).announcesIncentives && {
        protectMembers: run.protectMembers ?? true,
      }),
    currency: localeOf(genesis.policy).currency,
    payments: {
      leviesNanoEur: String(payments.leviesNanoEur),
      penaltiesNanoEur: String(payments.penaltiesNanoEur),
      rewardsNanoEur: String(payments.rewardsNanoEur),
      bonusesNanoEur: String(payments.bonusesNanoEur),
      refundsNanoEur: String(payments.refundsNanoEur),
    },
    rewardsDueNanoEur: String(payments.rewardsNanoEur + unpaidNanoEur),
    effect,
    ...(run.hasColdStart && { hasColdStart: true }),
    ...(customPolicy?.failedSteps && {
      failure: {
        steps: customPolicy.failedSteps,
        ofSteps: customPolicy.steps,
        first: customPolicy.errors[0] ?? null,
      },
    }),
    ...(metered && { metered }),
    ...(netPayers && { netPayers }),
    ...(items.length > 0 && { sanctions: { steps, items } }),
    ...(suspendedTrade && items.some(({ kind }) => kind === 'suspension') && { suspendedTrade }),
    ...(delays.length > 0 && {
      suspensionDelay: { leastSteps: Math.min(...delays), mostSteps: Math.max(...delays), isDecreed },
    }),
  };
}

function explainSuspensions({ suspensionDelay }: RegulatorReport): string[] {
  if (suspensionDelay === undefined) return [];

  const { leastSteps, mostSteps } = suspensionDelay;
  const steps = leastSteps === mostSteps ? leastSteps : `${leastSteps} to ${mostSteps}`;
  return [
    `Suspensions began ${steps} steps after their cause, which must first be metered and settled; earlier trades stand.`,
  ];
}

function explainPayers({ netPayers, currency, protectMembers }: RegulatorReport): string[] {
  if (netPayers === undefined) return [];

  const { members, withoutBattery, mostNanoEur, mostMember } = netPayers;

  const remedy = protectMembers === false ? ' --protect-members limits this, and the effect.' : '';
  return [
    `${countText(members, 'member')} (${withoutBattery} without a battery) paid the regulator more than they got back, at most ${smallAmountText(mostNanoEur)} ${currency} (${mostMember}). They can still gain from sharing.${remedy}`,
  ];
}

function describeUnpaidRewards({ payments, rewardsDueNanoEur, currency }: RegulatorReport): string[] {
  if (rewardsDueNanoEur === null) return [];

  const [paid, due] = [payments.rewardsNanoEur, rewardsDueNanoEur].map(smallAmountText);
  return paid === due ? [] : [`It paid ${paid} of ${due} ${currency} due in rewards.`];
}

/** The policy's verdict, its unpaid rewards and its sanctions. */
export function summariseRegulator(report: RegulatorReport, preset?: string): string[] {
  const { sanctions } = report;
  return [
    ...describeVerdict(report, preset),
    ...describeUnpaidRewards(report),
    ...(sanctions ? describeSanctions(sanctions.items, sanctions.steps) : []),
    ...describeSuspendedTrade(report.suspendedTrade),
  ];
}

/** What a reader needs to understand the table and the sanctions. */
export function explainRegulator(report: RegulatorReport): string[] {
  return [...explainEffect(report), ...explainSuspensions(report)];
}

/** The fund's payments. Empty if there was no policy and the fund moved no money. */
export function detailRegulator(report: RegulatorReport): string[] {
  const { policy, currency, payments } = report;
  if (policy === 'none' && Object.values(payments).every((amount) => amount === '0')) return [];

  const amount = (key: FundPayment) => smallAmountText(payments[key]);
  const paid = `Collected ${amount('leviesNanoEur')} ${currency} in levies and ${amount('penaltiesNanoEur')} in penalties; paid ${amount('rewardsNanoEur')} in rewards, ${amount('bonusesNanoEur')} in bonuses and ${amount('refundsNanoEur')} in refunds.`;
  return [paid, ...explainPayers(report)];
}

const INDENT = '  ';

/** The regulator's section, with the table of its effect; empty if there is nothing to say. */
export function regulatorLines(
  report: RegulatorReport | undefined,
  { isBrief = false, preset }: { isBrief?: boolean; preset?: string } = {},
): string[] {
  if (report === undefined) return [];

  const table = tabulateEffect(report);
  const alignRight = (title: string, i: number) => (i === 0 ? title : `>${title}`);
  const lines = [
    ...summariseRegulator(report, preset),
    ...(table ? tableLines(table.columns.map(alignRight), table.rows, terminalWidth() - INDENT.length) : []),
    ...explainRegulator(report),
    ...(isBrief ? [] : detailRegulator(report)),
  ];
  return lines.length === 0 ? [] : [`Regulator: ${report.policy}`, ...lines.map((line) => INDENT + line)];
}
