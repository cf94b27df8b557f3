/** The oracles' reports in the reference model: docs/protocol.md, section 10, point 2. */
import { bookOf, type Progress, type ReferenceState, versionOfStep } from './state.ts';

const DAY_MS = 86_400_000;
const PAIR_TOLERANCES = { wholesaleMicroEurPerKwh: 1000n, temperatureCentiC: 200n };

type Quantity = keyof typeof PAIR_TOLERANCES;

/** The value that the reports of a step establish, if any. */
export function reportedValue(state: ReferenceState, step: number, quantity: Quantity): bigint | undefined {
  const ascending = bookOf(state, step)
    .observations.map((report) => report[quantity])
    .sort((a, b) => Number(a - b));
  if (ascending.length >= 3) return ascending[Math.floor((ascending.length - 1) / 2)];
  const [low, high] = ascending;
  if (versionOfStep(state, step) < 7 || high === undefined) return undefined;
  return high - low! <= PAIR_TOLERANCES[quantity] ? low : undefined;
}

function fallbackOf({ state, genesis: { params } }: Progress, step: number): Record<Quantity, bigint> {
  const dayBefore = state.priceRows.find((row) => row?.step === step - DAY_MS / params.stepNominalMs);
  if (dayBefore && versionOfStep(state, step) >= 7) {
    const { observedMicroEurPerKwh, temperatureCentiC } = dayBefore;
    return { wholesaleMicroEurPerKwh: observedMicroEurPerKwh, temperatureCentiC };
  }
  const usable = (stepPlus1: number) =>
    stepPlus1 !== 0 && step + 1 - stepPlus1 <= params.observationMaxAgeSteps;
  return {
    wholesaleMicroEurPerKwh: usable(state.wholesaleStepPlus1)
      ? state.wholesaleMicroEurPerKwh
      : BigInt(params.defaultWholesaleMicroEurPerKwh),
    temperatureCentiC: usable(state.temperatureStepPlus1)
      ? state.temperatureCentiC
      : BigInt(params.defaultTemperatureCentiC),
  };
}

/** Does not write the step's book. */
export function closeObservations(progress: Progress, step: number) {
  const price = reportedValue(progress.state, step, 'wholesaleMicroEurPerKwh');
  const temperature = reportedValue(progress.state, step, 'temperatureCentiC');
  const fallback = fallbackOf(progress, step);

  const state: ReferenceState = {
    ...progress.state,
    ...(price !== undefined && { wholesaleMicroEurPerKwh: price, wholesaleStepPlus1: step + 1 }),
    ...(temperature !== undefined && { temperatureCentiC: temperature, temperatureStepPlus1: step + 1 }),
  };
  const observed = {
    wholesaleMicroEurPerKwh: price ?? fallback.wholesaleMicroEurPerKwh,
    temperatureCentiC: temperature ?? fallback.temperatureCentiC,
    staleFlags: Number(price === undefined) + 2 * Number(temperature === undefined),
  };
  return { state, observed };
}
