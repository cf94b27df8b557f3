/** A member's energies and prices in a step: the input to settlement. */
import type { Metering } from './policies/interface.ts';
import type { AggregatorPrices } from './tariff.ts';

export interface Metered {
  importWh: number;
  exportWh: number;
  /** Import already settled by earlier substitutions. */
  correctedWh: number;
  metering: Metering;
  /** Prices for deviations and corrections; never better for the member than with a timely reading. */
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
