/** The summary, warnings and check of a run with a policy file. */
import { isMeasure, MEASURES } from '../../home/analytics/kpi/measures.ts';
import { type IncentiveNotice, type PolicyResult, policyTotal } from '../../home/analytics/kpi/policy.ts';
import type { Sanction } from '../../home/analytics/kpi/sanctions.ts';
import { sumBigints } from '../../platform/util/sums.ts';
import { type Check, checkThat } from './chain/check.ts';
import type { ChainData } from './chain/collect.ts';
import { withCurrency } from './format.ts';

/** Money is decimal nanoEUR. */
export interface PolicyReport {
  name: string;
  /** As the file spells it; absent if it names none. */
  measure?: string;
  currency: string;
  steps: number;
  rewardsNanoEur: string;
  unpaidRewardsNanoEur: string;
  penaltiesNanoEur: string;
  suspensions: number;
  /** The distinct numbers of steps from a suspension's cause to its start; absent without any. */
  suspensionDelays?: number[];
  expulsions: number;
  /** Absent without any. */
  sanctions?: Sanction[];
  failedSteps: number;
  /** The first occurrence of up to five distinct errors. */
  errors: { step: number; message: string }[];
  /** Steps with announced incentives, including any after the run's end. */
  announcedSteps: number;
  /** By reason: the number of steps whose incentives were skipped or capped, and the first of them. */
  incentiveNotices: (IncentiveNotice & { count: number })[];
}

const NOTICES: Readonly<Record<IncentiveNotice['reason'], string>> = {
  settled: 'skipped: the step was already settled; take steps from "upcoming"',
  open: 'skipped: the step was already open for orders; take steps from "upcoming", and the earliest in onStart',
  'too-far': 'skipped: the step was more than two days ahead and was not announced later',
  'export-levy-capped': 'capped: an export levy takes at most the feed-in price,',
  'reward-capped': 'capped: a higher reward would pay for cycling batteries, so use levies; the cap is',
};

/** Repeating a step after it has settled, or before it can be announced, loses nothing if it was announced in between. */
function noticesOf(
  results: readonly PolicyResult[],
  announced: ReadonlySet<number>,
): PolicyReport['incentiveNotices'] {
  const notices = results.flatMap((result) => result.notices);
  const late = new Set(notices.flatMap(({ step, reason }) => (reason === 'open' ? step : [])));
  const lost = notices.filter(
    ({ step, reason }) =>
      (reason !== 'settled' && reason !== 'too-far') || !(announced.has(step) || late.has(step)),
  );
  return Object.keys(NOTICES).flatMap((reason) => {
    const own = lost.filter((notice) => notice.reason === reason);
    return own.length === 0 ? [] : { ...own[0]!, count: new Set(own.map(({ step }) => step)).size };
  });
}

const MAX_ERRORS = 5;
/** Rounding each amount can overdraw the fund by a few nanoEUR per step. */
const ROUNDING_NANO_EUR = 1024n;

export function policyReportOf(
  name: string,
  currency: string,
  results: readonly PolicyResult[],
  measure: string | null = null,
): PolicyReport {
  const total = (
    key: Exclude<
      keyof PolicyResult,
      'error' | 'announcedSteps' | 'notices' | 'suspensionDelays' | 'sanctions' | 'isReorganised'
    >,
  ) => sumBigints(results, (result) => BigInt(result[key]));
  const errors: PolicyReport['errors'] = [];
  for (const { step, error } of results) {
    if (error === null || errors.length === MAX_ERRORS) continue;
    if (errors.every(({ message }) => message !== error)) errors.push({ step, message: error });
  }
  const delays = new Set(results.flatMap(({ suspensionDelays = [] }) => suspensionDelays));
  const announced = new Set(results.flatMap(({ announcedSteps }) => announcedSteps));
  const sanctions = results.flatMap(({ sanctions = [], isReorganised }) =>
    sanctions.map((sanction) => ({ ...sanction, ...(isReorganised && { isCauseReorganised: true }) })),
  );

  return {
    name,
    ...(measure !== null && { measure }),
    currency,
    steps: results.length,
    rewardsNanoEur: String(total('rewardsNanoEur')),
    unpaidRewardsNanoEur: String(total('requestedNanoEur') - total('rewardsNanoEur')),
    penaltiesNanoEur: String(total('penaltiesNanoEur')),
    suspensions: Number(total('suspensions')),
    ...(delays.size > 0 && { suspensionDelays: [...delays] }),
    expulsions: Number(total('expulsions')),
    ...(sanctions.length > 0 && { sanctions }),
    failedSteps: results.filter(({ error }) => error !== null).length,
    errors,
    announcedSteps: announced.size,
    incentiveNotices: noticesOf(results, announced),
  };
}

export function policyWarnings(report: PolicyReport | undefined): string[] {
  if (report === undefined) return [];
  const { name, currency, steps, failedSteps, unpaidRewardsNanoEur: unpaid } = report;
  const warnings = report.errors.map(
    ({ step, message }) => `error in policy ${name} at step ${step}: ${message}`,
  );
  if (report.measure !== undefined && !isMeasure(report.measure)) {
    warnings.push(
      `policy ${name}: unknown measure "${report.measure}", so it is judged by grid import; choose from: ${MEASURES.join(', ')}`,
    );
  }
  if (failedSteps > 0) {
    warnings.push(
      `policy ${name} failed in ${failedSteps} of ${steps} steps and the market continued; see docs/guides/policies.md`,
    );
  }
  if (BigInt(unpaid) > ROUNDING_NANO_EUR * BigInt(steps)) {
    warnings.push(
      `policy ${name}: ${withCurrency(unpaid, currency)} of rewards went unpaid because the fund was empty or the member had left; collect penalties, or run a community file with a "grant"`,
    );
  }
  for (const { step, reason, count, capMicroEurPerKwh: cap } of report.incentiveNotices) {
    const which = count === 1 ? `step ${step}` : `${count} steps, from step ${step},`;
    const limit = cap === undefined ? '' : ` ${cap / 1e6} ${currency}/kWh`;
    warnings.push(`policy ${name}: the incentives of ${which} were ${NOTICES[reason]}${limit}`);
  }
  return warnings;
}

export function policyLines(report: PolicyReport | undefined): string[] {
  if (report === undefined) return [];
  const { name, currency, suspensions, expulsions, failedSteps, announcedSteps } = report;
  // Payments at announced rates are reported with the regulator's payments, not in these amounts.
  const announced =
    announcedSteps > 0 ? `incentives announced for ${announcedSteps} steps; to named members: ` : '';
  return [
    `Policy ${name}: ${announced}rewards ${withCurrency(report.rewardsNanoEur, currency)}, penalties ${withCurrency(report.penaltiesNanoEur, currency)}, suspensions ${suspensions}, expulsions ${expulsions}, failed steps ${failedSteps}`,
  ];
}

/** Compares the regulator's own totals with the final blocks that the bills come from. */
export function policyCheck(report: PolicyReport, { settlements }: ChainData): Check {
  const steps = new Set(settlements.map(({ step }) => step)).size;
  const rewards = String(policyTotal(settlements, 'policyRewardNanoEur'));
  const penalties = String(policyTotal(settlements, 'policyPenaltyNanoEur'));
  return checkThat(
    "the policy's decisions are final and billed",
    report.steps === steps && rewards === report.rewardsNanoEur && penalties === report.penaltiesNanoEur,
    `${report.steps} of ${steps} steps, ${report.failedSteps} with errors; billed rewards ${withCurrency(rewards, report.currency)}, penalties ${withCurrency(penalties, report.currency)}`,
  );
}
