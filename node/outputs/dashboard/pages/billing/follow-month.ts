/** Keeps a month's bills up to date. Reading them is too costly to repeat at every block. */
import { readActivity } from '../../../billing/activity.ts';
import { type MonthReading, readBills } from '../../../billing/statements/bills.ts';
import { call } from '../../rpc/client.ts';

export interface FollowedMonth extends MonthReading {
  /** It changes whenever the bills may have. */
  readonly version: string;
}

/**
 * Returns `known`, unless a step has become final since, or a posting was booked or undone. A payment and a month's
 * clearing are postings, and the activity of the last final step lists all those that are newer.
 */
export async function followMonth(month: string, known: FollowedMonth | undefined): Promise<FollowedMonth> {
  const period = await call('billing_getPeriod', { month });
  const untilStep = period.finalUntilStep;
  const { accounts } = await readActivity({ call }, { fromStep: untilStep - 1, untilStep });

  const blocks = accounts.flatMap(({ postings }) => postings.map(({ blockHash }) => blockHash));
  const version = [untilStep, ...new Set(blocks)].join();
  return version === known?.version ? known : { ...(await readBills({ call }, period)), version };
}
