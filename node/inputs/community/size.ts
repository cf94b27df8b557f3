/** Fits a preset to more members than its quotas allow. */
import * as z from 'zod';
import { fitsStep } from '../../chain/market/limits.ts';
import { MAX_STEP_ENTRIES, MAX_TRANSACTIONS, type Params } from '../../chain/protocol/types.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { quotasFor } from './params.ts';

/** Settlement adds up to three trades per member to a step's list, whatever the quotas are. */
const MAX_CHAIN_MEMBERS = Math.floor(MAX_STEP_ENTRIES / 3);

/**
 * Every member sends a reading and an order in each step, and a window may hold as few as three blocks. So a large
 * community gets the largest blocks, with room for contracts, which are the longest of these transactions.
 */
const LARGE_BLOCKS = { maxBlockTransactions: MAX_TRANSACTIONS, maxBlockBytes: 524_288 };

/** The chain parameters that replace those of the preset. */
export const Quotas = z.strictObject({
  orderQuota: z.int().min(1),
  contractQuota: z.int().min(1),
  maxBlockTransactions: z.int().min(1),
  maxBlockBytes: z.int().min(1),
});
export type Quotas = z.infer<typeof Quotas>;

/** Undefined if the members fit the preset as it is. Throws GENESIS_SIZE if no quotas make them fit. */
export function fitQuotas(params: Params, members: number): Quotas | undefined {
  if (members > MAX_CHAIN_MEMBERS) {
    throw new WattmeshError({
      code: 'GENESIS_SIZE',
      message: `${members} members do not fit one chain`,
      remedy: `use at most ${MAX_CHAIN_MEMBERS} members, miners included`,
    });
  }
  return fitsStep(params, members) ? undefined : { ...quotasFor(params, members), ...LARGE_BLOCKS };
}

/** A note for the user; none if the preset's quotas apply. */
export function describeQuotas(quotas: Quotas | undefined): string[] {
  if (quotas === undefined) return [];

  const { orderQuota, contractQuota, maxBlockTransactions } = quotas;
  return [
    `Quotas for this size: ${orderQuota} orders and ${contractQuota} negotiated trades per member and step, ${maxBlockTransactions} transactions per block`,
  ];
}
