/** The SEPA files, which are derived from the orders that stand. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { batchId, ORDER_KINDS, sepaFile } from '../bank/sepa.ts';
import { type Order, orderState } from '../books/account.ts';
import { type Books, listIssues } from '../books/journal.ts';
import { buildLedger, type Ledger } from '../books/ledger.ts';
import type { Issue } from '../model/invoice.ts';
import { storePrivateFile, writePrivateFile } from '../stored-files.ts';
import { issueFolder, SEPA_FILES } from './documents.ts';

/** The other documents stay in the issue, because the file's id names the first of them. */
const keepOrders = (issue: Issue, orders: readonly Order[]): Issue => ({
  ...issue,
  invoices: issue.invoices.map((invoice) =>
    orders.some(({ number }) => number === invoice.number) ? invoice : { ...invoice, settledBy: 'nothing' },
  ),
});

/** An issue's two files. Each keeps its id when an order is withdrawn; its `text` is null if none stands. */
export function deriveBankFiles({ batches }: Ledger, issue: Issue) {
  // The bank already has the orders of a rebuilt month.
  if (issue.isRebuilt || issue.invoices.length === 0) return [];

  return ORDER_KINDS.map((kind) => {
    const id = batchId(issue, kind);
    const orders = batches.get(id) ?? [];
    const standing = orders.filter((order) => orderState(order) !== 'not-executed');

    return {
      kind,
      id,
      name: SEPA_FILES[kind],
      standing,
      hasWithdrawn: standing.length < orders.length,
      hasReachedBank: standing.some((order) => orderState(order) !== 'ordered'),
      get text() {
        return sepaFile(keepOrders(issue, standing), kind);
      },
    };
  });
}

/**
 * Updates the files of the existing folders, and returns a sentence for each change. The original goes to
 * `DIR/withdrawn/`. A file that a statement shows to have reached the bank stays as it is.
 */
export function updateBankFiles(books: Books): string[] {
  const ledger = buildLedger(books);
  const locateOriginal = (id: string) => join(books.dir, 'withdrawn', `${id}.txt`);
  const touched = listIssues(books)
    .filter((issue) => existsSync(issueFolder(books.dir, issue)))
    .flatMap((issue) =>
      deriveBankFiles(ledger, issue)
        .filter(
          ({ id, hasWithdrawn, hasReachedBank }) =>
            !hasReachedBank && (hasWithdrawn || existsSync(locateOriginal(id))),
        )
        .map((file) => ({ ...file, issue, path: join(issueFolder(books.dir, issue), file.name) })),
    );

  // Deleting comes first, because it works on a full disk.
  const outdated = touched.filter(
    ({ path, text }) => text !== (existsSync(path) ? readFileSync(path, 'utf8') : null),
  );
  for (const { path } of outdated) rmSync(path, { force: true });

  for (const { id, issue, kind } of touched)
    if (!existsSync(locateOriginal(id))) storePrivateFile(locateOriginal(id), sepaFile(issue, kind)!);

  return outdated.map(({ path, text, standing }) => {
    if (text === null) return `Removed ${path}: its orders are withdrawn.`;

    writePrivateFile(path, text);
    return `${path} now holds the ${standing.length} order(s) that stand. Upload it only if your bank never got it.`;
  });
}
