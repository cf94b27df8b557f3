/** Computes the netted, delivered and avoidable energy of a metered step. Makes no payments. */

import { sum } from '../../../platform/util/sums.ts';
import type { OpenLevy, SettledIncentives } from '../../protocol/incentives.ts';
import { METERINGS, type Sharing } from '../../protocol/receipts.ts';
import type { Agreement, ClearedStep } from '../../protocol/state.ts';
import type { SharingTerms } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import type { MeteredMember } from '../metered-member.ts';
import { allocate, fraction, proRata } from './keys.ts';
import type { PoolPrices } from './terms.ts';

/** A member's energies in a step, and its standing before it. */
export interface StepMember {
  readonly metered: Omit<MeteredMember, 'paidNanoEur'>;
  readonly bonusBps: number;
  readonly penaltyBps: number;
  /** Total saving so far, which limits loss relief. */
  savingNanoEur: bigint;
  /** The levies announced since its last reading. */
  readonly openLevy?: Omit<OpenLevy, 'member'> | undefined;
  /** In a final settlement: the grid operator's own allocation, which replaces the key's for levies and the reward. */
  readonly allocatedWh?: number | undefined;
}

/** A member during settlement; `sharing` becomes part of its line, and `savingNanoEur` includes the step. */
export interface Participant extends StepMember {
  readonly isExact: boolean;
  /** Both are 0 without a reading of exactly this step. */
  readonly netImportWh: number;
  readonly netExportWh: number;
  readonly sharing: Sharing;
  penaltyNanoEur: bigint;
  /** Undefined if no announced rate applies to the member. */
  incentives: SettledIncentives | undefined;
}

/** An agreement with the part of it that each party's meter covers. */
export interface Delivery {
  readonly agreement: Agreement;
  readonly seller: Participant;
  readonly buyer: Participant;
  readonly exportedWh: number;
  readonly importedWh: number;
}

export function createParticipant(member: StepMember, pool: PoolPrices): Participant {
  const { metered, bonusBps, penaltyBps, savingNanoEur } = member;
  const isExact = metered.metering === 'exact';
  const netWh = isExact ? metered.importWh - metered.exportWh : 0;

  const sharing: Sharing = {
    metering: METERINGS.indexOf(metered.metering),
    nettedBoughtWh: 0,
    nettedSoldWh: 0,
    sharedWh: 0,
    deliveredWh: 0,
    avoidableWh: 0,
    poolMicroEurPerKwh: pool.poolMicroEurPerKwh,
    buyMicroEurPerKwh: metered.prices.buyMicroEurPerKwh,
    sellMicroEurPerKwh: metered.prices.sellMicroEurPerKwh,
    correctionMicroEurPerKwh: metered.correctedWh > 0 ? metered.prices.refundMicroEurPerKwh : 0,
    chargesNanoEur: 0n,
    bonusNanoEur: 0n,
    incentiveNanoEur: 0n,
    reliefNanoEur: 0n,
    reliefPaidNanoEur: 0n,
    refundNanoEur: 0n,
  };

  const netImportWh = Math.max(0, netWh);
  const netExportWh = Math.max(0, -netWh);
  return {
    metered,
    bonusBps,
    penaltyBps,
    savingNanoEur,
    isExact,
    netImportWh,
    netExportWh,
    sharing,
    penaltyNanoEur: 0n,
    openLevy: member.openLevy,
    allocatedWh: member.allocatedWh,
    incentives: undefined,
  };
}

/** Nets the deviations of members with an exact reading, and sets their charges on energy from members. */
export function net(participants: readonly Participant[], terms: SharingTerms, pool: PoolPrices): void {
  const exact = participants.filter(({ isExact }) => isExact);
  const netted = allocate(
    terms,
    exact.map(({ metered: { member, shortWh, longWh }, netImportWh }) => ({
      member,
      shortWh,
      longWh,
      netImportWh,
    })),
  );

  // Apply the same key to the meter readings alone, so that no agreement can change the base of the incentive.
  const shared = allocate(
    terms,
    exact.map(({ metered: { member }, netImportWh, netExportWh }) => ({
      member,
      shortWh: netImportWh,
      longWh: netExportWh,
      netImportWh,
    })),
  );

  for (const [i, { sharing }] of exact.entries()) {
    sharing.nettedBoughtWh = netted.boughtWh[i]!;
    sharing.nettedSoldWh = netted.soldWh[i]!;
    sharing.sharedWh = shared.boughtWh[i]! + shared.soldWh[i]!;
  }

  const fromMembersWh = exact.map(({ metered, sharing, netImportWh }) =>
    Math.max(0, netImportWh - (metered.shortWh - sharing.nettedBoughtWh)),
  );

  // Sellers bought the rest from the aggregator, whose price already includes charges.
  const exportedWh = sum(exact.map(({ netExportWh }) => netExportWh));
  for (const [i, chargedWh] of proRata(exportedWh, fromMembersWh).entries()) {
    exact[i]!.sharing.chargesNanoEur = valueNanoEur(chargedWh, pool.chargesMicroEurPerKwh);
  }
}

/** An agreement is delivered as far as both meters cover it; a member's agreements share its flow pro rata. */
export function measureDeliveries(
  byMember: ReadonlyMap<number, Participant>,
  agreements: readonly Agreement[],
): Delivery[] {
  return agreements.map((agreement) => {
    const seller = byMember.get(agreement.seller)!;
    const buyer = byMember.get(agreement.buyer)!;

    const covered = (flowWh: number, agreedWh: number) =>
      fraction(agreement.energyWh, Math.min(flowWh, agreedWh), agreedWh);
    const exportedWh = covered(seller.netExportWh, seller.metered.soldWh);
    const importedWh = covered(buyer.netImportWh, buyer.metered.boughtWh);

    for (const { sharing } of [seller, buyer]) sharing.deliveredWh += Math.min(exportedWh, importedWh);
    return { agreement, seller, buyer, exportedWh, importedWh };
  });
}

/**
 * Purchases from the aggregator were avoidable as far as cheaper offers went unmatched. An offer does not count if its
 * energy was exported anyway, or if its seller ran short itself.
 */
export function measureAvoidable(
  byMember: ReadonlyMap<number, Participant>,
  offers: ClearedStep['offers'],
): void {
  const unusedWh = offers.map(({ seller, energyWh }) => {
    const { isExact, metered } = byMember.get(seller)!;
    return isExact && metered.shortWh === 0 ? Math.max(0, energyWh - metered.longWh) : 0;
  });

  const buyers = [...byMember.values()].filter(({ metered }) => metered.metering !== 'catch-up');
  const purchasesWh = buyers.map(({ metered, sharing }) => metered.shortWh - sharing.nettedBoughtWh);
  for (const [i, wh] of proRata(sum(unusedWh), purchasesWh).entries()) buyers[i]!.sharing.avoidableWh = wh;
}
