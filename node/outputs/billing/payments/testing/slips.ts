/** The model year's invented months, and the slips that the check must catch before they reach the books. */
import { strict as assert } from 'node:assert';
import type { MemberSection } from '../../../../inputs/community/file/member-schema.ts';
import type { CommunitySource } from '../../../../inputs/community/file/read.ts';
import { localDayStartUtcMs } from '../../../../platform/time/local-time.ts';
import { addMonths } from '../../../../platform/util/time.ts';
import type { BankStatement } from '../../bank/transaction.ts';
import { listIssues } from '../../books/journal.ts';
import { checkIssue } from '../../checks/check-issue.ts';
import { type IssueRequest, prepareIssue } from '../../invoices/issue.ts';
import type { MemberTotals, PeriodTotals } from '../../model/totals.ts';
import { addDays } from '../../period.ts';
import { buildJournalEntry, openDraft } from '../draft.ts';
import { bookStatement } from '../statement.ts';

/** Members move at the turn of a month. */
export const isMemberIn = ({ joined = '', left = '9999' }: MemberSection, month: string): boolean =>
  joined <= `${month}-01` && `${month}-01` <= left;

/** `amounts`: cents by position of the member. */
export function buildTotals(
  { file }: CommunitySource,
  month: string,
  amounts: readonly number[],
): PeriodTotals {
  const members = file.members.map(
    ({ name }, i): MemberTotals => ({
      name,
      member: `p-000${i}`,
      fromMs: localDayStartUtcMs(`${month}-01`, file.timeZone),
      untilMs: localDayStartUtcMs(`${addMonths(month, 1)}-01`, file.timeZone),
      ...{ importWh: 0, exportWh: 0, receivedWh: 0, suppliedWh: 0 },
      items: [{ kind: 'trade-fees', energyWh: 0, netNanoEur: BigInt(amounts[i]!) * 10_000_000n }],
      standAloneNanoEur: null,
      days: [],
      estimate: null,
    }),
  );
  const billed = members.filter((_, i) => isMemberIn(file.members[i]!, month));
  return { month, root: 'ab'.repeat(32), calculation: 2, members: billed };
}

const findNextMonth = ({ books }: IssueRequest): string =>
  addMonths(listIssues(books).findLast(({ revision }) => revision === 1)!.month, 1);

export function checkNextClose(request: IssueRequest) {
  const amounts = request.source.file.members.map(() => 1234);
  const { issue } = prepareIssue(request, buildTotals(request.source, findNextMonth(request), amounts));
  return { issue, ...checkIssue(request, issue) };
}

/** Shop's successor takes its name. Either the close stops, or the successor owes only its own month. */
export function tryReusedName(request: IssueRequest): void {
  const joined = `${findNextMonth(request)}-01`;
  const members = request.source.file.members.flatMap((member): MemberSection[] =>
    member.name === 'Shop'
      ? [
          { ...member, name: 'Shop (old)', left: addDays(joined, -1) },
          { name: 'Shop', meter: 'shop', joined },
        ]
      : [member],
  );

  const source = { ...request.source, file: { ...request.source.file, members } };
  const { issue, stops } = checkNextClose({ ...request, source });
  const { dueCents, totalCents } = issue.invoices.find(({ account }) => account === 'Shop')!;
  assert.ok(stops.length > 0 || dueCents === totalCents, 'the successor gets the balance of Shop');
}

/** `statement` shows orders that the books have lost. */
export function tryOldBooks(request: IssueRequest, statement: BankStatement): void {
  const draft = openDraft(request);
  bookStatement(draft, statement, 'statement');

  const books = { ...request.books, entries: [...request.books.entries, buildJournalEntry(draft)] };
  const { stops, warnings } = checkNextClose({ ...request, books });
  const said = [...stops.map(({ message }) => message), ...warnings].join();
  assert.match(said, /out of date/, 'old books are trusted: no second order is justified');
}
