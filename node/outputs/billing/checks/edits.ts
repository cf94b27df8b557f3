/** Warns where the community file gives a closed month other terms than the books hold. */

import { isDeepStrictEqual } from 'node:util';
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { buildLedger } from '../books/ledger.ts';
import { formatUpdateOption } from '../books/references.ts';
import { isAddressedTo } from '../invoices/content.ts';
import { findLatestInvoices, findUpdatedMembers, type IssueRequest } from '../invoices/issue.ts';
import type { Issue } from '../model/invoice.ts';
import {
  listRatePeriods,
  type Rates,
  ratesOn,
  readBillingTerms,
  readRatesOn,
  readSupplyVatOn,
  supplyVatOn,
} from '../model/terms.ts';

const RATE_NAMES: [keyof Rates, string][] = [
  ['prices', 'prices'],
  ['feeCents', 'fee'],
  ['vatBps', 'VAT'],
  ['feeVatBps', 'VAT'],
  ['tariff', 'tariff'],
];

/** The names of the rates, and the members, whose values in the file differ from the month's on one of `days`. */
function findEdits({ source, books }: IssueRequest, { month, terms }: Issue, days: readonly string[]) {
  const { file } = source;
  const rates = RATE_NAMES.filter(([key]) =>
    days.some((day) => !isDeepStrictEqual(ratesOn(terms, day)[key], readRatesOn(file, day)[key])),
  );

  const invoices = findLatestInvoices(books, month);
  const members = file.members.filter((member) => {
    const invoice = invoices.get(accountKey(member));
    return (
      invoice &&
      invoice.exportWh > 0 &&
      days.some((day) => supplyVatOn(terms, invoice, day) !== readSupplyVatOn(member, day))
    );
  });
  return { rates: [...new Set(rates.map(([, name]) => name))].join(' and '), members };
}

export function warnOfKeptRecipients({ source, books }: IssueRequest, { month, invoices }: Issue): string[] {
  const latest = findLatestInvoices(books, month);
  for (const { account } of invoices) latest.delete(account);

  const kept = source.file.members.filter((member) => {
    const invoice = latest.get(accountKey(member));
    return invoice && !isAddressedTo(invoice, member);
  });
  if (kept.length === 0) return [];

  const community = { source, books, ledger: buildLedger(books) };
  const names = listOf(kept.map(({ name }) => name));
  const options = kept.map((member) => formatUpdateOption(community, member)).join(' ');
  return [`${month} keeps the address and VAT id of ${names}; ${options} applies the spreadsheet's`];
}

export function editWarnings(request: IssueRequest, issue: Issue): string[] {
  const { month, terms, revision } = issue;
  if (revision === 1 || request.reprice) return [];

  const periods = [terms, readBillingTerms(request.source.file, month)].flatMap((own) =>
    listRatePeriods(own, month),
  );
  const days = periods.map(({ from }) => from);
  const { rates, members } = findEdits(request, issue, days);
  const updated = findUpdatedMembers(request);
  const ofMembers = members
    .filter((member) => !updated.includes(member))
    .map(
      (own) =>
        `"${own.name}" keeps its VAT of ${month}; ${formatUpdateOption(request, own)} applies the file's`,
    );
  if (rates === '') return ofMembers;

  return [`${month} keeps the ${rates} that it was closed with; --reprice applies the file's`, ...ofMembers];
}
