/** Prints a policy's problems after a run. */

import { type PolicyReport, policyWarnings } from '../outputs/reports/policy.ts';
import { printWarning } from './output.ts';

export function printPolicyWarnings(report: PolicyReport | undefined): void {
  for (const warning of policyWarnings(report)) printWarning(warning);
}
