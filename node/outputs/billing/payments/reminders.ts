/** Who is late with a transfer, and for which documents. A reminder changes no balance, so the journal omits it. */
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import {
  type Account,
  type IssuedDocument,
  listUnconfirmedOrders,
  uncoveredCents,
} from '../books/account.ts';
import { assignMemberIds } from '../books/identity.ts';
import { readIssuer } from '../books/parties.ts';
import { sumCents } from '../cents.ts';
import type { Issuer } from '../model/invoice.ts';
import { addDays } from '../period.ts';
import { listOpenDemands } from './demands.ts';
import type { Draft } from './draft.ts';

export interface Reminder {
  readonly member: MemberSection;
  /** Such as p-0003. */
  readonly id: string;
  readonly issuer: Issuer;
  readonly date: string;
  readonly dueDate: string;
  /** Oldest first. */
  readonly items: readonly (IssuedDocument & { readonly cents: number })[];
}

/**
 * The open requests for a transfer. A returned debit is left to the next invoice, or the member might pay it twice;
 * only a former member, who gets none, is reminded of it.
 */
function listUnpaid(account: Account, { left }: MemberSection): Reminder['items'] {
  const { documents } = account;
  const demands = listOpenDemands(account, uncoveredCents(account));

  const hasLeft = left !== undefined && documents.some(({ invoice }) => invoice.to >= left);
  const awaitsBank = listUnconfirmedOrders(account).some(({ cents }) => cents < 0);
  const restCents = hasLeft && !awaitsBank ? uncoveredCents(account) - sumCents(demands) : 0;

  return documents.map((document, i) => {
    const demanded = sumCents(demands.filter(({ number }) => number === document.invoice.number));
    return { ...document, cents: demanded + (i === documents.length - 1 ? restCents : 0) };
  });
}

export function listReminders({ source, books, ledger, today: date }: Draft): Reminder[] {
  const ids = assignMemberIds({ source, books });
  const issuer = readIssuer(source);
  const dueDate = addDays(date, source.file.billing?.dueDays ?? 14);

  return source.file.members.flatMap((member) => {
    const key = accountKey(member);
    const account = ledger.accounts.get(key);
    const items = (account ? listUnpaid(account, member) : []).filter(
      ({ issue, cents }) => cents > 0 && issue.dueDate < date,
    );
    return items.length === 0 ? [] : { member, id: ids.get(key)!, issuer, date, dueDate, items };
  });
}
