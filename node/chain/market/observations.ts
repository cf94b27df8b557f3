/** Reference price and temperature of a step from the oracles' reports. */
import type { MarketScalars } from '../protocol/state.ts';
import { rulesOfStep } from '../protocol/versions.ts';
import type { BlockContext } from './context.ts';
import { ringLength, rowAt } from './prediction/window.ts';
import { stepsPerDay } from './windows.ts';

/** Minimum number of reports: with three, one false report cannot move the median outside the honest range. */
export const MIN_REPORTS = 3;

/** Two reports agree within 1 EUR/MWh, which covers sources that round differently, and within 2 degrees. */
const AGREED_MICRO_EUR_PER_KWH = 1000;
const AGREED_CENTI_C = 200;

/** Largest magnitudes that an oracle may report: 10 EUR/kWh and 100 degrees. Fees and factors on top stay in 32 bits. */
export const MAX_WHOLESALE_MICRO_EUR_PER_KWH = 10_000_000;
export const MAX_TEMPERATURE_CENTI_C = 10_000;

export interface Observed {
  observedMicroEurPerKwh: number;
  temperatureCentiC: number;
  /** Bit 0: price stale or default; bit 1: temperature stale or default. */
  staleFlags: number;
}

/** Lower median: the element at floor((n - 1) / 2) of the ascending order. */
export function lowerMedian(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor((values.length - 1) / 2)]!;
}

type Chain = Pick<BlockContext, 'state' | 'genesis'>;

function establishValue(values: readonly number[], pairTolerance: number | null): number | null {
  if (values.length >= MIN_REPORTS) return lowerMedian(values);

  const isPair = pairTolerance !== null && values.length === 2;
  return isPair && Math.abs(values[0]! - values[1]!) <= pairTolerance ? lowerMedian(values) : null;
}

/** The values established so far by an open step's reports; null where they are too few or disagree. */
export function establishReportedValues(
  state: Chain['state'],
  step: number,
): { wholesaleMicroEurPerKwh: number | null; temperatureCentiC: number | null } {
  const reports = state.observations(step);
  const takesPairs = rulesOfStep(state, step).toleratesMissingOracle;
  const prices = reports.map((report) => report.wholesaleMicroEurPerKwh);
  const temperatures = reports.map((report) => report.temperatureCentiC);

  return {
    wholesaleMicroEurPerKwh: establishValue(prices, takesPairs ? AGREED_MICRO_EUR_PER_KWH : null),
    temperatureCentiC: establishValue(temperatures, takesPairs ? AGREED_CENTI_C : null),
  };
}

/** The values of the same step one day earlier, if the step's version uses them and that step was settled. */
export function findPreviousDayValues({ state, genesis }: Chain, step: number) {
  if (!rulesOfStep(state, step).toleratesMissingOracle) return null;

  const ring = ringLength(genesis.params, genesis.params.prediction.windowDays);
  const row = rowAt(state.priceRows(), ring, step - stepsPerDay(genesis));
  return (
    row && { wholesaleMicroEurPerKwh: row.observedMicroEurPerKwh, temperatureCentiC: row.temperatureCentiC }
  );
}

/** The values of a step without enough reports. */
export function findFallbackValues(chain: Chain, step: number): ReturnType<typeof lastObserved> {
  return findPreviousDayValues(chain, step) ?? lastObserved(chain.genesis.params, chain.state.market(), step);
}

/** Closes the observations of a step. A value that the reports do not establish is the fallback, flagged stale. */
export function closeObservations(context: BlockContext, step: number): Observed {
  const { state } = context;
  const { wholesaleMicroEurPerKwh, temperatureCentiC } = establishReportedValues(state, step);

  if (wholesaleMicroEurPerKwh !== null)
    state.setMarket({ wholesaleMicroEurPerKwh, wholesaleStepPlus1: step + 1 });
  if (temperatureCentiC !== null) state.setMarket({ temperatureCentiC, temperatureStepPlus1: step + 1 });

  return {
    observedMicroEurPerKwh:
      wholesaleMicroEurPerKwh ?? findFallbackValues(context, step).wholesaleMicroEurPerKwh,
    temperatureCentiC: temperatureCentiC ?? findFallbackValues(context, step).temperatureCentiC,
    staleFlags: (wholesaleMicroEurPerKwh === null ? 1 : 0) | (temperatureCentiC === null ? 2 : 0),
  };
}

/** Sources of a step's reference price; the genesis selects one. */
export const REFERENCE_PRICES = ['observed', 'forecast'] as const;

/**
 * The reference price of a step: the observed price or, if the genesis selects it, the chain's own forecast (the rule
 * of the Prosumers project). Falls back to the observed price if the step has no forecast.
 */
export function referencePrice(
  { state, genesis }: Chain,
  step: number,
  observedMicroEurPerKwh: number,
): number {
  return forecastReference({ state, genesis }, step) ?? observedMicroEurPerKwh;
}

/** The chain's forecast of a step's reference price where the genesis uses it; null elsewhere, or without one. */
export function forecastReference({ state, genesis }: Chain, step: number): number | null {
  if (REFERENCE_PRICES[genesis.params.referencePrice] !== 'forecast') return null;

  const forecast = state.referenceForecast();
  return forecast?.pricesMicroEurPerKwh[step - forecast.first] ?? null;
}

/** The last accepted values; after the maximal age, the genesis defaults. */
export function lastObserved(
  params: {
    observationMaxAgeSteps: number;
    defaultWholesaleMicroEurPerKwh: number;
    defaultTemperatureCentiC: number;
  },
  market: MarketScalars,
  step: number,
): { wholesaleMicroEurPerKwh: number; temperatureCentiC: number } {
  const fresh = (stepPlus1: number) => stepPlus1 > 0 && step + 1 - stepPlus1 <= params.observationMaxAgeSteps;
  return {
    wholesaleMicroEurPerKwh: fresh(market.wholesaleStepPlus1)
      ? market.wholesaleMicroEurPerKwh
      : params.defaultWholesaleMicroEurPerKwh,
    temperatureCentiC: fresh(market.temperatureStepPlus1)
      ? market.temperatureCentiC
      : params.defaultTemperatureCentiC,
  };
}
