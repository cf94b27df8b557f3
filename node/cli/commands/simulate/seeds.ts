/** The seeds of a comparison. */
import { usageError } from '../../../platform/util/usage-error.ts';

/** Consecutive seeds. Throws USAGE unless their number is in the range. */
export function listSeeds(
  first: string,
  count: number,
  { least, most }: { least: number; most: number },
): string[] {
  if (!Number.isInteger(count) || count < least || count > most)
    throw usageError(`invalid --seeds ${count}`, `use an integer from ${least} to ${most}`);
  return Array.from({ length: count }, (_, i) => String(BigInt(first) + BigInt(i)));
}
