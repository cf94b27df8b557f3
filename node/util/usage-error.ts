/** The error for an invalid command-line argument. */
import { WattmeshError } from './errors.ts';

/** What was asked for makes no sense: the caller ends with the code for wrong usage. */
export function usageError(message: string, remedy: string): WattmeshError {
  return new WattmeshError({ code: 'USAGE', message, remedy });
}
