/** Finds write-offs that count as payments. Format 3 booked them so, and an upgrade changes no balance. */
import { shellWord } from '../../../platform/util/shell-word.ts';
import { type Account, orderState } from '../books/account.ts';
import { listRecords } from '../books/journal.ts';
import { buildLedger, deriveHandle, ensureAccount } from '../books/ledger.ts';
import { chooseReference } from '../books/references.ts';
import { centsText, sumCents } from '../cents.ts';
import type { IssueRequest } from '../invoices/issue.ts';

/** `rightCents` is what should still be written off. */
function describeRepair(request: IssueRequest, key: string, account: Account, rightCents: number): string {
  const { writeOffs, orders } = account;
  const wrongCents = sumCents(writeOffs) - rightCents;

  const wrongOrders = orders.filter(
    (order) => orderState(order) === 'ordered' && order.cents * wrongCents < 0,
  );

  const steps = [
    ...wrongOrders.map(
      ({ cents, number }) =>
        `The ${cents > 0 ? 'direct debit' : 'payout'} of ${centsText(Math.abs(cents))} may include it: stop it at your bank and run "billing pay" with --not-executed ${number}. If it is too late, book its statement`,
    ),
    ...[...new Set(writeOffs.map(deriveHandle))].map((id) => `Run "billing pay" with --undo ${id}`),
  ];
  if (rightCents !== 0)
    steps.push(
      `Then run "billing write-off" with --member ${shellWord(chooseReference(request, key, key))} --amount ${centsText(Math.abs(rightCents))} --reason TEXT`,
    );

  const problem = `"${key}" was ${wrongCents > 0 ? 'credited' : 'charged'} ${centsText(Math.abs(wrongCents))} too much, because a write-off counted as a payment`;
  return [problem, ...steps].join('\n  ');
}

export function listWriteOffWarnings(request: IssueRequest): string[] {
  const { books } = request;
  const hasWriteOff = listRecords(books.entries).some(
    (record) => record.type === 'booking' && record.source === 'write-off',
  );
  if (!hasWriteOff) return [];

  const right = buildLedger(books, { derivesReversals: true });
  return [...buildLedger(books).accounts].flatMap(([key, account]) => {
    const rightCents = sumCents(ensureAccount(right, key).writeOffs);
    const isWrong = Math.abs(sumCents(account.writeOffs)) > Math.abs(rightCents);
    return isWrong ? describeRepair(request, key, account, rightCents) : [];
  });
}
