import type { ErrorCode } from '../util/error-codes/registry.ts';

/** A rule that foreign data broke. Expected, hence a value and not an exception. */
export interface Violation {
  code: ErrorCode;
  /** What was found and what the rule wants. */
  message: string;
}

export function violation(code: ErrorCode, message: string): Violation {
  return { code, message };
}
