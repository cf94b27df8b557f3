import * as z from 'zod';
import {
  accountName,
  accountParam,
  asOf,
  bareHex,
  bps,
  cursorParam,
  hash,
  hashParam,
  hexBytes,
  int32,
  limitParam,
  MAX_TRANSACTION_BYTES,
  nanoEur,
  text,
  uint,
  uint32,
} from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID, SAMPLE_POLICY } from './samples.ts';

export const OBJECTIVE_NAMES = [
  'none',
  'maximise-p2p',
  'maximise-renewables',
  'maximise-community-profit',
  'maximum-chaos',
] as const;

/** Names of what receipts say the regulator did. */
export const ACTION_NAMES = [
  'admit',
  'suspend',
  'lift',
  'expel',
  'expelled',
  'policy',
  'policy-in-force',
  'rotate-key',
  'key-rotated',
  'appeal',
  'equivocation',
  'suspended-by-policy',
  'upgrade',
  'upgrade-in-force',
] as const;

/** What waits for its step. */
const PENDING_KINDS = ['policy', 'expulsion', 'key', 'appealed-expulsion'] as const;

const WEEKDAYS = 7;

function tiers() {
  return z.array(z.strictObject({ threshold: uint32(), factorBps: bps() })).max(8);
}

function sharingTerms() {
  return z.strictObject({
    key: z.enum(['dynamic', 'static', 'static-redistributed']).describe('allocation key of the pool'),
    sharesBps: z.array(bps()).max(8192).describe('static shares, by member number'),
    networkMicroEurPerKwh: uint32().describe('charged on shared energy, like the levies and VAT here'),
    leviesMicroEurPerKwh: uint32(),
    vatBps: bps(),
    lossProtection: z.boolean(),
    fundReserveNanoEur: z
      .string()
      .regex(/^(?:0|[1-9][0-9]{0,18})$/)
      .describe('the fund refunds its balance above this once a day'),
  });
}

function tariffFields() {
  return {
    bands: z
      .array(
        z.strictObject({
          weekdays: z
            .array(uint(WEEKDAYS - 1))
            .min(1)
            .max(WEEKDAYS)
            .describe('0 Monday .. 6 Sunday'),
          fromMinute: uint(1440).describe('minute of the day, local time of central Europe'),
          untilMinute: uint(1440).describe('not included'),
          energyMicroEurPerKwh: uint32(),
        }),
      )
      .max(16)
      .describe('the first that holds the begin of a step counts; none: the wholesale price and the margin'),
    networkMicroEurPerKwh: uint32(),
    leviesMicroEurPerKwh: uint32(),
    vatBps: bps(),
    feedInMicroEurPerKwh: uint32(),
    sharedMicroEurPerKwh: uint32().describe('paid from the fund to the buyer of energy shared by members'),
    sharing: sharingTerms().optional().describe('from protocol 6; absent: the defaults'),
  };
}

export function policyFields() {
  return {
    objective: z.enum(OBJECTIVE_NAMES),
    aggregatorFeeBps: bps(),
    networkFeeBps: bps(),
    minerFeeShareBps: bps(),
    bonusTiers: tiers(),
    penaltyTiers: tiers(),
    zoneFeeMicroEurPerKwh: z.array(uint32()).max(32),
    tariff: z.strictObject(tariffFields()),
  };
}

/** A policy of which only what changes is named; what is not, stays. */
export function policyChange() {
  return z.strictObject({ ...policyFields(), tariff: z.strictObject(tariffFields()).partial() }).partial();
}

function memberParam() {
  return accountParam().describe('member, such as p-0003');
}

function evidenceParam() {
  return hashParam().describe('transaction or block that the sanction rests on');
}

function proposal() {
  const kind = <K extends string>(name: K) => z.literal(name);
  return z.discriminatedUnion('kind', [
    z.strictObject({ kind: kind('admit'), registration: hashParam() }),
    z.strictObject({
      kind: kind('suspend'),
      member: memberParam(),
      untilStep: uint32().describe('the first step that the member may trade in again'),
      evidence: evidenceParam(),
    }),
    z.strictObject({ kind: kind('lift'), member: memberParam() }),
    z.strictObject({ kind: kind('expel'), member: memberParam(), evidence: evidenceParam() }),
    z.strictObject({
      kind: kind('rotateKey'),
      member: memberParam(),
      key: hashParam().describe('the new ed25519 public key'),
    }),
    z.strictObject({
      kind: kind('policy'),
      change: policyChange(),
      fromStep: uint32().optional().describe('default: the earliest step that the time lock allows'),
    }),
  ]);
}

/** What became of an act of the regulator: on its way into a block, or short of signatures. */
function act() {
  return z.strictObject({
    status: z.enum(['pending', 'partly-signed']),
    id: hash().nullable().describe('of the transaction; null while signatures are missing'),
    kind: text(40),
    step: uint32().describe('it must be in a block before this step begins'),
    sequence: uint(0xffff),
    fromStep: uint32().nullable().describe('step from which a policy counts; null for other acts'),
    transaction: hexBytes().describe('SSZ bytes with the signatures so far, for regulator_cosign'),
    signedBy: z.array(hash()).describe('keys of the regulators who signed'),
    missing: uint(255),
    asOf: asOf(),
  });
}

const SAMPLE_ACT = {
  status: 'pending' as const,
  id: SAMPLE_ID,
  kind: 'admit',
  step: 3,
  sequence: 0,
  fromStep: null,
  transaction: '0800',
  signedBy: [SAMPLE_ID],
  missing: 0,
  asOf: SAMPLE_AS_OF,
};

function registration() {
  return z.strictObject({
    id: hash(),
    step: uint32(),
    untilStep: uint32().describe('from this step on it gives way to others'),
    key: hash(),
    meterKey: hash(),
    neighbourhood: uint(255),
    latitudeMicroDeg: int32(),
    longitudeMicroDeg: int32(),
    connectionW: uint32(),
    pvWp: uint32(),
    batteryWh: uint32(),
    heating: text(40),
    residents: uint(255),
    areaM2: uint(0xffff),
    yearBuilt: uint(0xffff),
    creditLimitNanoEur: nanoEur(),
  });
}

const SAMPLE_REGISTRATION = {
  id: SAMPLE_ID,
  step: 2,
  untilStep: 98,
  key: SAMPLE_ID,
  meterKey: SAMPLE_ID,
  neighbourhood: 1,
  latitudeMicroDeg: 45_070_000,
  longitudeMicroDeg: 7_690_000,
  connectionW: 6000,
  pvWp: 3000,
  batteryWh: 10_000,
  heating: 'heat_pump',
  residents: 3,
  areaM2: 90,
  yearBuilt: 1975,
  creditLimitNanoEur: '200000000000',
};

function action() {
  return z.strictObject({
    kind: z.enum(ACTION_NAMES),
    member: accountName().nullable().describe('null: it concerns all'),
    fromStep: uint32(),
    untilStep: uint32().describe('for an equivocation the height of the two blocks'),
    action: hash().nullable().describe('names the act in an appeal; null: the policy acted by itself'),
    transaction: hash()
      .nullable()
      .describe('id of the transaction, where it lies in the same block; tx_get finds it'),
    blockHash: hash(),
    blockHeight: uint32(),
    final: z.boolean(),
  });
}

function pendingAct() {
  return z.strictObject({
    kind: z.enum(PENDING_KINDS),
    member: accountName().nullable(),
    fromStep: uint32(),
    action: hash().nullable().describe('the act that ordered it; null: a policy'),
    key: hash().nullable().describe('the new key of a member'),
  });
}

export const regulatorMethods = {
  regulator_getPolicy: method({
    summary: 'The policy in force and those that wait, who may change it, and the fund it draws on',
    access: 'read',
    params: () => z.strictObject({}),
    result: () =>
      z.strictObject({
        ...policyFields(),
        fundNanoEur: nanoEur(),
        regulatorThreshold: uint(255),
        regulators: z.array(hash()),
        timeLockSteps: uint(0xffff),
        nextStep: uint32().describe('the next step to clear: what takes effect at once counts from it'),
        pending: z.array(z.strictObject({ fromStep: uint32(), policy: z.strictObject(policyFields()) })),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        ...SAMPLE_POLICY,
        fundNanoEur: '1000000000',
        regulatorThreshold: 1,
        regulators: [SAMPLE_ID],
        timeLockSteps: 2,
        nextStep: 3,
        pending: [{ fromStep: 6, policy: { ...SAMPLE_POLICY, objective: 'none' as const } }],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  regulator_listRegistrations: method({
    summary: 'Households that wait to be admitted, oldest first',
    access: 'read',
    params: () => z.strictObject({}),
    result: () => z.strictObject({ items: z.array(registration()), asOf: asOf() }),
    example: () => ({ params: {}, result: { items: [SAMPLE_REGISTRATION], asOf: SAMPLE_AS_OF } }),
  }),
  regulator_listActions: method({
    summary: 'What the regulator and its policy did, newest first, and what waits for its step',
    access: 'read',
    params: () =>
      z.strictObject({
        member: memberParam().optional(),
        kind: z.enum(ACTION_NAMES).optional(),
        limit: limitParam(),
        cursor: cursorParam(),
      }),
    result: () =>
      z.strictObject({
        items: z.array(action()),
        pending: z.array(pendingAct()).describe('all of them, on every page'),
        nextCursor: z
          .string()
          .nullable()
          .describe('not null: older blocks were not looked at yet, however few items this page has'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { limit: 1 },
      result: {
        items: [
          {
            kind: 'admit' as const,
            member: 'p-0012',
            fromStep: 3,
            untilStep: 0,
            action: SAMPLE_ID,
            transaction: SAMPLE_ID,
            blockHash: SAMPLE_HASH,
            blockHeight: 42,
            final: false,
          },
        ],
        pending: [
          { kind: 'expulsion' as const, member: 'p-0003', fromStep: 6, action: SAMPLE_ID, key: null },
        ],
        nextCursor: null,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  regulator_propose: method({
    summary: "Signs an act with the node's regulator key; submits it if no other signature is needed",
    access: 'regulator',
    params: () => z.strictObject({ action: proposal() }),
    result: act,
    example: () => ({
      params: { action: { kind: 'admit' as const, registration: SAMPLE_ID } },
      result: SAMPLE_ACT,
    }),
  }),
  regulator_cosign: method({
    summary: "Adds this node's signature to an act of another regulator; submits it once it is complete",
    access: 'regulator',
    params: () =>
      z.strictObject({
        transaction: z
          .string()
          .max(2 * MAX_TRANSACTION_BYTES + 2)
          .regex(/^(?:0[xX])?(?:[0-9a-fA-F]{2})+$/, 'expected the hex of SSZ bytes')
          .overwrite(bareHex)
          .describe('as regulator_propose or regulator_cosign of another node gave it'),
      }),
    result: act,
    example: () => ({ params: { transaction: '0800' }, result: SAMPLE_ACT }),
  }),
};
