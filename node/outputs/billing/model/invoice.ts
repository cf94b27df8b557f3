/** An issued document as the books store it. Amounts are whole cents; what the member owes is positive. */
import type { Language, MeterDates } from '../../../inputs/community/file/billing-schema.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { BillingTerms } from './terms.ts';
import type { ClosingReading, Energy, ItemKind, MemberTotals, Payment } from './totals.ts';

export interface InvoiceLine {
  readonly kind: ItemKind | 'fee' | 'incentive' | 'charge' | 'invoiced';
  /** Of a one-off charge or credit. */
  readonly text?: string;
  readonly energyWh: number;
  /** Null without a quantity. Unsigned unless the price itself is negative. */
  readonly priceMicroEurPerKwh: number | null;
  /** Whether the price is the mean of the steps' prices. */
  readonly isMean: boolean;
  readonly netCents: number;
  readonly vatBps: number;
  readonly vatCents: number;
  /** First and last day, if a price or VAT rate applied to only some of the billed days. */
  readonly from?: string;
  readonly to?: string;
  /** In a deduction: whether it cancels the member's sales. */
  readonly isSale?: boolean;
}

export interface Party {
  readonly name: string;
  /** The company whose contact `name` is. Absent up to release 0.5.0. */
  readonly company?: string;
  readonly address: readonly string[];
  readonly vatId: string | null;
  /** Valid and without spaces. */
  readonly iban: string | null;
}

export interface Issuer extends Party {
  readonly email: string | null;
  readonly bic: string | null;
  readonly creditorId: string | null;
}

/** What a SEPA order states beyond the recipient's name and IBAN. */
export interface BankDetails {
  readonly holder: string | undefined;
  readonly address: Readonly<Record<'street' | 'postCode' | 'town' | 'country', string>> | undefined;
  readonly bic: string | undefined;
  /** What has changed since the mandate's last debit. */
  readonly amendment:
    | {
        readonly formerMandateId?: string;
        readonly isNewAccount: boolean;
        readonly formerCreditorId: string | null;
        readonly formerCreditorName: string | null;
      }
    | undefined;
}

export interface Invoice extends Energy {
  /** Year of issue and a running number: 2027-00042. */
  readonly number: string;
  /** The member's key in the books. */
  readonly account: string;
  readonly member: string;
  /** The member's own number, which is printed in place of `member`. Absent up to release 0.4.0. */
  readonly memberNumber?: string;
  readonly recipient: Party;
  readonly language: Language;
  readonly meters: readonly string[];
  /** Of the meters that started or ended within the month. Absent if the member named no meters. */
  readonly meterDates?: readonly MeterDates[];
  /** First and last billed day. */
  readonly from: string;
  readonly to: string;
  readonly isFinal: boolean;
  /** The number of the document that this one corrects. */
  readonly corrects: string | null;
  /** The earlier requests for a transfer that its amount due includes, and that are no longer to be paid. */
  readonly replaces?: readonly string[];
  /** Those that it includes and that stand. Its payment code leaves their open amount out. */
  readonly repeats?: { readonly numbers: readonly string[]; readonly cents: number };
  /** The orders that the previous document announced or deducted, and that will not be executed. */
  readonly withdrawn?: readonly { readonly number: string; readonly cents: number }[];
  /** The whole month, also in a correction. */
  readonly lines: readonly InvoiceLine[];
  /** In a correction: what was invoiced for the month before, negated, per VAT rate and direction. */
  readonly deductions: readonly InvoiceLine[];
  /** On the month's first day. */
  readonly supplyVatBps: number;
  /** Lines and deductions, with VAT. */
  readonly totalCents: number;
  /** The balance after the member's previous document, less what was written off since. */
  readonly previousCents: number;
  /** Less what was reversed. */
  readonly writtenOffCents?: number;
  /** `writtenOffCents` takes back what an earlier document showed as written off. */
  readonly showsReversal?: true;
  /** How much of the member's write-offs this document reverses. */
  readonly reversedCents?: number;
  /** The community file's opening balance, in the documents that bring it into the books or correct it. */
  readonly openingCents?: number;
  readonly payments: readonly Payment[];
  /** A chain's payments that went to the suspense list, because the books hold an equal one on `twinDate`. */
  readonly listedPayments?: readonly (Payment & { readonly twinDate: string })[];
  /** Earlier direct debits (positive) and payouts that no bank statement has confirmed. They are not ordered again. */
  readonly pending: readonly { readonly number: string; readonly cents: number }[];
  readonly dueCents: number;
  /** `debit` and `payout` are in the SEPA files; a `credit` or a `deferred` debit is carried forward. */
  readonly settledBy: 'transfer' | 'debit' | 'payout' | 'credit' | 'deferred' | 'nothing';
  /** The part of the amount due that waits: for the minimum order, an unconfirmed order, or GSE's payment. */
  readonly carried?:
    | { readonly cents: number; readonly reason: 'minimum' | 'debit' | 'payout' | 'incentive' }
    | undefined;
  /** The invoice whose returned order rules out another. */
  readonly returnedOrder?: string;
  readonly bank?: BankDetails;
  readonly mandate: { readonly id: string; readonly signed: string } | null;
  /** For the month, against the tariff. Null if unknown. */
  readonly saving: {
    readonly standAloneCents: number;
    readonly supplierCents: number;
    readonly cents: number;
  } | null;
  readonly estimate: MemberTotals['estimate'];
  readonly isAllocated: boolean;
  /** Per day: import, received, export and supplied Wh. */
  readonly days: readonly (readonly [number, number, number, number])[];
}

/** The documents of one close or revision. */
export interface Issue {
  readonly kind: 'issue';
  readonly month: string;
  /** 1 for the close. */
  readonly revision: number;
  readonly root: string;
  /** The version of the calculation from files. Default: 1. */
  readonly calculation?: number;
  /**
   * In a revision from files: the accounts whose energy has an estimate, also those that get no correction. Absent up
   * to release 0.9.0.
   */
  readonly estimatedAccounts?: readonly string[];
  /** From calculation 6. The next close compares them with its own readings. */
  readonly closingReadings?: readonly ClosingReading[];
  /** Absent in books of format 1, whose documents net the VAT of purchases and sales and are restored that way. */
  readonly separatesVat?: true;
  /** Issued again after a loss of the books. The bank already has its orders, so it has no SEPA files. */
  readonly isRebuilt?: true;
  readonly community: string;
  readonly issuer: Issuer;
  readonly issuedAtMs: number;
  readonly issueDate: string;
  readonly dueDate: string;
  readonly note: string;
  readonly terms: BillingTerms;
  /** The whole incentive of the month, before the community's share. */
  readonly incentive: { readonly cents: number; readonly isEstimate: boolean } | null;
  readonly invoices: readonly Invoice[];
}

export const listAddressLines = ({ company, name, address }: Party): string[] =>
  company === undefined ? [name, ...address] : [company, name, ...address];

export const grossCents = (lines: readonly InvoiceLine[]): number =>
  sumBy(lines, ({ netCents, vatCents }) => netCents + vatCents);

/** The part of the amount due that no other document requests. */
export const requestedCents = ({ dueCents, carried, repeats }: Invoice): number =>
  dueCents - (carried?.cents ?? 0) - (repeats?.cents ?? 0);

/** Whether a correction takes the member out of its month. */
export const isCancellation = ({ lines, days }: Pick<Invoice, 'lines' | 'days'>): boolean =>
  lines.length + days.length === 0;

/** The part that the member's own supplier bills and pays for. */
export function supplierEnergy({ model, isVirtual }: BillingTerms, energy: Energy) {
  if (model === 'community') return { importWh: 0, exportWh: 0 };
  const { importWh, exportWh, receivedWh, suppliedWh } = energy;
  return isVirtual
    ? { importWh, exportWh }
    : { importWh: importWh - receivedWh, exportWh: exportWh - suppliedWh };
}
