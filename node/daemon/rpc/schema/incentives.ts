/** Announced levies and rewards: their rates, the proposal that announces them, and the method that lists them. */
import * as z from 'zod';
import { asOf, nanoEur, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF } from './samples.ts';

export function incentiveRates() {
  return z.strictObject({
    importLevyMicroEurPerKwh: uint32().describe('on import that was not shared'),
    exportLevyMicroEurPerKwh: uint32().describe('on export that was not shared'),
    sharedRewardMicroEurPerKwh: uint32().describe("on the member's shared energy, imported or exported"),
  });
}

/** A member's levy and reward in a step, with the rates that applied to it. */
export function settledIncentives() {
  return incentiveRates()
    .extend({
      leviedImportWh: uint32(),
      leviedExportWh: uint32(),
      levyNanoEur: nanoEur().describe('paid to the fund; for a late reading, less what its estimates paid'),
      rewardNanoEur: nanoEur().describe('paid from the fund'),
    })
    .optional()
    .describe('absent unless an announced rate applied');
}

export function announceProposal() {
  return z.strictObject({
    kind: z.literal('announce'),
    entries: z
      .array(incentiveRates().partial().extend({ step: uint32() }))
      .min(1)
      .max(2880)
      .describe('ascending; each replaces the rates of its step, and a missing rate is 0'),
  });
}

const SAMPLE_RATES = {
  importLevyMicroEurPerKwh: 200_000,
  exportLevyMicroEurPerKwh: 0,
  sharedRewardMicroEurPerKwh: 0,
};

export const incentiveMethods = {
  regulator_listIncentives: method({
    summary: 'List the announced levies and rewards of steps that are not settled',
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        items: z.array(
          z.strictObject({
            step: uint32(),
            startMs: uint(Number.MAX_SAFE_INTEGER).describe('on the calendar'),
            isFixed: z.boolean().describe('the step has opened for orders, so its rates cannot change'),
            announced: incentiveRates(),
            expected: incentiveRates().describe('after the caps, at the last wholesale price'),
          }),
        ),
        announceable: z
          .strictObject({
            fromStep: uint32(),
            untilStep: uint32().describe('exclusive'),
            fromMs: uint(Number.MAX_SAFE_INTEGER).describe('start of `fromStep` on the calendar'),
            stepMs: uint32(),
          })
          .nullable()
          .describe('null before protocol 7'),
        timeZone: text(64),
        currency: text(3),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        items: [
          {
            step: 18,
            startMs: 1_755_273_600_000,
            isFixed: false,
            announced: SAMPLE_RATES,
            expected: SAMPLE_RATES,
          },
        ],
        announceable: { fromStep: 5, untilStep: 53, fromMs: 1_755_226_800_000, stepMs: 3_600_000 },
        timeZone: 'Europe/Rome',
        currency: 'EUR',
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
