/** The result of `tx_getTimeline`. */
import * as z from 'zod';
import { accountName, asOf, hash, int32, ms, nanoEur, text, uint32 } from './common.ts';
import { transaction } from './shared.ts';
import { statement } from './statement.ts';

/** pending: awaits a block; included: in the main chain; confirmed: deep enough to rely on; final: irreversible. */
export const TRANSACTION_STATUSES = ['pending', 'included', 'confirmed', 'final'] as const;

const UNFILLED_REASONS = [
  'cancelled',
  'not-revealed',
  'suspended',
  'trading-closed',
  'no-counterparty',
  'used-up',
  'price',
  'not-matched',
] as const;

function block() {
  return z.strictObject({ height: uint32(), hash: hash(), author: accountName(), timestampMs: ms() });
}

function clearing() {
  return z.strictObject({
    block: block(),
    lines: statement().shape.lines.describe('its fills as lines of the statement, or its forfeited deposit'),
    combined: z
      .boolean()
      .describe("this node cannot tell the member's orders apart: the lines cover them all"),
    unfilled: z
      .strictObject({
        energyWh: uint32(),
        reason: z.enum(UNFILLED_REASONS).nullable().describe('null: this node cannot tell'),
        bestMicroEurPerKwh: int32()
          .nullable()
          .describe(
            'best limit left on the other side of the book; if none is left, the price that the limit missed',
          ),
        limitMicroEurPerKwh: int32().optional().describe("with reason `price`: the order's limit"),
        priceMicroEurPerKwh: int32()
          .optional()
          .describe("with reason `price`: the auction's price, if the limit missed it"),
      })
      .nullable(),
  });
}

function trade() {
  return z.strictObject({
    side: z.enum(['buy', 'sell']).nullable().describe('null: sealed and not revealed'),
    deliveryFromMs: ms().describe('market clock; also the end of the order window'),
    deliveryUntilMs: ms(),
    clearing: clearing().nullable().describe('null: the step has not cleared'),
    settlement: z
      .strictObject({
        block: block(),
        reading: statement().shape.readings.element.nullable(),
        stepNanoEur: nanoEur().describe("sum of the member's statement lines in this step"),
      })
      .nullable()
      .describe('null: the step is not settled'),
  });
}

export function timeline() {
  return z.strictObject({
    id: hash(),
    status: z.enum([...TRANSACTION_STATUSES, 'dropped', 'expired']),
    node: text(64).describe('the node whose view this is'),
    askedNode: text(64).describe('differs from `node` if it did not know the transaction'),
    otherBranch: z.boolean().describe("`block` is not on the asked node's chain"),
    transaction: transaction().nullable().describe('null: dropped, and no longer stored'),
    receivedMs: ms().nullable().describe('null: first seen in a block, or not among the recent transactions'),
    orphaned: z
      .strictObject({ atMs: ms(), depth: uint32(), forkHeight: uint32() })
      .nullable()
      .describe('the latest reorganisation that removed its block'),
    orphanedBlock: z
      .strictObject({ height: uint32(), hash: hash(), author: accountName().nullable() })
      .optional()
      .describe(
        'that block. For its own transaction, a node knows it even without `orphaned`, but not its author',
      ),
    dropped: z
      .strictObject({
        code: text(60),
        message: text(),
        windowClosed: z.boolean().optional().describe('it was dropped because its window has closed'),
        mayTakeEffect: z
          .boolean()
          .optional()
          .describe('the final chain has not ruled it out, so do not repeat it yet'),
      })
      .nullable(),
    block: block().nullable(),
    finalHeight: uint32(),
    trade: trade().nullable().describe('for a mined order or negotiated trade'),
    asOf: asOf(),
  });
}
