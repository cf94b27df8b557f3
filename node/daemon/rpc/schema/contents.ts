/** `chain_getContents`: what a range of blocks did, for exports. */
import * as z from 'zod';
import { asOf, ms, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_BLOCK, SAMPLE_TRADE_RECEIPT } from './samples.ts';
import { blockFields, receipts, transaction } from './shared.ts';

function contents() {
  return z.strictObject({
    ...blockFields(),
    leadingZeros: uint(64),
    marketClockMs: ms(),
    transactions: z.array(transaction().pick({ kind: true, step: true, account: true, payload: true })),
    receipts: receipts()
      .omit({ predictions: true, predictionInputs: true })
      .nullable()
      .describe('null if the node lacks them'),
  });
}

export const contentsMethods = {
  chain_getContents: method({
    summary:
      'List the transactions and receipts of a range of main-chain blocks, without signatures and predictions',
    access: 'read',
    light: false,
    params: () =>
      z
        .strictObject({ from: uint32(), to: uint32().describe('inclusive; at most the height of the tip') })
        .refine(({ from, to }) => from <= to, { message: 'from must not exceed to' }),
    result: () =>
      z.strictObject({
        items: z.array(contents()).describe('oldest first; as many as fit into a page'),
        nextFrom: uint32().nullable().describe('`from` of the next page; null: last page'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { from: 42, to: 42 },
      result: {
        items: [
          {
            ...SAMPLE_BLOCK,
            leadingZeros: 3,
            marketClockMs: 1_723_712_480_000,
            transactions: [],
            receipts: {
              trades: [SAMPLE_TRADE_RECEIPT],
              clearings: [],
              settlements: [],
              feederChecks: [],
              actions: [],
              emptyRanges: [],
            },
          },
        ],
        nextFrom: null,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
