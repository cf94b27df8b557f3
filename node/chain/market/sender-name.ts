import { accountName } from '../protocol/accounts.ts';
import { kindOf } from '../protocol/codec.ts';
import { isDecree } from '../protocol/kinds.ts';
import type { TransactionBody } from '../protocol/types.ts';

/** The sender's name: a member, an oracle, the regulator, or a household that asks to join. */
export function senderNameOf(body: TransactionBody): string {
  const kind = kindOf(body);
  if (kind === 'observation') return `oracle-${body.account}`;
  if (kind === 'register') return 'newcomer';
  return isDecree(kind) ? 'regulator' : accountName(body.account);
}
