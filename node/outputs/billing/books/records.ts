/** What the journal stores about money: bank entries as facts, and decisions that a later record can undo. */
import type { BankTransaction } from '../bank/transaction.ts';
import type { Payment } from '../model/totals.ts';

/** How far a booking by hand or on a chain may lie from the bank's day: it often bears the day on which it was typed. */
export const BY_HAND_DAYS = 45;

export interface BankEntry extends BankTransaction {
  readonly id: string;
  /** Of the statement that first showed it. */
  readonly layout: string;
}

/** A payment as format 1 stored it. Zero cents mean that an order was not executed. */
export interface BookedPayment extends Payment {
  readonly account: string;
  /** The invoice that it refers to, if known. */
  readonly number: string | null;
}

/** What a booking does to the direct debit or payout of invoice `number`. */
export interface OrderEvent {
  readonly number: string;
  readonly state: 'confirmed' | 'returned' | 'not-executed';
}

export interface Booking extends BookedPayment {
  /** `format-1`: from a statement whose entries were not stored. A `write-off` moves no money. */
  readonly source: 'bank' | 'hand' | 'chain' | 'format-1' | 'write-off';
  /** The bank entry that shows it. */
  readonly entry: string | null;
  readonly order: OrderEvent | null;
  /** Of a booking by hand, or the reason for a write-off. */
  readonly reference?: string;
  /** Of a payment that can reverse a write-off. Format 3 lacks it, and so keeps its balances. */
  readonly followsWriteOff?: true;
}

/** Why an entry was not assigned, and the option of `billing pay --assign` that probably fits. */
export interface Doubt {
  readonly reason: string;
  readonly hint?: readonly [option: 'member' | 'order' | 'same-as', value: string];
}

/** A record about an entry that changes no balance. A tie says that it shows a payment that is already booked. */
export type Remark =
  | { readonly type: 'tie'; readonly payment: string; readonly order: OrderEvent | null }
  | { readonly type: 'fee' | 'ignore'; readonly cents: number }
  | { readonly type: 'return-reason'; readonly code: string }
  | { readonly type: 'lift-stop' }
  | { readonly type: 'doubt'; readonly doubt: Doubt };

export type MoneyRecord =
  | ({ readonly type: 'entry' } & BankEntry)
  | ({ readonly type: 'booking' } & Booking)
  | (Remark & { readonly id: string; readonly entry: string })
  | { readonly type: 'undo'; readonly id: string };
