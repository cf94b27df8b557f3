/** Allocation keys of the netting pool (docs/protocol.md, section 11.3). All energies are whole Wh. */

import { sum } from '../../../platform/util/sums.ts';
import { SHARING_KEYS, type SharingTerms } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';

/** floor(value x part / whole), exact beyond 2^53. */
export function fraction(value: number, part: number, whole: number): number {
  return Number((BigInt(value) * BigInt(part)) / BigInt(whole));
}

/** Splits a total by weights with the largest remainder method; ties go to the lower index. */
export function apportion(total: number, weights: readonly number[]): number[] {
  if (total === 0) return weights.map(() => 0);
  const whole = BigInt(sum(weights));
  if (whole === BigInt(total)) return [...weights];

  const products = weights.map((weight) => BigInt(weight) * BigInt(total));
  const parts = products.map((product) => Number(product / whole));
  const remainders = products.map((product) => Number(product % whole));

  const order = [...parts.keys()].sort((a, b) => remainders[b]! - remainders[a]! || a - b);
  for (const index of order.slice(0, total - sum(parts))) parts[index]!++;

  return parts;
}

/** Allocates the supply to the claims pro rata, up to their sum. */
export function proRata(supplyWh: number, claimsWh: readonly number[]): number[] {
  return apportion(Math.min(supplyWh, sum(claimsWh)), claimsWh);
}

export interface PoolMember {
  readonly member: number;
  readonly shortWh: number;
  readonly longWh: number;
  /** Caps a static share, so that a member cannot pass on an unused share by selling energy it does not have. */
  readonly netImportWh: number;
}

interface Claim {
  readonly shortWh: number;
  readonly capWh: number;
  readonly shareBps: number;
}

type Key = (supplyWh: number, claims: readonly Claim[]) => number[];

/** Unused shares go to the other shareholders, and any remainder to all members that are still short. */
const redistributed: Key = (supplyWh, claims) => {
  let received = claims.map(() => 0);
  for (;;) {
    const leftWh = supplyWh - sum(received);
    const weights = claims.map(({ capWh, shareBps }, i) => (received[i]! < capWh ? shareBps : 0));
    if (leftWh === 0 || sum(weights) === 0) {
      const unmet = claims.map(({ shortWh }, i) => shortWh - received[i]!);
      return proRata(leftWh, unmet).map((wh, i) => received[i]! + wh);
    }

    received = apportion(leftWh, weights).map((wh, i) => Math.min(claims[i]!.capWh, received[i]! + wh));
  }
};

const KEYS: Readonly<Record<(typeof SHARING_KEYS)[number], Key>> = {
  dynamic: (supplyWh, claims) =>
    proRata(
      supplyWh,
      claims.map(({ shortWh }) => shortWh),
    ),
  static: (supplyWh, claims) =>
    claims.map(({ capWh, shareBps }) => Math.min(capWh, fraction(supplyWh, shareBps, BPS_ONE))),
  'static-redistributed': redistributed,
};

/** Each member's purchases from and sales to the pool, in the given order. Both sum to the same energy. */
export function allocate(
  { key, sharesBps }: Pick<SharingTerms, 'key' | 'sharesBps'>,
  members: readonly PoolMember[],
): { boughtWh: number[]; soldWh: number[] } {
  const offers = members.map(({ longWh }) => longWh);
  const claims = members.map(({ member, shortWh, netImportWh }) => ({
    shortWh,
    capWh: Math.min(shortWh, netImportWh),
    shareBps: sharesBps[member] ?? 0,
  }));

  const boughtWh = KEYS[SHARING_KEYS[key]!](sum(offers), claims);
  return { boughtWh, soldWh: apportion(sum(boughtWh), offers) };
}
