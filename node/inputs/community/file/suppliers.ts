/** The terms under which members buy and sell the energy that is not shared. */
import { offChainKeyOf } from '../../tariffs/schema.ts';
import type { Supplier } from '../../tariffs/supplier.ts';
import type { CommunityFile } from './schema.ts';

/** A member's own tariff, or else the community's. */
export function supplierOf(
  { members, tariff, timeZone, currency }: CommunityFile,
  member?: number,
): Supplier {
  return {
    tariff: (member === undefined ? undefined : members[member]!.tariff) ?? tariff,
    timeZone,
    currency,
  };
}

/** Undefined if the chain's tariff fully describes the member's terms. */
export function privateSupplierOf(file: CommunityFile, member: number): Supplier | undefined {
  const isPrivate = file.members[member]!.tariff !== undefined || offChainKeyOf(file.tariff) !== null;
  return isPrivate ? supplierOf(file, member) : undefined;
}
