/** Compares what a node answered with what was expected. */
import { jsonOf } from '../../../node/daemon/rpc/codec.ts';

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

const show = (value: unknown): string =>
  value === undefined ? 'missing' : isRecord(value) ? JSON.stringify(jsonOf(value)) : String(value);

/**
 * Describes the first difference, such as "totals.feeNanoEur is 0, not -5"; null without one. The answer may have more
 * fields than were expected, and has decimal strings for bigints.
 */
export function findDifference(answered: unknown, expected: unknown, path = ''): string | null {
  if (!isRecord(answered) || !isRecord(expected)) {
    const isEqual = answered === (typeof expected === 'bigint' ? String(expected) : expected);
    return isEqual ? null : `${path} is ${show(answered)}, not ${show(expected)}`;
  }

  if (Array.isArray(expected) && answered.length !== expected.length)
    return `${path} has ${answered.length} entries, not ${expected.length}`;

  for (const key of Object.keys(expected)) {
    const inner = Array.isArray(expected) ? `${path}[${key}]` : `${path}${path && '.'}${key}`;
    const difference = findDifference(answered[key], expected[key], inner);
    if (difference !== null) return difference;
  }

  return null;
}
