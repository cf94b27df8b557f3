/** The error for an invalid command-line argument. */
import { WattmeshError } from './errors.ts';

/** A USAGE error for an invalid request; the command exits with the usage exit code. */
export function usageError(message: string, remedy: string): WattmeshError {
  return new WattmeshError({ code: 'USAGE', message, remedy });
}
