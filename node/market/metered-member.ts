/** A member's energies and prices in a step, as settlement takes them. */
import type { Metering } from './policies/interface.ts';
import type { AggregatorPrices } from './tariff.ts';

export interface Metered {
  importWh: number;
  exportWh: number;
  /** Import that earlier substitutions had settled already. */
  correctedWh: number;
  metering: Metering;
  /** At which deviations and corrections settle; never better for a member than a reading in time would have been. */
  prices: MemberPrices;
}

export interface MemberPrices extends AggregatorPrices {
  refundMicroEurPerKwh: number;
}

export interface MeteredMember extends Metered {
  member: number;
  boughtWh: number;
  soldWh: number;
  /** Cost of `boughtWh`, paid at clearing. */
  paidNanoEur: bigint;
  /** Deviation from the agreed position; with an exact reading, one of the two is 0. */
  shortWh: number;
  longWh: number;
}
