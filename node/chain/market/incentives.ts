/** The steps that the regulator may announce incentives for, and the rate limits (docs/protocol/incentives.md). */
import { currencyScale } from '../protocol/currency-scale.ts';
import {
  type AnnouncedStep,
  type IncentiveRates,
  isSameRates,
  MAX_ANNOUNCED_STEPS,
  NO_RATES,
} from '../protocol/incentives.ts';
import type { StateStore } from '../protocol/state-interface.ts';
import type { Genesis, Policy, Tariff } from '../protocol/types.ts';
import { computePoolPrices } from './sharing/terms.ts';
import { type AggregatorPrices, stepPrices } from './tariff.ts';
import { openSteps, stepsPerDay } from './windows.ts';

const MAX_RATE_MICRO_EUR_PER_KWH = 1_000_000;
/** The assumed minimum cost of cycling a kWh through a battery, used for the reward's cap. */
const CYCLING_MICRO_EUR_PER_KWH = 4000;

/** The highest rate that may be announced, in the tariff's currency. */
export const maxRateMicroEurPerKwh = (tariff: Tariff): number =>
  MAX_RATE_MICRO_EUR_PER_KWH * currencyScale(tariff);

/** Steps that a block at this clock may announce, as [first, end): two days from the first that is not open for orders. */
export function findAnnounceableSteps(genesis: Genesis, clockMs: number): { first: number; end: number } {
  const first = openSteps(genesis, clockMs).end;
  return { first, end: first + Math.min(2 * stepsPerDay(genesis), MAX_ANNOUNCED_STEPS) };
}

/** `entries` replace those of their steps in `announced`; rates of 0 remove one. Ascending. */
export function withAnnounced(
  announced: readonly AnnouncedStep[],
  entries: readonly AnnouncedStep[],
): AnnouncedStep[] {
  const byStep = new Map([...announced, ...entries].map((entry) => [entry.step, entry]));
  return [...byStep.values()]
    .filter((entry) => !isSameRates(entry, NO_RATES))
    .sort((a, b) => a.step - b.step);
}

export interface IncentiveCaps {
  /** With a higher levy, it would pay to waste energy in a battery's losses. */
  readonly exportLevyMicroEurPerKwh: number;
  /** With a higher reward for both sides, it would pay to move energy between batteries. */
  readonly sharedRewardMicroEurPerKwh: number;
}

export function computeIncentiveCaps(tariff: Tariff, prices: AggregatorPrices): IncentiveCaps {
  const cycling =
    computePoolPrices(tariff, prices).chargesMicroEurPerKwh +
    CYCLING_MICRO_EUR_PER_KWH * currencyScale(tariff);
  return {
    exportLevyMicroEurPerKwh: Math.max(0, prices.sellMicroEurPerKwh),
    sharedRewardMicroEurPerKwh: Math.max(0, Math.floor((cycling - tariff.sharedMicroEurPerKwh) / 2)),
  };
}

export function capRates(announced: IncentiveRates, caps: IncentiveCaps): IncentiveRates {
  return {
    importLevyMicroEurPerKwh: announced.importLevyMicroEurPerKwh,
    exportLevyMicroEurPerKwh: Math.min(announced.exportLevyMicroEurPerKwh, caps.exportLevyMicroEurPerKwh),
    sharedRewardMicroEurPerKwh: Math.min(
      announced.sharedRewardMicroEurPerKwh,
      caps.sharedRewardMicroEurPerKwh,
    ),
  };
}

/** The parts of the state that a light node has too. */
type PublicState = Pick<StateStore, 'announced' | 'market' | 'policy' | 'pendingPolicies'>;

/** The policy and prices expected for a coming step. An unknown reference price falls back to the last one. */
export function expectedTerms(
  genesis: Genesis,
  state: PublicState,
  references?: ReadonlyMap<number, number>,
): (step: number) => { policy: Policy; prices: AggregatorPrices } {
  // Sorted by the time at which they come into force.
  const pending = [...state.pendingPolicies()].sort((a, b) => a.fromStep - b.fromStep);
  return (step) => {
    const policy = pending.findLast(({ fromStep }) => fromStep <= step)?.policy ?? state.policy();
    const wholesaleMicroEurPerKwh = references?.get(step) ?? state.market().wholesaleMicroEurPerKwh;
    return { policy, prices: stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh }) };
  };
}

/** The capped rates of the announced steps that are not settled. */
export function expectedIncentives(
  genesis: Genesis,
  state: PublicState,
  references?: ReadonlyMap<number, number>,
): Map<number, IncentiveRates> {
  const announced = state.announced();
  if (announced.length === 0) return new Map();

  const termsAt = expectedTerms(genesis, state, references);
  return new Map(
    announced.map((entry) => {
      const { policy, prices } = termsAt(entry.step);
      return [entry.step, capRates(entry, computeIncentiveCaps(policy.tariff, prices))];
    }),
  );
}
