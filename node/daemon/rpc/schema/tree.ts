/** `chain_getTree`: the newest blocks and their branches. */
import * as z from 'zod';
import { accountName, asOf, hash, limitParam, ms, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_PARENT } from './samples.ts';

export const treeMethods = {
  chain_getTree: method({
    summary: 'List recent blocks, including known side branches',
    access: 'read',
    light: false,
    params: () => z.strictObject({ depth: limitParam().describe('heights below the tip') }),
    result: () =>
      z.strictObject({
        items: z
          .array(
            z.strictObject({
              height: uint32(),
              hash: hash(),
              parent: hash(),
              author: accountName(),
              timestampMs: ms(),
              mainChain: z.boolean(),
              invalid: z.boolean().describe('the block body is invalid'),
            }),
          )
          .describe('by height, main chain first'),
        finalHeight: uint32(),
        asOf: asOf(),
      }),
    example: () => ({
      params: { depth: 20 },
      result: {
        items: [
          {
            height: 42,
            hash: SAMPLE_HASH,
            parent: SAMPLE_PARENT,
            author: 'p-0003',
            timestampMs: 1_723_712_484_000,
            mainChain: true,
            invalid: false,
          },
        ],
        finalHeight: 30,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
