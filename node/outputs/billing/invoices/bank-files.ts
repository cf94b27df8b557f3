/** Keeps withdrawn orders out of the SEPA files that wait for their upload. */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { batchId, ORDER_KINDS, sepaFile } from '../bank/sepa.ts';
import { type Order, orderState } from '../books/account.ts';
import { type Books, listIssues } from '../books/journal.ts';
import { buildLedger } from '../books/ledger.ts';
import type { Issue } from '../model/invoice.ts';
import { issueFolder, SEPA_FILES } from './documents.ts';

/** The other documents stay in the issue, because the file's id names the first of them. */
const keepOrders = (issue: Issue, orders: readonly Order[]): Issue => ({
  ...issue,
  invoices: issue.invoices.map((invoice) =>
    orders.some(({ number }) => number === invoice.number) ? invoice : { ...invoice, settledBy: 'nothing' },
  ),
});

/** Returns whether the file changed. Null deletes it. */
function replaceFile(path: string, text: string | null): boolean {
  if (text === (existsSync(path) ? readFileSync(path, 'utf8') : null)) return false;

  if (text === null) rmSync(path);
  else writeFileAtomic(path, text, { mode: 0o600 });
  return true;
}

/**
 * A file keeps its id and its other orders; the original goes to `DIR/withdrawn/`. One that a statement shows to have
 * reached the bank stays as it is. Returns a sentence for each change.
 */
export function updateBankFiles(books: Books): string[] {
  const { batches } = buildLedger(books);
  const issues = listIssues(books).filter(
    (issue) => issue.invoices.length > 0 && !issue.isRebuilt && existsSync(issueFolder(books.dir, issue)),
  );

  return issues.flatMap((issue) =>
    ORDER_KINDS.flatMap((kind) => {
      const id = batchId(issue, kind);
      const orders = batches.get(id) ?? [];
      const standing = orders.filter((order) => orderState(order) !== 'not-executed');
      const original = join(books.dir, 'withdrawn', `${id}.txt`);

      const isUntouched = standing.length === orders.length && !existsSync(original);
      if (isUntouched || standing.some((order) => orderState(order) !== 'ordered')) return [];

      mkdirSync(dirname(original), { recursive: true });
      replaceFile(original, sepaFile(issue, kind));

      const path = join(issueFolder(books.dir, issue), SEPA_FILES[kind]);
      const text = sepaFile(keepOrders(issue, standing), kind);
      if (!replaceFile(path, text)) return [];
      return text === null
        ? `Removed ${path}: its orders are withdrawn.`
        : `${path} now holds the ${standing.length} order(s) that stand.`;
    }),
  );
}
