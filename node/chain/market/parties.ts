/** The members on whose behalf a transaction trades or reports. */
import { accountName } from '../protocol/accounts.ts';
import { kindOf, payloadOf } from '../protocol/codec.ts';
import type { TransactionBody } from '../protocol/types.ts';

/** Member ids: the sender, and a contract's buyer. */
export function listParties(body: TransactionBody): string[] {
  const buyers = kindOf(body) === 'contract' ? [payloadOf(body, 'contract').buyer] : [];
  return [body.account, ...buyers].map(accountName);
}
