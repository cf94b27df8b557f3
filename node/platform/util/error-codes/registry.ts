/** Every error and warning code. The place that raises one adds the specific cause and remedy. */

import { API_ERRORS } from './api.ts';
import { AUTHORITY_ERRORS } from './authorities.ts';
import { BILLING_ERRORS } from './billing.ts';
import { CATEGORIES, type ErrorTable } from './categories.ts';
import { CHAIN_ERRORS } from './chain.ts';
import { HOUSEHOLD_ERRORS } from './household.ts';
import { MEMBERSHIP_ERRORS } from './membership.ts';
import { NODE_ERRORS } from './node.ts';
import { TOOLS_ERRORS } from './tools.ts';

export const ERRORS = {
  ...API_ERRORS,
  ...AUTHORITY_ERRORS,
  ...BILLING_ERRORS,
  ...CHAIN_ERRORS,
  ...HOUSEHOLD_ERRORS,
  ...MEMBERSHIP_ERRORS,
  ...NODE_ERRORS,
  ...TOOLS_ERRORS,
};

export type ErrorCode = keyof typeof ERRORS;

/** An unknown code, which a newer node may send, is a general failure. */
export function categoryOf(code: string): { exitCode: number; rpcCode: number } {
  const table: ErrorTable = ERRORS;
  return CATEGORIES[table[code]?.[0] ?? 'failure'];
}
