/** Converts errors to JSON-RPC error objects. Clients match on `error.data.reason`. */

import { NO_SPACE_REMEDY } from '../../platform/files/no-space.ts';
import { adviseWait } from '../../platform/time/waiting.ts';
import { categoryOf, type ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { jsonOf } from './codec.ts';

export { RPC_CODES } from '../../platform/util/error-codes/categories.ts';

export interface RpcErrorObject {
  code: number;
  message: string;
  data: { reason: string; hint: string } & Record<string, unknown>;
}

/** JSON-RPC's number for one of our codes. */
export function rpcCodeOf(reason: string): number {
  return categoryOf(reason).rpcCode;
}

/** The error sent to a client. Anything but a WattmeshError becomes an internal error whose text is only logged. */
export function toRpcError(error: unknown): RpcErrorObject {
  if (!(error instanceof WattmeshError)) return toRpcError(internalError());
  return {
    code: rpcCodeOf(error.code),
    message: error.message,
    data: { ...safeDetails(error.details), reason: error.code, hint: error.remedy },
  };
}

function safeDetails(details: Readonly<Record<string, unknown>>): Record<string, unknown> {
  try {
    return jsonOf(details) as Record<string, unknown>;
  } catch {
    return {};
  }
}

function internalError(): WattmeshError {
  return new WattmeshError({
    code: 'RPC_INTERNAL',
    message: 'internal error',
    remedy: "check the node's log",
  });
}

type Subject<Code> = Code extends `${infer Name}_NOT_FOUND` ? Name : never;

export function notFound(what: Subject<ErrorCode>, message: string, remedy: string): WattmeshError {
  return new WattmeshError({ code: `${what}_NOT_FOUND`, message, remedy });
}

/** For errors that the schema cannot detect, such as a corrupt cursor. */
export function invalidParams(message: string, details: Record<string, unknown> = {}): WattmeshError {
  return new WattmeshError({
    code: 'RPC_INVALID_PARAMS',
    message,
    remedy: 'rpc.discover describes the parameters of every method',
    details,
  });
}

const RULE_REMEDIES: Partial<Record<ErrorCode, string>> = {
  get LIGHT_DISABLED() {
    return `${adviseWait()} until this node is in sync, or submit it to a full node`;
  },
  RPC_INTERNAL: "this is a bug in wattmesh: please report it with the node's log",
  TX_WINDOW_CLOSED: 'submit a transaction for an open step',
  get TX_WINDOW_NOT_OPEN() {
    return `${adviseWait()} until its step opens, or submit a transaction for an open step`;
  },
  ORDER_CREDIT:
    'order less, cancel an open order (wattmesh market cancel ID), pay the community what is due, or ask its regulator for a higher credit limit',
};

/** A failure of the node's disk is no fault of the transaction, whatever its kind. */
function findDiskRemedy(code: ErrorCode): string | undefined {
  if (code === 'TX_NOT_SAVED')
    return 'keep the node running, since a restart would forget it; free disk space or repair the disk, then repeat the call to confirm it';
  if (code === 'STORE_NO_SPACE') return `${NO_SPACE_REMEDY}, and you can repeat the call`;
  return code.startsWith('STORE_') ? "check the node's disk, then repeat the call" : undefined;
}

/** For a transaction that breaks a rule: the rule's own code becomes the reason. */
export function rejected(
  violation: { code: ErrorCode; message: string },
  remedy = RULE_REMEDIES[violation.code] ?? 'correct the transaction, sign it again and submit it again',
): WattmeshError {
  const { code, message } = violation;
  return new WattmeshError({ code, message, remedy: findDiskRemedy(code) ?? remedy });
}

export function limitExceeded(code: ErrorCode, message: string, remedy: string): WattmeshError {
  return new WattmeshError({ code, message, remedy });
}
