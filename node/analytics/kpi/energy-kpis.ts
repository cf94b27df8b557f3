/** KPIs of energy: how much of the community's own generation it uses, and with whom it trades. */
import { BPS_ONE } from '../../protocol/units.ts';
import type { CommunityStep } from './community-step.ts';
import { absolute, ratioOf, sumWh } from './community-step.ts';

/**
 * PV energy the community used itself, Wh: the sum over steps of min(D, G + S), with D the load of all members, G
 * their PV and S what their batteries gave (negative while they charge). PV that goes through a battery thus counts
 * when it is used, less its losses; what is still stored at the end does not count; energy a battery took from the
 * grid counts out when charged and in when used.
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

/** Own use / PV generated (Luthander et al. 2015); null without PV. */
export function selfConsumption(steps: readonly CommunityStep[]): number | null {
  return ratioOf(
    ownUseWh(steps),
    sumWh(steps, (line) => line.pvWh),
  );
}

/** Own use / load (Luthander et al. 2015); 0 without PV, null without load. */
export function selfSufficiency(steps: readonly CommunityStep[]): number | null {
  return ratioOf(
    ownUseWh(steps),
    sumWh(steps, (line) => line.loadWh),
  );
}

/**
 * Share of the load met by renewable energy: own use plus the renewable share of what the grid delivers for the rest,
 * over the load. Directive (EU) 2018/2001 art. 7 counts consumption from renewable sources in this way. With a grid
 * share of 0 it equals self-sufficiency; null without load.
 *
 * @param gridRenewableBps renewable share of the grid's supply, 0..10 000
 */
export function renewableShare(steps: readonly CommunityStep[], gridRenewableBps = 0): number | null {
  const loadWh = sumWh(steps, (line) => line.loadWh);
  const ownWh = ownUseWh(steps);
  const scaled = ownWh * BigInt(BPS_ONE) + (loadWh - ownWh) * BigInt(gridRenewableBps);
  return ratioOf(scaled, loadWh * BigInt(BPS_ONE));
}

/** What was bought, by where it came from. */
export function boughtWh(steps: readonly CommunityStep[]): {
  contractWh: bigint;
  auctionWh: bigint;
  nettedWh: bigint;
  gridWh: bigint;
} {
  return {
    contractWh: sumWh(steps, (line) => line.boughtContractWh),
    auctionWh: sumWh(steps, (line) => line.boughtAuctionWh),
    nettedWh: sumWh(steps, (line) => line.nettedBoughtWh),
    gridWh: sumWh(steps, (line) => line.boughtGridWh),
  };
}

/** Bilateral energy / all energy bought, every trade counted once (at its buyer); null where nothing was bought. */
export function p2pShare(steps: readonly CommunityStep[]): number | null {
  const { contractWh, auctionWh, nettedWh, gridWh } = boughtWh(steps);
  return ratioOf(contractWh, contractWh + auctionWh + nettedWh + gridWh);
}

/** (Bilateral + auction + netted) / all energy bought, every trade counted once; null where nothing was bought. */
export function localShare(steps: readonly CommunityStep[]): number | null {
  const { contractWh, auctionWh, nettedWh, gridWh } = boughtWh(steps);
  return ratioOf(contractWh + auctionWh + nettedWh, contractWh + auctionWh + nettedWh + gridWh);
}

/** Sum of |metered - contracted| / sum of |contracted net position|, over members and steps; null without contracts. */
export function deviationRate(steps: readonly CommunityStep[]): number | null {
  return ratioOf(
    sumWh(steps, (line) => Math.abs(line.deviationWh)),
    sumWh(steps, (line) =>
      Math.abs(line.soldContractWh + line.soldAuctionWh - line.boughtContractWh - line.boughtAuctionWh),
    ),
  );
}

/** Wh by which members' purchases from each other miss their sales, summed over steps and tiers; 0 in a sound market. */
export function conservationErrorWh(steps: readonly CommunityStep[]): bigint {
  let error = 0n;
  for (const step of steps) {
    error += absolute(sumWh([step], (line) => line.boughtContractWh - line.soldContractWh));
    error += absolute(sumWh([step], (line) => line.boughtAuctionWh - line.soldAuctionWh));
    error += absolute(sumWh([step], (line) => line.nettedBoughtWh - line.nettedSoldWh));
  }
  return error;
}
