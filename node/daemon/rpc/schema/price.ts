import * as z from 'zod';
import { PREDICTION_STEPS } from '../../../chain/protocol/prediction-params.ts';
import { FACTOR_NAMES } from '../../../chain/protocol/receipts.ts';
import {
  accountName,
  accountParam,
  asOf,
  bps,
  hash,
  int32,
  limitParam,
  ms,
  text,
  uint,
  uint32,
} from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID } from './samples.ts';

/** Maximum and default number of steps over which accuracy is measured. */
const MAX_ACCURACY_STEPS = 2000;
const ACCURACY_STEPS = 336;

function whose() {
  return accountParam().optional().describe('a household, such as p-0003; default: the community');
}

function point() {
  return z.strictObject({
    step: uint32(),
    calendarMs: ms(),
    priceMicroEurPerKwh: int32(),
    confidenceBps: bps().describe('10 000 minus the measured error at this horizon'),
  });
}

const SAMPLE_POINT = {
  step: 5,
  calendarMs: 1_755_226_800_000,
  priceMicroEurPerKwh: 121_300,
  confidenceBps: 8920,
};

function error() {
  return z.strictObject({
    maeMicroEurPerKwh: uint().nullable().describe('mean absolute error; null: nothing to compare'),
    errorBps: bps().nullable().describe('mean absolute error as a share of the price'),
  });
}

const SAMPLE_ERROR = { maeMicroEurPerKwh: 2510, errorBps: 221 };

export const priceMethods = {
  price_getCurrent: method({
    summary: 'Get the predicted current price and the actual price of the last settled step',
    access: 'read',
    light: false,
    params: () => z.strictObject({ member: whose() }),
    result: () =>
      z.strictObject({
        member: accountName().nullable(),
        issuedStep: uint32().describe('the settled step after which it was predicted'),
        now: point(),
        settled: z.strictObject({
          step: uint32(),
          priceMicroEurPerKwh: int32().nullable().describe('null: the household bought nothing'),
        }),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        member: null,
        issuedStep: 3,
        now: SAMPLE_POINT,
        settled: { step: 3, priceMicroEurPerKwh: 118_700 },
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  price_getForecast: method({
    summary: 'Get predicted prices for upcoming steps, and the cheapest steps',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        member: whose(),
        cheapest: limitParam(PREDICTION_STEPS, 3).describe('number of cheapest steps to return'),
      }),
    result: () =>
      z.strictObject({
        member: accountName().nullable(),
        issuedStep: uint32(),
        points: z.array(point()),
        cheapest: z.array(point()).describe('cheapest first'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { cheapest: 1 },
      result: {
        member: null,
        issuedStep: 3,
        points: [SAMPLE_POINT],
        cheapest: [SAMPLE_POINT],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  price_getHistory: method({
    summary: 'List actual and predicted prices of settled steps, newest first',
    access: 'read',
    light: false,
    params: () => z.strictObject({ member: whose(), toStep: uint32().optional(), limit: limitParam() }),
    result: () =>
      z.strictObject({
        member: accountName().nullable(),
        items: z.array(
          z.strictObject({
            step: uint32(),
            calendarMs: ms(),
            priceMicroEurPerKwh: int32().nullable(),
            predictedMicroEurPerKwh: int32().nullable().describe('one step ahead; null: no prediction'),
            wholesaleMicroEurPerKwh: int32().describe('as observed'),
            temperatureCentiC: int32(),
            demandWh: uint(),
          }),
        ),
        nextToStep: uint32().nullable(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { limit: 1 },
      result: {
        member: null,
        items: [
          {
            step: 3,
            calendarMs: 1_755_219_600_000,
            priceMicroEurPerKwh: 118_700,
            predictedMicroEurPerKwh: 117_900,
            wholesaleMicroEurPerKwh: 112_400,
            temperatureCentiC: 2210,
            demandWh: 41_200,
          },
        ],
        nextToStep: 2,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  price_getAccuracy: method({
    summary: 'Get prediction errors by horizon, compared with naive baselines',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        member: whose(),
        steps: limitParam(MAX_ACCURACY_STEPS, ACCURACY_STEPS).describe('number of recent settled steps'),
      }),
    result: () =>
      z.strictObject({
        member: accountName().nullable(),
        fromStep: uint32().nullable(),
        toStep: uint32().nullable(),
        horizons: z.array(
          z.strictObject({
            horizon: z.int().min(1).max(PREDICTION_STEPS),
            predictions: uint32().describe('predictions with an actual price'),
            model: error(),
            last: error().describe('baseline: price of the latest settled step, on the same predictions'),
            sameTimePredictions: uint32().describe('subset with a previous-day price'),
            sameTime: error().describe('baseline: same time on the latest settled day, on that subset'),
            modelSameTime: error().describe('model error on that subset'),
          }),
        ),
        asOf: asOf(),
      }),
    example: () => ({
      params: { steps: 24 },
      result: {
        member: null,
        fromStep: 0,
        toStep: 23,
        horizons: [
          {
            horizon: 1,
            predictions: 22,
            model: SAMPLE_ERROR,
            last: SAMPLE_ERROR,
            sameTimePredictions: 8,
            sameTime: SAMPLE_ERROR,
            modelSameTime: SAMPLE_ERROR,
          },
        ],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  price_explain: method({
    summary: 'Break a predicted price down into factors applied to the latest reference price',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        member: whose(),
        step: uint32().optional().describe('target; default: the first of the newest prediction'),
        issuedStep: uint32().optional().describe('default: the newest prediction of the target'),
      }),
    result: () =>
      z.strictObject({
        member: accountName().nullable(),
        issuedStep: uint32(),
        step: uint32(),
        calendarMs: ms(),
        priceMicroEurPerKwh: int32(),
        confidenceBps: bps(),
        baseMicroEurPerKwh: int32().describe('the newest reference price'),
        factors: z.array(
          z.strictObject({
            factor: z.enum(FACTOR_NAMES),
            factorBps: uint32().describe(
              'a multiplier; but for temperature, demand and recent, 10 000 plus what they add to the share',
            ),
            priceMicroEurPerKwh: int32().describe('after this factor; the last is the price'),
            reason: text(),
            lacksHistory: z
              .boolean()
              .optional()
              .describe(
                'true on the first day for a factor that needs an earlier one, and so changes nothing',
              ),
          }),
        ),
        inputsRoot: hash(),
        blockHeight: uint32(),
        blockHash: hash(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { step: 5 },
      result: {
        member: null,
        issuedStep: 3,
        step: 5,
        calendarMs: SAMPLE_POINT.calendarMs,
        priceMicroEurPerKwh: 121_300,
        confidenceBps: 8920,
        baseMicroEurPerKwh: 112_400,
        factors: [
          {
            factor: 'hour' as const,
            factorBps: 10_278,
            priceMicroEurPerKwh: 115_524,
            reason: 'the reference price at this time of day',
          },
        ],
        inputsRoot: SAMPLE_ID,
        blockHeight: 42,
        blockHash: SAMPLE_HASH,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
