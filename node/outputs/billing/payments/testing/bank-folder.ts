/** The model year's SEPA files on disk, without the invoices that lie beside them. */
import { strict as assert } from 'node:assert';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Books, listIssues } from '../../books/journal.ts';
import { buildLedger } from '../../books/ledger.ts';
import { deriveBankFiles, updateBankFiles } from '../../invoices/bank-files.ts';
import { issueFolder } from '../../invoices/documents.ts';
import { type BankOrder, readOrders } from './bank.ts';

export function writeBankFiles(books: Books): void {
  updateBankFiles(books);

  for (const issue of listIssues(books).filter((own) => !existsSync(issueFolder(books.dir, own)))) {
    const folder = issueFolder(books.dir, issue);
    mkdirSync(folder);
    for (const { name, text } of deriveBankFiles(buildLedger(books), issue))
      if (text !== null) writeFileSync(join(folder, name), text);
  }
}

/** The files in `atBank` are history: a statement seems to show one of their orders, so they stay as they were. */
export function checkBankFiles(
  dir: string,
  standing: Iterable<BankOrder>,
  atBank: ReadonlySet<string>,
): void {
  const written = (readdirSync(dir, { recursive: true }) as string[])
    .filter((name) => name.endsWith('.xml'))
    .flatMap((name) => readOrders(readFileSync(join(dir, name), 'utf8')));
  const list = (orders: BankOrder[]) =>
    orders
      .filter(({ file }) => !atBank.has(file))
      .map((order) => JSON.stringify(order))
      .sort();

  assert.deepEqual(list(written), list([...standing]), 'only a file with the standing orders is justified');
}
