/** The error for parameters that do not fit their schema. It names every missing field, so one correction is enough. */
import type * as z from 'zod';
import type { WattmeshError } from '../../platform/util/errors.ts';
import { listNames } from '../../platform/util/list-names.ts';
import { invalidParams } from './errors.ts';

/** Only a long list can have more: no object has as many required fields. */
const MAX_MISSING = 40;
const MAX_OTHERS = 3;
const MAX_ISSUES = 10;

function isMissing(given: unknown, issue: z.core.$ZodIssue): boolean {
  // The message for a missing `kind` lists the choices, and that of a refinement has its own words.
  if (issue.code === 'custom' || (issue.code === 'invalid_union' && 'discriminator' in issue)) return false;

  let value = given;
  for (const key of issue.path) value = (value as Record<PropertyKey, unknown> | null | undefined)?.[key];
  return value === undefined;
}

export function explainInvalidParams(given: unknown, { issues }: z.ZodError): WattmeshError {
  const missing: string[] = [];
  const others: string[] = [];
  for (const issue of issues) {
    const path = issue.path.join('.');
    if (isMissing(given, issue)) missing.push(path);
    else others.push(path === '' ? issue.message : `${path}: ${issue.message}`);
  }

  const problems = others.slice(0, MAX_OTHERS);
  if (missing.length > 0) problems.unshift(`missing ${listNames(missing, MAX_MISSING)}`);

  return invalidParams(`invalid params: ${problems.join('; ')}`, {
    issues: issues.slice(0, MAX_ISSUES).map(({ path, message }) => ({ path: path.join('.'), message })),
  });
}
