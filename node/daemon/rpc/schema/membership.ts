/** The member life cycle and postings, from protocol 6. */

import * as z from 'zod';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { POSTING_KINDS } from '../../../chain/protocol/membership.ts';
import { MAX_ZONES } from '../../../chain/protocol/types.ts';
import { accountName, accountParam, asOf, hash, hashParam, int32, nanoEur, uint, uint32 } from './common.ts';
import { method, signingMethod } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_ID } from './samples.ts';

export const amountParam = () =>
  z.string().regex(/^(?:0|[1-9][0-9]{0,18})$/, 'expected whole nanoEUR, 0 or more');

export function registers() {
  return z.strictObject({ importWh: uint(Number.MAX_SAFE_INTEGER), exportWh: uint(Number.MAX_SAFE_INTEGER) });
}

const assetFields = () => ({ pvWp: uint32().optional(), batteryWh: uint32().optional() });

const departureFields = () => ({
  fromDate: z.string().max(40).optional().describe('first local day that is not billed, YYYY-MM-DD'),
  fromStep: uint32().optional().describe('first step that is not billed; default: the earliest possible'),
  cancel: z.boolean().optional().describe('withdraw the scheduled departure'),
});

function posting() {
  return z.strictObject({
    kind: z.enum(POSTING_KINDS),
    account: accountParam().describe('a member; "fund" for a deposit'),
    amountNanoEur: amountParam(),
    reference: z
      .string()
      .max(200)
      .regex(/\S/, 'must not be blank')
      .optional()
      .describe('unique; only its hash is stored. None for rewards and penalties'),
    fromStep: uint32().default(0),
    untilStep: uint32()
      .default(0)
      .describe('exclusive; corrections, rewards and penalties need settled steps'),
    importWh: int32().default(0).describe('actual minus billed energy behind a correction'),
    exportWh: int32().default(0),
  });
}

export function membershipProposals() {
  return [
    z.strictObject({ kind: z.literal('post'), entries: z.array(posting()).min(1).max(1024) }),
    z.strictObject({ kind: z.literal('endMembership'), member: accountParam(), ...departureFields() }),
    z.strictObject({
      kind: z.literal('updateMember'),
      member: accountParam(),
      ...assetFields(),
      connectionW: uint32().optional(),
      creditLimitNanoEur: amountParam().optional(),
      meterKey: hashParam().optional().describe("the key with which the member's node signs readings"),
    }),
  ] as const;
}

export function postingReceipt() {
  return z.strictObject({
    amountNanoEur: nanoEur().describe('signed change of the balance'),
    reference: z.string().length(16).describe('hash of the reference, hex'),
    bookedStep: uint32().describe('decides the billing period'),
    importWh: int32(),
    exportWh: int32(),
  });
}

const sent = () => ({
  id: hash().describe('transaction id'),
  step: uint32(),
  member: accountName(),
  asOf: asOf(),
});
const SAMPLE_SENT = { id: SAMPLE_ID, step: 3, member: 'p-0012', asOf: SAMPLE_AS_OF };
const SAMPLE_REGISTERS = { importWh: 1_843_021, exportWh: 0 };

export const membershipMethods = {
  member_update: signingMethod({
    summary: "Change the member's PV or battery size",
    access: 'member',
    light: true,
    params: () => z.strictObject(assetFields()),
    result: () => z.strictObject(sent()),
    example: () => ({ params: { pvWp: 4000 }, result: SAMPLE_SENT }),
  }),
  member_leave: signingMethod({
    summary: 'Schedule, move or cancel the end of the membership',
    access: 'member',
    light: true,
    params: () => z.strictObject(departureFields()),
    result: () =>
      z.strictObject({
        ...sent(),
        fromStep: uint32().nullable().describe('first step that is not billed; null: cancelled'),
        isMiner: z.boolean().describe('the member keeps its miner seat until the regulator replaces it'),
      }),
    example: () => ({ params: { fromStep: 96 }, result: { ...SAMPLE_SENT, fromStep: 96, isMiner: false } }),
  }),
  member_recordMeter: signingMethod({
    summary: "Record the meter's opening registers, or a replacement of the meter",
    access: 'member',
    light: true,
    params: () =>
      z.strictObject({
        opening: registers().describe('at the start of the membership, or of the new meter at installation'),
        closing: registers().optional().describe('of the removed meter'),
        correct: z.boolean().default(false).describe('correct the figures of the last replacement'),
      }),
    result: () =>
      z.strictObject({ ...sent(), base: registers().describe('energy of the membership before this meter') }),
    example: () => ({
      params: { opening: SAMPLE_REGISTERS },
      result: { ...SAMPLE_SENT, base: { importWh: 0, exportWh: 0 } },
    }),
  }),
  regulator_registerHome: signingMethod({
    summary: 'Submit a registration for a home without a node, under keys that nobody keeps',
    access: 'regulator',
    light: false,
    params: () =>
      z.strictObject({
        home: z.strictObject({
          neighbourhood: uint(MAX_ZONES - 1),
          latitudeMicroDeg: int32(),
          longitudeMicroDeg: int32(),
          connectionW: uint32().min(1),
          pvWp: uint32(),
          batteryWh: uint32(),
          heating: z.enum(HEATING_TYPES),
          residents: uint(255),
          areaM2: uint(0xffff),
          yearBuilt: uint(0xffff),
          creditLimitNanoEur: amountParam(),
        }),
      }),
    result: () =>
      z.strictObject({
        id: hash(),
        step: uint32(),
        registration: hash().describe('identifier for the admission'),
        asOf: asOf(),
      }),
    example: () => ({
      params: {
        home: {
          neighbourhood: 0,
          latitudeMicroDeg: 45_070_000,
          longitudeMicroDeg: 7_690_000,
          connectionW: 6000,
          pvWp: 0,
          batteryWh: 0,
          heating: 'natural_gas' as const,
          residents: 3,
          areaM2: 100,
          yearBuilt: 1990,
          creditLimitNanoEur: '0',
        },
      },
      result: { id: SAMPLE_ID, step: 3, registration: SAMPLE_ID, asOf: SAMPLE_AS_OF },
    }),
  }),
  regulator_priceFinalReading: method({
    summary: 'Compute the correction for a departed member whose last steps were substituted',
    access: 'read',
    light: false,
    params: () => z.strictObject({ member: accountParam(), closing: registers() }),
    result: () =>
      z.strictObject({
        member: accountName(),
        amountNanoEur: nanoEur().describe('above 0: owed to the member'),
        fromStep: uint32(),
        untilStep: uint32(),
        importWh: int32().describe('actual minus billed'),
        exportWh: int32(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { member: 'p-0012', closing: SAMPLE_REGISTERS },
      result: {
        member: 'p-0012',
        amountNanoEur: '50000000',
        fromStep: 90,
        untilStep: 96,
        importWh: -200,
        asOf: SAMPLE_AS_OF,
        exportWh: 0,
      },
    }),
  }),
};
