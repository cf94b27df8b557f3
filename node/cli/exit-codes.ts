/** Maps a failure to the process exit code. */
import { EXIT, RPC_CODES } from '../platform/util/error-codes/categories.ts';
import { categoryOf } from '../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../platform/util/errors.ts';

export { EXIT };

/** JSON-RPC errors by which a node declines a request that it understood. */
const REFUSALS = new Set<unknown>([
  RPC_CODES.unauthorised,
  RPC_CODES.transactionRejected,
  RPC_CODES.limitExceeded,
  RPC_CODES.disabled,
  RPC_CODES.conflict,
]);

export function exitCodeOf(error: unknown): number {
  if ((error as Error | null)?.name === 'AbortError') return EXIT.interrupted;
  if (!(error instanceof WattmeshError)) return EXIT.failure;
  const { exitCode } = categoryOf(error.code);
  return exitCode === EXIT.failure && REFUSALS.has(error.details.rpcCode) ? EXIT.refused : exitCode;
}
