/** Keeps each member's id and account when the community file is sorted, shortened or edited. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import { accountKey, bareMeterKey, readMemberNumber } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { centsText } from '../cents.ts';
import { billingError } from '../errors.ts';
import type { Invoice } from '../model/invoice.ts';
import { balanceCents } from './account.ts';
import { type Community, listInvoices } from './journal.ts';
import { buildLedger, nameAccount } from './ledger.ts';

/** Ids by account: that of its latest document. A new member gets its position in the file, or the next unused id. */
export function assignMemberIds({ source, books }: Community): Map<string, string> {
  const ids = new Map<string, string>();
  const used = new Set<string>();
  const invoices = listInvoices(books);

  for (const { account, member } of invoices.toReversed()) {
    // Books of format 1 may have given one id to several accounts. Its latest holder keeps it.
    if (!ids.has(account) && !used.has(member)) ids.set(account, member);
    used.add(member);
  }

  const accounts = new Set([
    ...source.file.members.map(accountKey),
    ...invoices.map(({ account }) => account),
  ]);
  for (const [position, account] of [...accounts].entries()) {
    if (ids.has(account)) continue;

    let number = position;
    while (used.has(accountName(number))) number++;
    ids.set(account, accountName(number));
    used.add(accountName(number));
  }

  return ids;
}

/** The member that seems to be the recipient of `last` under another name. */
function findRenamed(members: readonly MemberSection[], last: Invoice, invoices: readonly Invoice[]) {
  const meters = new Set(last.meters.map(bareMeterKey));
  const contemporaries = new Set(
    invoices.filter(({ from }) => from <= last.to).map(({ account }) => account),
  );

  const newcomers = members.filter((member) => !contemporaries.has(accountKey(member)));
  const mayHaveMeter = ({ meter }: MemberSection) =>
    meter === undefined || meters.size === 0 || [meter].flat().some((id) => meters.has(bareMeterKey(id)));
  const candidates = newcomers.filter(
    (own) => !last.isFinal && (own.joined ?? '') <= last.to && mayHaveMeter(own),
  );

  return candidates.find((member) => readMemberNumber(member) === last.memberNumber) ?? candidates[0];
}

/** The remedies for a member of the books that is missing, in the words of the file that lists the members. */
function listRemedies({ membersPath }: CommunitySource, name: string, last: Invoice | undefined) {
  const lastDay = last?.to ?? 'its last day';
  if (membersPath === undefined)
    return {
      rename: `"${name}" as its "account"`,
      newcomer: '"joined"',
      former: `"${name}", with "left" set to ${lastDay}`,
    };

  return {
    rename: `"${name}" in a column "Former name"`,
    newcomer: 'a row of its own with "Joined"',
    former: `"${name}", with "Left" set to ${lastDay}`,
  };
}

/** A renamed or deleted member would lose its balance, get a second account, or be billed twice. Throws BILLING_MISMATCH. */
export function checkAccounts({ source, books }: Community, month: string): void {
  const { members } = source.file;
  const listed = new Set(members.map(accountKey));
  const billed = new Set(listInvoices(books, month).map(({ account }) => account));
  const invoices = listInvoices(books).sort((a, b) => a.to.localeCompare(b.to));
  const lastInvoices = new Map(invoices.map((invoice) => [invoice.account, invoice]));
  const ledger = buildLedger(books);

  for (const [key, account] of ledger.accounts) {
    if (listed.has(key)) continue;

    const last = lastInvoices.get(key);
    const renamed = last && findRenamed(members, last, invoices);
    const name = last !== undefined && nameAccount(ledger, key) !== key ? last.recipient.name : key;
    const { rename, newcomer, former } = listRemedies(source, name, last);

    // A member of the latest month must not get a second account under its new name.
    if (renamed && last.to === invoices.at(-1)!.to)
      throw billingError(
        'BILLING_MISMATCH',
        `"${renamed.name}" is new in ${source.membersPath ?? source.path}, and seems to be "${name}" (${last.member}), who is missing`,
        `if so, give it ${rename}; otherwise give it ${newcomer}, and keep the former member as ${former}`,
      );

    // Only a member without a balance, and without an invoice for this month, can leave the file.
    if (balanceCents(account) === 0 && !billed.has(key)) continue;

    const reason = billed.has(key)
      ? `an invoice for ${month}`
      : `a balance of ${centsText(balanceCents(account))}`;
    const otherwise =
      renamed && lastInvoices.has(accountKey(renamed))
        ? `"${renamed.name}" has its own account by now, and keeps it`
        : `give a renamed one ${rename}`;
    throw billingError(
      'BILLING_MISMATCH',
      `"${name}" has ${reason} in ${books.dir}, but is not in ${source.membersPath ?? source.path}`,
      `keep a former member in the file as ${former}; ${otherwise}`,
    );
  }
}
