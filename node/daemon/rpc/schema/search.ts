/** `chain_search`: one lookup for every name and id. */
import * as z from 'zod';
import { MIN_PREFIX_DIGITS } from '../block-names.ts';
import { asOf, text, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH } from './samples.ts';
import { receipts, trade } from './shared.ts';

const KINDS = ['block', 'transaction', 'trade', 'settlement', 'action', 'member'] as const;

function match() {
  return z.strictObject({
    kind: z.enum(KINDS),
    id: text(64).describe('the whole id, or a member such as p-0003'),
    blockHeight: uint32().nullable().describe('null for a member, and for a transaction in no block'),
    trade: trade().optional(),
    settlement: receipts().shape.settlements.element.optional(),
    action: receipts().shape.actions.element.optional(),
  });
}

export const searchMethods = {
  chain_search: method({
    summary: 'Find a block, transaction, trade, settlement, regulator action or member',
    access: 'read',
    light: true,
    params: () =>
      z.strictObject({
        query: text(200).describe(
          `a height, "latest", "final", a member's name, or at least the first ${MIN_PREFIX_DIGITS} hex digits of an id`,
        ),
        kind: z.enum(KINDS).optional().describe('find only this kind'),
      }),
    result: () =>
      z.strictObject({
        items: z.array(match()).describe('none if nothing was found; several if the query is ambiguous'),
        more: z.boolean().describe('the search stopped early, so others may match too'),
        limits: z.array(text()).describe('what this node could not search, in sentences'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { query: SAMPLE_HASH.slice(0, 12) },
      result: {
        items: [{ kind: 'block' as const, id: SAMPLE_HASH, blockHeight: 42 }],
        more: false,
        limits: [],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
