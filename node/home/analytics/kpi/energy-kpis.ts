/** KPIs of energy: how much of the community's own generation it uses, and with whom it trades. */
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { absolute, type CommunityStep, ratioOf, sumWh } from './community-step.ts';

/**
 * PV energy that the community used itself, Wh: the sum over steps of min(D, G + S), with D the load of all members, G
 * their PV and S their batteries' output (negative while charging). PV that passes through a battery thus counts when
 * it is used, minus losses; energy still stored at the end does not count; grid energy in a battery is subtracted when
 * charged and added when used.
 *
 * Luthander, Widen, Nilsson, Palm (2015), "Photovoltaic self-consumption in buildings: A review", Applied Energy 142,
 * 80-94, eq. 2-3, with the community as one building.
 */
export function ownUseWh(steps: readonly CommunityStep[]): bigint {
  let usedWh = 0n;
  for (const step of steps) {
    const loadWh = sumWh([step], (line) => line.loadWh);
    const supplyWh = sumWh([step], (line) => line.pvWh + line.dischargedWh - line.chargedWh);
    usedWh += loadWh < supplyWh ? loadWh : supplyWh;
  }
  return usedWh;
}

/** Sums over members and steps; those of consecutive periods add up. */
export function energyTotals(steps: readonly CommunityStep[]) {
  return {
    loadWh: sumWh(steps, (line) => line.loadWh),
    pvWh: sumWh(steps, (line) => line.pvWh),
    importWh: sumWh(steps, (line) => line.importWh),
    exportWh: sumWh(steps, (line) => line.exportWh),
    dischargedWh: sumWh(steps, (line) => line.dischargedWh),
    boughtContractWh: sumWh(steps, (line) => line.boughtContractWh),
    boughtAuctionWh: sumWh(steps, (line) => line.boughtAuctionWh),
    boughtGridWh: sumWh(steps, (line) => line.boughtGridWh),
    soldGridWh: sumWh(steps, (line) => line.soldGridWh),
    nettedWh: sumWh(steps, (line) => line.nettedBoughtWh),
    deviatedWh: sumWh(steps, (line) => Math.abs(line.deviationWh)),
    positionWh: sumWh(steps, (line) =>
      Math.abs(line.soldContractWh + line.soldAuctionWh - line.boughtContractWh - line.boughtAuctionWh),
    ),
    ownUseWh: ownUseWh(steps),
    conservationErrorWh: conservationErrorWh(steps),
  };
}

type EnergyTotals = ReturnType<typeof energyTotals>;

/** Own use / PV generated (Luthander et al. 2015); null without PV. */
export function selfConsumption(totals: EnergyTotals): number | null {
  return ratioOf(totals.ownUseWh, totals.pvWh);
}

/** Own use / load (Luthander et al. 2015); 0 without PV, null without load. */
export function selfSufficiency(totals: EnergyTotals): number | null {
  return ratioOf(totals.ownUseWh, totals.loadWh);
}

/**
 * Share of the load met by renewable energy: own use plus the renewable share of what the grid delivers for the rest,
 * over the load. Directive (EU) 2018/2001 art. 7 counts consumption from renewable sources in this way. With a grid
 * share of 0 it equals self-sufficiency; null without load.
 *
 * @param gridRenewableBps renewable share of the grid's supply, 0..10 000
 */
export function renewableShare(totals: EnergyTotals, gridRenewableBps = 0): number | null {
  const { loadWh, ownUseWh: ownWh } = totals;
  const scaled = ownWh * BigInt(BPS_ONE) + (loadWh - ownWh) * BigInt(gridRenewableBps);
  return ratioOf(scaled, loadWh * BigInt(BPS_ONE));
}

const localWh = (totals: EnergyTotals) => totals.boughtContractWh + totals.boughtAuctionWh + totals.nettedWh;

/** Bilateral energy / all energy bought, every trade counted once (at its buyer); null where nothing was bought. */
export function p2pShare(totals: EnergyTotals): number | null {
  return ratioOf(totals.boughtContractWh, localWh(totals) + totals.boughtGridWh);
}

/** (Bilateral + auction + netted) / all energy bought, every trade counted once; null where nothing was bought. */
export function localShare(totals: EnergyTotals): number | null {
  return ratioOf(localWh(totals), localWh(totals) + totals.boughtGridWh);
}

/** Sum of |metered - contracted| / sum of |contracted net position|, over members and steps; null without contracts. */
export function deviationRate(totals: EnergyTotals): number | null {
  return ratioOf(totals.deviatedWh, totals.positionWh);
}

/** Mismatch in Wh between members' local purchases and sales, summed over steps and tiers; 0 in a correct market. */
export function conservationErrorWh(steps: readonly CommunityStep[]): bigint {
  let error = 0n;
  for (const step of steps) {
    error += absolute(sumWh([step], (line) => line.boughtContractWh - line.soldContractWh));
    error += absolute(sumWh([step], (line) => line.boughtAuctionWh - line.soldAuctionWh));
    error += absolute(sumWh([step], (line) => line.nettedBoughtWh - line.nettedSoldWh));
  }
  return error;
}
