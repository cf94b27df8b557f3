/** Payments that the operator books by hand. */
import { accountKey } from '../../community/file/billing-schema.ts';
import { accountName } from '../../protocol/accounts.ts';
import { usageError } from '../../util/usage-error.ts';
import { accountsOf } from './accounts.ts';
import type { IssueRequest } from './issue.ts';
import { type BookedPayment, issuesOf } from './journal.ts';

interface HandPayment {
  /** A name, or the id on the member's invoices. */
  readonly member: string;
  readonly cents: number;
  readonly reference: string;
  readonly date: string;
}

/** The reference identifies the payment, ignoring case. Throws USAGE. */
export function handPayments(
  { source, books }: IssueRequest,
  given: readonly HandPayment[],
): BookedPayment[] {
  const { members } = source.file;
  const invoices = issuesOf(books).flatMap((issue) => issue.invoices);
  return given.map(({ member, cents, reference, date }) => {
    const entry = members.find(({ name }) => name.normalize() === member.normalize());
    const listed = entry ?? members.find((_, index) => accountName(index) === member);
    const account =
      (entry ? undefined : invoices.findLast((invoice) => invoice.member === member)?.account) ??
      (listed && accountKey(listed));
    if (account === undefined)
      throw usageError(
        `${source.path} has no member "${member}"`,
        'give its name, or the id on its invoice, such as p-0003',
      );
    const invoice = invoices.find(({ number }) => number === reference.trim());
    if (invoice !== undefined && invoice.account !== account)
      throw usageError(
        `${invoice.number} is an invoice of "${invoice.account}", not of "${account}"`,
        'correct the member or the reference',
      );
    return {
      id: `hand:${reference.trim().toUpperCase()}`,
      date,
      cents,
      account,
      number: invoice?.number ?? null,
    };
  });
}

/** Records that the bank never executed an invoice's direct debit or payout. Throws USAGE. */
export function unexecutedOrder({ books }: IssueRequest, number: string, date: string): BookedPayment {
  const owner = [...accountsOf(books).accounts].find(([, { pending }]) =>
    pending.some((order) => order.number === number),
  );
  if (owner === undefined)
    throw usageError(`${number} has no unconfirmed direct debit or payout`, 'check the invoice number');
  return { id: `unexecuted:${number}`, date, cents: 0, account: owner[0], number };
}
