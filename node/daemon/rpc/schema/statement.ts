/** The schema of `prosumer_getStatement`. */

import * as z from 'zod';
import { LINE_KINDS } from '../../../chain/accounting/statement-kinds.ts';
import {
  accountName,
  accountParam,
  asOf,
  bps,
  hash,
  int32,
  ms,
  nanoEur,
  text,
  uint,
  uint32,
} from './common.ts';
import { settledIncentives } from './incentives.ts';
import { localeFields } from './locale.ts';
import { method } from './method.ts';
import { outcome, SAMPLE_OUTCOME } from './outcome.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID } from './samples.ts';
import { placeFields, sharing } from './shared.ts';

function tariffParts() {
  return z
    .strictObject({
      energyNanoEur: nanoEur(),
      networkNanoEur: nanoEur(),
      leviesNanoEur: nanoEur(),
      vatNanoEur: nanoEur(),
      roundingNanoEur: nanoEur().describe('rounding of the price per kWh with VAT up to a whole microEUR'),
      surchargeNanoEur: nanoEur().describe('penalty surcharge, paid to the fund'),
    })
    .describe('exact breakdown of the amount under a banded tariff');
}

export function statementLine() {
  return z.strictObject({
    step: uint32(),
    calendarMs: ms().describe('calendar start of the step'),
    kind: z.enum(LINE_KINDS),
    counterparty: accountName().describe(
      'netting is cleared by the grid (`aggregator`); relief has `nobody`',
    ),
    energyWh: uint32().describe('0 where no energy was traded'),
    priceMicroEurPerKwh: int32().nullable(),
    valueNanoEur: nanoEur().describe(
      'energy times price; for all amounts, credits are positive and debits negative',
    ),
    feeNanoEur: nanoEur(),
    bonusNanoEur: nanoEur(),
    penaltyNanoEur: nanoEur().describe('other payments to the fund'),
    amountNanoEur: nanoEur().describe('balance change: sum of value, fee, bonus and penalty'),
    tariff: tariffParts()
      .nullable()
      .describe('null: no banded tariff known to this node, or no energy traded with the grid'),
    substituted: z.boolean().describe('settled without a reading'),
    corrected: z.boolean().describe('the reading reversed an earlier substitution'),
    posting: z
      .strictObject({
        reference: z.string().length(16).describe('hash of the reference, hex'),
        fromStep: uint32(),
        untilStep: uint32().describe('exclusive'),
        importWh: int32().describe('actual minus billed energy'),
        exportWh: int32(),
      })
      .optional()
      .describe('on lines that the regulator booked; their step is the first one unsettled at that time'),
    receiptId: hash().describe(
      'trade id; for a deposit, the transaction id of the sealed order; otherwise the root of the settlement line or regulator action',
    ),
    ...placeFields(),
  });
}

function reading() {
  return z.strictObject({
    step: uint32(),
    importWh: uint(),
    exportWh: uint(),
    boughtWh: uint().describe('from members'),
    soldWh: uint().describe('to members'),
    correctedWh: uint(),
    substituted: z.boolean(),
    simulated: z.boolean().optional().describe('the queried node recorded the home as simulated'),
    bonusBps: bps(),
    penaltyBps: bps(),
    reasons: z.array(text(40)).describe('reason for the counter update'),
    sharing: sharing().optional().describe('absent in steps of protocol 5'),
    incentives: settledIncentives(),
    outcome: outcome().optional(),
    ...placeFields(),
  });
}

export function statement() {
  return z.strictObject({
    member: accountName(),
    community: text(64),
    genesisHash: hash(),
    ...localeFields(),
    fromStep: uint32(),
    toStep: uint32(),
    outcome: outcome().describe('over the settled steps of the range'),
    openingNanoEur: nanoEur().describe('sum of all lines of earlier steps'),
    closingNanoEur: nanoEur().describe('ledger balance minus all lines of later steps'),
    residualNanoEur: nanoEur().describe(
      'closing minus opening minus the sum of the lines; 0 in a consistent ledger',
    ),
    laterNanoEur: nanoEur().describe('sum of lines already posted for later steps'),
    balanceNanoEur: nanoEur().describe('balance at asOf: closing plus later'),
    simulated: z.boolean().optional().describe('some or all of the energy is simulated'),
    lines: z.array(statementLine()),
    readings: z.array(reading()).describe('settlement line of each settled step'),
    totals: z.strictObject({
      valueNanoEur: nanoEur(),
      feeNanoEur: nanoEur(),
      bonusNanoEur: nanoEur(),
      penaltyNanoEur: nanoEur(),
      amountNanoEur: nanoEur(),
      kinds: z.array(
        z.strictObject({
          kind: z.enum(LINE_KINDS),
          lines: uint32(),
          energyWh: uint(),
          amountNanoEur: nanoEur(),
        }),
      ),
      tariff: tariffParts().nullable().describe('sum over the lines that have parts'),
    }),
    asOf: asOf(),
  });
}

const SAMPLE_LINE = {
  step: 3,
  calendarMs: 1_755_252_000_000,
  kind: 'auction-purchase' as const,
  counterparty: 'p-0007',
  energyWh: 750,
  priceMicroEurPerKwh: 142_500,
  valueNanoEur: '-106875000',
  feeNanoEur: '-2137500',
  bonusNanoEur: '0',
  penaltyNanoEur: '0',
  amountNanoEur: '-109012500',
  tariff: null,
  substituted: false,
  corrected: false,
  receiptId: SAMPLE_ID,
  blockHeight: 42,
  blockHash: SAMPLE_HASH,
  final: false,
};

export const statementMethods = {
  prosumer_getStatement: method({
    summary: "Get a member's itemised statement and its reconciliation",
    access: 'read',
    light: true,
    callsPerMinute: 600,
    params: () =>
      z
        .strictObject({
          id: accountParam(),
          fromStep: uint32().default(0),
          toStep: uint32().optional().describe('the last step that has cleared'),
        })
        .refine(({ fromStep, toStep }) => toStep === undefined || fromStep <= toStep, {
          message: 'fromStep must not exceed toStep',
        }),
    result: statement,
    example: () => ({
      params: { id: 'p-0003', fromStep: 3, toStep: 3 },
      result: {
        member: 'p-0003',
        community: 'demo',
        genesisHash: SAMPLE_HASH,
        fromStep: 3,
        toStep: 3,
        outcome: SAMPLE_OUTCOME,
        openingNanoEur: '1000000',
        closingNanoEur: '-108012500',
        residualNanoEur: '0',
        laterNanoEur: '0',
        balanceNanoEur: '-108012500',
        lines: [SAMPLE_LINE],
        readings: [
          {
            step: 3,
            importWh: 750,
            exportWh: 0,
            boughtWh: 750,
            soldWh: 0,
            correctedWh: 0,
            substituted: false,
            bonusBps: 10_200,
            penaltyBps: 10_000,
            reasons: ['TRADED_WITH_MEMBER'],
            blockHeight: 47,
            blockHash: SAMPLE_HASH,
            final: false,
          },
        ],
        totals: {
          valueNanoEur: '-106875000',
          feeNanoEur: '-2137500',
          bonusNanoEur: '0',
          penaltyNanoEur: '0',
          amountNanoEur: '-109012500',
          kinds: [
            { kind: 'auction-purchase' as const, lines: 1, energyWh: 750, amountNanoEur: '-109012500' },
          ],
          tariff: null,
        },
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
