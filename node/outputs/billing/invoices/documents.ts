/** The folder of an issue. It is derived from the journal, so a repeated command completes or restores it. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { ORDER_KINDS, sepaFile } from '../bank/sepa.ts';
import { createFolder } from '../books/journal.ts';
import type { Issue } from '../model/invoice.ts';
import { printable } from '../print/fonts.ts';
import { invoiceHtml } from '../print/html.ts';
import { invoicePdf } from '../print/pdf.ts';
import { viewOf } from '../print/view.ts';
import { formatSummaryCsv } from './summary.ts';

export const SEPA_FILES = { debit: 'direct-debits.xml', payout: 'credit-transfers.xml' } as const;

export const issueFolder = (dir: string, { month, revision }: Issue): string =>
  join(dir, revision === 1 ? month : `${month}-revision-${revision}`);

async function writeFiles(folder: string, issue: Issue, isDraft: boolean): Promise<void> {
  const write = (name: string, content: string | Buffer) =>
    writeFileAtomic(join(folder, name), content, { mode: 0o600 });

  for (const invoice of issue.invoices) {
    const view = viewOf(issue, invoice, { isDraft });
    write(`${invoice.number}.html`, invoiceHtml(view));
    write(`${invoice.number}.pdf`, await invoicePdf(view, issue.issuedAtMs));
  }
  write('invoices.csv', formatSummaryCsv(issue));

  // A preview orders nothing, and the bank already has the orders of a rebuilt month.
  if (isDraft || issue.isRebuilt) return;
  for (const kind of ORDER_KINDS) {
    const text = sepaFile(issue, kind);
    if (text !== null) write(SEPA_FILES[kind], text);
  }
}

/** Writes an issue's folder, unless it exists. Returns whether it was written. */
export async function writeDocuments(dir: string, issue: Issue): Promise<boolean> {
  const folder = issueFolder(dir, issue);
  return !existsSync(folder) && createFolder(folder, (staging) => writeFiles(staging, issue, false));
}

const draftFolder = (dir: string, { month }: Issue): string => join(dir, `${month}-preview`);

/** Deletes a month's drafts and returns the problem, if any: Windows cannot delete a file that a program has open. */
export function removeDrafts(dir: string, issue: Issue): string[] {
  const folder = draftFolder(dir, issue);
  try {
    rmSync(folder, { recursive: true, force: true });
    return [];
  } catch (error) {
    return [`the old drafts in ${folder} could not be deleted (${(error as NodeJS.ErrnoException).code})`];
  }
}

/** Replaces earlier drafts, and returns their folder. Throws BILLING_FILE. */
export async function writeDraftDocuments(dir: string, issue: Issue): Promise<string> {
  const [message] = removeDrafts(dir, issue);
  if (message !== undefined)
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message,
      remedy: 'close the programs that show them, and repeat the command',
    });

  const folder = draftFolder(dir, issue);
  await createFolder(folder, (staging) => writeFiles(staging, issue, true));
  return folder;
}

/** Names the texts that a PDF cannot show. */
export function listScriptWarnings({ issuer, note, invoices }: Issue): string[] {
  const texts = [issuer, ...invoices.map(({ recipient }) => recipient)].flatMap(({ name, address }) => [
    name,
    ...address,
  ]);

  return [...texts, note]
    .filter((text) => printable(text).includes('\uFFFD'))
    .map(
      (text) =>
        `the PDF shows "${text}" as "${printable(text)}": its font has European scripts only. The HTML page is complete; for the PDF, spell it in Latin letters`,
    );
}
