/** A node's copy of its home model, which makes a testnet independent of the community's data files. */
import { resolve } from 'node:path';
import * as z from 'zod';
import type { HomeModel } from '../../home/household/model.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { readJsonFile } from '../config/json-file.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { currencySchema, incentiveSchema, tariffSchema, timeZoneSchema } from '../tariffs/schema.ts';

export const HOME_MODEL_FILE = 'home-model.json';

const count = z.int().min(0);
const counts = z.array(count).min(1).optional();

const device = { dailyWh: count, powerW: count, shiftCostMicroEurPerKwh: count };
const minute = count.max(1440);
export const StoredDevice = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('car'), ...device, fromMinute: minute, untilMinute: minute }),
  z.strictObject({
    kind: z.literal('water-heater'),
    ...device,
    bufferWh: count,
    hourWeights: z
      .array(z.number().min(0))
      .length(24)
      .refine((weights) => weights.some((weight) => weight > 0), 'all weights are zero')
      .readonly(),
  }),
]);

const factor = z.number().min(0);
const roof = { tiltDeg: z.number(), azimuthDeg: z.number() };
const ClimateMonth = z.strictObject({
  temperatureCentiC: z.int(),
  clearnessBps: count,
  clearSkyWM2: z.array(count).length(24),
});
const stores = z.strictObject({ storedWh: count, flexible: z.array(z.strictObject({ owedWh: count })) });
const StoredRecord = z.strictObject({
  salesShare: z.number().min(0).max(1),
  tiers: z.strictObject({
    bonusPaid: z.number().min(0),
    bonusDue: z.number().positive(),
    avoidableWh: z.number().min(0),
    boughtWh: z.number().positive(),
  }),
});

export const StoredModel = z
  .strictObject({
    battery: z.strictObject({
      capacityWh: count,
      initialWh: count,
      powerW: count,
      efficiencyBps: z.int().min(1).max(10_000),
      wearMicroEurPerKwh: count,
    }),
    flexible: z.array(StoredDevice),
    roof: z.strictObject(roof),
    start: z.strictObject({
      stores,
      standAlone: stores,
      uncontrolled: stores,
      record: StoredRecord.optional(),
      firstIncentives: z.array(
        z.strictObject({
          importLevyMicroEurPerKwh: count,
          exportLevyMicroEurPerKwh: count,
          sharedRewardMicroEurPerKwh: count,
        }),
      ),
      history: z.array(z.strictObject({ wholesaleMicroEurPerKwh: z.int(), netImportsWh: z.array(z.int()) })),
    }),
    series: z.strictObject({
      startMs: count,
      stepMs: z.int().min(1),
      loadWh: counts,
      pvWh: counts,
      clearnessBps: counts,
      temperatureCentiC: z.array(z.int()).optional(),
    }),
    dailyLoadW: z.array(count).length(24),
    exportLimitW: count,
    connectionLimitW: count,
    loadLimitW: count,
    highImportCostMicroEurPerKwh: count,
    added: z.strictObject({ pvWp: count, heating: z.boolean() }),
    isNetMetered: z.boolean(),
    hasNoLoad: z.boolean(),
    supplier: z.strictObject({ tariff: tariffSchema, timeZone: timeZoneSchema, currency: currencySchema }),
    scheme: incentiveSchema,
    climateShiftMs: z.int(),
    typical: z.strictObject({
      climate: z.array(ClimateMonth).length(12),
      levels: z.strictObject({ appliances: factor, thermal: factor }),
      arrays: z.array(z.strictObject({ ...roof, share: factor, factor })),
    }),
  })
  .partial();

/** The model that `feeds.homeModel` names, if any. Throws CONFIG_MISSING, CONFIG_INVALID. */
export function readHomeModel(
  dataDir: string,
  feeds: Pick<NodeConfig['feeds'], 'homeModel'>,
): HomeModel | undefined {
  return feeds.homeModel === undefined
    ? undefined
    : readJsonFile(resolve(dataDir, feeds.homeModel), StoredModel);
}

export function writeHomeModel(dataDir: string, model: HomeModel | undefined): void {
  if (model) writeFileAtomic(resolve(dataDir, HOME_MODEL_FILE), JSON.stringify(model), { mode: 0o600 });
}
