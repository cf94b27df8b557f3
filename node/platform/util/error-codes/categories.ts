/** Error categories. Each fixes a process exit code and a JSON-RPC error number; both are public interfaces. */

export const EXIT = {
  ok: 0,
  failure: 1,
  usage: 2,
  unreachable: 3,
  notFound: 4,
  refused: 5,
  timeout: 6,
  checkFailed: 7,
  behind: 8,
  branches: 9,
  untraced: 10,
  interrupted: 130,
} as const;

export const RPC_CODES = {
  parse: -32700,
  invalidRequest: -32600,
  methodNotFound: -32601,
  invalidParams: -32602,
  internal: -32603,
  /** Any other error of the node; `data.reason` names it. */
  node: -32000,
  notFound: -32001,
  unauthorised: -32002,
  transactionRejected: -32003,
  limitExceeded: -32005,
  disabled: -32006,
  conflict: -32009,
} as const;

export const CATEGORIES = {
  adminLimit: { exitCode: EXIT.refused, rpcCode: RPC_CODES.limitExceeded },
  adminRejected: { exitCode: EXIT.refused, rpcCode: RPC_CODES.transactionRejected },
  checkFailed: { exitCode: EXIT.checkFailed, rpcCode: RPC_CODES.node },
  conflict: { exitCode: EXIT.failure, rpcCode: RPC_CODES.conflict },
  disabled: { exitCode: EXIT.failure, rpcCode: RPC_CODES.disabled },
  failure: { exitCode: EXIT.failure, rpcCode: RPC_CODES.node },
  forbidden: { exitCode: EXIT.failure, rpcCode: RPC_CODES.unauthorised },
  internal: { exitCode: EXIT.failure, rpcCode: RPC_CODES.internal },
  interrupted: { exitCode: EXIT.interrupted, rpcCode: RPC_CODES.node },
  invalidParams: { exitCode: EXIT.usage, rpcCode: RPC_CODES.invalidParams },
  invalidRequest: { exitCode: EXIT.failure, rpcCode: RPC_CODES.invalidRequest },
  limitExceeded: { exitCode: EXIT.failure, rpcCode: RPC_CODES.limitExceeded },
  methodNotFound: { exitCode: EXIT.usage, rpcCode: RPC_CODES.methodNotFound },
  missing: { exitCode: EXIT.notFound, rpcCode: RPC_CODES.node },
  notFound: { exitCode: EXIT.notFound, rpcCode: RPC_CODES.notFound },
  parseError: { exitCode: EXIT.failure, rpcCode: RPC_CODES.parse },
  refused: { exitCode: EXIT.refused, rpcCode: RPC_CODES.node },
  rejected: { exitCode: EXIT.failure, rpcCode: RPC_CODES.transactionRejected },
  timeout: { exitCode: EXIT.timeout, rpcCode: RPC_CODES.node },
  unauthorised: { exitCode: EXIT.refused, rpcCode: RPC_CODES.unauthorised },
  unreachable: { exitCode: EXIT.unreachable, rpcCode: RPC_CODES.node },
  usage: { exitCode: EXIT.usage, rpcCode: RPC_CODES.node },
} as const;

export type ErrorTable = Record<string, readonly [category: keyof typeof CATEGORIES, description: string]>;
