/** The summary, warnings and check of a run with a policy file. */
import { type PolicyResult, policyTotal } from '../analytics/kpi/policy.ts';
import type { ChainData } from './chain/collect.ts';
import type { Check } from './chain/verdict.ts';
import { withCurrency } from './format.ts';

/** Money is decimal nanoEUR. */
export interface PolicyReport {
  name: string;
  currency: string;
  steps: number;
  rewardsNanoEur: string;
  unpaidRewardsNanoEur: string;
  penaltiesNanoEur: string;
  suspensions: number;
  expulsions: number;
  failedSteps: number;
  /** The first occurrence of up to five distinct errors. */
  errors: { step: number; message: string }[];
}

const MAX_ERRORS = 5;
/** Rounding each amount can overdraw the fund by a few nanoEUR per step. */
const ROUNDING_NANO_EUR = 1024n;

export function policyReportOf(
  name: string,
  currency: string,
  results: readonly PolicyResult[],
): PolicyReport {
  const total = (key: Exclude<keyof PolicyResult, 'error'>) =>
    results.reduce((sum, result) => sum + BigInt(result[key]), 0n);
  const errors: PolicyReport['errors'] = [];
  for (const { step, error } of results) {
    if (error === null || errors.length === MAX_ERRORS) continue;
    if (errors.every(({ message }) => message !== error)) errors.push({ step, message: error });
  }
  return {
    name,
    currency,
    steps: results.length,
    rewardsNanoEur: String(total('rewardsNanoEur')),
    unpaidRewardsNanoEur: String(total('requestedNanoEur') - total('rewardsNanoEur')),
    penaltiesNanoEur: String(total('penaltiesNanoEur')),
    suspensions: Number(total('suspensions')),
    expulsions: Number(total('expulsions')),
    failedSteps: results.filter(({ error }) => error !== null).length,
    errors,
  };
}

export function policyWarnings(report: PolicyReport | undefined): string[] {
  if (report === undefined) return [];
  const { name, currency, steps, failedSteps, unpaidRewardsNanoEur: unpaid } = report;
  const warnings = report.errors.map(
    ({ step, message }) => `error in policy ${name} at step ${step}: ${message}`,
  );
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
  return warnings;
}

export function policyLines(report: PolicyReport | undefined): string[] {
  if (report === undefined) return [];
  const { name, currency, suspensions, expulsions, failedSteps } = report;
  return [
    `Policy ${name}: rewards ${withCurrency(report.rewardsNanoEur, currency)}, penalties ${withCurrency(report.penaltiesNanoEur, currency)}, suspensions ${suspensions}, expulsions ${expulsions}, failed steps ${failedSteps}`,
  ];
}

/** Compares the regulator's own account with the final blocks that the bills come from. */
export function policyCheck(report: PolicyReport, { settlements }: ChainData): Check {
  const steps = new Set(settlements.map(({ step }) => step)).size;
  const rewards = String(policyTotal(settlements, 'policyRewardNanoEur'));
  const penalties = String(policyTotal(settlements, 'policyPenaltyNanoEur'));
  return {
    name: "the policy's decisions are final and billed",
    ok: report.steps === steps && rewards === report.rewardsNanoEur && penalties === report.penaltiesNanoEur,
    detail: `${report.steps} of ${steps} steps, ${report.failedSteps} with errors; billed rewards ${withCurrency(rewards, report.currency)}, penalties ${withCurrency(penalties, report.currency)}`,
  };
}
