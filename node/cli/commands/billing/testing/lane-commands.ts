/** Commands in the test lane, and what they leave. */
import { existsSync, readFileSync } from 'node:fs';
import { readOrders } from '../../../../outputs/billing/payments/testing/bank.ts';
import type { testLane } from './test-lane.ts';

type Lane = ReturnType<typeof testLane>;

export async function run({ billing }: Lane, ...argv: string[]) {
  const result = await billing(...argv, '--json');
  return { ...result, ...(result.out === '' ? {} : JSON.parse(result.out)) };
}

export const close = (lane: Lane, month: string, ...flags: string[]) =>
  run(lane, 'close', '--month', month, '--readings', lane.at('downloads'), ...flags);
export const amounts = ({ bills }: { bills: Record<string, unknown>[] }, key = 'amountDue') =>
  Object.fromEntries(bills.map((bill) => [bill.name, bill[key]]));
export const setPrices = ({ edit }: Lane, buyPerKwh: number, sellPerKwh: number) =>
  edit(({ billing }) => Object.assign(billing!, { buyPerKwh, sellPerKwh }));

export const ordered = ({ at }: Lane, folder: string) =>
  ['direct-debits.xml', 'credit-transfers.xml']
    .map((name) => at(`billing/${folder}/${name}`))
    .flatMap((path) => (existsSync(path) ? readOrders(readFileSync(path, 'utf8')) : []))
    .map(({ cents }) => cents);
