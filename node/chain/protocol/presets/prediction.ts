/** Price prediction of the shipped communities. */
import type { FactorTables, PredictionParams } from '../prediction-params.ts';

/**
 * Measured factors. Households: price paid relative to the community price in a market-only year of turin-100 (seed 7),
 * weighted equally by step; neighbourhoods and construction years differ by less than the third digit. Hour and season:
 * profile of the Italian wholesale price (PUN) 2023-01 to 2025-04, as in `feeds/synthetic-year.ts`. Temperature changed
 * the share by less than the third digit.
 */
export const MEASURED_FACTORS: FactorTables = {
  region: [],
  residents: [
    { from: 1, factorBps: 10_050 },
    { from: 3, factorBps: 10_000 },
    { from: 4, factorBps: 9950 },
  ],
  areaM2: [
    { from: 100, factorBps: 9980 },
    { from: 150, factorBps: 9970 },
  ],
  // electric, heat pump, natural gas, biomass, other
  heating: [9900, 9930, 10_030, 10_040, 9980],
  yearBuilt: [{ from: 2015, factorBps: 10_050 }],
  consumptionWhPerHour: [
    { from: 0, factorBps: 10_050 },
    { from: 300, factorBps: 10_000 },
  ],
  season: [11_700, 11_200, 9700, 9000, 8400, 8800, 9500, 10_100, 9800, 10_600, 10_600, 10_600],
  hour: [
    9500, 9000, 8700, 8500, 8600, 9000, 10_000, 11_100, 11_600, 10_700, 9700, 9100, 8400, 8200, 8600, 9200,
    10_100, 10_900, 11_900, 13_100, 12_600, 11_400, 10_300, 9700,
  ],
  temperatureCentiC: [
    { from: -5000, factorBps: 10_010 },
    { from: 1000, factorBps: 10_000 },
  ],
};

/** Weights for steps of one hour, chosen on a market-only year of turin-100 with seed 7. */
export const HOURLY_PREDICTION: PredictionParams = {
  windowDays: 14,
  dayDecayBps: 9300,
  otherKindBps: 2000,
  priorBps: 500,
  levelSteps: 24,
  levelDecayBps: 9900,
  lastDecayBps: 8000,
  shareDecayBps: 5000,
  demandBps: 300,
  ownBps: 200,
  errorBps: 500,
  startErrorBps: 2000,
  factors: MEASURED_FACTORS,
};

/** The same weights for 15-minute steps, with decay rates scaled so that four steps equal one hour. */
export const QUARTER_HOURLY_PREDICTION: PredictionParams = {
  ...HOURLY_PREDICTION,
  levelSteps: 96,
  levelDecayBps: 9975,
  lastDecayBps: 9457,
  shareDecayBps: 8409,
};
