import type { ErrorCode } from './error-codes/registry.ts';

/**
 * An operational error: a stable code, a readable cause and a remedy. Programmer errors are plain `Error`s thrown by
 * `assert` and end the process.
 *
 * @example
 * ```js
 * const { createClient, WattmeshError } = require('wattmesh');
 *
 * try {
 *   createClient('not a URL');
 * } catch (error) {
 *   if (!(error instanceof WattmeshError)) throw error;
 *   console.log(`${error.code}: ${error.remedy}`);
 * }
 * ```
 */
export class WattmeshError extends Error {
  readonly code: ErrorCode;
  readonly remedy: string;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(fields: {
    code: ErrorCode;
    message: string;
    remedy: string;
    details?: Record<string, unknown>;
    cause?: unknown;
  }) {
    super(fields.message, fields.cause === undefined ? undefined : { cause: fields.cause });
    this.name = 'WattmeshError';
    this.code = fields.code;
    this.remedy = fields.remedy;
    this.details = fields.details ?? {};
  }
}

/** Whether something that was thrown is an operational error with one of these codes. */
export function hasCode(error: unknown, ...codes: ErrorCode[]): boolean {
  return error instanceof WattmeshError && codes.includes(error.code);
}

/** Returns a `catch` handler that gives null for these codes, and throws any other error. */
export function ignoreCodes(...codes: ErrorCode[]): (error: unknown) => null {
  return (error) => {
    if (hasCode(error, ...codes)) return null;
    throw error;
  };
}

/** Throws on a violated invariant; it is caught only at the process boundary. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}
