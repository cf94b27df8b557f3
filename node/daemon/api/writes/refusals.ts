/** The errors of refused writes, each with its remedy. */

import type { Violation } from '../../../chain/market/violation.ts';
import { adviseWait } from '../../../platform/time/waiting.ts';
import { rejected } from '../../rpc/errors.ts';

/** Remedies by violation code. */
const REMEDIES: Readonly<Record<string, string>> = {
  REGISTER_FULL: 'wait until the regulator has admitted others, and register again: wattmesh member register',
  REGISTER_MEMBER: 'correct "household.home" in node.json, start the node again, and register again',
  REGISTER_KEY: 'specify an ed25519 public key as 64 hex digits',
  ADMIT_UNKNOWN: 'list pending registrations: wattmesh regulator registrations',
  TX_UNKNOWN_ACCOUNT: 'list members: wattmesh rpc prosumer_list',
  TX_EXPELLED: 'no action applies to a departed or expelled member: wattmesh regulator actions',
  AMEND_RANGE: 'correct the change; wattmesh regulator actions lists scheduled departures',
  POSTING_DUPLICATE:
    'nothing was booked; remove the repeated entry, or give a different payment its own reference',
  POSTING_PERIOD: 'name steps that are settled',
  POSTING_RANGE: 'nothing was booked; correct the entry, or remove it if an account is at its turnover limit',
  SUSPEND_LONG: 'specify an earlier step: wattmesh regulator policy shows the next one',
  SANCTION_EVIDENCE: 'cite a transaction or block as evidence: --evidence HASH',
  EVIDENCE_NONE: 'use a node on which "status" shows MINER_SIGNED_TWICE, and name that miner',
  EVIDENCE_ENOUGH: 'no more evidence is needed: wattmesh regulator actions lists it',
  INCENTIVE_STEP: 'list the steps that can be announced: wattmesh regulator incentives',
  INCENTIVE_RANGE: 'give the rate in whole currency units per kWh, such as 0.20',
  POLICY_TIME_LOCK: 'omit --from-step, or check the time lock: wattmesh regulator policy',
  POLICY_STALE:
    'nothing was signed; check the schedule with wattmesh regulator policy, and propose the change again',
  POLICY_ORDER:
    'co-sign the earlier file first, then this one; if that was abandoned, propose this change again without --after',
  POLICY_RANGE: 'correct the policy: shares at most 10000, factors at least 10000, feed-in below every price',
  get ADMIN_FULL() {
    return `${adviseWait()} until some of them take effect: wattmesh regulator actions`;
  },
  ADMIN_SEQUENCE:
    'another action was included first: propose this one again, unless wattmesh regulator actions lists it',
  ROTATE_MINER: 'change its mining key first (protocol 6): wattmesh regulator miner rekey MEMBER KEY',
  AUTHORITY_COUNT: 'replace it instead: wattmesh regulator miner replace, oracle rekey or key rekey',
  AUTHORITY_DUPLICATE: 'list the current keys: wattmesh regulator authorities',
  AUTHORITY_UNKNOWN: 'list the current keys: wattmesh regulator authorities',
  AUTHORITY_THRESHOLD: 'choose a threshold that the remaining keys can reach',
  TX_VERSION:
    'upgrade the chain (from protocol 5: wattmesh upgrade create; later: wattmesh upgrade schedule), or name a step after the upgrade',
  UPGRADE_TIME_LOCK: 'choose a later --from-step that leaves every operator time to update',
  UPGRADE_VERSION: 'versions activate one at a time; wattmesh status shows the current one',
  TX_WINDOW_CLOSED: 'it expired before inclusion: sign it again',
};

/** The error for a rejected transaction, with its remedy. */
export function explainRefusal(
  violation: Violation,
  duplicate = 'list pending actions: wattmesh regulator actions',
) {
  if (violation.code === 'TX_DUPLICATE') return rejected(violation, duplicate);
  return rejected(violation, REMEDIES[violation.code]);
}
