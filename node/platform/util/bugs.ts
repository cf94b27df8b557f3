/** Tells a bug of this program from an error that a node must expect. */
import { hasCode, WattmeshError } from './errors.ts';

/** The database's errors, a cancelled wait, and a module that an upgrade has removed under a running node. */
const EXPECTED_CODES = /^(LEVEL_|ABORT_ERR$|ERR_MODULE_NOT_FOUND$)/;

/** Our own code fails with a `WattmeshError`, or passes on an error of the system. Anything else is a bug. */
export function isBug(error: unknown): boolean {
  if (error instanceof WattmeshError) {
    const wrapsOwnCode =
      hasCode(error, 'AGENT_FAILED', 'MINER_WORKER_CRASHED') && error.cause instanceof Error;
    return wrapsOwnCode ? isBug(error.cause) : error.code === 'MINER_INVALID_NONCE';
  }

  // The reason of an aborted signal has a numeric code.
  if (error instanceof DOMException && error.name === 'AbortError') return false;

  const { code, syscall } = (error ?? {}) as { code?: unknown; syscall?: unknown };
  return syscall === undefined && !EXPECTED_CODES.test(String(code));
}

/**
 * Gives the log fields of an error that was caught around our own code. A node counts a line with `bug`, and it fails a
 * testnet. Around a connection, a user's file or a plug-in any error is expected: log `{ err }` there.
 */
export function markBug(err: unknown): { err: unknown; bug?: true } {
  return isBug(err) ? { err, bug: true } : { err };
}
