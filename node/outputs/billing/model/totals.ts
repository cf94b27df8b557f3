/** A month's settled totals: the input of invoices, from files or from a chain. */
import type { MeterDates } from '../../../inputs/community/file/billing-schema.ts';

/**
 * - `received`, `supplied`: energy allocated by the key, at the pool price. Fixed prices replace its value.
 * - `grid-import`, `grid-export`, `sharing-charges`: the rest, at the tariff. Under `own-suppliers` they count towards the
 *   saving but are not invoiced.
 * - `corrected-import`, `corrected-export`: a chain's corrections of grid energy, such as a final reading. Signed.
 * - `trades`: delivered traded energy x (trade price - pool price).
 * - `imbalance`: agreed energy that was not delivered. Invoiced under `community` only.
 * - `import-levy`, `export-levy`, `shared-reward`: the regulator's announced rates, on the energy of their steps.
 * - `earlier`: corrections of months that were closed as statements. Not part of this month's saving.
 */
export type ItemKind =
  | 'received'
  | 'supplied'
  | 'grid-import'
  | 'grid-export'
  | 'corrected-import'
  | 'corrected-export'
  | 'sharing-charges'
  | 'trades'
  | 'trade-fees'
  | 'imbalance'
  | 'rewards'
  | 'penalties'
  | 'import-levy'
  | 'export-levy'
  | 'shared-reward'
  | 'earlier';

export interface Item {
  readonly kind: ItemKind;
  /** 0 for an amount without a quantity. */
  readonly energyWh: number;
  /** Before VAT. Charges to the member are positive, credits negative. */
  readonly netNanoEur: bigint;
  /** The tariff's rate. Default: the billing section's for `received`, `trades` and `supplied`, otherwise none. */
  readonly vatBps?: number;
  /** The first day of its `RatePeriod`; such items are ordered by kind, then day. Default: the whole month. */
  readonly from?: string;
}

export interface Energy {
  readonly importWh: number;
  readonly exportWh: number;
  /** The parts of import and export that were shared. */
  readonly receivedWh: number;
  readonly suppliedWh: number;
}

/** Drops all other fields. */
export function pickEnergy({ importWh, exportWh, receivedWh, suppliedWh }: Energy): Energy {
  return { importWh, exportWh, receivedWh, suppliedWh };
}

/** Money that moved between a member and the community. */
export interface Payment {
  /** Unique per bank transaction. A payment whose id is in the books is not booked again. */
  readonly id: string;
  /** YYYY-MM-DD. */
  readonly date: string;
  /** Received from the member; negative if paid to it or returned. */
  readonly cents: number;
}

export interface GapTotals {
  readonly steps: number;
  /** Import and export. */
  readonly energyWh: number;
}

/** The steps without a reading of their own, and the energy that was counted for them. */
export interface Estimate extends GapTotals {
  readonly method: 'similar-days' | 'zero' | 'chain';
  /**
   * A chain's gaps by kind: a `late` reading has measured their energy, or they are still `open` and estimated. Neither
   * is shared. Absent up to release 0.8.0.
   */
  readonly kinds?: Readonly<Record<'late' | 'open', GapTotals>>;
  /** The length of a chain's step, which the community file need not state. Default: that of the terms. */
  readonly stepMinutes?: number;
}

export interface MemberTotals extends Energy {
  /** As in the community file, which supplies the address and bank details. */
  readonly name: string;
  /** Such as p-0003. */
  readonly member: string;
  /** The part of the month in which it was a member, UTC ms; the end is exclusive. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Default: the member's `meter` in the community file. */
  readonly meters?: readonly string[];
  readonly meterDates?: readonly MeterDates[];
  readonly items: readonly Item[];
  /** The cost of the same metered energy with no community, VAT included. Null if unknown. */
  readonly standAloneNanoEur: bigint | null;
  /** The member's part of Italy's estimated incentive, before the community's share is deducted. */
  readonly incentiveNanoEur?: bigint;
  /** One entry per local day from `fromMs` on, for the chart. May be empty. */
  readonly days: readonly Energy[];
  /** Null if every step was measured. */
  readonly estimate: Estimate | null;
  /** Whether the shared energy is the grid operator's own allocation. */
  readonly isAllocated?: boolean;
  /** Owed by the member before its first invoice. Ignored once the books hold an invoice for it. */
  readonly openingCents?: number;
  /** Payments recorded outside the books, as on a chain. */
  readonly payments?: readonly Payment[];
}

/** Where a meter's register stood at the end of a month, as far as that month billed it. Tariffs are added. */
export interface ClosingReading {
  /** Such as "import of meter 123". */
  readonly register: string;
  /** The reading after its last movement, before any factor, and the time of that. */
  readonly readingWh: number;
  readonly atMs: number;
  /** The energy that was billed from then to the month's end. */
  readonly laterWh: number;
}

export interface PeriodTotals {
  /** YYYY-MM. */
  readonly month: string;
  /** Identifies the inputs, in hex. Printed in full on every invoice. */
  readonly root: string;
  /** The version of the calculation from files. */
  readonly calculation?: number;
  readonly closingReadings?: readonly ClosingReading[];
  readonly members: readonly MemberTotals[];
}

/** What one meter measured in one direction. */
export interface MeterTotal {
  readonly meter: string;
  readonly isImport: boolean;
  readonly wh: number;
  /** The time that has readings. */
  readonly coveredMs: number;
}

/** A month's totals, and the problems that prevent closing it. */
export interface MonthData {
  readonly totals: PeriodTotals;
  /** Absent on a chain, which has readings only per member. */
  readonly meterTotals?: readonly MeterTotal[];
  /** False while the month is running, or is not final on its chain. */
  readonly isOver: boolean;
  /** One line per member whose data are incomplete, unless an estimate was accepted. */
  readonly missing: readonly string[];
  /** For `missing`, if its cause is known. */
  readonly remedy?: string;
  /** Something that the operator must decide first. It comes before `errors` and `missing`, which may follow from it. */
  readonly stop?: { readonly message: string; readonly remedy: string } | undefined;
  /** Faults of the data that would make an invoice wrong. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}
