/** `chain_getRefusedBlocks`: the blocks that broke a rule of the node's build. */
import * as z from 'zod';
import { accountName, hash, ms, text, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_HASH, SAMPLE_HEADER, SAMPLE_PARENT } from './samples.ts';

export function refusal() {
  return z.strictObject({
    rule: text(60).describe('the error code of the broken rule'),
    message: text(),
    refusedAtMs: ms(),
    source: z.enum(['peer', 'store']).describe("store: a start found it in this node's own database"),
  });
}

export const refusedBlockMethods = {
  chain_getRefusedBlocks: method({
    summary:
      "List the last blocks that had valid work and a miner's signature, but broke a rule, newest first",
    access: 'read',
    light: false,
    result: () =>
      z.array(
        z.strictObject({
          height: uint32(),
          hash: hash(),
          parentHash: hash(),
          author: accountName(),
          ...refusal().shape,
          warns: z.boolean().describe('it still raises the warning BLOCK_REFUSED'),
        }),
      ),
    example: () => ({
      params: {},
      result: [
        {
          height: 42,
          hash: SAMPLE_HASH,
          parentHash: SAMPLE_PARENT,
          author: 'p-0003',
          rule: 'BLOCK_ORDER',
          message: 'transaction 1 is out of canonical order',
          refusedAtMs: SAMPLE_HEADER.timestampMs,
          source: 'peer' as const,
          warns: true,
        },
      ],
    }),
  }),
};
