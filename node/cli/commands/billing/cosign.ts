/** `wattmesh billing cosign`: signs postings only if this node computes the same. */
import { MAX_POSTINGS_AT_ONCE, type Posting } from '../../../billing/final/postings.ts';
import { referenceHex } from '../../../market/postings.ts';
import { accountName } from '../../../protocol/accounts.ts';
import { decode, kindOf, payloadOf } from '../../../protocol/codec.ts';
import { POSTING_KINDS } from '../../../protocol/membership.ts';
import { Transaction } from '../../../protocol/types.ts';
import { fromHex } from '../../../util/bytes.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { usageError } from '../../../util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printLine } from '../../output.ts';
import { findNode, type Target } from '../../target.ts';
import { printAct, transactionHex } from '../regulator/transactions.ts';
import { type OfficialOptions, requireBookable, settleFromFiles } from './official-input.ts';
import { entriesOf, keepRecords, reportOf, requireNoPendingPostings } from './reconcile.ts';

type Options = NodeOptions & OfficialOptions & { transaction: string; out: string | undefined };

/** With the hashes of their references. */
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

/** Throws BILLING_MISMATCH unless both lists are the same. */
function requireSame(
  proposed: readonly Posting[],
  own: readonly Posting[],
  hashOf: (text: string) => string,
): void {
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
    throw new WattmeshError({
      code: 'BILLING_MISMATCH',
      message:
        amount(theirs) === amount(ours)
          ? 'the transaction was computed from other data or for another period'
          : `the transaction books ${amount(theirs)} where this node computes ${amount(ours)}`,
      remedy: 'nothing was signed; compare the files, the register and the options with the other regulator',
    });
  }
}

async function checkSettlement(args: Options, node: Target, proposed: readonly Posting[]): Promise<void> {
  const untilStep = Math.max(...proposed.map((entry) => entry.untilStep));
  const settlement = await settleFromFiles(args, node, untilStep);
  const { lines } = reportOf(settlement);
  if (!args.json) lines.forEach(printLine);
  requireSame(
    proposed,
    entriesOf(settlement).slice(0, MAX_POSTINGS_AT_ONCE),
    settlement.months[0]!.settled.month.hashOf,
  );
  requireBookable(settlement, args);
  keepRecords(settlement);
}

export async function runCosign(args: Options): Promise<void> {
  const transaction = await transactionHex(args.transaction);
  const proposed = postingsIn(transaction, args.transaction);
  const node = await findNode(args);
  // Refuses an expired or booked transaction before the month is computed.
  await node.client.call('regulator_review', { transaction });
  await requireNoPendingPostings(node.client);
  await checkSettlement(args, node, proposed);
  if (!args.json) printLine('This node computes the same postings.');
  const cosign = (file: string): string =>
    `wattmesh billing cosign ${file} ..., with the same files and options`;
  await printAct({ ...args, cosign }, await node.client.call('regulator_cosign', { transaction }));
}
