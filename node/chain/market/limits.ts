/** Limits that keep the output of a settlement or a block within its types (docs/protocol.md, sections 6, 9 and 11). */

import { assert } from '../../platform/util/errors.ts';
import { Receipts } from '../protocol/receipts.ts';
import { MAX_STEP_ENTRIES, type Params } from '../protocol/types.ts';

/** Largest meter limit of any community: a deviation is at most three times this and fits 32 bits. */
const MAX_METER_WH = 1_000_000_000;
/** Maximum sum of a community's meter limits: a step's payments fit 64 bits even if every meter is at its limit. */
const MAX_COMMUNITY_METER_WH = 50_000_000_000;

/** Largest credit limit of a member and largest grant to the fund: 10^9 EUR. */
export const MAX_GENESIS_NANO_EUR = 10n ** 18n;

/**
 * Maximum Wh for a register's advance in one reading, for one reading's correction, and for a connection's flow in a
 * step. Requires at least 1 member.
 */
export function meterLimitWh(memberCount: number): number {
  return Math.min(MAX_METER_WH, Math.floor(MAX_COMMUNITY_METER_WH / memberCount));
}

/** The maximum number of orders and contracts per member and step. */
function countEntries({ orderQuota, contractQuota }: Pick<Params, 'orderQuota' | 'contractQuota'>): number {
  return Math.max(1, orderQuota) + contractQuota;
}

/** Whether the worst-case entries of this many members fit a step's lists; settlement adds up to 3 trades each. */
export function fitsStep(params: Pick<Params, 'orderQuota' | 'contractQuota'>, members: number): boolean {
  return members * Math.max(3, countEntries(params)) <= MAX_STEP_ENTRIES;
}

/**
 * Minimum step duration that blocks can keep up with. Blocks must close steps twice as fast as they occur; a block's
 * four phases close two steps if they fit its receipts.
 */
export function leastStepMs(
  params: Pick<Params, 'orderQuota' | 'contractQuota' | 'spacingMs'>,
  members: number,
): number {
  const twoFit = members * (countEntries(params) + 3) <= MAX_STEP_ENTRIES / 2;
  return (twoFit ? 1 : 4) * params.spacingMs;
}

/** The most members that a chain with `admitted` members so far can ever have admitted. */
export function countMemberLimit(params: Params, admitted: number): number {
  let limit = admitted;
  while (fitsStep(params, limit + 1) && params.stepMs >= leastStepMs(params, limit + 1)) limit++;

  return limit;
}

/** Whether this many additional trades and settlement lines fit the lists of a block's receipts. */
export function hasRoom(
  receipts: Pick<Receipts, 'trades' | 'settlements'>,
  atWorst: { trades: number; settlements: number },
): boolean {
  return (
    receipts.trades.length + atWorst.trades <= MAX_STEP_ENTRIES &&
    receipts.settlements.length + atWorst.settlements <= MAX_STEP_ENTRIES
  );
}

/** Throws if a receipt list exceeds its type's limit: it would be hashed without error but could not be decoded. */
export function checkReceiptBounds(receipts: Receipts): void {
  for (const name of Object.keys(Receipts.fields) as (keyof Receipts)[]) {
    const { length } = receipts[name];
    const { limit } = Receipts.fields[name];
    assert(length <= limit, `${length} ${name} in the receipts of a block, their list holds ${limit}`);
  }

  const zones = Receipts.fields.clearings.elementType.fields.zonePrices.limit;
  for (const { step, zonePrices } of receipts.clearings) {
    assert(
      zonePrices.length <= zones,
      `step ${step}: ${zonePrices.length} zone prices, the list holds ${zones}`,
    );
  }
}
