/** Whole cents, as bills print them. */

export const NANO_PER_CENT = 10_000_000n;

/** Rounds halves upwards for both signs, so paying a rounded balance always leaves one that rounds to 0. */
export function centsOf(nanoEur: bigint | string): number {
  const shifted = BigInt(nanoEur) + NANO_PER_CENT / 2n;
  return Number(shifted / NANO_PER_CENT - (shifted % NANO_PER_CENT < 0n ? 1n : 0n));
}

export const centsText = (cents: number): string => (cents / 100).toFixed(2);
