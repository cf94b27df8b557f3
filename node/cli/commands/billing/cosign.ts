/** `wattmesh billing cosign`: signs postings only if this node computes the same ones. */

import { isClearingHash, MAX_POSTINGS_AT_ONCE, type Posting } from '../../../accounting/corrections.ts';
import { centsOf, centsText } from '../../../billing/cents.ts';
import { readLedger } from '../../../billing/final/chain-month.ts';
import { clearingOf } from '../../../billing/final/clearing.ts';
import { invoiceData } from '../../../billing/final/invoice-data.ts';
import { readPricing, writePricing } from '../../../billing/final/records.ts';
import type { SettledMonth } from '../../../billing/final/settle-month.ts';
import type { Issue } from '../../../billing/invoices/invoice.ts';
import { type IssueRequest, prepareIssue } from '../../../billing/invoices/issue.ts';
import type { Register } from '../../../billing/lists.ts';
import { type Period, stepTime } from '../../../billing/period.ts';
import { readCommunityFile } from '../../../community/file/read.ts';
import { referenceHex } from '../../../market/postings.ts';
import { accountName } from '../../../protocol/accounts.ts';
import { decode, kindOf, payloadOf } from '../../../protocol/codec.ts';
import { POSTING_KINDS } from '../../../protocol/membership.ts';
import { Transaction } from '../../../protocol/types.ts';
import { fromHex } from '../../../util/bytes.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { usageError } from '../../../util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printLine, printNote } from '../../output.ts';
import { findNode, type Target } from '../../target.ts';
import { printDecree, transactionHex } from '../regulator/transactions.ts';
import { settleFromRecords } from './chain-invoices.ts';
import { billingDirOf, type OfficialOptions, requireBookable, settleFromFiles } from './official-input.ts';
import { entriesOf, keepRecords, reportOf, requireNoPendingPostings, writeChecks } from './reconcile.ts';
import { findRegister } from './register.ts';

type Options = NodeOptions & OfficialOptions & { transaction: string; out: string | undefined };

const isCorrection = ({ kind }: Posting): boolean => kind.startsWith('correction');

/** Returns the postings with the hashes of their references. */
function postingsIn(hex: string, name: string): Posting[] {
  const bytes = fromHex(hex.replace(/^0x/i, '').toLowerCase());
  const body = bytes && decode(Transaction, bytes)?.body;
  if (!body || kindOf(body) !== 'post')
    throw usageError(
      `${name} holds no postings`,
      'use the file of "billing reconcile --book" or "billing close"',
    );
  return payloadOf(body, 'post').entries.map((entry) => ({
    ...entry,
    kind: POSTING_KINDS[entry.kind] as Posting['kind'],
    account: accountName(entry.account),
    amountNanoEur: String(entry.amountNanoEur),
    reference: referenceHex(entry.reference),
  }));
}

/** Null if both lists are the same. */
function mismatchOf(
  proposed: readonly Posting[],
  own: readonly Posting[],
  hashOf: (text: string) => string,
): WattmeshError | null {
  const amount = (entry: Posting | undefined): string =>
    entry
      ? `a ${entry.kind} of ${(Number(entry.amountNanoEur) / 1e9).toFixed(4)} for ${entry.account}`
      : 'nothing';
  const whole = (entry: Posting | undefined, reference: string | undefined): string =>
    JSON.stringify([
      entry?.kind,
      entry?.account,
      entry?.amountNanoEur,
      entry?.fromStep,
      entry?.untilStep,
      entry?.importWh,
      entry?.exportWh,
      reference,
    ]);
  for (let i = 0; i < Math.max(proposed.length, own.length); i++) {
    const [theirs, ours] = [proposed[i], own[i]];
    if (whole(theirs, theirs?.reference) === whole(ours, ours && hashOf(ours.reference))) continue;
    return new WattmeshError({
      code: 'BILLING_MISMATCH',
      message:
        amount(theirs) === amount(ours)
          ? 'the transaction was computed from other data or for another period'
          : `the transaction books ${amount(theirs)} where this node computes ${amount(ours)}`,
      remedy:
        'nothing was signed; compare the files, the register and the options with the other regulator. For a revised month that this node did not co-sign before, give the community file with the prices of that month',
    });
  }
  return null;
}

async function checkSettlement(args: Options, node: Target, proposed: readonly Posting[]): Promise<void> {
  const untilStep = Math.max(...proposed.map((entry) => entry.untilStep));
  const settlement = await settleFromFiles(args, node, untilStep);
  const { lines } = reportOf(settlement);
  if (!args.json) lines.forEach(printLine);
  const mismatch = mismatchOf(
    proposed,
    entriesOf(settlement).slice(0, MAX_POSTINGS_AT_ONCE),
    settlement.months[0]!.settled.month.hashOf,
  );
  if (mismatch) throw mismatch;
  requireBookable(settlement, args);
  keepRecords(settlement);
}

/** The month whose clearing a transaction begins with; null for a settlement. Payments alone count as a clearing. */
async function clearedPeriod({ client }: Target, [first]: readonly Posting[]): Promise<Period | null> {
  const latest = await client.call('billing_getPeriod', {});
  if (!isCorrection(first!)) return latest;
  const month = stepTime(latest, first!.fromStep).slice(0, 7);
  const period = await client.call('billing_getPeriod', { month });
  const { hashOf } = await readLedger(client, period, first!.account);
  return isClearingHash(hashOf, first!.account, first!.fromStep, first!.reference) ? period : null;
}

/** The invoices of the first request whose clearing is the proposed one. Throws the first request's BILLING_MISMATCH. */
function matchingIssue(
  proposed: readonly Posting[],
  settled: SettledMonth,
  register: Register,
  requests: readonly IssueRequest[],
): Issue {
  const { month } = settled;
  const mismatches: WattmeshError[] = [];
  for (const request of requests) {
    const { issue } = prepareIssue(request, invoiceData(request, settled, register, true).totals);
    const own = clearingOf(month, month.period, issue.invoices).slice(0, MAX_POSTINGS_AT_ONCE);
    const mismatch = mismatchOf(proposed, own, month.hashOf);
    if (mismatch === null) return issue;
    mismatches.push(mismatch);
  }
  throw mismatches[0];
}

/**
 * Prices the month on this node's record, at the terms that it co-signed the month with or else at the given ones.
 * The first regulator's books are not needed.
 */
async function checkClearing(
  args: Options,
  node: Target,
  period: Period,
  proposed: readonly Posting[],
): Promise<void> {
  const corrections = proposed.filter(isCorrection);
  const other = proposed.find(
    (entry) => !isCorrection(entry) && entry.kind !== 'payment' && entry.kind !== 'payout',
  );
  if (other)
    throw usageError(
      `a ${other.kind} is no part of a clearing`,
      'read it with "regulator review", and sign with "regulator cosign"',
    );
  const lines = proposed
    .filter((entry) => !isCorrection(entry))
    .map(
      ({ kind, account, amountNanoEur }) =>
        `${account}: ${kind} of ${centsText(centsOf(amountNanoEur))} from the books; not recomputed`,
    );
  if (corrections.length > 0) {
    if (args.community === undefined)
      throw usageError('a clearing follows from the billing terms', 'add --community FILE');
    const billingDir = billingDirOf(args.books, node);
    const { settled, unbooked } = await settleFromRecords(node.client, period, billingDir);
    if (unbooked !== null)
      throw new WattmeshError({ code: 'BILLING_MISMATCH', message: unbooked, remedy: 'nothing was signed' });
    const request = {
      source: readCommunityFile(args.community),
      books: { dir: '', entries: [] },
      nowMs: Date.now(),
    };
    const register = findRegister(args.register, node.dataDir);
    const pricing = readPricing(billingDir, period.month);
    const issue = matchingIssue(
      corrections,
      settled,
      register,
      pricing ? [{ ...request, pricing }, request] : [request],
    );
    if (pricing && JSON.stringify(pricing.terms) !== JSON.stringify(issue.terms))
      printNote(`warning: ${period.month} is repriced at the present terms of ${args.community}`);
    if (billingDir !== null) {
      writePricing(billingDir, issue);
      writeChecks(billingDir, settled, issue.invoices);
    }
  }
  for (const line of lines) printNote(`warning: ${line}`);
}

export async function runCosign(args: Options): Promise<void> {
  const transaction = await transactionHex(args.transaction);
  const proposed = postingsIn(transaction, args.transaction);
  const node = await findNode(args);
  // Refuses an expired or booked transaction before the month is computed.
  await node.client.call('regulator_review', { transaction });
  await requireNoPendingPostings(node.client);
  const cleared = await clearedPeriod(node, proposed);
  await (cleared === null
    ? checkSettlement(args, node, proposed)
    : checkClearing(args, node, cleared, proposed));
  if (!args.json && proposed.some(isCorrection)) printLine('This node computes the same corrections.');
  const cosign = (file: string): string =>
    `wattmesh billing cosign ${file} ..., with the same files and options`;
  await printDecree({ ...args, cosign }, await node.client.call('regulator_cosign', { transaction }));
}
