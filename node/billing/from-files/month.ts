/** A month's totals from the members' meter files. */
import { accountKey } from '../../community/file/billing-schema.ts';
import type { MemberSection } from '../../community/file/member-schema.ts';
import type { Period } from '../../meter-exports/series.ts';
import { stepsOfMonth } from '../../tariffs/periods.ts';
import { localDayStartUtcMs, nextDate } from '../../time/local-time.ts';
import { addMonths, MINUTE_MS } from '../../util/time.ts';
import { usageError } from '../../util/usage-error.ts';
import { type IssueRequest, latestInvoices, termsOfMonth } from '../invoices/issue.ts';
import { issuesOf } from '../invoices/journal.ts';
import type { MonthData } from '../invoices/totals.ts';
import { allocationWarnings, checkData, missingLines } from './checks.ts';
import { folderFlows, namedFlows } from './meters.ts';
import { type Estimate, memberReadings } from './readings.ts';
import { settleMonth } from './settle.ts';

export interface FileOptions {
  /** A folder of downloads, in place of the files that the community file names. */
  readonly readings?: string | undefined;
  /** Accepts missing data, and selects how gaps are filled. */
  readonly estimate?: Estimate | undefined;
  /** First billed day, in the first month of the books. */
  readonly from?: string | undefined;
}

function billedPeriod(
  { books }: IssueRequest,
  month: string,
  timeZone: string,
  given: string | undefined,
): Period {
  const { fromMs, untilMs } = stepsOfMonth(
    { params: { calendarStartMs: 0, stepNominalMs: 1 } },
    month,
    timeZone,
  );
  const [first] = issuesOf(books);
  if (given !== undefined && (!given.startsWith(month) || (first && first.month !== month)))
    throw usageError(
      `--from ${given} is not a day of the first billed month, ${first?.month ?? month}`,
      'for a member who joins later, set "joined"',
    );
  const from =
    given ?? (first?.month === month ? first.invoices.map((invoice) => invoice.from).sort()[0] : undefined);
  return { startMs: from === undefined ? fromMs : localDayStartUtcMs(from, timeZone), endMs: untilMs };
}

function membership({ joined, left }: MemberSection, { startMs, endMs }: Period, timeZone: string): Period {
  return {
    startMs: joined === undefined ? startMs : Math.max(startMs, localDayStartUtcMs(joined, timeZone)),
    endMs: left === undefined ? endMs : Math.min(endMs, localDayStartUtcMs(nextDate(left), timeZone)),
  };
}

/** Without `estimate`, missing data count as zero and are listed as obstacles. Throws the errors of every reader. */
export function monthFromFiles(request: IssueRequest, month: string, options: FileOptions): MonthData {
  const { source, books, nowMs } = request;
  const terms = termsOfMonth(request, month);
  const { timeZone } = terms;
  const period = billedPeriod(request, month, timeZone, options.from);
  const spans = source.file.members.map((member) => membership(member, period, timeZone));
  const billed = [...spans.keys()].filter((index) => spans[index]!.startMs < spans[index]!.endMs);
  if (billed.length === 0)
    throw usageError(`${source.path} has no member in ${month}`, 'check --month, "joined" and "left"');
  const warnings = new Set<string>();
  const warn = (warning: string) => void warnings.add(warning);
  const earlier = new Map([...latestInvoices(books, addMonths(month, -1)), ...latestInvoices(books, month)]);
  const hasExported = (member: MemberSection) => (earlier.get(accountKey(member))?.exportWh ?? 0) > 0;
  const flows =
    options.readings === undefined
      ? namedFlows(source, billed, warn)
      : folderFlows(source, billed, { folder: options.readings, hasExported }, warn);
  const members = billed.map((index) => {
    const [span, own] = [spans[index]!, flows.byMember.get(index)!];
    const readings = memberReadings(own, span, terms.stepMinutes * MINUTE_MS, options.estimate ?? 'zero');
    return { index, entry: source.file.members[index]!, span, flows: own, readings };
  });
  const checked = checkData(members, period, timeZone);
  const missing = missingLines(members, timeZone);
  const { root, totals, settled, notices } = settleMonth(source, terms, period, members);
  const accepted =
    options.estimate === undefined ? [] : missing.map((line) => `estimated (${options.estimate}): ${line}`);
  return {
    totals: { month, root, members: totals },
    isOver: nowMs >= period.endMs,
    missing: options.estimate === undefined ? missing : [],
    errors: [...flows.errors, ...checked.errors],
    warnings: [
      ...warnings,
      ...checked.warnings,
      ...accepted,
      ...notices,
      ...allocationWarnings(members, settled),
    ],
  };
}
