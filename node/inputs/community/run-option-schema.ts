/** The schemas of a run's options, for library calls, manifests and Helm. */
import * as z from 'zod';
import type { NamedOption } from './run-option-lists.ts';
import type { RunOption } from './run-options.ts';

export function buildOptionSchema({ type, choices, min, max }: RunOption): z.ZodType {
  if (choices !== undefined) return z.literal(choices);
  if (type === 'boolean') return z.boolean();
  if (type === 'string') return z.string().min(min ?? 1);
  if (type === 'list') return z.array(z.string().min(1)).min(1);
  if (type === 'seed') return z.union([z.int().min(0), z.string().regex(/^\d{1,18}$/)]);

  const number = type === 'integer' ? z.int() : z.number();
  const bounded = min === undefined ? number : number.min(min);
  return max === undefined ? bounded : bounded.max(max);
}

/** The fields of an object that may hold each of `options`. */
export function buildOptionFields<Values>(options: readonly NamedOption[]) {
  const fields = options.map((option) => [option.name, buildOptionSchema(option).optional()]);
  return Object.fromEntries(fields) as { [Name in keyof Values]-?: z.ZodOptional<z.ZodType<Values[Name]>> };
}
