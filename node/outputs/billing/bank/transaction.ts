/** Result types of the bank statement readers. */

import type { RewrittenRow } from '../../../inputs/tables/time-format.ts';
import { sha256 } from '../stored-files.ts';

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
  /** Identifies a table's row, whichever options it is read with. */
  readonly row?: string;
  /** The bank marks the entry as a returned debit or transfer. Not every format does. */
  readonly isReturn?: boolean;
  /** ISO 20022 code of a return, such as AC04 (account closed) or MD01 (no mandate). */
  readonly returnReason?: string;
  /** The amount without the bank's fee, with the sign of `cents`. Present only with `feeCents`. */
  readonly originalCents?: number;
  /** The fee that the entry includes, above zero: `cents = originalCents - feeCents`. */
  readonly feeCents?: number;
}

export interface BankStatement {
  /** Identifies the format: `camt`, a table's headings, or the name of a layout without a header. */
  readonly layout: string;
  /** The statement's own accounts, where it names them. */
  readonly accounts: readonly string[];
  readonly transactions: readonly BankTransaction[];
  /** Entries that the bank has not booked yet. */
  readonly pending: number;
  /** What the reader had to assume. */
  readonly warning?: string;
}

export const hashRow = (...rows: RewrittenRow[]): string =>
  sha256(JSON.stringify(rows.map(({ original, cells }) => original ?? cells))).slice(0, 16);
