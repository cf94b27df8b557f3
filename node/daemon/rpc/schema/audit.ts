import * as z from 'zod';
import { accountName, accountParam, asOf, hash, int32, limitParam, ms, text, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID } from './samples.ts';
import { placeFields } from './shared.ts';

/** Maximum steps that one call verifies. */
const MAX_VERIFY_STEPS = 1000;
const VERIFY_STEPS = 168;

export const auditMethods = {
  audit_list: method({
    summary: 'List on-chain predictions with their blocks and inputs, newest first',
    access: 'read',
    light: false,
    params: () => z.strictObject({ toStep: uint32().optional(), limit: limitParam() }),
    result: () =>
      z.strictObject({
        items: z.array(
          z.strictObject({
            issuedStep: uint32(),
            calendarMs: ms(),
            firstTargetStep: uint32(),
            priceMicroEurPerKwh: int32().describe('community prediction for the first target step'),
            settledMicroEurPerKwh: int32().describe('actual price of the settled step'),
            predictions: uint32().describe('one for the community and one per active member'),
            inputsRoot: hash(),
            ...placeFields(),
          }),
        ),
        nextToStep: uint32().nullable(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { limit: 1 },
      result: {
        items: [
          {
            issuedStep: 3,
            calendarMs: 1_755_219_600_000,
            firstTargetStep: 5,
            priceMicroEurPerKwh: 121_300,
            settledMicroEurPerKwh: 118_700,
            predictions: 13,
            inputsRoot: SAMPLE_ID,
            blockHeight: 42,
            blockHash: SAMPLE_HASH,
            final: false,
          },
        ],
        nextToStep: 2,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  audit_verify: method({
    summary: 'Recompute stored predictions from their inputs and verify them against the headers',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        fromStep: uint32().optional(),
        toStep: uint32().optional(),
        steps: limitParam(MAX_VERIFY_STEPS, VERIFY_STEPS).describe('maximum count, newest first'),
      }),
    result: () =>
      z.strictObject({
        ok: z.boolean(),
        fromStep: uint32().nullable(),
        toStep: uint32().nullable(),
        steps: uint32().describe('checked'),
        predictions: uint32().describe('number recomputed'),
        failures: z
          .array(
            z.strictObject({
              blockHeight: uint32(),
              blockHash: hash(),
              check: z.enum(['record', 'receiptsRoot', 'recomputed']),
              receipt: text(80).nullable().describe('such as predictions[4]'),
              member: accountName().nullable(),
              field: text(80).nullable(),
              byte: uint32().nullable().describe('first differing byte of the encoded receipt'),
              expected: text(200).nullable(),
              found: text(200).nullable(),
              message: text(),
            }),
          )
          .describe('first mismatches; at most 20'),
        durationMs: ms(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { steps: 24 },
      result: {
        ok: true,
        fromStep: 0,
        toStep: 3,
        steps: 4,
        predictions: 52,
        failures: [],
        durationMs: 12,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  audit_export: method({
    summary: "Export a step's predictions, inputs, lines, proofs and genesis for offline verification",
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        issuedStep: uint32().optional().describe('default: the newest'),
        member: accountParam().optional().describe('only the community and this household'),
      }),
    result: () =>
      z.strictObject({
        issuedStep: uint32(),
        predictions: uint32(),
        bundle: z.string().describe('file contents'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { issuedStep: 3 },
      result: { issuedStep: 3, predictions: 13, bundle: '{…}\n', asOf: SAMPLE_AS_OF },
    }),
  }),
};
