/** Validation of the regulator's policy. */

import { currencyScale } from '../protocol/currency-scale.ts';
import type { Policy } from '../protocol/types.ts';
import { BPS_ONE } from '../protocol/units.ts';
import { OBJECTIVE_RULES } from './policies/objectives.ts';
import { isValidSharing, isValidTariff } from './tariff.ts';
import { type Violation, violation } from './violation.ts';

/** Names of the objectives; the position is the number in a policy. */
export const OBJECTIVES: readonly string[] = OBJECTIVE_RULES.map(({ name }) => name);

/** Largest fixed fee of a zone: 10 EUR/kWh. */
export const MAX_ZONE_FEE_MICRO_EUR_PER_KWH = 10_000_000;

/** Whether a policy can be applied without a negative payment or a number out of range. */
export function checkPolicy(policy: Policy): Violation | null {
  const { sharing } = policy.tariff;
  if (sharing !== undefined && !isValidSharing(sharing, currencyScale(policy.tariff))) {
    return violation(
      'POLICY_RANGE',
      'sharing needs a known key, charges in range, and static shares that sum to between 0.01 % and 100 %',
    );
  }

  const shares = [policy.aggregatorFeeBps, policy.networkFeeBps, policy.minerFeeShareBps];
  const tiers = [...policy.bonusTiers, ...policy.penaltyTiers];
  const sound =
    policy.objective < OBJECTIVES.length &&
    shares.every((bps) => bps <= BPS_ONE) &&
    tiers.every((tier) => tier.factorBps >= BPS_ONE) &&
    isValidTariff(policy.tariff) &&
    policy.zoneFeeMicroEurPerKwh.every((fee) => fee <= MAX_ZONE_FEE_MICRO_EUR_PER_KWH);
  return sound
    ? null
    : violation(
        'POLICY_RANGE',
        'a share above 1, a factor below 1, a fee out of range, or a tariff that pays for round trips',
      );
}
