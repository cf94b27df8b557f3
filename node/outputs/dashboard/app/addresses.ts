/** What an address means to the router: which page it names, and which range of steps it carries. */

/** The parameters that make the Ledger show something in place of its list. */
export const LEDGER_SUBJECTS = [
  'find',
  'block',
  'tx',
  'trade',
  'account',
  'policy',
  'settled',
  'transactions',
] as const;

/** The parameters that name what a page is about. All others are steps, ranges and filters. */
const SUBJECTS: Readonly<Record<string, readonly string[]>> = {
  '/live': ['show'],
  '/ledger': [...LEDGER_SUBJECTS, 'member'],
  '/member': ['id'],
  '/billing': ['id'],
  '/prices': ['explain'],
};

/** The most steps that the node lists in one answer. */
export const MAX_STEPS = 500;

export const RANGE_PARAMETER = 'steps';

/** The pages that show the range of steps. */
export const RANGE_PATHS: readonly string[] = ['/', '/live', '/prices', '/member', '/regulator'];

/** Both ends are included. */
export interface Steps {
  readonly fromStep: number;
  readonly toStep: number;
}

/** Two addresses get the same name if they differ only in a step, range or filter. */
export function namePage({ pathname, search }: { pathname: string; search: string }): string {
  const query = new URLSearchParams(search);
  return JSON.stringify([pathname, ...(SUBJECTS[pathname] ?? []).map((name) => query.get(name))]);
}

/** Whether an address has parameters, but only steps, ranges and filters. */
export function hasOnlyFilters({ pathname, search }: { pathname: string; search: string }): boolean {
  return search !== '' && namePage({ pathname, search }) === namePage({ pathname, search: '' });
}

export const endAt = (toStep: number, length: number): Steps => ({
  fromStep: Math.max(0, toStep - length + 1),
  toStep,
});

/** Reads a range such as `0-5`; null for any other text. A range that ends after `limit` is moved back to end there. */
export function parseRange(text: string | null, limit: number): Steps | null {
  const ends = /^(\d{1,10})-(\d{1,10})$/.exec(text ?? '');
  if (ends === null) return null;

  const fromStep = Math.min(Number(ends[1]), Number(ends[2]));
  const toStep = Math.max(Number(ends[1]), Number(ends[2]));
  const length = Math.min(MAX_STEPS, toStep - fromStep + 1);
  return endAt(Math.min(limit, toStep), length);
}
