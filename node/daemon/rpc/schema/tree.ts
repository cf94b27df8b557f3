/** `chain_getTree`: the newest blocks and their branches. */
import * as z from 'zod';
import { asOf, limitParam, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_BLOCK } from './samples.ts';
import { blockFields } from './shared.ts';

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
              ...blockFields(),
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
        items: [{ ...SAMPLE_BLOCK, mainChain: true, invalid: false }],
        finalHeight: 30,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
