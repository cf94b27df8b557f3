/** What a bank entry says about its owner. */
import type { BankTransaction } from '../bank/transaction.ts';
import type { IssuedDocument } from '../books/account.ts';
import type { Draft } from './draft.ts';

export interface Clues {
  readonly date: string;
  /** Without the bank's fee. */
  readonly cents: number;
  readonly isReturn: boolean;
  readonly quoted: readonly IssuedDocument[];
  /** The SEPA file that it names. */
  readonly batch: string | undefined;
  /** Without the community's own. */
  readonly ibans: readonly string[];
  /** The members who have one of these accounts. */
  readonly holders: readonly string[];
}

/** Year and running number, however the payer or the bank separated them. */
const NUMBER = /(?<!\d)(2\d{3})[-_/. ]{0,3}(\d{5})(?!\d)/g;

export const findNumbers = (text: string): string[] =>
  [text, text.replaceAll(' ', '')].flatMap((form) =>
    [...form.matchAll(NUMBER)].map(([, year, count]) => `${year}-${count}`),
  );

export function readClues({ ledger, holders, ownIbans }: Draft, entry: BankTransaction): Clues {
  // Banks wrap the purpose at a fixed width, also within a number.
  const unwrapped = entry.text.replaceAll(' ', '').toUpperCase();
  const batch = [...ledger.batches.keys()].find((id) => unwrapped.includes(id));

  // A file's id contains an invoice number.
  const text = batch ? entry.text.replace(new RegExp([...batch].join(' *'), 'gi'), '|') : entry.text;
  const ibans = entry.ibans.filter((iban) => !ownIbans.has(iban));
  return {
    date: entry.date,
    cents: entry.originalCents ?? entry.cents,
    isReturn: entry.isReturn ?? entry.returnReason !== undefined,
    quoted: [...new Set(findNumbers(text))].flatMap((number) => ledger.documents.get(number) ?? []),
    batch,
    ibans,
    holders: [...new Set(ibans.flatMap((iban) => holders.get(iban) ?? []))],
  };
}

export const quotes = ({ quoted }: Clues, number: string): boolean =>
  quoted.some(({ invoice }) => invoice.number === number);

export const isOfAnotherMember = ({ holders }: Clues, account: string): boolean =>
  holders.length > 0 && !holders.includes(account);

/** The members whom an entry may concern: by its invoice numbers, else by a present or former bank account. */
export function listCandidates({ ledger }: Draft, clues: Clues): readonly string[] {
  const owners = (documents: readonly IssuedDocument[]) => [
    ...new Set(documents.map(({ invoice }) => invoice.account)),
  ];

  const named = owners(clues.quoted).filter((account) => !isOfAnotherMember(clues, account));
  if (named.length > 0) return named;
  if (clues.holders.length > 0) return clues.holders;

  return owners(
    [...ledger.documents.values()].filter(({ invoice }) =>
      clues.ibans.includes(invoice.recipient.iban ?? ''),
    ),
  );
}
