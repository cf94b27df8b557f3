import type { FactorTables } from '../../../protocol/prediction-params.ts';

const quarterly = (winter: number, summer: number): number[] => [
  ...[winter, winter, 10_000, 10_000, 10_000, summer, summer, summer, 10_000, 10_000, 10_000, winter],
];

/** The hand-set factors of the EnergyPulse project (its `internal/ml/model.go`); they use nearly every table. */
export const SEED_FACTORS: FactorTables = {
  region: [],
  residents: [
    { from: 0, factorBps: 9500 },
    { from: 3, factorBps: 10_000 },
    { from: 5, factorBps: 11_000 },
  ],
  areaM2: [
    { from: 0, factorBps: 9800 },
    { from: 60, factorBps: 10_000 },
    { from: 151, factorBps: 10_700 },
  ],
  heating: [9000, 8500, 10_500, 10_000, 10_000],
  yearBuilt: [
    { from: 0, factorBps: 11_000 },
    { from: 1980, factorBps: 10_000 },
    { from: 2016, factorBps: 9200 },
  ],
  consumptionWhPerHour: [
    { from: 0, factorBps: 10_000 },
    { from: 3001, factorBps: 11_500 },
  ],
  season: quarterly(11_500, 11_000),
  hour: Array.from({ length: 24 }, (_, hour) => {
    if (hour >= 23 || hour < 7) return 7500;
    if (hour >= 8 && hour <= 11) return 13_000;
    return hour === 19 || hour === 20 ? 14_000 : 10_500;
  }),
  temperatureCentiC: [
    { from: -10_000, factorBps: 12_500 },
    { from: 200, factorBps: 10_000 },
    { from: 1800, factorBps: 9000 },
    { from: 2401, factorBps: 10_000 },
    { from: 3201, factorBps: 12_000 },
  ],
};
