/** The folder of an issue. It is derived from the journal, so a repeated command completes or restores it. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { billingError } from '../errors.ts';
import type { Issue } from '../model/invoice.ts';
import { printable } from '../print/fonts.ts';
import { invoiceHtml } from '../print/html.ts';
import { invoicePdf } from '../print/pdf.ts';
import { type InvoiceView, viewOf } from '../print/view.ts';
import { createFolder, writePrivateFile } from '../stored-files.ts';
import { formatSummaryCsv } from './summary.ts';

export const SEPA_FILES = { debit: 'direct-debits.xml', payout: 'credit-transfers.xml' } as const;

export const issueFolder = (dir: string, { month, revision }: Issue): string =>
  join(dir, revision === 1 ? month : `${month}-revision-${revision}`);

async function writeFiles(folder: string, issue: Issue, isDraft: boolean): Promise<void> {
  for (const invoice of issue.invoices) {
    const view = viewOf(issue, invoice, { isDraft });
    writePrivateFile(join(folder, `${invoice.number}.html`), invoiceHtml(view));
    writePrivateFile(join(folder, `${invoice.number}.pdf`), await invoicePdf(view, issue.issuedAtMs));
  }
  writePrivateFile(join(folder, 'invoices.csv'), formatSummaryCsv(issue));
}

/** Writes an issue's folder, unless it exists. Returns whether it was written. */
export async function writeDocuments(
  dir: string,
  issue: Issue,
  bankFiles: readonly { name: string; text: string | null }[],
): Promise<boolean> {
  const folder = issueFolder(dir, issue);
  if (existsSync(folder)) return false;

  return createFolder(folder, async (staging) => {
    await writeFiles(staging, issue, false);
    for (const { name, text } of bankFiles) if (text !== null) writePrivateFile(join(staging, name), text);
  });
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
    throw billingError('BILLING_FILE', message, 'close the programs that show them, and repeat the command');

  const folder = draftFolder(dir, issue);
  await createFolder(folder, (staging) => writeFiles(staging, issue, true));
  return folder;
}

function listTexts(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(listTexts) : [];
}

/** Names the texts that the PDFs cannot show. */
export function listScriptWarnings(views: readonly InvoiceView[]): string[] {
  const texts = views.flatMap(({ speaker: _, ...printed }) => listTexts(printed));

  return [...new Set(texts)]
    .filter((text) => printable(text).includes('\uFFFD'))
    .map(
      (text) =>
        `the PDF shows "${text}" as "${printable(text)}": its font has European scripts only. Other formats keep it; for the PDF, spell it in Latin letters`,
    );
}
