/** A bank that executes SEPA files and knows whose money each movement is. It shares no code with the books. */
import type { BankStatement, BankTransaction } from '../../bank/transaction.ts';

export interface BankOrder {
  readonly file: string;
  readonly number: string;
  readonly date: string;
  readonly iban: string;
  readonly cents: number;
}

export interface Movement {
  readonly date: string;
  /** Null for a stranger. */
  readonly member: string | null;
  readonly cents: number;
  readonly iban: string;
  readonly purpose: string;
  readonly feeCents?: number;
  readonly executes?: BankOrder;
  readonly returns?: BankOrder;
}

export function readOrders(xml: string): BankOrder[] {
  const [head, ...orders] = xml.split(/<(?:DrctDbt|CdtTrf)TxInf>/);
  const text = (part: string, tag: string) => new RegExp(`<(?:${tag})(?: [^>]*)?>([^<]+)`).exec(part)![1]!;

  return orders.map((order) => ({
    file: text(head!, 'MsgId'),
    number: text(order, 'EndToEndId'),
    date: text(head!, 'ReqdColltnDt|Dt'),
    iban: text(order, 'IBAN'),
    cents: Number(text(order, 'InstdAmt').replace('.', '')) * (xml.includes('pain.008') ? 1 : -1),
  }));
}

/** The movements behind an entry, from the marks in its text. */
export const findMovements = (all: readonly Movement[], text: string): Movement[] =>
  [...text.matchAll(/#(\d+)/g)].map(([, index]) => all[Number(index)]!);

/** CAMT shows each order, and marks returns and fees. The CSV shows one bare total per file, and marks nothing. */
export function writeStatement(
  all: readonly Movement[],
  from: string,
  to: string,
  layout: 'camt' | 'csv',
): BankStatement {
  const rows = new Map<string | number, BankTransaction>();

  for (const [index, { date, cents, iban, purpose, feeCents = 0, executes, returns }] of all.entries()) {
    if (date < from || date > to) continue;

    const row = {
      date,
      cents: cents - feeCents,
      currency: 'EUR',
      text: `${layout} ${purpose} #${index}`,
      ibans: [iban],
    };
    if (layout === 'camt') {
      const fee = feeCents > 0 && { originalCents: cents, feeCents };
      rows.set(index, { ...row, ...fee, ...(returns && { isReturn: true, returnReason: 'AM04' }) });
    } else if (executes) {
      const total = rows.get(executes.file) ?? { cents: 0, text: 'collection' };
      rows.set(executes.file, {
        ...row,
        cents: total.cents + cents,
        text: `${total.text} #${index}`,
        ibans: [],
      });
    } else rows.set(index, row);
  }

  return { accounts: [], layout, pending: 0, transactions: [...rows.values()] };
}
