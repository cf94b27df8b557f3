/** Fits a preset to more members than its quotas allow. */
import * as z from 'zod';
import { fitsStep } from '../market/limits.ts';
import { MAX_STEP_ENTRIES, type Params } from '../protocol/types.ts';
import { WattmeshError } from '../util/errors.ts';
import { quotasFor } from './params.ts';

/** Settlement adds up to three trades per member to a step's list, whatever the quotas are. */
const MAX_CHAIN_MEMBERS = Math.floor(MAX_STEP_ENTRIES / 3);

/** The chain parameters that replace those of the preset. */
export const Quotas = z.strictObject({
  orderQuota: z.int().min(1),
  contractQuota: z.int().min(1),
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
  return fitsStep(params, members) ? undefined : quotasFor(params, members);
}

/** A note for the user; none if the preset's quotas apply. */
export function describeQuotas(quotas: Quotas | undefined): string[] {
  if (quotas === undefined) return [];

  const { orderQuota, contractQuota } = quotas;
  return [
    `Quotas reduced to fit this many members: ${orderQuota} orders and ${contractQuota} contracts per member and step`,
  ];
}
