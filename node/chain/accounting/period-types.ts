/** Inputs and results of a period's final settlement. Energies are whole Wh. */

import type { MemberPrices } from '../market/metered-member.ts';
import type { Metering } from '../market/policies/interface.ts';
import type { GapLevy } from '../market/sharing/levies.ts';
import type { AggregatorPrices } from '../market/tariff.ts';
import type { IncentiveRates } from '../protocol/incentives.ts';
import type { ClearedStep } from '../protocol/state.ts';
import type { Tariff } from '../protocol/types.ts';

/** Shared energy that a member received as a consumer and supplied as a producer. */
export interface Allocation {
  readonly receivedWh: number;
  readonly suppliedWh: number;
}

export interface StepReading {
  /** Also the member's position in the static shares of the tariff. */
  readonly member: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** The grid operator's own allocation. It is billed in place of the key's. */
  readonly allocation?: Allocation | undefined;
  /** The member's own supplier's prices, for its supplier part and stand-alone cost. Default: the step's. */
  readonly supplierPrices?: AggregatorPrices | undefined;
  /** The member's tiers on a chain. Default: 1.00. */
  readonly bonusBps?: number | undefined;
  readonly penaltyBps?: number | undefined;
  /** For parts of totals over a longer time: how much import and export are known to be simultaneous. Default: all. */
  readonly simultaneousWh?: number | undefined;
  /** Set for a chain's estimate or late reading that no official data replace. It shares nothing. */
  readonly gap?: Gap | undefined;
}

export interface Gap {
  /** `exact`: a reading of this step that only refunds the rest of earlier estimates. */
  readonly metering: Metering;
  /** Earlier estimates that this reading refunds. */
  readonly correctedWh: number;
  readonly prices: MemberPrices;
  /** The levies announced since the member's last reading. */
  readonly openLevy?: GapLevy | undefined;
}

export interface PeriodStep extends Partial<Pick<ClearedStep, 'agreements' | 'offers'>> {
  /** Position of the step's local day in `MemberTotals.days`. */
  readonly day: number;
  readonly tariff: Tariff;
  /** From `stepPrices`. */
  readonly prices: AggregatorPrices;
  /** The members of this step, by ascending number. One that has not joined yet or has left is omitted. */
  readonly readings: readonly StepReading[];
  /** Without a chain: applies the key in an inverted step too. */
  readonly netsAtAnyPrice?: boolean | undefined;
  /** On a chain: the regulator's announcement, before the caps. */
  readonly announced?: IncentiveRates | undefined;
  /** On a chain: whether the fund refunds its surplus in this step. */
  readonly endsDay?: boolean | undefined;
  /** On a chain: `VersionRules.guardsRelief` of the step. */
  readonly guardsRelief?: boolean | undefined;
  /** On a chain: the fund's change since the previous step that no settlement caused, such as a deposit. */
  readonly fundInflowNanoEur?: bigint | undefined;
}

/** A chain's balances before the period. Billing from files has none, so its fund pays no rewards. */
export interface Opening {
  readonly fundNanoEur: bigint;
  /** The fund's reserve under a tariff without sharing terms. */
  readonly grantNanoEur: bigint;
  /** By member number. */
  readonly savingsNanoEur: readonly bigint[];
}

export const ENERGY_FIELDS = [
  /** Metered. The member's supplier bills `importWh - receivedWh` and pays for `exportWh - suppliedWh`. */
  'importWh',
  'exportWh',
  /** Billed allocation: the grid operator's where given, otherwise the key's. */
  'receivedWh',
  'suppliedWh',
] as const;
export type Energies = Record<(typeof ENERGY_FIELDS)[number], number>;

/** Payments by the member are positive, except in the fields marked "Earned". */
export interface Amounts {
  /** `receivedWh` at each step's pool price. */
  receivedNanoEur: bigint;
  /** Earned: `suppliedWh` at each step's pool price. */
  suppliedNanoEur: bigint;
  /** Delivered traded energy x (trade price - pool price); sums to 0 over all members. */
  tradeDifferenceNanoEur: bigint;
  /** The buyer's surcharges on agreed trades, above the seller's price: the network fee and the fund's part. */
  tradeFeesNanoEur: bigint;
  penaltiesNanoEur: bigint;
  /** Earned from the fund: delivery bonuses, the tariff's incentive and refunds of its surplus. */
  rewardsNanoEur: bigint;
  /** Announced levies on energy that was not shared. */
  importLevyNanoEur: bigint;
  exportLevyNanoEur: bigint;
  /** Earned: the announced reward on shared energy. */
  sharedRewardNanoEur: bigint;
  /** Import that was not shared, at the supplier's price with VAT, and the VAT in it. */
  supplierImportNanoEur: bigint;
  supplierVatNanoEur: bigint;
  /** Earned: export that was not shared, at the feed-in price. */
  supplierExportNanoEur: bigint;
  /** Grid charges and levies on `receivedWh` with VAT, and the VAT in them. */
  chargesNanoEur: bigint;
  chargesVatNanoEur: bigint;
  /** Cost of agreed energy that was not delivered or shared, after loss relief. Only where the community supplies all energy. */
  imbalanceNanoEur: bigint;
  /** The metered flows at the supplier's prices. */
  standAloneNanoEur: bigint;
}

export interface MemberTotals extends Energies, Amounts {
  readonly member: number;
  /** Steps in which the member took part. */
  steps: number;
  /** The key's allocation; differs from the billed one only where the grid operator states its own. */
  keyReceivedWh: number;
  keySuppliedWh: number;
  /** Agreed energy that the meters of both parties cover. */
  deliveredBoughtWh: number;
  deliveredSoldWh: number;
  /** The energy that announced levies and rewards were paid on. */
  leviedImportWh: number;
  leviedExportWh: number;
  rewardedWh: number;
  /** By `PeriodStep.day`; days before the member's first are 0, and days after its last are missing. */
  readonly days: Energies[];
}
