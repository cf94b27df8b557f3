import * as z from 'zod';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { localRowSchema } from '../../../inputs/tariffs/local-row.ts';
import { authorityProposals } from './authorities.ts';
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
  limitParam,
  MAX_TRANSACTION_BYTES,
  nanoEur,
  text,
  uint,
  uint32,
} from './common.ts';
import { announceProposal, incentiveMethods } from './incentives.ts';
import { amountParam, membershipProposals, postingReceipt } from './membership.ts';
import { method, repeatedField, signingMethod } from './method.ts';
import { registration, SAMPLE_REGISTRATION } from './registration.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID, SAMPLE_POLICY } from './samples.ts';
import { tariffProposals } from './tariff.ts';

export const OBJECTIVE_NAMES = [
  'none',
  'maximise-p2p',
  'maximise-renewables',
  'maximise-community-profit',
  'maximum-chaos',
] as const;

/** Kinds of scheduled changes that take effect at a later step. */
const PENDING_KINDS = [
  'policy',
  'expulsion',
  'key',
  'appealed-expulsion',
  'departure',
  'meter-key',
  'upgrade',
] as const;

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
          fromMinute: uint(1440).describe('minute of the day, local time'),
          untilMinute: uint(1440).describe('exclusive'),
          energyMicroEurPerKwh: uint32(),
        }),
      )
      .max(16)
      .describe("the first band containing the step's start applies; otherwise wholesale price and margin"),
    networkMicroEurPerKwh: uint32(),
    leviesMicroEurPerKwh: uint32(),
    vatBps: bps(),
    feedInMicroEurPerKwh: uint32(),
    sharedMicroEurPerKwh: uint32().describe('paid from the fund to the buyer of energy shared by members'),
    sharing: sharingTerms().optional().describe('from protocol 6; absent: the defaults'),
    local: localRowSchema().optional().describe('from protocol 6; absent: Europe/Rome and EUR'),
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

/** A partial policy; omitted fields keep their values. */
export function policyChange() {
  const terms = sharingTerms();
  const sharesBps = z
    .union([terms.shape.sharesBps, z.record(z.string(), bps())], {
      error: 'expected whole basis points by member, such as {"p-0003": 2500}, or a list of them',
    })
    .describe('replaces all static shares: by member name, or a list by member number');
  const tariff = z.strictObject({ ...tariffFields(), sharing: terms.extend({ sharesBps }).partial() });
  return z.strictObject({ ...policyFields(), tariff: tariff.partial() }).partial();
}

function memberParam() {
  return accountParam().describe('member, such as p-0003');
}

function evidenceParam() {
  return hashParam().describe('transaction or block cited as evidence');
}

function proposal() {
  return z.discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('admit'),
      registration: hashParam(),
      creditLimitNanoEur: amountParam().optional().describe('default: as requested'),
    }),
    ...membershipProposals(),
    z.strictObject({
      kind: z.literal('suspend'),
      member: memberParam(),
      untilStep: uint32().describe('first step in which the member may trade again'),
      evidence: evidenceParam(),
    }),
    z.strictObject({ kind: z.literal('upgrade'), version: uint32(), fromStep: uint32().min(1) }),
    z.strictObject({ kind: z.literal('cancelUpgrade') }),
    ...tariffProposals(),
    announceProposal(),
    ...authorityProposals(),
    z.strictObject({ kind: z.literal('lift'), member: memberParam() }),
    z.strictObject({ kind: z.literal('expel'), member: memberParam(), evidence: evidenceParam() }),
    z.strictObject({
      kind: z.literal('rotateKey'),
      member: memberParam(),
      key: hashParam().describe('the new ed25519 public key'),
    }),
    z.strictObject({
      kind: z.literal('policy'),
      change: policyChange(),
      fromStep: uint32().optional().describe('default: the earliest step that the time lock allows'),
    }),
  ]);
}

/** Status of a decree: pending inclusion, or lacking signatures. */
function decree() {
  return z.strictObject({
    status: z.enum(['pending', 'partly-signed']),
    id: hash().nullable().describe('transaction id; null while signatures are missing'),
    action: hash().optional().describe('its `action` in regulator_listActions, which no signature changes'),
    kind: text(40),
    step: uint32().describe('must be included before this step starts'),
    sequence: uint(0xffff),
    fromStep: uint32()
      .nullable()
      .describe('step at which a policy or upgrade takes effect; null for other actions'),
    earliestStep: uint32()
      .optional()
      .describe(
        'of an admission, suspension, lift or expulsion: its first step, if the next block includes it',
      ),
    transaction: hexBytes().describe(
      'for regulator_cosign: SSZ bytes with the signatures so far, in an envelope if other policy changes are involved',
    ),
    signedBy: z.array(hash()).describe('keys of the regulators who signed'),
    missing: uint(255),
    details: z.array(z.string()).optional().describe('what the action does, for its signers'),
    expiresAtMs: uint(Number.MAX_SAFE_INTEGER).optional().describe('start of `step` on the market clock'),
    asOf: asOf(),
  });
}

const SAMPLE_DECREE = {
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

function action() {
  return z.strictObject({
    kind: z.enum(ACTION_KINDS),
    member: accountName().nullable().describe('null: applies to all members'),
    fromStep: uint32(),
    untilStep: uint32().describe(
      'for an equivocation the height of the two blocks; for an upgrade, its version',
    ),
    action: hash().nullable().describe('action id for appeals; null: automatic policy action'),
    transaction: hash().nullable().describe('transaction id for tx_get, if in the same block'),
    posting: postingReceipt().optional(),
    objective: z.enum(OBJECTIVE_NAMES).optional().describe('of the policy that the action schedules'),
    blockHash: hash(),
    blockHeight: uint32(),
    final: z.boolean(),
  });
}

function pendingChange() {
  return z.strictObject({
    kind: z.enum(PENDING_KINDS),
    member: accountName().nullable(),
    fromStep: uint32(),
    action: hash().nullable().describe('originating action; null: a policy'),
    key: hash().nullable().describe('the new key of a member'),
  });
}

export const regulatorMethods = {
  regulator_getPolicy: method({
    summary: 'Get the current and pending policies, the regulators and the fund balance',
    access: 'read',
    light: false,
    result: () =>
      z.strictObject({
        ...policyFields(),
        nodePolicy: z
          .enum(['rush-hours'])
          .optional()
          .describe(
            "announced while the objective is none; only the regulator's node and a testnet's nodes know it",
          ),
        hasPolicyFile: z
          .literal(true)
          .optional()
          .describe("this node's policy file decides levies and rewards, whatever the objective"),
        fundNanoEur: nanoEur(),
        regulatorThreshold: uint(255),
        regulators: z.array(hash()),
        timeLockSteps: uint(0xffff),
        nextStep: uint32().describe('next step to clear; immediate changes apply from this step'),
        pending: z.array(
          z.strictObject({
            fromStep: uint32(),
            fromMs: uint(Number.MAX_SAFE_INTEGER).optional().describe('start of `fromStep` on the calendar'),
            policy: z.strictObject(policyFields()),
          }),
        ),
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
  ...incentiveMethods,
  regulator_listRegistrations: method({
    summary: 'List pending registrations, oldest first',
    access: 'read',
    light: false,
    result: () => z.strictObject({ items: z.array(registration()), asOf: asOf() }),
    example: () => ({ params: {}, result: { items: [SAMPLE_REGISTRATION], asOf: SAMPLE_AS_OF } }),
  }),
  regulator_listActions: method({
    summary: 'List regulator and policy actions, newest first, and scheduled changes',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        member: memberParam().optional(),
        kind: z.enum(ACTION_KINDS).optional(),
        limit: limitParam(),
        cursor: cursorParam(),
      }),
    result: () =>
      z.strictObject({
        items: z.array(action()),
        pending: z.array(pendingChange()).describe('complete list, repeated on every page'),
        nextCursor: z
          .string()
          .nullable()
          .describe('not null: older blocks remain to be scanned, even if this page is short'),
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
  regulator_propose: signingMethod({
    summary: "Sign an action with the node's regulator key; submit it if no other signature is needed",
    access: 'regulator',
    light: false,
    params: () =>
      z.strictObject({
        action: proposal(),
        after: decreeParam().optional().describe('a partly signed action to queue this one behind'),
        inputHash: inputHashParam().optional(),
      }),
    result: decree,
    example: () => ({
      params: { action: { kind: 'admit' as const, registration: SAMPLE_ID } },
      result: SAMPLE_DECREE,
    }),
  }),
  regulator_review: method({
    summary: 'Check and describe a partly signed action without signing it',
    access: 'read',
    light: false,
    params: () => z.strictObject({ transaction: decreeParam() }),
    result: decree,
    example: () => ({ params: { transaction: '0800' }, result: SAMPLE_DECREE }),
  }),
  regulator_cosign: signingMethod({
    summary: "Co-sign another regulator's action; submit it once fully signed",
    access: 'regulator',
    light: false,
    params: () => z.strictObject({ transaction: decreeParam(), inputHash: inputHashParam().optional() }),
    result: decree,
    example: () => ({ params: { transaction: '0800' }, result: SAMPLE_DECREE }),
  }),
  regulator_getAnswer: method({
    summary: 'Get the first answer to an action that was signed with a request id and an input hash',
    access: 'regulator',
    writes: false,
    light: false,
    params: () => z.strictObject({ id: text(128).describe('its requestId'), inputHash: inputHashParam() }),
    result: () =>
      z.strictObject({
        answer: decree().extend({ repeated: repeatedField() }).nullable().describe('null: the id is free'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { id: 'march', inputHash: SAMPLE_ID },
      result: { answer: null, asOf: SAMPLE_AS_OF },
    }),
  }),
};

function inputHashParam() {
  return hashParam().describe(
    'hash of what the client computed the action from; a repeated requestId compares it instead of the parameters',
  );
}

function decreeParam() {
  return z
    .string()
    .max(8 * MAX_TRANSACTION_BYTES + 2)
    .regex(/^(?:0[xX])?(?:[0-9a-fA-F]{2})+$/, 'expected hex-encoded SSZ bytes')
    .overwrite(bareHex)
    .describe('as returned by regulator_propose or regulator_cosign on another node');
}
