/** Cost, stand-alone cost and shared energy of each member in one settled step, from its receipts. */

import { apportion } from '../market/sharing/keys.ts';
import { sharedEnergyWh } from '../market/sharing/savings.ts';
import type { AggregatorPrices } from '../market/tariff.ts';
import type { IncentiveRates } from '../protocol/incentives.ts';
import type { SettlementLine, Trade } from '../protocol/receipts.ts';
import { computeStandAlone, indexTrades, inferMetering, sumMemberPayments } from './member-step.ts';

interface MemberOutcome {
  readonly member: number;
  readonly costNanoEur: bigint;
  /** Null: the aggregator's price is unknown. */
  readonly standAloneNanoEur: bigint | null;
  readonly netImportWh: number;
  readonly sharedWh: number;
  readonly nettedWh: number;
  readonly isEstimated: boolean;
}

export interface StepOutcome {
  readonly step: number;
  /** The block that settled the step. */
  readonly blockHash: string;
  readonly sharedWh: number;
  readonly nettedWh: number;
  /** Absent from one member's part of the step, which is what a light node stores. */
  readonly community?: {
    readonly p2pWh: number;
    /** The levies and the reward of members with an exact reading. */
    readonly rates: IncentiveRates;
  };
  readonly members: readonly MemberOutcome[];
}

/** `tariff` is only needed for a version 5 step in which nobody traded with the aggregator in one direction. */
export function computeMemberOutcomes(
  lines: readonly SettlementLine[],
  trades: readonly Trade[],
  tariff?: AggregatorPrices,
): MemberOutcome[] {
  const tradesOf = indexTrades(trades);
  const members = lines.map((line) => {
    const own = tradesOf(line.member);
    return { line, own, ...inferMetering(line, own) };
  });

  // A catch-up never has better prices than its step.
  const stepPrice = (side: keyof AggregatorPrices, best: (...prices: number[]) => number) => {
    const seen = members.flatMap(({ metering, prices }) =>
      metering === 'catch-up' ? [] : (prices[side] ?? []),
    );
    return seen.length === 0 ? tariff?.[side] : best(...seen);
  };
  const buy = stepPrice('buyMicroEurPerKwh', Math.min);
  const sell = stepPrice('sellMicroEurPerKwh', Math.max);

  const sharedWh = sharedEnergyWh(
    members.flatMap(({ line, metering }) => (metering === 'exact' ? [line] : [])),
  );
  const flowsWh = members.map(({ line, metering }) =>
    metering === 'exact' ? line.importWh - line.exportWh : 0,
  );
  const receivedWh = apportion(
    sharedWh,
    flowsWh.map((wh) => Math.max(0, wh)),
  );
  const givenWh = apportion(
    sharedWh,
    flowsWh.map((wh) => Math.max(0, -wh)),
  );

  return members.map(({ line, own, metering, prices }, i) => {
    const { member, sharing } = line;
    return {
      member,
      costNanoEur: sumMemberPayments(line, own).costNanoEur,
      standAloneNanoEur: computeStandAlone(line, metering === 'catch-up', {
        buyMicroEurPerKwh: prices.buyMicroEurPerKwh ?? buy,
        sellMicroEurPerKwh: prices.sellMicroEurPerKwh ?? sell,
      }),
      netImportWh: line.importWh - line.exportWh - line.correctedWh,
      sharedWh: sharing?.sharedWh ?? receivedWh[i]! + givenWh[i]!,
      nettedWh: sharing ? sharing.nettedBoughtWh + sharing.nettedSoldWh : 0,
      isEstimated: metering !== 'exact',
    };
  });
}
