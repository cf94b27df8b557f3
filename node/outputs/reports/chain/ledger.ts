/** A run's bills and balances, as the ledger has them. Unlike costs and savings, they include the miners' fees. */
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import { readAllPages } from './collect.ts';

/** Money is decimal nanoEUR. */
export interface RunLedger {
  /** What all members were charged, less what they were credited. Payments of bills do not count. */
  billsNanoEur: string;
  /** The miners' part of the network fees, which lowers their bills. */
  minerFeesNanoEur: string;
  /** After the last step, by member id. */
  balancesNanoEur: Record<string, string>;
}

/** Undefined unless all the steps are final, since a node bills no others. */
export async function readRunLedger(call: RpcCall, steps: number): Promise<RunLedger | undefined> {
  const { finalUntilStep } = await call('billing_getPeriod', {});
  if (steps === 0 || finalUntilStep < steps) return undefined;

  const period = { fromStep: 0, untilStep: steps };
  const activity = await readAllPages((cursor) => call('billing_getActivity', { ...period, cursor }));

  const balances = new Map<string, bigint>();
  let bills = 0n;
  let minerFees = 0n;
  for (const { member, totals } of activity) {
    balances.set(member, (balances.get(member) ?? 0n) + BigInt(totals.amountNanoEur));
    for (const { kind, amountNanoEur } of totals.kinds) {
      if (kind !== 'payment' && kind !== 'payout') bills -= BigInt(amountNanoEur);
      if (kind === 'network-fee-share') minerFees += BigInt(amountNanoEur);
    }
  }

  return {
    billsNanoEur: String(bills),
    minerFeesNanoEur: String(minerFees),
    balancesNanoEur: Object.fromEntries([...balances].map(([member, balance]) => [member, String(balance)])),
  };
}
