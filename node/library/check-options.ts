import type * as z from 'zod';
import { usageError } from '../platform/util/usage-error.ts';

/** Checks the options of a library function, which JavaScript callers pass untyped. Throws USAGE. */
export function checkOptions(name: string, schema: z.ZodObject, options: unknown): void {
  const [issue] = schema.safeParse(options).error?.issues ?? [];
  if (issue === undefined) return;
  throw usageError(
    `invalid ${name}() ${issue.path.join('.') || 'options'}: ${issue.message}`,
    `pass an object with any of: ${Object.keys(schema.shape).join(', ')}`,
  );
}
