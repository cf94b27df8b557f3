/** Defines the facts that belong to a member, identically for the requesting and the proving node. */

import { type HeaderNode, marketClockMs } from '../../consensus/header-chain.ts';
import { listSigningAccounts } from '../../market/parties.ts';
import { openSteps } from '../../market/windows.ts';
import type { StateScope } from '../../protocol/state-parts.ts';
import type { Genesis, TransactionBody } from '../../protocol/types.ts';

/** Stands for "no account" in a request. */
export const NO_ACCOUNT = 0xffff_ffff;

/** The reported scope of the state after a block: the books of the steps open for orders and of the step before. */
export function scopeAfter(genesis: Genesis, node: HeaderNode, account: number): StateScope {
  const { first, end } = openSteps(genesis, marketClockMs(node));
  return { account: account === NO_ACCOUNT ? null : account, steps: { first: Math.max(0, first - 1), end } };
}

/** Whether a member signed a transaction, alone or with another. */
export function isSignedBy(body: TransactionBody, account: number): boolean {
  return listSigningAccounts(body).includes(account);
}
