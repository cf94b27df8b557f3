import * as z from 'zod';
import { hash, limitParam, ms, text, uint } from './common.ts';
import { method } from './method.ts';
import { warningFields } from './warnings.ts';

function meterId() {
  return z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/);
}

function signedW() {
  return z.int().min(-0x7fff_ffff).max(0x7fff_ffff);
}

/** A reading as the topic `meter` and `meters_latest` show it. */
export function meterReading() {
  return z.strictObject({
    meterId: meterId(),
    sequence: uint(),
    atMs: ms().describe('measurement time, in the community calendar'),
    receivedMs: ms().describe('arrival time, in the community calendar'),
    importWh: uint().describe('cumulative grid import'),
    exportWh: uint().describe('cumulative grid export'),
    powerW: signedW().nullable().describe('positive: import; null: the meter sent none'),
    pvW: signedW().nullable().describe('null: the meter does not measure it'),
    attested: z.boolean().describe("signed by the meter's own key"),
  });
}

function meter() {
  return z.strictObject({
    meterId: meterId(),
    payload: text(40).describe('payload format'),
    filters: z.array(text(300)).describe('subscribed topics'),
    unusedTopic: text(300).optional().describe('where it has published instead, at the embedded broker'),
    latest: meterReading().nullable().describe('null: none yet'),
    isFirstReadingDue: z
      .boolean()
      .optional()
      .describe(
        "only without a reading: 1.5 steps have passed since the node's start and since step 0 began",
      ),
    lastStep: z
      .strictObject({
        step: uint(0xffff_ffff),
        importWh: uint(),
        exportWh: uint(),
        readings: uint().describe('readings covered by the root'),
        telemetryRoot: hash(),
        attested: z.boolean(),
      })
      .nullable()
      .describe('latest report to the chain; null: none yet'),
  });
}

export const SAMPLE_READING = {
  meterId: 'p-0003',
  sequence: 1_764_144_000_000_001,
  atMs: 1_723_712_484_000,
  receivedMs: 1_723_712_484_012,
  importWh: 1_843_021,
  exportWh: 902_114,
  powerW: -1320,
  pvW: 2100,
  attested: true,
};

export const meterMethods = {
  meters_list: method({
    summary: 'List MQTT meters with their latest readings and message outcomes',
    access: 'read',
    exposes: 'readings',
    light: true,
    result: () =>
      z.strictObject({
        broker: text(300).nullable().describe('broker address; null: no metering'),
        isConnected: z.boolean().describe('always true for the embedded broker'),
        meters: z.array(meter()),
        outcomes: z.record(text(20), uint()).describe('message counts by outcome, since the first start'),
        syncP99Ms: uint().nullable().describe('99th percentile latency of recent writes; null: none yet'),
        ...warningFields(),
      }),
    example: () => ({
      params: {},
      result: {
        broker: 'mqtt://127.0.0.1:1883',
        isConnected: true,
        meters: [
          {
            meterId: 'p-0003',
            payload: 'wattmesh',
            filters: ['energy/meters/p-0003'],
            latest: SAMPLE_READING,
            lastStep: {
              step: 7,
              importWh: 1_843_000,
              exportWh: 902_100,
              readings: 450,
              telemetryRoot: 'c1d8e30f5b7264a9'.repeat(4),
              attested: true,
            },
          },
        ],
        outcomes: { stored: 4512, duplicate: 3, malformed: 1 },
        syncP99Ms: 4,
      },
    }),
  }),
  meters_latest: method({
    summary: "Get a meter's latest reading; the `meter` topic streams readings as they are stored",
    access: 'read',
    exposes: 'readings',
    light: true,
    params: () =>
      z.strictObject({
        meterId: meterId().optional().describe("default: the first meter, which is the member's"),
      }),
    result: () => z.strictObject({ reading: meterReading().nullable().describe('null: none yet') }),
    example: () => ({ params: { meterId: 'p-0003' }, result: { reading: SAMPLE_READING } }),
  }),
  meters_readings: method({
    summary: "List a meter's readings for the hour up to its latest one, oldest first",
    access: 'read',
    exposes: 'readings',
    light: true,
    params: () =>
      z.strictObject({
        meterId: meterId().optional().describe("default: the first meter, which is the member's"),
        limit: limitParam().describe('maximum number of recent readings'),
      }),
    result: () => z.strictObject({ readings: z.array(meterReading()) }),
    example: () => ({ params: { limit: 1 }, result: { readings: [SAMPLE_READING] } }),
  }),
};
