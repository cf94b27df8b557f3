/** Validates `--policy` before a run and prints its problems afterwards. */

import { loadPolicyFile } from '../daemon/roles/policy/file.ts';
import { type PolicyChoice, policyChoiceOf } from '../inputs/community/policy-choice.ts';
import { type PolicyReport, policyWarnings } from '../outputs/reports/policy.ts';
import { printNote } from './output.ts';

/** Throws USAGE, POLICY_FILE. */
export function checkPolicyOption(text: string | undefined): PolicyChoice {
  if (text === undefined) return {};
  const choice = policyChoiceOf(text);
  if (choice.policyFile !== undefined) loadPolicyFile(choice.policyFile, '0').close();
  return choice;
}

export function printPolicyWarnings(report: PolicyReport | undefined): void {
  for (const warning of policyWarnings(report)) printNote(`warning: ${warning}`);
}
