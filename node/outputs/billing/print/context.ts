/** What the parts of a document's view share. */
import type { Invoice, Issue } from '../model/invoice.ts';
import type { InvoiceTranslator } from './language.ts';

export interface Field {
  readonly name: string;
  readonly value: string;
  readonly isBold?: boolean;
}

export interface Context {
  readonly issue: Issue;
  readonly invoice: Invoice;
  readonly speaker: InvoiceTranslator;
  readonly isDraft: boolean;
}

export const present = <T>(entries: readonly (T | false | null | '')[]): T[] =>
  entries.filter((entry): entry is T => Boolean(entry));
