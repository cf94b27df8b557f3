/** Validation of a simulated home's saved state. */
import { WattmeshError } from '../../platform/util/errors.ts';

/** Throws HOUSEHOLD_SNAPSHOT_INVALID unless the condition holds. */
export function requireSnapshot(condition: boolean, problem: string): void {
  if (condition) return;
  throw new WattmeshError({
    code: 'HOUSEHOLD_SNAPSHOT_INVALID',
    message: `invalid meter snapshot: ${problem}`,
    remedy: 'restore the snapshot that this home wrote, or start a new meter',
    details: { problem },
  });
}

/** Checks common to all snapshot versions; `stored` and `capacity` have the same unit. */
export function checkSnapshot(
  saved: { version: number; seed: string; stored: number; counters: readonly number[] },
  home: { version: number; seed: bigint; capacity: number },
): void {
  requireSnapshot(saved.version === home.version, `version ${saved.version} is unknown`);
  requireSnapshot(saved.seed === home.seed.toString(), 'it belongs to another home');
  const isCounter = (value: number) => Number.isSafeInteger(value) && value >= 0;
  requireSnapshot(saved.counters.every(isCounter), 'a counter is not a non-negative integer');
  requireSnapshot(saved.stored <= home.capacity, 'the battery holds more than its capacity');
}
