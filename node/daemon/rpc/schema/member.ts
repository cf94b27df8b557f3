import * as z from 'zod';
import { accountName, accountParam, asOf, hash, hashParam, nanoEur, uint32 } from './common.ts';
import { membershipMethods, registers } from './membership.ts';
import { method, signingMethod } from './method.ts';
import { MEMBER_STATUSES } from './prosumer.ts';
import { SAMPLE_AS_OF, SAMPLE_ID } from './samples.ts';
import { warning } from './warnings.ts';

/**
 * unknown: the community does not know the node's key; submitted: its registration awaits a block; registered: it
 * awaits the regulator; admitted: it is a member.
 */
const JOIN_STATUSES = ['unknown', 'submitted', 'registered', 'admitted'] as const;

function sent() {
  return { id: hash().describe('transaction id'), step: uint32(), asOf: asOf() };
}

export const memberMethods = {
  ...membershipMethods,
  member_status: method({
    summary: "Get the node's membership or registration status",
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        status: z.enum(JOIN_STATUSES),
        key: hash().nullable().describe("the node's account key; null: it has none"),
        member: accountName().nullable(),
        memberStatus: z.enum(MEMBER_STATUSES).nullable(),
        suspendedUntilStep: uint32().nullable(),
        registration: hash().nullable().describe('identifier the regulator uses for admission'),
        registrationUntilStep: uint32().nullable().describe('step at which the registration expires'),
        leaveStep: uint32().nullish().describe('first unbilled step of a scheduled departure'),
        terms: z
          .strictObject({
            connectionW: uint32(),
            pvWp: uint32(),
            batteryWh: uint32(),
            creditLimitNanoEur: nanoEur(),
          })
          .optional(),
        meter: z
          .strictObject({
            opening: registers(),
            closing: registers().nullable().describe('of the previous meter'),
            isApplied: z.boolean().describe("the node's readings take this record into account"),
          })
          .nullish(),
        keyWarning: warning()
          .optional()
          .describe('the node lacks the key that its member has, or is about to get'),
        nextStep: uint32().describe('the next step to clear'),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        status: 'registered' as const,
        key: SAMPLE_ID,
        member: null,
        memberStatus: null,
        suspendedUntilStep: null,
        registration: SAMPLE_ID,
        registrationUntilStep: 98,
        nextStep: 3,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  member_register: signingMethod({
    summary: "Submit a registration for the node's household, signed with its account key",
    access: 'member',
    light: true,
    params: () => z.strictObject({}),
    result: () =>
      z.strictObject({
        ...sent(),
        registration: hash().describe('identifier the regulator uses for admission'),
        keyWarning: warning()
          .optional()
          .describe('the home is already a member under another key, and would become a second member'),
      }),
    example: () => ({
      params: {},
      result: { id: SAMPLE_ID, step: 3, registration: SAMPLE_ID, asOf: SAMPLE_AS_OF },
    }),
  }),
  member_appeal: signingMethod({
    summary: 'Appeal a regulator action on-chain; postpones a pending expulsion',
    access: 'member',
    light: true,
    params: () =>
      z.strictObject({
        action: hashParam().describe('as returned by regulator_listActions'),
        evidence: hashParam().describe('transaction or block supporting the appeal'),
      }),
    result: () => z.strictObject({ ...sent(), member: accountName() }),
    example: () => ({
      params: { action: SAMPLE_ID, evidence: SAMPLE_ID },
      result: { id: SAMPLE_ID, step: 3, member: 'p-0012', asOf: SAMPLE_AS_OF },
    }),
  }),
  member_report: signingMethod({
    summary: 'Submit the evidence that a miner signed two blocks on one parent, if this node has seen both',
    access: 'member',
    light: true,
    params: () => z.strictObject({ miner: accountParam().describe('as named by MINER_SIGNED_TWICE') }),
    result: () =>
      z.strictObject({ ...sent(), miner: accountName(), height: uint32().describe('of the two blocks') }),
    example: () => ({
      params: { miner: 'p-0002' },
      result: { id: SAMPLE_ID, step: 3, miner: 'p-0002', height: 412, asOf: SAMPLE_AS_OF },
    }),
  }),
};
