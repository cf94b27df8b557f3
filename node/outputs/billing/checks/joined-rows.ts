/** Checks the members that were joined from several rows of a spreadsheet. */
import { accountKey, bareMeterKey } from '../../../inputs/community/file/billing-schema.ts';
import type { Household } from '../../../inputs/community/file/member-identity.ts';
import { validIban } from '../bank/identifiers.ts';
import { listIssues } from '../books/journal.ts';
import { findLatestInvoices, type IssueRequest } from '../invoices/issue.ts';
import type { Invoice, Issue } from '../model/invoice.ts';

/** Whether `invoice` is the first of its account to use the household's meters, or else its bank account. */
function isNew({ meters, iban }: Household, invoice: Invoice, earlier: readonly Invoice[]): boolean {
  const keys = meters.map(bareMeterKey);
  const billsMeter = (own: Invoice) => own.meters.some((id) => keys.includes(bareMeterKey(id)));
  if (earlier.some(billsMeter)) return false;
  if (billsMeter(invoice)) return true;

  return iban !== undefined && !earlier.some(({ recipient }) => recipient.iban === validIban(iban));
}

/**
 * Returns warnings. Throws CONFIG_INVALID if one household might pay for its namesake, unless the books have already
 * billed them as one.
 */
export function checkJoinedRows({ source, books, rebuild }: IssueRequest, issue: Issue): string[] {
  if (!source.rowNotes?.some(({ doubt, quantities }) => doubt ?? quantities?.openingBalance)) return [];

  const months = new Set(listIssues(books).map(({ month }) => month));
  const billed = [...months].map((month) => findLatestInvoices(books, month));

  return source.rowNotes.flatMap(({ doubt, quantities }, index) => {
    const key = accountKey(source.file.members[index]!);
    const invoice = issue.invoices.find(({ account }) => account === key);
    const earlier = billed.flatMap((invoices) => invoices.get(key) ?? []);

    const warnings = invoice?.openingCents && quantities?.openingBalance ? [quantities.openingBalance] : [];
    if (doubt === undefined) return warnings;

    // A rebuilt month was billed before, and orders nothing.
    const isFirst = invoice && !rebuild && doubt.households.some((own) => isNew(own, invoice, earlier));
    if (isFirst && doubt.refusal) throw doubt.refusal;

    const last = earlier.at(-1);
    if (last === undefined) return [...warnings, doubt.warning];

    const former = last.memberNumber === undefined ? key : last.recipient.name;
    const split = `Of two members, give the one who keeps the balance "${former}" in a column "Former name"`;
    return [...warnings, `${doubt.warning}. ${split}`];
  });
}
