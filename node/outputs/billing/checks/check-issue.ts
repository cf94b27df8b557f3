/** The one check of the community file against the books, before `preview`, `close` or a revision numbers anything. */
import { unusedKeyWarnings } from '../../../inputs/community/file/unused-keys.ts';
import { billingError } from '../errors.ts';
import { changedYearWarnings } from '../export/exported-years.ts';
import type { IssueRequest } from '../invoices/issue.ts';
import type { Issue } from '../model/invoice.ts';
import { listTermsWarnings } from '../model/terms.ts';
import type { MeterTotal } from '../model/totals.ts';
import { listVatWarnings } from '../model/vat.ts';
import { checkFirstNumber, checkLostMonths, checkSecondBooks } from './books.ts';
import { editWarnings, warnOfKeptRecipients } from './edits.ts';
import { type Finding, findingText } from './finding.ts';
import { checkJoinedRows } from './joined-rows.ts';
import {
  checkBankDetails,
  checkCopiedOpenings,
  checkDroppedMeters,
  checkInheritedMandates,
  checkMoves,
  checkOneOffs,
  checkPayouts,
  checkSuccessors,
} from './members.ts';
import { checkIssuer, checkModel, checkPrices } from './terms.ts';

interface IssueFindings {
  readonly stops: readonly Finding[];
  /** Whether a warning needs the confirmation of a user at a terminal. */
  readonly hasDoubts: boolean;
  readonly warnings: readonly string[];
}

/**
 * `issue` comes from `prepareIssue`, which has already refused a file that lacks a member of the books.
 * `isAttended`: a user at a terminal will be asked about doubts. Throws CONFIG_INVALID.
 */
export function checkIssue(
  request: IssueRequest,
  issue: Issue,
  meterTotals: readonly MeterTotal[] = [],
  { isAttended = false } = {},
): IssueFindings {
  const { file } = request.source;
  const findings = [
    checkSecondBooks,
    checkLostMonths,
    checkFirstNumber,
    checkSuccessors,
    checkBankDetails,
    ...(isAttended ? [] : [checkPayouts]),
    checkInheritedMandates,
    checkCopiedOpenings,
    checkDroppedMeters,
    checkMoves,
    checkOneOffs,
    checkModel,
    checkPrices,
    checkIssuer,
  ].flatMap((check) => check(request, issue));

  return {
    stops: findings.filter(({ level }) => level === 'stop'),
    hasDoubts: findings.some(({ level }) => level === 'doubt'),
    warnings: [
      ...checkJoinedRows(request, issue, meterTotals),
      ...findings.filter(({ level }) => level !== 'stop').map(findingText),
      ...listTermsWarnings(file, issue.month),
      ...editWarnings(request, issue),
      ...warnOfKeptRecipients(request, issue),
      ...listVatWarnings(issue),
      ...unusedKeyWarnings(file, 'billing'),
      ...changedYearWarnings(request),
    ],
  };
}

/** Throws BILLING_MISMATCH for the first stop, and lists the others with it. */
export function requireNoStops({ stops: [first, ...others] }: IssueFindings): void {
  if (first === undefined) return;

  throw billingError(
    'BILLING_MISMATCH',
    `${first.message}; nothing was written`,
    [first.remedy, ...others.map((stop) => `Also, ${findingText(stop)}`)].join('\n'),
  );
}
