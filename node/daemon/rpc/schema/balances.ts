/** The schemas of a block's balance changes, and of a member's past balances and transactions. */

import * as z from 'zod';
import { MEMBER_KINDS } from '../../../chain/protocol/kinds.ts';
import {
  accountName,
  accountParam,
  asOf,
  cursorParam,
  hash,
  heightParam,
  limitParam,
  nanoEur,
  uint32,
} from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_TRANSACTION } from './samples.ts';
import { placeFields, transaction } from './shared.ts';
import { statementLine } from './statement.ts';

export function balanceChange() {
  const line = statementLine().extend({
    receiptId: hash()
      .nullable()
      .describe('as in a statement; null: the deposit of an order that was sealed in a pruned block'),
  });

  return z.strictObject({
    account: accountName(),
    amountNanoEur: nanoEur().describe('net change; for a member, the sum of its lines'),
    lines: z.array(line).describe('empty for the aggregator, network operator, fund and treasury'),
  });
}

const SAMPLE_PLACE = { blockHeight: 42, blockHash: SAMPLE_HASH, final: true };

export const balanceMethods = {
  prosumer_getBalance: method({
    summary: "Get a member's balance after a main-chain block; by default the latest",
    access: 'read',
    light: true,
    params: () => z.strictObject({ id: accountParam(), height: heightParam().default('latest') }),
    result: () =>
      z.strictObject({
        member: accountName(),
        balanceNanoEur: nanoEur().describe('0 before the member joined'),
        ...placeFields(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { id: 'p-0003', height: 'final' as const },
      result: { member: 'p-0003', balanceNanoEur: '-109012500', ...SAMPLE_PLACE, asOf: SAMPLE_AS_OF },
    }),
  }),
  prosumer_listTransactions: method({
    summary:
      'List the mined transactions that a member or its meter signed, also as the buyer of a negotiated trade, newest first',
    access: 'read',
    light: true,
    callsPerMinute: 600,
    params: () =>
      z.strictObject({
        id: accountParam(),
        kind: z.enum(MEMBER_KINDS).optional(),
        limit: limitParam(),
        cursor: cursorParam(),
      }),
    result: () =>
      z.strictObject({
        member: accountName(),
        items: z
          .array(transaction().extend(placeFields()))
          .describe(
            'a call scans a bounded number of blocks, so a page before the last may be short or empty',
          ),
        nextCursor: z.string().nullable().describe('null: every stored block has been scanned'),
        nextHeight: uint32().nullable().describe('the block at which the next page starts'),
        firstHeight: uint32().describe('lowest stored block height; 0: full history'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { id: 'p-0003', kind: 'order' as const, limit: 1 },
      result: {
        member: 'p-0003',
        items: [{ ...SAMPLE_TRANSACTION, ...SAMPLE_PLACE }],
        nextCursor: null,
        nextHeight: null,
        firstHeight: 0,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
