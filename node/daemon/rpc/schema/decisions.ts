import * as z from 'zod';
import { accountName, asOf, hash, int32, limitParam, ms, text, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF } from './samples.ts';

/** `step`: balance, side and limit of a step; `negotiation`: a negotiation decision, its counterparty and reason. */
const DECISION_KINDS = ['step', 'negotiation'] as const;

const NEGOTIATION_DECISION_KINDS = [
  'intent',
  'abstain',
  'wait',
  'propose',
  'counter',
  'accept',
  'reject',
  'contract',
  'included',
  'excluded',
  'void',
  'answer',
  'lapsed',
  'ignore',
  'fault',
  'end',
] as const;

export function stepDecision() {
  return z.strictObject({
    step: uint32(),
    atMs: ms().optional(),
    loadWh: uint32().describe('forecast'),
    pvWh: uint32().describe('forecast'),
    storedBeforeWh: uint32(),
    storedAfterWh: uint32(),
    imbalanceWh: z.int().describe('load minus PV, after the battery; negative: surplus'),
    side: z.enum(['bid', 'ask', 'none']),
    energyWh: uint32().describe('energy to trade'),
    contractedWh: uint32().describe('energy of negotiated trades'),
    limitMicroEurPerKwh: int32(),
    battery: z.enum(['greedy', 'keeps', 'leaves-room']),
    reason: text(),
  });
}

export function negotiationDecision() {
  return z.strictObject({
    atMs: ms(),
    step: uint32(),
    kind: z.enum(NEGOTIATION_DECISION_KINDS),
    partner: accountName().nullable(),
    dialogue: z.string().optional().describe('names a dialogue within its step, alike for both homes'),
    energyWh: uint32().nullable(),
    priceMicroEurPerKwh: int32().nullable(),
    reason: text(),
    others: z
      .array(z.strictObject({ member: accountName(), reason: text() }))
      .describe('rejected partners, with reasons'),
    tradeId: hash()
      .optional()
      .describe("only from a stopped testnet's record: the trade that this decision led to"),
  });
}

export function controllerTally() {
  return z.strictObject({
    name: z.string(),
    calls: z.int(),
    changed: z.int().describe('results that replaced the proposal'),
    limited: z.int().describe('those of them that a limit cut'),
    fallbacks: z.int().describe('calls that failed, so that the proposal applied'),
    firstFault: z.strictObject({ member: z.string(), step: z.int(), message: z.string() }).nullable(),
    unitWarning: z
      .string()
      .optional()
      .describe('about limits or energies that seemed to have the wrong unit'),
  });
}

export const decisionMethods = {
  prosumer_getDecisions: method({
    summary: "List the household agent's recent step and negotiation decisions, with reasons",
    access: 'member',
    writes: false,
    light: true,
    params: () =>
      z.strictObject({
        fromStep: uint32().optional().describe('first step; default: the latest decisions'),
        untilStep: uint32().optional().describe('end step, exclusive'),
        limit: limitParam().describe('maximum per kind'),
        kind: z.enum(DECISION_KINDS).optional().describe('default: both'),
        home: z
          .string()
          .max(128)
          .optional()
          .describe('only on the node of "testnet open": any home of that testnet; default: its own'),
      }),
    result: () =>
      z.strictObject({
        steps: z.array(stepDecision()).describe('oldest first'),
        negotiations: z.array(negotiationDecision()).describe('oldest first'),
        controller: controllerTally()
          .optional()
          .describe("the controller plug-in's calls since the node started"),
        missingSteps: z
          .array(z.strictObject({ fromStep: uint32(), untilStep: uint32().describe('exclusive') }))
          .optional()
          .describe("only from a stopped testnet's record: the steps that it lacks, wholly or in part"),
        complete: z.boolean().describe('false: truncated by the limit'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { fromStep: 3, limit: 10 },
      result: {
        steps: [
          {
            step: 3,
            loadWh: 620,
            pvWh: 0,
            storedBeforeWh: 0,
            storedAfterWh: 0,
            imbalanceWh: 620,
            side: 'bid' as const,
            energyWh: 620,
            contractedWh: 400,
            limitMicroEurPerKwh: 112_000,
            battery: 'greedy' as const,
            reason: 'deficit of 620 Wh; limit drawn at random between 110000 and 115000',
          },
        ],
        negotiations: [
          {
            atMs: 1_755_208_822_400,
            step: 3,
            kind: 'propose' as const,
            partner: 'p-0007',
            energyWh: 400,
            priceMicroEurPerKwh: 101_500,
            reason: '400 Wh available, fee 0, expected gain 4100 microEUR/kWh; proposes 101500',
            others: [{ member: 'p-0009', reason: '150 Wh available, fee 0' }],
          },
        ],
        complete: true,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
