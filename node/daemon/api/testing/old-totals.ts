/** Running totals as releases 0.2.0 to 0.4.0 stored them. */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { familyRange } from '../../../platform/storage/layout.ts';

function mergePayments(market: Record<string, string>) {
  const sum = (...names: string[]) =>
    String(names.reduce((total, name) => total + BigInt(market[`${name}NanoEur`]!), 0n));
  const isNew = (name: string) => /^(margin|levies|rewards|refunds|feesOnTrades|sharingCharges)/.test(name);

  return {
    ...Object.fromEntries(Object.entries(market).filter(([name]) => !isNew(name))),
    feesNanoEur: sum('feesOnTrades', 'sharingCharges'),
    bonusesNanoEur: sum('bonuses', 'rewards'),
    penaltiesNanoEur: sum('penalties', 'levies', 'margin'),
  };
}

/** Rewrites every record in format 2, and returns their keys in the order of height. */
export async function storeOldTotals(raw: Store): Promise<Uint8Array[]> {
  const { from, to } = familyRange('totals');
  const ops: StoreOp[] = [];

  for await (const { key } of raw.range(from, to)) {
    const totals = JSON.parse(inflateRawSync((await raw.get(key))!.subarray(1)).toString());
    const { posted: _, market, ...sums } = totals.sums;
    const old = { ...totals, sums: { ...sums, market: mergePayments(market) } };
    const value = Buffer.concat([Uint8Array.of(2), deflateRawSync(JSON.stringify(old))]);
    ops.push({ type: 'put', key, value });
  }

  await raw.write(ops, { sync: true });
  return ops.map(({ key }) => key);
}
