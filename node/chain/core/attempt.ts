/**
 * An error that leaves `step` stops the node, because the core may have changed without its effects. Checks and reads
 * change nothing and handle untrusted input, so their errors become an effect instead, and the event goes on.
 */

import { WattmeshError } from '../../platform/util/errors.ts';
import { type Violation, violation } from '../market/violation.ts';

/** The effect of a check or read that threw. */
export interface Caught {
  type: 'caught';
  /** To follow "cannot". */
  action: string;
  error: unknown;
}

/** The event that is being handled. */
export interface EffectSink {
  readonly effects: { push(effect: Caught): void };
}

/** Refuses a transaction without blaming it or its sender. */
export const CHECK_FAILED = violation('RPC_INTERNAL', 'the node failed to check the transaction');

/**
 * Runs `read`, and turns an error into a `caught` effect and the result undefined. `read` may throw only before it has
 * changed anything but a cache.
 */
export function attempt<T>(sink: EffectSink, action: string, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    sink.effects.push({ type: 'caught', action, error });
    return undefined;
  }
}

/**
 * Runs a transaction's check for a sender who awaits the result, and turns an error into a violation. The sender learns
 * of an expected error, such as a light node's lack of state; any other becomes a `caught` effect.
 */
export function attemptCheck(sink: EffectSink, check: () => Violation | null): Violation | null {
  try {
    return check();
  } catch (error) {
    if (error instanceof WattmeshError) return violation(error.code, error.message);

    sink.effects.push({ type: 'caught', action: 'check a transaction', error });
    return CHECK_FAILED;
  }
}
