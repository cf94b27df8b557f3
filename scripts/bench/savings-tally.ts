/** Members' savings and the delivery of their trades, from receipts and the homes' load and PV. */

import {
  netFlowCostNanoEur,
  sharedEnergyWh,
  sharingCostNanoEur,
  tradeCostNanoEur,
} from '../../node/chain/market/sharing/savings.ts';
import { AGGREGATOR } from '../../node/chain/protocol/accounts.ts';
import { METERINGS } from '../../node/chain/protocol/receipts.ts';
import type { SettledStep } from '../../node/home/analytics/kpi/settled-step.ts';
import { sumBy } from '../../node/platform/util/sums.ts';

export type Tally = ReturnType<typeof createTally>;

export function createTally(count: number) {
  /** Savings in cash: against the same planner alone, and against the metered flows. */
  const members = Array.from({ length: count }, () => ({
    savedNanoEur: 0n,
    meteredNanoEur: 0n,

    storageNanoEur: 0,
  }));
  const totals = { resoldWh: 0, soldWh: 0, exportedWh: 0, sharedWh: 0, agreedWh: 0, tradingSteps: 0 };
  const add = ({ prices, lines, trades, flows }: SettledStep): void => {
    let exportedWh = 0;
    for (const line of lines) {
      const member = members[line.member]!;
      const { storedWh = 0, standAlone } = flows[line.member]!;
      const alone = standAlone!;
      const cost = trades
        .filter(({ seller, buyer }) => seller === line.member || buyer === line.member)
        .reduce((sum, trade) => sum + tradeCostNanoEur(trade, line.member), sharingCostNanoEur(line));
      // The charge beyond the stand-alone battery's, at the latest feed-in price.
      member.storageNanoEur = (storedWh - alone.storedWh) * prices.sellMicroEurPerKwh;
      member.savedNanoEur += netFlowCostNanoEur({ importWh: alone.netWh, exportWh: 0 }, prices) - cost;
      member.meteredNanoEur += netFlowCostNanoEur(line, prices) - cost;
      exportedWh += Math.min(line.soldWh, Math.max(0, line.exportWh - line.importWh));
    }
    const importedWh = sumBy(lines, (line) =>
      Math.min(line.boughtWh, Math.max(0, line.importWh - line.exportWh)),
    );
    const aggregatorWh = (side: 'seller' | 'buyer') =>
      sumBy(trades, (trade) => (trade[side] === AGGREGATOR ? trade.energyWh : 0));
    const soldWh = sumBy(lines, (line) => line.soldWh);
    if (
      lines.every(({ flags, sharing }) => (sharing ? METERINGS[sharing.metering] === 'exact' : flags === 0))
    )
      totals.resoldWh += Math.min(aggregatorWh('seller'), aggregatorWh('buyer'));
    totals.soldWh += soldWh;
    totals.exportedWh += exportedWh;
    totals.sharedWh += sharedEnergyWh(lines);
    totals.agreedWh += lines.some(({ sharing }) => sharing)
      ? sumBy(lines, ({ sharing }) => sharing?.deliveredWh ?? 0) / 2
      : Math.min(exportedWh, importedWh);
    if (soldWh > 0) totals.tradingSteps++;
  };
  return { members, totals, add };
}
