/** A member's monthly savings and invoiced amounts, and its outstanding balance. */

import {
  createHasher,
  listCorrections,
  overlaps,
  partIn,
  type Span,
  settledIn,
  sumBooked,
} from '../../../chain/accounting/corrections.ts';
import { computeCharge, findInvoiced, isCleared, type Ledger } from '../../../chain/accounting/invoiced.ts';
import { buildPostingLines, type Line } from '../../../chain/accounting/statement-lines.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { accountName, computeBalanceNanoEur, FUND } from '../../../chain/protocol/accounts.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { stepsOfMonth } from '../../../inputs/tariffs/periods.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { genesisOf } from '../../access/node-access.ts';
import type { HomeAccount, HomeMonth, HomeSaving } from '../../rpc/home/document.ts';
import type { FinalSaving } from '../../rpc/schema/billing.ts';
import type { SharingOutcome } from '../../rpc/schema/outcome.ts';
import { readFinalSavings } from '../../store/chain/final-savings.ts';
import { findFirstHeightOfStep } from '../history/branch.ts';
import { amountOf, combineSums, describeOutcome, type Sums } from '../history/sums.ts';
import type { View } from '../history/view.ts';
import { limitToRun, type Queries } from '../queries.ts';

/** The current month and the twelve before it. */
const MAX_MONTHS = 13;

export interface Subject {
  readonly queries: Queries;
  readonly view: View;
  readonly member: number;
  readonly timeZone: string;
  /** Totals of all steps before `step`. */
  sumsBefore(step: number): Promise<Sums>;
}

/** The stored and settled steps of a month. */
export interface MonthSpan extends Span {
  readonly month: string;
  readonly isWhole: boolean;
}

/** Lists the latest months that have stored and settled steps, newest first. */
function listRecentMonths({ queries, view, timeZone }: Subject): MonthSpan[] {
  const genesis = genesisOf(queries.access);
  const spans: MonthSpan[] = [];
  let untilStep = limitToRun(queries.access, view.state.market().nextToSettle - 1) + 1;

  while (untilStep > view.base.firstStep && spans.length < MAX_MONTHS) {
    const month = localDateAt(calendarMs(genesis, untilStep - 1), timeZone).slice(0, 7);
    const whole = stepsOfMonth(genesis, month, timeZone);
    const fromStep = Math.max(whole.fromStep, view.base.firstStep);
    spans.push({ month, fromStep, untilStep, isWhole: fromStep === whole.fromStep });
    untilStep = fromStep;
  }

  return spans;
}

async function readLedger({ queries, view, member }: Subject, fromStep: number): Promise<Ledger> {
  const { genesis, genesisRoot } = queries.access.core.chain.rules;

  const postings: Line[] = [];
  const from = await findFirstHeightOfStep(queries.access, fromStep, view.tip);
  for await (const node of view.blocks('billing', from, view.tip.height)) {
    const { receipts } = await queries.walk.receipts(node);
    const lines = buildPostingLines({ genesis, member }, receipts.actions);
    postings.push(...lines.filter(({ counterparty }) => counterparty !== FUND));
  }

  const hashOf = createHasher(genesisRoot.toHex());
  return { postings, corrections: listCorrections({ hashOf }, { member: accountName(member), postings }) };
}

function chooseSaving(
  ledger: Ledger,
  span: MonthSpan,
  outcome: SharingOutcome,
  final?: FinalSaving,
): HomeSaving {
  const settled = settledIn(ledger.corrections, span);
  if (span.isWhole && final?.untilStep === span.untilStep && settled.equals(final.differenceNanoEur)) {
    return { basis: 'final', standAloneNanoEur: final.standAloneNanoEur, savingNanoEur: final.savingNanoEur };
  }

  if (isCleared(ledger, span) || settled.parts.some(({ purpose }) => purpose === 'settlement')) {
    return { basis: 'settled-elsewhere' };
  }

  const { standAloneNanoEur, savingNanoEur } = outcome;
  if (standAloneNanoEur === null || savingNanoEur === null) return { basis: 'no-tariff' };
  return { basis: 'provisional', standAloneNanoEur, savingNanoEur };
}

/** Reads a month's saving and invoiced amount; null if the member has no settled step in it. */
async function readMonth(subject: Subject, ledger: Ledger, span: MonthSpan): Promise<HomeMonth | null> {
  const { queries, member, sumsBefore } = subject;
  const genesis = genesisOf(queries.access);
  const sums = combineSums(await sumsBefore(span.untilStep), await sumsBefore(span.fromStep), -1);
  const outcome = describeOutcome(sums, member);
  if (outcome.members === 0) return null;

  const finals = readFinalSavings(dataFolder(queries.access.dataDir).billing, span.month);
  const invoiced = span.isWhole ? findInvoiced(ledger, span, amountOf(sums, member)) : null;
  const saving = chooseSaving(ledger, span, outcome, finals[accountName(member)]);

  // A substituted reading can be 0, which must not be shown as a measurement.
  const { settledSteps, estimatedSteps } = sums.members[member]!;
  const { nextMeteredStep } = subject.view.state.account(member);
  const isUnread = estimatedSteps === settledSteps && nextMeteredStep <= span.untilStep - settledSteps;

  return {
    month: span.month,
    fromMs: calendarMs(genesis, span.fromStep),
    untilMs: calendarMs(genesis, span.untilStep),
    saving: isUnread && saving.basis === 'provisional' ? { basis: 'no-readings' } : saving,
    hasEstimates: outcome.estimatedReadings > 0,
    invoicedNanoEur: invoiced === null ? null : String(invoiced),
  };
}

/** Charges from a month's revisions since its last clearing that are not yet invoiced. */
async function sumRevisions(
  { member, sumsBefore }: Subject,
  ledger: Ledger,
  span: MonthSpan,
): Promise<bigint> {
  const own = ledger.corrections.filter((entry) => overlaps(entry, span));
  const revisions = own.slice(own.findLastIndex(({ purpose }) => purpose === 'clearing') + 1);
  if (!isCleared(ledger, span) || revisions.length === 0) return 0n;

  const sums = combineSums(await sumsBefore(span.untilStep), await sumsBefore(span.fromStep), -1);
  // An invoice that equals the ledger's charge books no further clearing.
  if (span.isWhole && findInvoiced(ledger, span, amountOf(sums, member)) !== null) return 0n;
  return -sumBooked(revisions.map((entry) => partIn(entry, span)));
}

async function readAccount(
  subject: Subject,
  ledger: Ledger,
  spans: readonly MonthSpan[],
): Promise<HomeAccount> {
  const { view, member, sumsBefore } = subject;
  const owed = -computeBalanceNanoEur(view.state.account(member));

  const invoiced = spans.find((span) => isCleared(ledger, span));
  if (invoiced === undefined) return { openNanoEur: null, notInvoicedNanoEur: String(owed) };

  const later = combineSums((await view.totals()).sums, await sumsBefore(invoiced.untilStep), -1);
  const since = { fromStep: invoiced.untilStep, untilStep: Number.POSITIVE_INFINITY };
  let notInvoiced = computeCharge(ledger, since, amountOf(later, member));
  for (const span of spans) notInvoiced += await sumRevisions(subject, ledger, span);
  return { openNanoEur: String(owed - notInvoiced), notInvoicedNanoEur: String(notInvoiced) };
}

/**
 * Reads the member's recent months, newest first, and its account. `latest` is the span of the newest month. Throws
 * BILLING_FILE.
 */
export async function readMonths(
  subject: Subject,
): Promise<{ months: HomeMonth[]; latest: MonthSpan | undefined; account: HomeAccount }> {
  const spans = listRecentMonths(subject);
  const ledger = await readLedger(subject, spans.at(-1)?.fromStep ?? subject.view.base.firstStep);

  const months: HomeMonth[] = [];
  for (const span of spans) {
    const month = await readMonth(subject, ledger, span);
    // Only the first month is shown with its period, so another partly stored one would look complete.
    if (month !== null && (span.isWhole || months.length === 0)) months.push(month);
  }

  const latest = spans.find(({ month }) => month === months[0]?.month);
  return { months, latest, account: await readAccount(subject, ledger, spans) };
}
