/** Parameters of the chain's price prediction, in genesis (docs/protocol.md, section 11.2). */
import { ContainerType, ListBasicType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { StructType } from './batched-roots.ts';
import { Int32, Uint8, Uint16 } from './ssz-basic.ts';

/** Steps that a prediction looks ahead. */
export const PREDICTION_STEPS = 24;
/** Maximum number of rows in the window of past steps. */
export const MAX_PRICE_ROWS = 2048;
/** Forecasts kept until their targets are settled, in a ring: slot = first target mod 64. */
export const FORECAST_RING = 64;

/** The last band whose `from` is at most the value applies; below the first band the factor is 1.00. */
export const FactorBand = new StructType({ from: Int32, factorBps: Uint16 }, { typeName: 'FactorBand' });
const FactorBands = new ListCompositeType(FactorBand, 16);

/** White-box factors. A value missing from a table has the factor 1.00. */
export const FactorTables = new ContainerType(
  {
    /** By neighbourhood. */
    region: new ListBasicType(Uint16, 32),
    residents: FactorBands,
    areaM2: FactorBands,
    /** By heating type. */
    heating: new ListBasicType(Uint16, 8),
    yearBuilt: FactorBands,
    /** Import of the settled step, in Wh per hour. */
    consumptionWhPerHour: FactorBands,
    /** By month and by hour of the day, in Central European local time: the prior price profile. */
    season: new ListBasicType(Uint16, 12),
    hour: new ListBasicType(Uint16, 24),
    temperatureCentiC: FactorBands,
  },
  { typeName: 'FactorTables' },
);

export const PredictionParams = new ContainerType(
  {
    /** Number of past days in the baseline for a time of day. */
    windowDays: Uint8,
    /** Weight of a day relative to the following day. */
    dayDecayBps: Uint16,
    /** Weight of a day of the other kind (workday, weekend). */
    otherKindBps: Uint16,
    /** Weight of the prior profile in the genesis; the newest day has 10 000. */
    priorBps: Uint16,
    /** Number of recent steps whose mean deviation from the baseline is the level. */
    levelSteps: Uint8,
    /** Fraction retained per step of the level, the last deviation from it, and the last deviation of the share. */
    levelDecayBps: Uint16,
    lastDecayBps: Uint16,
    shareDecayBps: Uint16,
    /** Increase of the share when demand is twice the baseline. */
    demandBps: Uint16,
    /** Weight of a purchase in a household's own factor, and of an error in measured errors. */
    ownBps: Uint16,
    errorBps: Uint16,
    /** Initial error, used until one is measured. */
    startErrorBps: Uint16,
    factors: FactorTables,
  },
  { typeName: 'PredictionParams' },
);

export type FactorBand = ValueOf<typeof FactorBand>;
export type FactorTables = ValueOf<typeof FactorTables>;
export type PredictionParams = ValueOf<typeof PredictionParams>;
