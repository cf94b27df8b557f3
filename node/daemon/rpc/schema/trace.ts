/** `chain_traceBlock`: one block, executed again. */
import * as z from 'zod';
import { asOf, bareHex, hash, hashParam, heightParam, hexBytes, text, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_BLOCK, SAMPLE_HEADER, SAMPLE_TRADE_RECEIPT } from './samples.ts';
import { blockFields, receipts, transaction } from './shared.ts';

function params() {
  return z
    .strictObject({
      height: heightParam().optional(),
      hash: hashParam().optional().describe('of a main-chain, side or refused block'),
      block: z
        .string()
        .regex(/^(?:0[xX])?[0-9a-fA-F]+$/, 'expected hex digits')
        .overwrite(bareHex)
        .optional()
        .describe(
          "`raw.block` of another node's trace; its parent must be known here, or have just been traced",
        ),
      raw: z.boolean().default(false).describe('include `raw`'),
    })
    .refine(
      ({ height, hash, block }) => [height, hash, block].filter((one) => one !== undefined).length < 2,
      {
        message: 'specify only one of height, hash and block',
      },
    );
}

function root() {
  return z.strictObject({
    header: hash(),
    computed: hash().nullable().describe('null: the execution did not finish'),
  });
}

function trace() {
  return z.strictObject({
    ...blockFields(),
    mainChain: z.boolean(),
    violation: z
      .strictObject({
        rule: text(60).describe('an error code'),
        message: text(),
        transactionIndex: uint32().nullable(),
        transaction: transaction().nullable().describe('the one that breaks the rule'),
      })
      .nullable()
      .describe("the first rule that the block breaks; null: it is valid by this node's rules"),
    roots: z.strictObject({
      transactionsRoot: root(),
      receiptsRoot: root(),
      stateRoot: root(),
      minersRoot: root(),
    }),
    receipts: receipts().nullable().describe('as computed now; null: the execution did not finish'),
    changes: z
      .array(
        z.strictObject({
          path: text(200).describe('in the state, such as accounts[3].debitNanoEur'),
          before: z.string().nullable().describe('an integer in decimal, or bytes in hex; null: absent'),
          after: z.string().nullable(),
        }),
      )
      .nullable()
      .describe('every changed field of the state; null: the execution did not finish'),
    raw: z
      .strictObject({
        block: hexBytes().describe('the block in SSZ'),
        receipts: z
          .record(z.string(), z.unknown())
          .nullable()
          .describe('every field under receiptsRoot, with the names and numbers of docs/protocol.md'),
      })
      .optional(),
    asOf: asOf(),
  });
}

const matching = (hash: string) => ({ header: hash, computed: hash });

export const traceMethods = {
  chain_traceBlock: method({
    summary: "Execute a block again on its parent's state, and list what it changes; by default the latest",
    access: 'read',
    light: false,
    callsPerMinute: 600,
    params,
    result: trace,
    example: () => ({
      params: { height: 42 },
      result: {
        ...SAMPLE_BLOCK,
        mainChain: true,
        violation: null,
        roots: {
          transactionsRoot: matching(SAMPLE_HEADER.transactionsRoot),
          receiptsRoot: matching(SAMPLE_HEADER.receiptsRoot),
          stateRoot: matching(SAMPLE_HEADER.stateRoot),
          minersRoot: matching(SAMPLE_HEADER.minersRoot),
        },
        receipts: {
          trades: [SAMPLE_TRADE_RECEIPT],
          clearings: [],
          settlements: [],
          predictions: [],
          predictionInputs: 0,
          feederChecks: [],
          actions: [],
          emptyRanges: [],
        },
        changes: [{ path: 'market.nextToClear', before: '3', after: '4' }],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
