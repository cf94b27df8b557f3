/** Maximum welfare of trade between members when all of them value energy at the aggregator's prices. */
import type { BaselineStep } from '../baselines/baseline.ts';

interface Zone {
  /** Fee of its leg to the hub. */
  fee: number;
  surplusWh: number;
  deficitWh: number;
}

function zonesOf({ members, tariff }: BaselineStep): Zone[] {
  const zones = tariff.feeMicroEurPerKwh.map((fee): Zone => ({ fee, surplusWh: 0, deficitWh: 0 }));
  for (const { netWh, zone } of members) {
    if (netWh > 0) zones[zone]!.deficitWh += netWh;
    else zones[zone]!.surplusWh -= netWh;
  }
  return zones;
}

/**
 * The exact optimum, in nanoEUR, of the linear programme in `baselines/optimum.ts` for members without private values.
 * Every kWh then gains the same apart from its fee, so energy is matched first within its zone, which is free, then
 * over the cheapest legs while a gain remains.
 */
export function bestWelfareNanoEur(step: BaselineStep): bigint {
  const marginMicroEurPerKwh = step.gridBuyMicroEurPerKwh - step.gridSellMicroEurPerKwh;
  const zones = zonesOf(step);

  let welfare = 0n;
  for (const zone of zones) {
    const localWh = Math.min(zone.surplusWh, zone.deficitWh);
    zone.surplusWh -= localWh;
    zone.deficitWh -= localWh;
    welfare += BigInt(localWh) * BigInt(marginMicroEurPerKwh);
  }

  zones.sort((a, b) => a.fee - b.fee);
  const sellers = zones.filter(({ surplusWh }) => surplusWh > 0);
  const buyers = zones.filter(({ deficitWh }) => deficitWh > 0);
  for (let s = 0, b = 0; s < sellers.length && b < buyers.length;) {
    const seller = sellers[s]!;
    const buyer = buyers[b]!;
    const gain = marginMicroEurPerKwh - seller.fee - buyer.fee;
    if (gain <= 0) break;

    const wh = Math.min(seller.surplusWh, buyer.deficitWh);
    welfare += BigInt(wh) * BigInt(gain);
    seller.surplusWh -= wh;
    buyer.deficitWh -= wh;
    if (seller.surplusWh === 0) s++;
    if (buyer.deficitWh === 0) b++;
  }

  return welfare;
}
