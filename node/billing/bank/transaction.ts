/** Result types of the bank statement readers. */

export interface BankTransaction {
  /** Booking day, YYYY-MM-DD. */
  readonly date: string;
  /** Received by the community; negative if it left the account. */
  readonly cents: number;
  /** Null if the statement omits it. */
  readonly currency: string | null;
  /** References, purpose and names. */
  readonly text: string;
  /** Accounts that the entry mentions. */
  readonly ibans: readonly string[];
}

export interface BankStatement {
  /** The statement's own accounts, where it names them. */
  readonly accounts: readonly string[];
  readonly transactions: readonly BankTransaction[];
  /** Entries that the bank has not booked yet. */
  readonly pending: number;
}
