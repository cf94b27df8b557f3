/** Converts every call failure to a WattmeshError. */

import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

/** The outcome of one call in a batch. */
export type Outcome<T> = { ok: true; result: T } | { ok: false; error: WattmeshError };

export const RETRY = Symbol('retry');

/** Extracts the result or the error from a server response. */
export function answerOf(answer: unknown, url: string): Outcome<unknown> {
  const given = (typeof answer === 'object' && answer !== null ? answer : {}) as Record<string, unknown>;
  if (typeof given.error === 'object' && given.error !== null) {
    return { ok: false, error: serverError(given.error as Record<string, unknown>) };
  }
  if (given.jsonrpc !== '2.0' || !('result' in given)) {
    return { ok: false, error: connectionError('RPC_BAD_RESPONSE', url) };
  }
  return { ok: true, result: given.result };
}

function serverError(error: Record<string, unknown>): WattmeshError {
  const { reason, hint, ...details } = (
    typeof error.data === 'object' && error.data !== null ? error.data : {}
  ) as Record<string, unknown>;
  return new WattmeshError({
    code: typeof reason === 'string' ? (reason as ErrorCode) : 'RPC_ERROR',
    message: String(error.message),
    remedy: typeof hint === 'string' ? hint : "check the node's log",
    details: { ...details, rpcCode: error.code },
  });
}

/** A transport error; `code` is the operating system's error code. */
export function connectionError(code: string, url: string, cause?: unknown): WattmeshError {
  const common = { details: { url, code }, ...(cause === undefined ? {} : { cause }) };
  if (code === 'RPC_BAD_RESPONSE') {
    return new WattmeshError({
      code,
      message: `the response from ${url} is not JSON-RPC`,
      remedy: "check that this address is a node's RPC endpoint",
      ...common,
    });
  }
  if (code === 'ETIMEDOUT') {
    return new WattmeshError({
      code: 'RPC_TIMEOUT',
      message: `request to ${url} timed out`,
      remedy: "retry; if this persists, check the node's log",
      ...common,
    });
  }
  return new WattmeshError({
    code: 'NODE_UNREACHABLE',
    message: `cannot reach a node at ${url} (${code})`,
    remedy: 'start the node, or specify the address of a running one',
    ...common,
  });
}
