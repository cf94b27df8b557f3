/** Transactions by which members join and object, and by which the regulator acts: what all of them share. */
import type { Violation } from '../market/violation.ts';
import { openSteps } from '../market/windows.ts';
import { rejected } from '../rpc/errors.ts';
import type { NodeAccess } from '../services/node-access.ts';
import { genesisOf } from '../services/node-access.ts';
import { WattmeshError } from '../util/errors.ts';

/** What to do next, by the rule that was broken. */
const NEXT: Readonly<Record<string, string>> = {
  REGISTER_FULL: 'wait until the regulator has admitted others, and register again: wattmesh member register',
  REGISTER_MEMBER: 'correct "household.home" in node.json, start the node again, and register again',
  REGISTER_KEY: 'give 64 hex digits of an ed25519 public key',
  ADMIT_UNKNOWN: 'see who waits: wattmesh regulator registrations',
  TX_UNKNOWN_ACCOUNT: 'see the members: wattmesh rpc prosumer_list',
  TX_EXPELLED: 'nothing can be done for or against an expelled member: wattmesh regulator actions',
  SUSPEND_LONG: 'name an earlier step: wattmesh regulator policy shows the next one',
  SANCTION_EVIDENCE: 'cite the transaction or block that the sanction rests on: --evidence HASH',
  POLICY_TIME_LOCK: 'leave out --from-step, or see the time lock: wattmesh regulator policy',
  POLICY_RANGE: 'correct the policy: shares at most 10000, factors at least 10000, feed-in below every price',
  ADMIN_FULL: 'wait until some of them take effect: wattmesh regulator actions',
  ADMIN_SEQUENCE: 'another act came first: propose this one again',
  ROTATE_MINER: 'a miner keeps its key for as long as the chain lasts',
  TX_WINDOW_CLOSED: 'it was not in a block in time: sign it again',
};

/** The refusal of an act, with the next command. */
export function refusedAct(violation: Violation, duplicate = 'see what waits: wattmesh regulator actions') {
  if (violation.code === 'TX_DUPLICATE') return rejected(violation, duplicate);
  return rejected(violation, NEXT[violation.code]);
}

/** The open step whose order window closes last: what is signed now has the longest time to reach a block. */
export function lastOpenStep(access: NodeAccess): number {
  const { first, end } = openSteps(genesisOf(access), access.core.clockMs());
  if (end > first) return end - 1;
  throw new WattmeshError({
    code: 'TX_WINDOW_NOT_OPEN',
    message: 'the order window of the first step has not begun',
    remedy: 'try again in a moment; "wattmesh market step 0" shows when it begins',
  });
}
