/** Step fixtures for the tests of this folder. */
import type { CommunityStep, MemberStep } from '../community-step.ts';

/** A member whose figures are 0 except for the given ones. */
export function memberStep(fields: Partial<MemberStep> & { member: number }): MemberStep {
  return {
    loadWh: 0,
    pvWh: 0,
    chargedWh: 0,
    dischargedWh: 0,
    importWh: 0,
    exportWh: 0,
    boughtContractWh: 0,
    soldContractWh: 0,
    boughtAuctionWh: 0,
    soldAuctionWh: 0,
    nettedBoughtWh: 0,
    nettedSoldWh: 0,
    boughtGridWh: 0,
    soldGridWh: 0,
    costNanoEur: 0n,
    deviationWh: 0,
    ...fields,
  };
}

/** A step at 300 000 / 100 000 microEUR/kWh by default. */
export function communityStep(
  members: readonly (Partial<MemberStep> & { member: number })[],
  fields: Partial<Omit<CommunityStep, 'members'>> = {},
): CommunityStep {
  return {
    step: 0,
    gridBuyMicroEurPerKwh: 300_000,
    gridSellMicroEurPerKwh: 100_000,
    fundDeltaNanoEur: 0n,
    networkFeesNanoEur: 0n,
    ...fields,
    members: members.map(memberStep),
  };
}
