/** Versions of the calculation from files. A closed month keeps its own, so that an upgrade never changes it. */
import { WattmeshError } from '../../../platform/util/errors.ts';
import { listIssues } from '../books/journal.ts';
import type { IssueRequest } from '../invoices/issue.ts';

export interface Calculation {
  readonly version: number;
  /** False: a member's meters are netted before sharing, and import against export before Italy's incentive. */
  readonly isPerPoint: boolean;
  /** Whether EDA values of quality L3 count as readings. */
  readonly keepsUnreliable: boolean;
  /** Whether allocations are read only in built-in layouts, and OBIS codes without their suffixes. */
  readonly ignoresSuffixes: boolean;
}

const CALCULATIONS: readonly Calculation[] = [
  { version: 1, isPerPoint: false, keepsUnreliable: true, ignoresSuffixes: true },
  { version: 2, isPerPoint: true, keepsUnreliable: false, ignoresSuffixes: true },
  { version: 3, isPerPoint: true, keepsUnreliable: false, ignoresSuffixes: false },
];

export const PRESENT_CALCULATION = CALCULATIONS.at(-1)!;

/** Throws BILLING_MISMATCH for a month of a later release. */
export function selectCalculation({ books, recalculate }: IssueRequest, month: string): Calculation {
  const closed = listIssues(books, month).at(-1);
  if (closed === undefined) return PRESENT_CALCULATION;

  const own = CALCULATIONS.find(({ version }) => version === (closed.calculation ?? 1));
  if (own !== undefined) return recalculate ? PRESENT_CALCULATION : own;
  throw new WattmeshError({
    code: 'BILLING_MISMATCH',
    message: `${month} was closed by a later release, with calculation ${closed.calculation}`,
    remedy: 'upgrade Wattmesh to revise it',
  });
}
