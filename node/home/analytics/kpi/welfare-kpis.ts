/** KPIs that compare a market with the optimum, with another policy, or with its negotiation effort. */
import { ratioOf } from './community-step.ts';

/**
 * Welfare efficiency W / W*, with W the sum over trades of energy x (buyer's value - seller's cost) minus network fees
 * and W* its greatest value (allocative efficiency, Smith 1962; Gode and Sunder 1993, Journal of Political Economy 101,
 * 119-137). Negative where trades destroyed value; null where there was nothing to gain.
 */
export function welfareEfficiency(welfareNanoEur: bigint, optimumNanoEur: bigint): number | null {
  return ratioOf(welfareNanoEur, optimumNanoEur);
}

/**
 * Value tapping (C_grid - C) / (C_grid - C*): the part of the community's greatest saving that it realised.
 * Operational form of the index of Zhou, Wu, Long (2018), Applied Energy 222, 993-1022. Null where the optimum saves
 * nothing.
 */
export function valueTapping(costs: {
  gridOnlyNanoEur: bigint;
  communityNanoEur: bigint;
  optimumNanoEur: bigint;
}): number | null {
  const possible = costs.gridOnlyNanoEur - costs.optimumNanoEur;
  return possible <= 0n ? null : ratioOf(costs.gridOnlyNanoEur - costs.communityNanoEur, possible);
}

/** Price of regulation, W without the policy minus W with it; negative where the policy added welfare. */
export function priceOfRegulationNanoEur(welfare: {
  withoutPolicyNanoEur: bigint;
  withPolicyNanoEur: bigint;
}): bigint {
  return welfare.withoutPolicyNanoEur - welfare.withPolicyNanoEur;
}

/** Negotiation effort over all members of a run. */
export interface NegotiationEffort {
  messages: number;
  bytes: number;
  rounds: number;
  /** Time from the first offer to the last signature, summed over the steps. */
  elapsedMs: number;
}

/** Effort per contracted kWh. */
export interface NegotiationCost {
  messagesPerKwh: number;
  bytesPerKwh: number;
  roundsPerKwh: number;
  secondsPerKwh: number;
}

/** Effort over contracted energy; null where nothing was contracted. */
export function negotiationCost(effort: NegotiationEffort, contractedWh: bigint): NegotiationCost | null {
  if (contractedWh === 0n) return null;
  const kwh = Number(contractedWh) / 1_000;
  return {
    messagesPerKwh: effort.messages / kwh,
    bytesPerKwh: effort.bytes / kwh,
    roundsPerKwh: effort.rounds / kwh,
    secondsPerKwh: effort.elapsedMs / 1_000 / kwh,
  };
}
