import { isBug } from '../../platform/util/bugs.ts';
import type { Effect } from './events.ts';

/**
 * Throws the first bug that the core caught, or else returns the effects. The simulator and the fuzzer must find a bug
 * that a real node survives.
 */
export function rethrowBugs(effects: Effect[]): Effect[] {
  for (const effect of effects) if (effect.type === 'caught' && isBug(effect.error)) throw effect.error;
  return effects;
}
