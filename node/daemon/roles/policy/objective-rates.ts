/** The incentives that each built-in policy announces (docs/reference/policies.md). Pure. */

import { type IncentiveRates, NO_RATES } from '../../../chain/protocol/incentives.ts';
import type { PriceBand } from '../../../home/agent/pricing.ts';
import { findRushDirection } from '../../../home/analytics/kpi/rush-hours.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { affordableRates, type MemberUse } from './objective-limit.ts';

/** Estimates for a coming step, from public chain data. */
export interface ExpectedStep {
  readonly prices: PriceBand;
  /** The community's shortage; negative: its surplus. */
  readonly demandWh: number;
  /** The highest reward that settlement would pay. */
  readonly rewardCapMicroEurPerKwh: number;
}

export interface ExpectedPeriod {
  /** At least a day. */
  readonly steps: readonly ExpectedStep[];
  /** Null until a whole day has settled. */
  readonly members: readonly MemberUse[] | null;
  /** Whether `maximise-p2p` limits what each member pays. Default: true. */
  readonly protectMembers?: boolean;
}

/** Rates in microEUR/kWh; they need not be whole or positive. */
type RateRule = (period: ExpectedPeriod) => (step: ExpectedStep) => Partial<Rates>;
type Rates = Record<'importLevy' | 'exportLevy' | 'sharedReward', number>;

/**
 * Share of the purchase price, enough to outweigh a battery's wear and the inconvenience of the more flexible homes.
 */
const STRONG_LEVY_SHARE = 0.25;

/** Levies follow a period's mean: one that rose and fell with the tariff would make batteries charge from the grid. */
const averagePurchasePrice = ({ steps }: ExpectedPeriod): number =>
  meanBy(steps, ({ prices }) => prices.buyMicroEurPerKwh);

const strongLevy = (period: ExpectedPeriod): number => STRONG_LEVY_SHARE * averagePurchasePrice(period);

const hasSurplus = ({ steps }: ExpectedPeriod): boolean => steps.some(({ demandWh }) => demandWh < 0);

/** The part of stored energy that is left to save money, after losses and wear. */
const STORAGE_YIELD = 0.85;
/** The full levy applies to a step whose price exceeds break-even by this share. */
const RAMP_SHARE = 0.1;

/**
 * From 0 to 1: how clearly a step's import costs more than solar energy stored in the period's sunniest quarter. A levy
 * in other steps would make batteries store energy at a loss.
 */
export function createLevyWeight(steps: readonly ExpectedStep[]): (step: ExpectedStep) => number {
  const sunniest = steps.toSorted((a, b) => a.demandWh - b.demandWh).slice(0, Math.ceil(steps.length / 4));
  const breakEven = meanBy(sunniest, ({ prices }) => prices.sellMicroEurPerKwh) / STORAGE_YIELD;
  const ramp = Math.max(1, RAMP_SHARE * Math.abs(breakEven));
  return ({ prices }) => Math.max(0, Math.min(1, (prices.buyMicroEurPerKwh - breakEven) / ramp));
}

/** A real community must protect its members, so the levy stays within each member's saving from sharing. */
const maximiseP2pWithinGains: RateRule = (period) => {
  if (period.members === null) return () => ({});

  const maxLevy = strongLevy(period);
  const maxReward = Math.min(...period.steps.map((step) => step.rewardCapMicroEurPerKwh));
  const { importLevy, sharedReward } = affordableRates(period.members, { maxLevy, maxReward });

  const weightOf = createLevyWeight(period.steps);
  return (step) => ({ importLevy: weightOf(step) * importLevy, sharedReward });
};

/**
 * The period's expected surplus over its shortage at which the export levy of `maximise-p2p` begins, and is full.
 * Neighbours take up a smaller surplus anyway.
 */
const LEVY_COVERAGE = { from: 0.25, full: 0.5 };

/** From 0 to 1. */
function weighSurplus({ steps }: ExpectedPeriod): number {
  const surplusWh = meanBy(steps, ({ demandWh }) => Math.max(0, -demandWh));
  const shortageWh = meanBy(steps, ({ demandWh }) => Math.max(0, demandWh));
  const { from, full } = LEVY_COVERAGE;
  return Math.max(0, Math.min(1, (surplusWh / Math.max(1, shortageWh) - from) / (full - from)));
}

/**
 * The levy on import as a share of the purchase price. It pays for rewards at night and in winter, when nothing is
 * exported. A high one would lower trade: it raises a stored kWh's worth at home above the tariff, where all bids stop.
 */
const FUNDING_LEVY_SHARE = 0.015;

/**
 * Levies unshared energy, and spends the proceeds on sharing and trading. The reward on shared energy and the bonus for
 * trading have a common cap, so each gets half of it.
 */
const maximiseP2p: RateRule = (period) => {
  if (period.protectMembers !== false) return maximiseP2pWithinGains(period);

  const importLevy = FUNDING_LEVY_SHARE * averagePurchasePrice(period);
  const exportLevy = weighSurplus(period) * strongLevy(period);
  return (step) => ({ importLevy, exportLevy, sharedReward: step.rewardCapMicroEurPerKwh / 2 });
};

/** Without a surplus, all solar energy is used already and levies would only move money. */
const maximiseRenewables: RateRule = (period) => {
  const levy = hasSurplus(period) ? strongLevy(period) : 0;
  return () => ({ importLevy: levy, exportLevy: levy });
};

/** Members also weigh inconvenience, so they store and shift less than would lower the bill. */
const maximiseCommunityProfit: RateRule = (period) => {
  const levy = hasSurplus(period) ? strongLevy(period) : 0;
  const weightOf = createLevyWeight(period.steps);
  return (step) => ({ importLevy: weightOf(step) * levy });
};

/** Discourages using a surplus and supplying a shortage. */
const maximumChaos: RateRule = (period) => {
  const levy = strongLevy(period);
  return ({ demandWh }) => (demandWh < 0 ? { importLevy: levy } : { exportLevy: levy });
};

const RULES: Readonly<Record<string, RateRule>> = {
  'maximise-p2p': maximiseP2p,
  'maximise-renewables': maximiseRenewables,
  'maximise-community-profit': maximiseCommunityProfit,
  'maximum-chaos': maximumChaos,
};

/** Households read the rates, so they are whole hundredths of a cent. */
const RATE_STEP_MICRO_EUR_PER_KWH = 100;

/** The rates of an objective for the steps of a period, from 0 to `maxRate`. `none` has no rates. */
export function objectiveRates(
  objective: string,
  period: ExpectedPeriod,
  maxRate: number,
): (step: ExpectedStep) => IncentiveRates {
  const ratesOf = RULES[objective]?.(period);
  if (ratesOf === undefined) return () => NO_RATES;

  const whole = (rate = 0): number =>
    Math.max(0, Math.min(maxRate, rate - (rate % RATE_STEP_MICRO_EUR_PER_KWH)));
  return (step) => {
    const { importLevy, exportLevy, sharedReward } = ratesOf(step);
    return {
      importLevyMicroEurPerKwh: Math.round(whole(importLevy)),
      exportLevyMicroEurPerKwh: Math.round(whole(exportLevy)),
      sharedRewardMicroEurPerKwh: Math.round(whole(sharedReward)),
    };
  };
}

const RUSH_LEVY_MICRO_EUR_PER_KWH = { import: 70_000, export: 60_000 };

/** The rates of `rush-hours`, which prices what a flat tariff does not: when the grid is used. It needs no forecast. */
export function chooseRushRates(localHour: number, currencyScale: number): IncentiveRates {
  const direction = findRushDirection(localHour);
  if (direction === null) return NO_RATES;

  const levy = RUSH_LEVY_MICRO_EUR_PER_KWH[direction] * currencyScale;
  return direction === 'import'
    ? { ...NO_RATES, importLevyMicroEurPerKwh: levy }
    : { ...NO_RATES, exportLevyMicroEurPerKwh: levy };
}
