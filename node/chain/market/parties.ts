/** The members on whose behalf a transaction trades or reports. */
import { accountName } from '../protocol/accounts.ts';
import { kindOf, payloadOf } from '../protocol/codec.ts';
import { KINDS } from '../protocol/kinds.ts';
import type { TransactionBody } from '../protocol/types.ts';

/** The accounts that sign a transaction themselves or through their meter, a seller before its buyer. */
export function listSigningAccounts(body: TransactionBody): number[] {
  switch (KINDS[kindOf(body)].signer) {
    case 'member':
    case 'meter':
      return [body.account];
    case 'parties':
      return [body.account, payloadOf(body, 'contract').buyer];
    case 'applicant':
    case 'oracle':
    case 'regulator':
      return [];
  }
}

/** The body's account and a contract's buyer, as logs name them. An oracle's number also reads as a member id. */
export function listParties(body: TransactionBody): string[] {
  const buyers = kindOf(body) === 'contract' ? [payloadOf(body, 'contract').buyer] : [];
  return [body.account, ...buyers].map(accountName);
}
