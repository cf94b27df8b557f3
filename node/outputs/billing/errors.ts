/** The operational errors of billing. */
import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export const billingError = (
  code: ErrorCode,
  message: string,
  remedy: string,
  cause?: unknown,
): WattmeshError => new WattmeshError({ code, message, remedy, cause });
