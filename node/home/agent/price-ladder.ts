/** The marginal price of a step as a rising function of the meter's flow. Every store is planned against it. */

import type { StepRates } from './effective-prices.ts';
import type { HomeEnergy } from './home-forecast.ts';

/** A peak charge makes a kWh above the month's peak this many times as expensive. */
const PEAK_FACTOR = 4;

export interface StepForecast extends HomeEnergy {
  readonly rates: StepRates;
  /** The part of the neighbours' demand that this store may serve; negative: of their surplus. */
  readonly demandWh: number;
}

/** Wh per step; infinite where there is none. */
export interface MeterLimits {
  /** PV beyond it is curtailed. */
  readonly exportWh: number;
  /** Import beyond it raises a peak charge or exceeds the connection. */
  readonly importWh: number;
  /** No device may take the flow beyond it, in either direction. */
  readonly connectionWh: number;
}

export interface Ladder {
  readonly rates: StepRates;
  readonly limits: MeterLimits;
  readonly demandWh: number;
  /** Applies from a flow of 0 to the flow that meets `demandWh`; beyond it the supplier's prices do. */
  readonly localPrice: number;
}

const within = (wh: number, lowWh: number, highWh: number): number => Math.max(lowWh, Math.min(highWh, wh));

/** Visits the flows from `lowWh` to `highWh` (import minus export) in tranches of rising price. */
export function forEachTranche(
  { rates, limits, demandWh, localPrice }: Ladder,
  lowWh: number,
  highWh: number,
  visit: (wh: number, price: number) => void,
): void {
  if (highWh <= lowWh) return;
  const curtailedWh = within(-limits.exportWh, lowWh, highWh);
  const exportedWh = within(Math.min(0, -demandWh), curtailedWh, highWh);
  const sharedWh = within(Math.min(limits.importWh, Math.max(0, -demandWh)), exportedWh, highWh);
  const importedWh = within(limits.importWh, sharedWh, highWh);
  if (curtailedWh > lowWh) visit(curtailedWh - lowWh, Math.min(0, rates.sell));
  if (exportedWh > curtailedWh) visit(exportedWh - curtailedWh, rates.sell);
  if (sharedWh > exportedWh) visit(sharedWh - exportedWh, localPrice);
  if (importedWh > sharedWh) visit(importedWh - sharedWh, rates.buy);
  if (highWh > importedWh) visit(highWh - importedWh, rates.buy + (PEAK_FACTOR - 1) * Math.abs(rates.buy));
}
