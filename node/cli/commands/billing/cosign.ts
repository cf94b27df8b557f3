/** `wattmesh billing cosign`: signs postings only if this node computes the same ones. */
import type { Posting } from '../../../chain/accounting/corrections.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { centsOf, centsText } from '../../../outputs/billing/cents.ts';
import {
  keepRecord,
  requireBookable,
  requireNoPendingPostings,
} from '../../../outputs/billing/final/booking.ts';
import {
  clearedPeriod,
  isCorrection,
  matchingIssue,
  matchSettlement,
  postingsIn,
  readClearedMonth,
} from '../../../outputs/billing/final/cosign.ts';
import { History } from '../../../outputs/billing/final/history.ts';
import { readPricing, writePricing } from '../../../outputs/billing/final/records.ts';
import type { Period } from '../../../outputs/billing/period.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printLine, printWarning } from '../../output.ts';
import type { Target } from '../../target.ts';
import { findRepeat } from '../regulator/repeats.ts';
import { printDecree, transactionHex } from '../regulator/transactions.ts';
import {
  billingDirOf,
  listOfficialInputs,
  type OfficialOptions,
  readOfficialFiles,
} from './official-input.ts';
import { openChain } from './open-chain.ts';
import { keepRecords, reportOf, writeChecks } from './reconcile.ts';
import { findRegister } from './register.ts';
import { findBillingNode } from './source.ts';

type Options = NodeOptions &
  OfficialOptions & { transaction: string; out: string | undefined; update: string[] | undefined };

async function checkSettlement(args: Options, node: Target, proposed: readonly Posting[]): Promise<void> {
  const untilStep = Math.max(...proposed.map((entry) => entry.untilStep));
  const settle = await readOfficialFiles(args, node, untilStep);
  const { settlement, mismatch } = await matchSettlement(proposed, settle, args);

  const { lines } = reportOf(settlement);
  if (!args.json) lines.forEach(printLine);

  if (mismatch) throw mismatch;
  requireBookable(settlement, { ...args, isProposing: false });
  keepRecords(settlement);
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
    const entry = await readClearedMonth(new History(openChain(node), billingDir), period, args);
    const { settled } = entry;

    const request = {
      source: readCommunityFile(args.community),
      books: { dir: '', entries: [] },
      nowMs: Date.now(),
      update: args.update ?? [],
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
      printWarning(`${period.month} is repriced at the present terms of ${args.community}`);
    if (billingDir !== null) {
      keepRecord(billingDir, entry);
      writePricing(billingDir, issue);
      writeChecks(billingDir, settled, issue.invoices);
    }
  }
  for (const line of lines) printWarning(line);
}

export async function runCosign(args: Options & { requestId?: string | undefined }): Promise<void> {
  const transaction = await transactionHex(args.transaction);
  const proposed = postingsIn(transaction, args.transaction);
  const node = await findBillingNode(args);

  const cosign = (file: string): string =>
    `wattmesh billing cosign ${file} ..., with the same files and options`;
  const inputs = listOfficialInputs(args, ['cosign', transaction, args.update]);
  const { answer, inputHash } = await findRepeat(node.client, args.requestId, inputs);
  if (answer !== null) return printDecree(node.client, { ...args, cosign }, answer);

  // Refuses an expired or booked transaction before the month is computed.
  await node.client.call('regulator_review', { transaction });
  await requireNoPendingPostings(node.client);
  const cleared = await clearedPeriod(node.client, proposed);
  await (cleared === null
    ? checkSettlement(args, node, proposed)
    : checkClearing(args, node, cleared, proposed));
  if (!args.json && proposed.some(isCorrection)) printLine('This node computes the same corrections.');

  await printDecree(
    node.client,
    { ...args, cosign },
    await node.client.call('regulator_cosign', { transaction, inputHash, requestId: args.requestId }),
  );
}
