/** Turns a schema violation into a problem and a remedy, using the published field descriptions. */
import * as z from 'zod';
import { remedyOf } from '../../config/node-config.ts';

export type KeyPath = readonly PropertyKey[];
type Schema = z.core.JSONSchema.JSONSchema;

const variants = (schema: Schema): Schema[] => [schema, ...(schema.anyOf ?? []), ...(schema.oneOf ?? [])];

/** The schemas that can apply at a path. */
function schemasAt(root: z.ZodType, path: KeyPath): Schema[] {
  let schemas: Schema[] = [z.toJSONSchema(root, { io: 'input' })];
  for (const key of path) {
    schemas = schemas
      .map((schema) => (typeof key === 'number' ? schema.items : schema.properties?.[String(key)]))
      .flatMap((child) => (typeof child === 'object' && !Array.isArray(child) ? variants(child) : []));
  }
  return schemas;
}

const MAX_QUOTED = 60;
const quoted = (input: unknown) =>
  (typeof input === 'number' ? String(input) : JSON.stringify(input)).slice(0, MAX_QUOTED);

/** The issue must come from a parse with `reportInput`. */
export function explainIssue(
  root: z.ZodType,
  issue: z.core.$ZodIssue,
): [path: KeyPath, problem: string, remedy: string] {
  const { path, input } = issue;
  const schemas = schemasAt(root, path);
  const keys = [...new Set(schemas.flatMap((schema) => Object.keys(schema.properties ?? {})))].join(', ');
  const hint = schemas[0]?.description ?? 'See docs/guides/community-file.md.';
  if (issue.code === 'custom') {
    const remedy = remedyOf(issue);
    if (remedy !== null) return [path, issue.message, remedy];
    const [problem, advice = `correct the value. ${hint}`] = issue.message.split(/; (.*)/);
    return [path, typeof input === 'string' ? `${quoted(input)}: ${problem}` : problem!, advice];
  }
  if (issue.code === 'unrecognized_keys') {
    return [[...path, issue.keys[0]!], 'unknown key', `remove it, or use one of: ${keys}`];
  }
  if (input === undefined) return [path, 'is missing', `add it. ${hint}${keys && ` Keys: ${keys}`}`];
  const given = quoted(input);
  if (issue.code === 'invalid_value') {
    return [path, `unknown value ${given}`, `use one of: ${issue.values.join(', ')}`];
  }
  const remedy = keys === '' ? `correct the value. ${hint}` : `write an object; its keys are: ${keys}`;
  return [path, `invalid value ${given} (${issue.message.replace(/^(?:Invalid|Too) \w+: /, '')})`, remedy];
}
