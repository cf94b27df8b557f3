/** Checks the members of the community file against their accounts and the closed months. */
import { isDeepStrictEqual } from 'node:util';
import { accountKey, bareMeterKey, meterKey } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { validIban } from '../bank/identifiers.ts';
import { balanceCents, fileOpeningCents, uncoveredCents } from '../books/account.ts';
import { type Books, listClosedMonths, listIssues } from '../books/journal.ts';
import { buildLedger, ensureAccount } from '../books/ledger.ts';
import { formatUpdateOption } from '../books/references.ts';
import { centsText } from '../cents.ts';
import { findLatestInvoices, type IssueRequest } from '../invoices/issue.ts';
import { listCharges } from '../invoices/lines.ts';
import { type Invoice, type Issue, isCancellation } from '../model/invoice.ts';
import { lastDayOf } from '../model/terms.ts';
import { isSameMandate } from '../payments/stops.ts';
import { addDays } from '../period.ts';
import type { Finding } from './finding.ts';

/** By month, oldest first: the latest document of each account that the month bills. */
type Billed = ReadonlyMap<string, ReadonlyMap<string, Invoice>>;

function listBilled(books: Books): Billed {
  const listStanding = (month: string) =>
    new Map([...findLatestInvoices(books, month)].filter(([, invoice]) => !isCancellation(invoice)));
  return new Map(listClosedMonths(books).map((month) => [month, listStanding(month)]));
}

const invoicesOf = (billed: Billed, member: MemberSection): Invoice[] =>
  [...billed.values()].flatMap((invoices) => invoices.get(accountKey(member)) ?? []);

const withIssue = ({ books }: IssueRequest, issue: Issue): Books => ({
  ...books,
  entries: [...books.entries, issue],
});

/** A newcomer under a former member's name would get that member's balance. An explicit `account` says who is meant. */
export function checkSuccessors({ source, books }: IssueRequest, issue: Issue): Finding[] {
  const billed = listBilled(books);
  const ledger = buildLedger(books);

  return source.file.members.flatMap((member): Finding[] => {
    const { name, joined = '', account, iban = '' } = member;
    const older = invoicesOf(billed, member).findLast(({ from }) => from < joined);
    const key = accountKey(member);
    if (older === undefined || !issue.invoices.some((invoice) => invoice.account === key)) return [];

    // An unconfirmed order can still fail, and would then be the newcomer's.
    const state = ensureAccount(ledger, key);
    const openCents = uncoveredCents(state) || balanceCents(state);

    // A revision may rightly move "joined", but must not refund one person's money to another's account.
    const isPassedOn = issue.revision === 1 ? openCents !== 0 : older.recipient.iban !== validIban(iban);
    if (!isPassedOn || account !== undefined) return [];

    const own = `"account" to "${key}"`;
    const numberedRemedy = `if it is a successor, give it an entry with a new number, and keep the former member with its number and "left" set to ${addDays(joined, -1)}. If it is the same person, give it "${older.recipient.name}" as its "account" (in a spreadsheet, "Former name")`;
    const namedRemedy = `if it is a successor, set its "account" to "${key} from ${joined}". Keep the former member under another name, and set its ${own} and "left" to ${addDays(joined, -1)}. If it is the same person, set its ${own}`;
    const correction =
      issue.revision === 1
        ? `. If ${older.number} billed too many days, first run "billing close" with --month ${older.from.slice(0, 7)} --revise`
        : '';

    const message = `"${name}" joined on ${joined}, but its account has the earlier invoice ${older.number} and a balance of ${centsText(openCents)}`;
    const remedy = member.number === undefined ? namedRemedy : numberedRemedy;
    return [{ level: 'stop', message, remedy: remedy + correction }];
  });
}

const meterKeys = ({ meter = [] }: MemberSection): string[] => [meter].flat().map(meterKey);

const isSuccessor = (member: MemberSection, former: MemberSection): boolean =>
  former.left !== undefined &&
  former.left < (member.joined ?? '') &&
  meterKeys(former).some((key) => meterKeys(member).includes(key));

const hasBilledMeter = (member: MemberSection, billed: readonly string[]): boolean =>
  meterKeys(member).some((key) => billed.map(bareMeterKey).includes(bareMeterKey(key)));

const nameHolder = ({ accountHolder, name }: MemberSection): string => accountHolder ?? name;

/** A copied entry keeps the bank details of its original. One person may pay for several members, as `accountHolder`. */
export function checkBankDetails({ source, books }: IssueRequest, issue: Issue): Finding[] {
  const { members } = source.file;
  const ledger = buildLedger(books);

  return issue.invoices.flatMap(({ account, recipient, mandate, settledBy }): Finding[] => {
    const member = members.find((entry) => accountKey(entry) === account)!;
    if (settledBy !== 'debit' && settledBy !== 'payout') return [];

    const sharesMandate = (other: MemberSection) => mandate !== null && other.mandate?.id === mandate.id;
    const sharing = members.filter(
      (other) => other !== member && (sharesMandate(other) || validIban(other.iban ?? '') === recipient.iban),
    );
    const isNew = ensureAccount(ledger, account).orders.length === 0;
    const other = sharing.find((former) => isNew && isSuccessor(member, former));
    if (other === undefined) return [];

    const names = members.filter((entry) => entry === member || entry === other).map(({ name }) => name);
    const isStatedPayer = nameHolder(other) === nameHolder(member);
    const message = `"${names.join('" and "')}" have the same ${sharesMandate(other) ? `mandate ${mandate!.id}` : 'iban'}`;
    const remedy =
      'give each its own iban and mandate or, if one person pays for both, that name as accountHolder';
    return [{ level: isStatedPayer ? 'doubt' : 'stop', message, remedy }];
  });
}

/** A payout cannot be called back. A user at a terminal is asked about a shared account; a script cannot be. */
export function checkPayouts({ source, books }: IssueRequest, issue: Issue): Finding[] {
  if (issue.isRebuilt) return [];

  const { members } = source.file;
  const ledger = buildLedger(books);
  const findLastIban = (member: MemberSection) =>
    ensureAccount(ledger, accountKey(member)).documents.at(-1)?.invoice.recipient.iban;

  return issue.invoices.flatMap(({ account, recipient: { iban }, settledBy }): Finding[] => {
    if (settledBy !== 'payout') return [];

    // Two members whose IBANs were exchanged share none, but each has the one that the other was billed with.
    const member = members.find((entry) => accountKey(entry) === account)!;
    const hasIban = (other: MemberSection) =>
      validIban(other.iban ?? '') === iban || (findLastIban(member) !== iban && findLastIban(other) === iban);
    const other = members.find((entry) => nameHolder(entry) !== nameHolder(member) && hasIban(entry));
    if (other === undefined) return [];

    const message = `"${member.name}" is due a payout, but has the iban of "${other.name}"`;
    const remedy =
      'give each its own iban or, if one person holds the account, give both that name as accountHolder';
    return [{ level: 'stop', message, remedy }];
  });
}

/** Whether two names differ only in case, accents, punctuation or the order of their words. */
function isRespelled(name: string, former: string): boolean {
  // The German phone book's order takes "ü" for "ue".
  return ['en', 'de-u-co-phonebk'].some((locale) => {
    const { compare } = new Intl.Collator(locale, { sensitivity: 'base' });
    const sortWords = (text: string) =>
      (text.match(/[\p{L}\p{M}]+|\d[\d/.-]*/gu) ?? [text]).sort(compare).join(' ');
    return compare(sortWords(name), sortWords(former)) === 0;
  });
}

/** A new tenant that was typed over the former one keeps its mandate. With another meter, a member may have moved. */
export function checkInheritedMandates({ source, books }: IssueRequest, issue: Issue): Finding[] {
  const members = new Map(source.file.members.map((member) => [accountKey(member), member]));
  const ledger = buildLedger(books);
  const unlisted = [...ledger.documents.values()]
    .map(({ invoice }) => invoice)
    .filter(({ account }) => !members.has(account));

  return issue.invoices.flatMap(({ account, mandate }): Finding[] => {
    const member = members.get(account)!;
    const former = unlisted.findLast(
      (invoice) => isSameMandate(invoice.mandate, mandate) && invoice.mandate!.signed === mandate!.signed,
    );
    if (former === undefined || ensureAccount(ledger, account).orders.length > 0) return [];

    const { name } = former.recipient;
    const isInherited =
      member.accountHolder === undefined &&
      hasBilledMeter(member, former.meters) &&
      !isRespelled(member.name, name);
    const message = `"${member.name}" is new, but has the mandate ${mandate!.id} of "${name}", who is missing`;
    const remedy = `give it its own iban and mandate. If it is the same person, give it "${name}" as its "account" (in a spreadsheet, "Former name"); if "${name}" pays for it, as its accountHolder`;
    return [{ level: isInherited && issue.revision === 1 ? 'stop' : 'warning', message, remedy }];
  });
}

/** A copied entry also keeps the opening balance, which would be billed a second time. */
export function checkCopiedOpenings({ source }: IssueRequest, issue: Issue): Finding[] {
  const { members } = source.file;

  return issue.invoices.flatMap(({ account, openingCents }): Finding[] => {
    const member = members.find((entry) => accountKey(entry) === account)!;
    const former = members.find(
      (other) => isSuccessor(member, other) && other.openingBalance === member.openingBalance,
    );
    if (!openingCents || former === undefined) return [];

    const message = `"${member.name}" has the openingBalance of "${former.name}", who had its meter before`;
    return [{ level: 'stop', message, remedy: 'keep it only for the one who owes it or is owed it' }];
  });
}

/** A revision that leaves out the present holder of a billed meter would move its energy to the other members. */
export function checkDroppedMeters(request: IssueRequest, issue: Issue): Finding[] {
  const { month } = issue;
  const before = [...(listBilled(request.books).get(month)?.values() ?? [])];
  const after = listBilled(withIssue(request, issue)).get(month) ?? new Map<string, Invoice>();
  const shortened = before.filter(({ account, from, to }) => {
    const now = after.get(account);
    return now === undefined || now.from > from || now.to < to;
  });

  return request.source.file.members.flatMap((member): Finding[] => {
    const { name, joined = '', left = '9999' } = member;
    const dropped = shortened.find(({ meters }) => hasBilledMeter(member, meters));
    if (!dropped || after.has(accountKey(member)) || joined > dropped.to || left < dropped.from) return [];

    const message = `this revision takes days of a meter from "${dropped.recipient.name}", but leaves out "${name}", who has that meter`;
    return [{ level: 'stop', message, remedy: `give "${name}" its first day as "joined"` }];
  });
}

/** Names the closed months that bill other days than `joined` and `left` say. */
export function checkMoves(request: IssueRequest, issue: Issue): Finding[] {
  // In a month from a chain, the chain says who is a member.
  if (issue.calculation === undefined) return [];

  const books = withIssue(request, issue);
  const billed = listBilled(books);
  const [start = ''] = listIssues(books)[0]!
    .invoices.map(({ from }) => from)
    .sort();

  return [...billed].flatMap(([month, invoices]): Finding[] => {
    const contradicted = request.source.file.members.filter((member) => {
      const { joined = invoicesOf(billed, member)[0]?.from ?? '9999', left = '9999' } = member;
      const from = [joined, start, `${month}-01`].sort()[2]!;
      const to = [left, lastDayOf(month)].sort()[0]!;
      const invoice = invoices.get(accountKey(member));
      return invoice ? invoice.from !== from || invoice.to !== to : from <= to;
    });
    if (contradicted.length === 0 || month === issue.month) return [];

    const message = `${month} was billed for other days than "joined" and "left" of ${listOf(contradicted.map(({ name }) => name))} now say`;
    const remedy = `correct the file, or run "billing close --month ${month} --revise"`;
    return [{ level: 'warning', message, remedy }];
  });
}

/** Names the one-off charges and opening balances of the file that no invoice shows. */
export function checkOneOffs(request: IssueRequest, issue: Issue): Finding[] {
  const books = withIssue(request, issue);
  const billed = listBilled(books);
  const ledger = buildLedger(books);
  const months = [...billed.keys()];
  const stated = (lines: Invoice['lines']) =>
    lines.flatMap(({ kind, text, netCents }) => (kind === 'charge' ? [[text, netCents]] : []));

  return request.source.file.members.flatMap((member) => {
    const { name, charges = [], openingBalance = 0, left = '9999' } = member;
    const key = accountKey(member);
    const warn = (message: string, month: string | undefined, otherwise: string): Finding => ({
      level: 'warning',
      message,
      remedy: month
        ? `correct the file, or run "billing close" with --month ${month} --revise ${formatUpdateOption({ ...request, ledger }, member)}`
        : otherwise,
    });

    const hasEnded = (month: string) => month <= months.at(-1)! || left < month;
    const charged = new Set([...months, ...charges.map(({ month }) => month).filter(hasEnded)]);
    const unbilled = [...charged].flatMap((month) => {
      const invoice = billed.get(month)?.get(key);
      const listed = listCharges(member, issue.terms, month);
      if (isDeepStrictEqual(stated(listed), stated(invoice?.lines ?? []))) return [];

      const message = `the charges of "${name}" for ${month} differ from what was invoiced`;
      return warn(message, invoice && month, 'give them a month in which the member is billed');
    });

    const account = ensureAccount(ledger, key);
    const last = invoicesOf(billed, member).at(-1);
    const isAwaited = account.documents.length === 0 && left >= issue.month;
    if (isAwaited || Math.round(openingBalance * 100) === fileOpeningCents(account)) return unbilled;

    const message = `the books have an opening balance of ${centsText(fileOpeningCents(account))} for "${name}", not ${openingBalance.toFixed(2)}`;
    const otherwise = 'it needs an invoice; settle the balance of a former member in your old books';
    return [...unbilled, warn(message, last?.to.slice(0, 7), otherwise)];
  });
}
