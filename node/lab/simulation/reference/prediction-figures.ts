/** Arithmetic of the price prediction in the reference model: docs/protocol.md, section 11.2. */
import type { FactorBand } from '../../../chain/protocol/prediction-params.ts';
import { getOrInsert } from '../../../platform/util/maps.ts';
import { greatest, least, movedInto, quotientDown } from './numbers.ts';

export const ONE = 10_000n;
export const MOST_PRICE = 1_000_000_000n;

export const times = (value: bigint, bps: bigint): bigint => quotientDown(value * bps, ONE);

export const boundedShare = (share: bigint): bigint => movedInto(0n, 40_000n, share);

export const shareOf = (price: bigint, asked: bigint): bigint =>
  boundedShare(quotientDown(price * ONE, asked));

export function bandFactor(bands: readonly FactorBand[], value: bigint): bigint {
  const below = bands.filter((band) => BigInt(band.from) <= value);
  return BigInt(below.at(-1)?.factorBps ?? 10_000);
}

export const listFactor = (list: readonly number[], index: number): bigint => BigInt(list[index] ?? 10_000);

export function paidPrice(purchasedWh: bigint, paidNanoEur: bigint): bigint | null {
  if (purchasedWh === 0n) return null;
  return movedInto(-MOST_PRICE, MOST_PRICE, quotientDown(paidNanoEur, purchasedWh));
}

export function errorOf(predicted: bigint, paid: bigint): bigint {
  const apart = predicted > paid ? predicted - paid : paid - predicted;
  const size = greatest(paid, -paid, 10_000n);
  return least(ONE, quotientDown(apart * ONE, size));
}

export const smooth = (old: bigint, now: bigint, weight: number): bigint =>
  old + times(now - old, BigInt(weight));

/** Per decay rate, the remaining weight after each number of steps. */
const fadings = new Map<number, bigint[]>();

/** Remaining weight after `steps` steps of decay. */
export function faded(decayBps: number, steps: number): bigint {
  const left = getOrInsert(fadings, decayBps, () => [ONE]);
  while (left.length <= steps) left.push(times(left.at(-1)!, BigInt(decayBps)));
  return left[steps]!;
}
