import * as z from 'zod';
import { parseHeight } from '../block-names.ts';
import { balanceChange } from './balances.ts';
import {
  accountName,
  asOf,
  hash,
  hashParam,
  heightParam,
  limitParam,
  ms,
  orderParam,
  text,
  uint,
  uint32,
} from './common.ts';
import { ending } from './ending.ts';
import { method } from './method.ts';
import { proof, proofParams, SAMPLE_PROOF } from './proof.ts';
import { refusal, refusedBlockMethods } from './refused-blocks.ts';
import {
  SAMPLE_AS_OF,
  SAMPLE_HASH,
  SAMPLE_HEADER,
  SAMPLE_ID,
  SAMPLE_PARENT,
  SAMPLE_REORGANISATION,
  SAMPLE_SUMMARY,
  SAMPLE_TRADE_RECEIPT,
} from './samples.ts';
import {
  blockSummary,
  header,
  orphanedBlock,
  receipts,
  reorganisation,
  stepPhase,
  transaction,
  work,
} from './shared.ts';

function pageParams() {
  return z.strictObject({
    from: heightParam()
      .optional()
      .describe('first height of the page; by default the tip, or genesis for asc'),
    limit: limitParam(),
    order: orderParam(),
  });
}

/** `[hash, transactions]` is treated like `[height, hash, transactions]`. */
function hashFirst(values: readonly unknown[]): readonly unknown[] {
  return typeof values[0] === 'string' && parseHeight(values[0]) === null ? [null, ...values] : values;
}

function info() {
  return z.strictObject({
    chainName: text(64),
    genesisHash: hash(),
    height: uint32(),
    hash: hash(),
    timestampMs: ms(),
    author: accountName(),
    stateRoot: hash(),
    finalHeight: uint32(),
    finalHash: hash(),
    finality: z.strictObject({
      depth: uint32().describe('confirmations required for finality'),
      quorum: uint32().describe('distinct confirming authors required'),
      authors: uint32().describe('distinct authors above the final block'),
      reached: z.boolean().describe('whether finality is advancing'),
    }),
    work: work(),
    targetHex: hash(),
    leadingZeros: uint(64),
    step: z
      .int()
      .min(-1)
      .max(0xffff_ffff)
      .describe('current delivery step; -1 before the first; of a finished run, its last'),
    phase: stepPhase(),
    marketClockMs: ms(),
    calendar: z
      .strictObject({ startMs: ms(), stepMs: ms() })
      .describe('calendar time of step 0, and the length of a step'),
    meanBlockMs: ms().nullable(),
    reorgs: uint32().describe('since this node started; under `testnet open`, while it ran'),
    maxReorgDepth: uint32(),
    staleBlocks: uint32().describe(
      'blocks of any author disconnected by reorganisations; of a finished run, all stale blocks',
    ),
    safeMode: text().nullable().describe('reason for safe mode; null: not in safe mode'),
    bestHeaderHeight: uint32().describe('exceeds height while syncing'),
    firstHeight: uint32().describe('lowest stored block height; 0: full history'),
    ended: ending().optional().describe('only under `testnet open`'),
    asOf: asOf(),
  });
}

function block() {
  return header().extend({
    marketClockMs: ms(),
    work: work(),
    sizeBytes: uint32(),
    transactions: z.union([z.array(hash()), z.array(transaction())]),
    receipts: receipts().nullable().describe('null for a block that this node did not execute'),
    balanceChanges: z
      .array(balanceChange())
      .nullable()
      .optional()
      .describe(
        'if asked for; they add up to zero, and other accounts are unchanged; null like the receipts',
      ),
    mainChain: z.boolean(),
    confirmations: uint32(),
    final: z.boolean(),
    refusal: refusal().optional().describe('only for a block that this node has refused'),
    asOf: asOf(),
  });
}

function verification() {
  return z.strictObject({
    ok: z.boolean(),
    from: uint32(),
    to: uint32(),
    checked: uint32(),
    durationMs: ms(),
    hash: hash().nullable().describe('last verified block and state'),
    stateRoot: hash().nullable(),
    firstFailure: z
      .strictObject({
        height: uint32(),
        hash: hash().nullable(),
        rule: text(60),
        message: text(),
      })
      .nullable(),
    damage: z
      .array(
        z.strictObject({
          what: z.enum(['block', 'header', 'receipts', 'snapshot', 'tip']),
          height: uint32().nullable(),
          hash: hash().nullable(),
          reason: text(),
          repaired: z.boolean(),
        }),
      )
      .describe('corrupt records found since startup, including repaired ones'),
    asOf: asOf(),
  });
}

/** Empty receipt fields for the examples. */
const emptyReceipts = {
  clearings: [],
  settlements: [],
  predictions: [],
  predictionInputs: 0,
  feederChecks: [],
  actions: [],
  emptyRanges: [],
};

export const chainMethods = {
  chain_getInfo: method({
    summary: 'Get the tip, finality, work and market clock',
    access: 'read',
    light: true,
    result: info,
    example: () => ({
      params: {},
      result: {
        chainName: 'demo',
        genesisHash: `000${'0'.repeat(61)}`,
        height: 42,
        hash: SAMPLE_HASH,
        timestampMs: 1_723_712_484_000,
        author: 'p-0003',
        stateRoot: SAMPLE_HEADER.stateRoot,
        finalHeight: 30,
        finalHash: SAMPLE_PARENT,
        finality: { depth: 12, quorum: 7, authors: 8, reached: true },
        work: '2a000',
        targetHex: SAMPLE_HEADER.targetHex,
        leadingZeros: 3,
        step: 3,
        phase: 'delivery' as const,
        marketClockMs: 1_723_712_480_000,
        calendar: { startMs: 1_755_208_800_000, stepMs: 3_600_000 },
        meanBlockMs: 2010,
        reorgs: 1,
        maxReorgDepth: 1,
        staleBlocks: 2,
        safeMode: null,
        bestHeaderHeight: 42,
        firstHeight: 0,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  chain_getBlock: method({
    summary: 'Get a block and its receipts by height or hash; by default the latest',
    access: 'read',
    light: false,
    params: () =>
      z
        .strictObject({
          height: heightParam().optional(),
          hash: hashParam().optional(),
          transactions: z.enum(['ids', 'full']).default('ids'),
          balanceChanges: z.boolean().optional().describe('include what the block did to each balance'),
        })
        .refine((given) => given.height === undefined || given.hash === undefined, {
          message: 'specify either height or hash',
        }),
    alignPositional: hashFirst,
    result: block,
    example: () => ({
      params: { height: 42 },
      result: {
        ...SAMPLE_HEADER,
        marketClockMs: 1_723_712_480_000,
        work: '2a000',
        sizeBytes: 1830,
        transactions: [SAMPLE_ID],
        receipts: { trades: [SAMPLE_TRADE_RECEIPT], ...emptyReceipts },
        mainChain: true,
        confirmations: 1,
        final: false,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  chain_getBlocks: method({
    summary: 'List main-chain blocks, newest first by default',
    access: 'read',
    light: false,
    params: pageParams,
    result: () =>
      z.strictObject({
        items: z.array(blockSummary()),
        nextFrom: uint32().nullable().describe('`from` of the next page; null: last page'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { from: 42, limit: 1, order: 'desc' as const },
      result: { items: [SAMPLE_SUMMARY], nextFrom: 41, asOf: SAMPLE_AS_OF },
    }),
  }),
  chain_getHeaders: method({
    summary: 'List main-chain headers with all hashed and signed fields',
    access: 'read',
    light: true,
    params: pageParams,
    result: () => z.strictObject({ items: z.array(header()), nextFrom: uint32().nullable(), asOf: asOf() }),
    example: () => ({
      params: { from: 42, limit: 1, order: 'desc' as const },
      result: { items: [SAMPLE_HEADER], nextFrom: 41, asOf: SAMPLE_AS_OF },
    }),
  }),
  chain_getReorgs: method({
    summary: 'List the last reorganisations, also from before a restart, newest first',
    access: 'read',
    light: true,
    params: () =>
      z.strictObject({
        limit: limitParam(),
        minDepth: uint32().default(1).describe('2 leaves out the races of one block'),
        orphan: z
          .string()
          .regex(/^[0-9a-f]{4,64}$/)
          .optional()
          .describe('only those that dropped the block with this hash, or its first digits'),
        blocks: z.boolean().default(false).describe('include the orphaned blocks'),
      }),
    result: () =>
      z.array(
        reorganisation().extend({ blocks: z.array(orphanedBlock()).optional().describe('oldest first') }),
      ),
    example: () => ({ params: { limit: 10 }, result: [SAMPLE_REORGANISATION] }),
  }),
  ...refusedBlockMethods,
  chain_getCheckpoint: method({
    summary: 'Get the newest final sync checkpoint at or below a height, for the setting chain.checkpoint',
    access: 'read',
    light: true,
    callsPerMinute: 60,
    params: () => z.strictObject({ height: heightParam().optional() }),
    result: () =>
      z.strictObject({
        checkpoint: z.string(),
        height: uint32(),
        blockHash: hash(),
        timestampMs: ms(),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        checkpoint: `64:${SAMPLE_ID}`,
        height: 64,
        blockHash: SAMPLE_HASH,
        timestampMs: SAMPLE_HEADER.timestampMs,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  chain_verify: method({
    summary: 'Verify stored blocks by re-executing them',
    access: 'read',
    light: true,
    callsPerMinute: 30,
    params: () =>
      z
        .strictObject({ from: heightParam().optional(), to: heightParam().optional() })
        .refine(({ from, to }) => typeof from !== 'number' || typeof to !== 'number' || from <= to, {
          message: 'from must not exceed to',
        }),
    result: verification,
    example: () => ({
      params: { from: 0, to: 42 },
      result: {
        ok: true,
        from: 0,
        to: 42,
        checked: 43,
        durationMs: 310,
        hash: SAMPLE_HASH,
        stateRoot: SAMPLE_HEADER.stateRoot,
        firstFailure: null,
        damage: [
          {
            what: 'block' as const,
            height: 17,
            hash: SAMPLE_PARENT,
            reason: 'checksum mismatch',
            repaired: true,
          },
        ],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  chain_getProof: method({
    summary:
      'Get an SSZ proof of a trade, transaction, settlement line, regulator action, balance or policy against the block hash',
    access: 'read',
    light: false,
    params: proofParams,
    result: proof,
    example: () => ({
      params: { tradeId: SAMPLE_ID },
      result: SAMPLE_PROOF,
    }),
  }),
  chain_getFinality: method({
    summary: 'Get a page of the headers that show a block to be final, for a proof that reports too-long',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        hash: hash().describe('blockHash of the proof'),
        height: uint32().describe('blockHeight of the proof'),
        after: uint32().default(0).describe('lastHeight of the previous page'),
      }),
    result: () =>
      z.strictObject({
        finality: proof().shape.finality,
        finalityMissing: z.enum(['not-final', 'headers-not-kept']).optional(),
        lastHeight: uint32(),
        isComplete: z.boolean(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { hash: SAMPLE_HEADER.hash, height: 42 },
      result: { finalityMissing: 'not-final' as const, lastHeight: 0, isComplete: false, asOf: SAMPLE_AS_OF },
    }),
  }),
};
