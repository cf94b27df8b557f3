/** Reads and adds up the pages of `billing_getActivity`. Also runs in the browser. */

import type { ParamsInput, Result } from '../../daemon/rpc/schema/methods.ts';

export type Activity = Result<'billing_getActivity'>['items'][number];

export interface Caller {
  call(
    method: 'billing_getActivity',
    params: ParamsInput<'billing_getActivity'>,
  ): Promise<Result<'billing_getActivity'>>;
}

/** Adds counts and amounts field by field; null (unknown) stays null. Other fields are those of `b`. */
export function addFields<T extends Record<string, unknown>>(a: T, b: T): T {
  const sums = Object.entries(b).map(([key, value]) => {
    if (typeof value === 'number') return [key, Number(a[key]) + value];
    if (!key.endsWith('NanoEur')) return [key, value];
    return [
      key,
      a[key] === null || value === null ? null : String(BigInt(String(a[key])) + BigInt(String(value))),
    ];
  });
  return Object.fromEntries(sums);
}

/** As `addFields`, for parts of which either may be absent. */
export const addKnown = <T extends Record<string, unknown>>(a: T | null, b: T | null): T | null =>
  a && b ? addFields(a, b) : (a ?? b);

function addTotals(a: Activity['totals'], b: Activity['totals']): Activity['totals'] {
  const byKind = Map.groupBy([...a.kinds, ...b.kinds], ({ kind }) => kind);
  const kinds = [...byKind.values()].map((rows) => rows.reduce(addFields));
  return { ...addFields(a, b), kinds, tariff: addKnown(a.tariff, b.tariff) };
}

function addOutcomes(a: Activity['outcome'], b: Activity['outcome']): Activity['outcome'] {
  const sum = addFields(a, b);
  const membersWorseOff = sum.savingNanoEur === null ? null : Number(BigInt(sum.savingNanoEur) < 0n);
  return { ...sum, members: Math.min(1, sum.members), membersWorseOff };
}

function addPage(a: Activity, b: Activity): Activity {
  return {
    ...addFields(a, b),
    totals: addTotals(a.totals, b.totals),
    outcome: addOutcomes(a.outcome, b.outcome),
    simulated: a.simulated || b.simulated,
    joinedStep: a.joinedStep ?? b.joinedStep,
    firstReadingStep: a.firstReadingStep ?? b.firstReadingStep,
    departedStep: a.departedStep ?? b.departedStep,
    balanceNanoEur: b.balanceNanoEur,
    postings: a.postings.concat(b.postings),
    lines: a.lines.concat(b.lines),
    readings: a.readings.concat(b.readings),
    metered: a.metered.concat(b.metered),
  };
}

export async function readActivity(client: Caller, params: ParamsInput<'billing_getActivity'>) {
  const accounts = new Map<string, Activity>();
  let cursor: string | undefined;
  for (;;) {
    const page = await client.call('billing_getActivity', { ...params, cursor });
    const { items, genesisRoot, nextCursor, asOf } = page;
    for (const item of items) {
      const before = accounts.get(item.member);
      accounts.set(item.member, before ? addPage(before, item) : item);
    }
    if (nextCursor === null) return { accounts: [...accounts.values()], genesisRoot, asOf };
    cursor = nextCursor;
  }
}

/** Derived backwards from the ledger's balance, so that no earlier period has to be read. */
export function balancesOf({ balanceNanoEur, laterNanoEur, totals }: Activity) {
  const closing = BigInt(balanceNanoEur) - BigInt(laterNanoEur);
  return { openingNanoEur: String(closing - BigInt(totals.amountNanoEur)), closingNanoEur: String(closing) };
}
