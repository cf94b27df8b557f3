import * as z from 'zod';
import { accountName, asOf, ms, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF } from './samples.ts';

function switched() {
  return z.strictObject({ enabled: z.boolean() });
}

export const miningMethods = {
  mining_getInfo: method({
    summary: 'Get mining status: declared and computed hashes, mined and orphaned blocks',
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        enabled: z.boolean(),
        member: accountName().nullable().describe('null: this node may not author blocks'),
        hashesPerSecond: uint().describe('measured over the last seconds'),
        declaredHashesPerSecond: uint().nullable().describe('hash rate cap; null: none'),
        hashesTotal: uint(),
        hasher: text(40).nullable(),
        blocksMined: uint32(),
        blocksStale: uint32(),
        currentHeight: uint32().describe('height of the block being mined'),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        enabled: true,
        member: 'p-0003',
        hashesPerSecond: 22_480,
        declaredHashesPerSecond: 22_500,
        hashesTotal: 1_350_000,
        hasher: 'hashtree',
        blocksMined: 5,
        blocksStale: 0,
        currentHeight: 43,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  mining_getOmissions: method({
    summary: 'Count known, valid transactions omitted from blocks with room for them',
    access: 'read',
    light: false,
    result: () =>
      z.strictObject({
        toleranceMs: ms().describe(
          'minimum time in the mempool before the block timestamp to count as omitted',
        ),
        authors: z
          .array(
            z.strictObject({
              author: accountName(),
              blocks: uint32().describe('on the main chain, since this node started'),
              blocksWithOmissions: uint32(),
              omittedTransactions: uint().describe('counted once per omitting block'),
            }),
          )
          .describe('block authors, by member number'),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        toleranceMs: 4000,
        authors: [
          { author: 'p-0003', blocks: 12, blocksWithOmissions: 0, omittedTransactions: 0 },
          { author: 'p-0007', blocks: 9, blocksWithOmissions: 7, omittedTransactions: 31 },
        ],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  mining_start: method({
    summary: 'Start mining',
    access: 'admin',
    light: false,
    result: switched,
    example: () => ({ params: {}, result: { enabled: true } }),
  }),
  mining_stop: method({
    summary: 'Stop mining; the node keeps syncing',
    access: 'admin',
    light: false,
    result: switched,
    example: () => ({ params: {}, result: { enabled: false } }),
  }),
};
