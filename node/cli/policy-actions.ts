/** Validates `--policy` before a run and prints its problems afterwards. */
import { type PolicyChoice, policyChoiceOf } from '../community/policy-choice.ts';
import { type PolicyReport, policyWarnings } from '../reports/policy.ts';
import { loadPolicyFile } from '../roles/policy/file.ts';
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
