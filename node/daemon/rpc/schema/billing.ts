/** `billing_getPeriod` and `billing_getActivity`. */

import * as z from 'zod';
import {
  accountName,
  accountParam,
  asOf,
  hash,
  hexBytes,
  int32,
  ms,
  nanoEur,
  text,
  uint,
  uint32,
} from './common.ts';
import { incentiveRates } from './incentives.ts';
import { method } from './method.ts';
import { outcome } from './outcome.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH } from './samples.ts';
import { statement } from './statement.ts';

function billingPeriod() {
  return z.strictObject({
    community: text(64),
    genesisHash: hash(),
    timeZone: text(64),
    currency: text(3),
    calendarStartMs: ms().describe('calendar start of step 0'),
    stepMs: uint().describe('calendar length of a step'),
    month: text(7),
    fromStep: uint32(),
    untilStep: uint32().describe('exclusive'),
    finalUntilStep: uint32().describe('first step of the chain that no final block has settled'),
    asOf: asOf(),
  });
}

function meteredStep() {
  return z.strictObject({
    step: uint32(),
    isCatchUp: z.boolean().describe('the energy is that of all steps since the previous reading'),
    importWh: uint(),
    exportWh: uint(),
    buyMicroEurPerKwh: int32(),
    sellMicroEurPerKwh: int32(),
  });
}

export function finalSaving() {
  return z.strictObject({
    untilStep: uint32(),
    differenceNanoEur: nanoEur().describe(
      'provisional minus final cost; the saving holds if the chain has booked it',
    ),
    standAloneNanoEur: nanoEur(),
    savingNanoEur: nanoEur(),
  });
}
export type FinalSaving = z.infer<ReturnType<typeof finalSaving>>;

function activity() {
  const { lines, readings, totals } = statement().shape;
  return z.strictObject({
    member: accountName(),
    totals,
    outcome: outcome(),
    final: finalSaving()
      .optional()
      .describe('on the last page of a month whose final settlement this node has'),
    importWh: z.int().describe('net of refunded estimates'),
    exportWh: uint(),
    substitutedSteps: uint32(),
    simulated: z.boolean(),
    joinedStep: uint32().nullable().describe('first billed step, if these blocks admitted the member'),
    firstReadingStep: uint32().nullable().describe('first step in these blocks that was not substituted'),
    departedStep: uint32().nullable().describe('first unbilled step, if these blocks ended the membership'),
    laterNanoEur: nanoEur().describe('sum of the lines from untilStep on'),
    balanceNanoEur: nanoEur().describe('balance at asOf'),
    postings: lines.describe('payments, payouts and corrections from fromStep on, later ones included'),
    lines: lines.describe('with detail "lines"'),
    readings: readings.describe('with detail "lines"'),
    metered: z.array(meteredStep()).describe('with detail "meters": actual readings of protocol 6 steps'),
  });
}

function recordedStep() {
  const gap = z.strictObject({
    metering: z.enum(['exact', 'substituted', 'catch-up']),
    correctedWh: uint(),
    prices: z.strictObject({
      buyMicroEurPerKwh: int32(),
      sellMicroEurPerKwh: int32(),
      refundMicroEurPerKwh: int32(),
    }),
    openLevy: z
      .strictObject({
        importLevyMicroEurPerKwh: uint32(),
        exportLevyMicroEurPerKwh: uint32(),
        paidNanoEur: nanoEur(),
      })
      .optional()
      .describe("the highest levies since the member's last reading, and what its estimates paid"),
  });
  return z.strictObject({
    step: uint32(),
    policy: uint32().describe('position in `policies`'),
    wholesaleMicroEurPerKwh: int32(),
    isPriceStale: z.boolean().describe('too few oracles reported'),
    isOutage: z.boolean().describe('nobody was settled; the readings are empty estimates'),
    endsDay: z.boolean(),
    announced: incentiveRates().optional().describe('before the caps'),
    guardsRelief: z.boolean().optional().describe('the loss relief of protocol 7 applies'),
    fundBeforeNanoEur: nanoEur(),
    fundAfterNanoEur: nanoEur(),
    agreements: z.array(
      z.strictObject({
        seller: uint32(),
        buyer: uint32(),
        energyWh: uint(),
        sellerMicroEurPerKwh: int32(),
        buyerMicroEurPerKwh: int32(),
      }),
    ),
    offers: z.array(z.strictObject({ seller: uint32(), energyWh: uint() })).describe('unmatched cheap asks'),
    readings: z.array(
      z.strictObject({
        member: uint32(),
        importWh: uint(),
        exportWh: uint(),
        bonusBps: uint32(),
        penaltyBps: uint32(),
        gap: gap.optional().describe('set for an estimate, a late reading or a refund of estimates'),
      }),
    ),
  });
}

export const billingMethods = {
  billing_getSteps: method({
    summary: 'Get the inputs with which final blocks settled a range of steps, page by page',
    access: 'read',
    light: false,
    params: () =>
      z
        .strictObject({
          fromStep: uint32(),
          untilStep: uint32().describe('exclusive; at most finalUntilStep of billing_getPeriod'),
        })
        .refine(({ fromStep, untilStep }) => fromStep < untilStep, {
          message: 'fromStep must be below untilStep',
        }),
    result: () =>
      z.strictObject({
        items: z.array(recordedStep()).describe('without steps of protocol 5'),
        policies: z.array(hexBytes()).describe('SSZ bytes'),
        grantNanoEur: nanoEur(),
        savingsNanoEur: z.array(nanoEur()).describe('by member number, before the first item'),
        nextStep: uint32().describe(
          'fromStep of the next page; unchanged while the node executes earlier blocks',
        ),
        asOf: asOf(),
      }),
    example: () => ({
      params: { fromStep: 2976, untilStep: 5952 },
      result: {
        items: [],
        policies: [],
        grantNanoEur: '0',
        savingsNanoEur: [],
        nextStep: 2976,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  billing_getPeriod: method({
    summary: 'Get the steps of a local calendar month and how far the chain is final',
    access: 'read',
    light: true,
    params: () =>
      z.strictObject({
        month: text(40).optional().describe('YYYY-MM; default: that of the last final step'),
      }),
    result: billingPeriod,
    example: () => ({
      params: { month: '2025-08' },
      result: {
        community: 'demo',
        genesisHash: SAMPLE_HASH,
        timeZone: 'Europe/Rome',
        currency: 'EUR',
        calendarStartMs: 1_755_208_800_000,
        stepMs: 3_600_000,
        month: '2025-08',
        fromStep: 0,
        untilStep: 408,
        finalUntilStep: 12,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  billing_getActivity: method({
    summary: "Get members' account activity in a range of steps, as pages of blocks that add up",
    access: 'read',
    light: true,
    callsPerMinute: 6000,
    params: () =>
      z
        .strictObject({
          fromStep: uint32(),
          untilStep: uint32().describe('exclusive; at most finalUntilStep of billing_getPeriod'),
          member: accountParam().optional().describe('default: all'),
          detail: z.enum(['totals', 'meters', 'lines']).default('totals'),
          cursor: z
            .string()
            .regex(/^\d{1,10}:[0-9a-f]{64}$/)
            .optional(),
        })
        .refine(({ fromStep, untilStep }) => fromStep < untilStep, {
          message: 'fromStep must be below untilStep',
        })
        .refine(({ detail, member }) => detail !== 'lines' || member !== undefined, {
          message: 'detail "lines" needs a member',
        }),
    result: () =>
      z.strictObject({
        items: z.array(activity()),
        genesisRoot: hash().describe('hashed with the text of a reference'),
        nextCursor: text(80).nullable().describe('null: the pages have reached asOf'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { fromStep: 0, untilStep: 12 },
      result: { items: [], genesisRoot: SAMPLE_HASH, nextCursor: `2:${SAMPLE_HASH}`, asOf: SAMPLE_AS_OF },
    }),
  }),
};
