/** Cost, stand-alone cost and shared energy of each member in one settled step, from its receipts. */
import { apportion } from '../market/sharing/keys.ts';
import { sharedEnergyWh, sharingCostNanoEur, tradeCostNanoEur } from '../market/sharing/savings.ts';
import type { AggregatorPrices } from '../market/tariff.ts';
import { AGGREGATOR } from '../protocol/accounts.ts';
import { METERINGS, type SettlementLine, type Trade } from '../protocol/receipts.ts';
import { valueNanoEur } from '../protocol/units.ts';
import { getOrInsert } from '../util/maps.ts';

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
  readonly members: readonly MemberOutcome[];
}

type KnownPrices = { [K in keyof AggregatorPrices]: number | undefined };

/** A version 5 line records neither prices nor a catch-up, so both are read from the member's aggregator trades. */
function meteringOf(line: SettlementLine, own: readonly Trade[]) {
  if (line.sharing) return { metering: METERINGS[line.sharing.metering]!, prices: line.sharing };
  const purchase = own.find(({ seller }) => seller === AGGREGATOR);
  const sales = own.filter(({ buyer }) => buyer === AGGREGATOR);
  // A correction is recorded as the last sale.
  const [sale] = line.correctedWh > 0 ? sales.slice(0, -1) : sales;
  const prices = {
    buyMicroEurPerKwh: purchase?.priceMicroEurPerKwh,
    sellMicroEurPerKwh: sale?.priceMicroEurPerKwh,
  };
  if (line.correctedWh > 0 || (purchase && sale)) return { metering: 'catch-up' as const, prices };
  return { metering: METERINGS[line.flags & 1]!, prices };
}

/**
 * Corrected energy is valued at the buy price, as its estimate was. The ledger may refund less, and that loss must
 * lower the saving instead of raising the stand-alone cost.
 */
function standAloneOf(line: SettlementLine, isCatchUp: boolean, prices: KnownPrices): bigint | null {
  const offsetWh = isCatchUp ? 0 : Math.min(line.importWh, line.exportWh);
  const boughtWh = line.importWh - offsetWh - line.correctedWh;
  const soldWh = line.exportWh - offsetWh;
  const buy = boughtWh === 0 ? 0 : prices.buyMicroEurPerKwh;
  const sell = soldWh === 0 ? 0 : prices.sellMicroEurPerKwh;
  if (buy === undefined || sell === undefined) return null;
  return valueNanoEur(boughtWh, buy) - valueNanoEur(soldWh, sell);
}

/** `tariff` is only needed for a version 5 step in which nobody traded with the aggregator in one direction. */
export function memberOutcomes(
  lines: readonly SettlementLine[],
  trades: readonly Trade[],
  tariff?: AggregatorPrices,
): MemberOutcome[] {
  const byAccount = new Map<number, Trade[]>();
  for (const trade of trades) {
    for (const party of [trade.seller, trade.buyer]) getOrInsert(byAccount, party, () => []).push(trade);
  }
  const members = lines.map((line) => {
    const own = byAccount.get(line.member) ?? [];
    return { line, own, ...meteringOf(line, own) };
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
    const tradedNanoEur = own.reduce((sum, trade) => sum + tradeCostNanoEur(trade, member), 0n);
    return {
      member,
      costNanoEur: tradedNanoEur + (sharing ? sharingCostNanoEur(sharing) : 0n),
      standAloneNanoEur: standAloneOf(line, metering === 'catch-up', {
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
