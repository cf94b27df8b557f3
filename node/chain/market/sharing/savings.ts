/** Shared energy, stand-alone cost and savings, from receipts alone. */
import type { SettledIncentives } from '../../protocol/incentives.ts';
import {
  METERINGS,
  type SettlementLine,
  type Sharing,
  SUBSTITUTED,
  type Trade,
} from '../../protocol/receipts.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import type { AggregatorPrices } from '../tariff.ts';

/** A settlement line, or a participant in a settlement. */
interface SharingPayments {
  readonly sharing?: Sharing | undefined;
  readonly incentives?: SettledIncentives | undefined;
}

type Flows = Pick<SettlementLine, 'importWh' | 'exportWh'>;

/** Cost of one step's net flow at the aggregator's prices; negative for a net export. */
export function netFlowCostNanoEur({ importWh, exportWh }: Flows, prices: AggregatorPrices): bigint {
  const netWh = importWh - exportWh;
  return valueNanoEur(netWh, netWh > 0 ? prices.buyMicroEurPerKwh : prices.sellMicroEurPerKwh);
}

/** Cost of the line's metered flows without a community. */
export function standAloneCostNanoEur(line: Flows & { correctedWh: number }, sharing: Sharing): bigint {
  const flows =
    METERINGS[sharing.metering] === 'catch-up'
      ? valueNanoEur(line.importWh, sharing.buyMicroEurPerKwh) -
        valueNanoEur(line.exportWh, sharing.sellMicroEurPerKwh)
      : netFlowCostNanoEur(line, sharing);
  return flows - valueNanoEur(line.correctedWh, sharing.correctionMicroEurPerKwh);
}

/** Net payment of a member that its settlement line records and no trade does. */
export function sharingCostNanoEur({ sharing, incentives }: SharingPayments): bigint {
  if (sharing === undefined) return 0n;

  const pool = valueNanoEur(sharing.nettedBoughtWh - sharing.nettedSoldWh, sharing.poolMicroEurPerKwh);
  const fromFund = sharing.bonusNanoEur + sharing.incentiveNanoEur + sharing.refundNanoEur;
  const cost = pool + sharing.chargesNanoEur + sharing.reliefPaidNanoEur - sharing.reliefNanoEur - fromFund;
  return incentives ? cost + incentives.levyNanoEur - incentives.rewardNanoEur : cost;
}

/** Total received from the fund: the delivery bonus, the tariff's incentive and the announced reward. */
export function rewardsNanoEur({ sharing, incentives }: SharingPayments): bigint {
  return sharing ? sharing.bonusNanoEur + sharing.incentiveNanoEur + (incentives?.rewardNanoEur ?? 0n) : 0n;
}

/** The announced levy, paid to the fund. */
export const levyNanoEur = ({ incentives }: SharingPayments): bigint => incentives?.levyNanoEur ?? 0n;

/** Net payment of an account for a trade; 0 if it is not a party. */
export function tradeCostNanoEur(trade: Trade, account: number): bigint {
  const value = valueNanoEur(trade.energyWh, trade.priceMicroEurPerKwh);
  if (account === trade.seller) return -value - trade.sellerBonusNanoEur;
  return account === trade.buyer
    ? value + trade.feeNanoEur + trade.penaltyNanoEur - trade.buyerBonusNanoEur
    : 0n;
}

/**
 * min(net exports, net imports) over the lines of one step that have a reading of exactly that step. A version 5 line
 * reveals a catch-up only by its correction.
 */
export function sharedEnergyWh(lines: readonly SettlementLine[]): number {
  let importsWh = 0;
  let exportsWh = 0;
  for (const { importWh, exportWh, correctedWh, flags, sharing } of lines) {
    const isExact = sharing
      ? METERINGS[sharing.metering] === 'exact'
      : (flags & SUBSTITUTED) === 0 && correctedWh === 0;
    if (!isExact) continue;
    importsWh += Math.max(0, importWh - exportWh);
    exportsWh += Math.max(0, exportWh - importWh);
  }

  return Math.min(importsWh, exportsWh);
}
