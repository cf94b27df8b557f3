/** A testnet's community prepared for an economic study: the same homes, weather and prices, with adjustable terms. */

import { AUCTION_RULES } from '../../../chain/market/clearing/auction-rules.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import type { Genesis, Member } from '../../../chain/protocol/types.ts';
import { pastStepsOf } from '../../../daemon/roles/member/household-history.ts';
import { homeOf } from '../../../daemon/roles/metering/household-meter.ts';
import { PRICING, type PricingStrategy } from '../../../home/agent/pricing.ts';
import { SIZINGS, type SizingName } from '../../../home/agent/sizing.ts';
import { homeBatteries } from '../../../home/analytics/kpi/stand-alone.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { householdPeakW } from '../../../home/household/home/thermal.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { homeModels, householdSeed } from '../../../inputs/community/home-models.ts';
import { objectiveOf } from '../../../inputs/community/policy-choice.ts';
import { findNodePolicy, type NodePolicy } from '../../../inputs/config/node-policy.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import { assert, WattmeshError } from '../../../platform/util/errors.ts';
import { deriveSeed } from '../../../platform/util/rng.ts';
import type { SavingsOptions } from '../savings/reporter.ts';
import { type CommunityOptions, drawCommunity } from './drawn-community.ts';
import {
  createHomes,
  drawExogenousSeries,
  type ExogenousOptions,
  type ExogenousSeries,
  emptyExogenousSeries,
} from './exogenous-series.ts';
import { NODE_BATTERY, type StudyBattery } from './planner.ts';

/** 10 000 EUR, a year's bill, so that credit limits do not affect market results. */
const CREDIT_LIMIT_NANO_EUR = 10_000n * 1_000_000_000n;

export type RuleName = keyof typeof AUCTION_RULES;
export const RULE_NAMES = Object.keys(AUCTION_RULES) as RuleName[];
export type PricingName = keyof typeof PRICING;
export const PRICING_NAMES = Object.keys(PRICING) as PricingName[];

export interface StudiedCommunity {
  readonly preset: Preset;
  readonly seed: string;
  readonly genesis: Genesis;
  readonly exogenous: ExogenousSeries;
  readonly agentSeeds: readonly bigint[];
  /** Null for a preset. */
  readonly source: LoadedCommunity | null;
  /** By member. */
  readonly models: readonly HomeModel[];
  /** The days that `warmUp` runs before step 0. */
  readonly warmUpDays: number;
  readonly prices: CommunityOptions['prices'];
  readonly controller?: CommunityOptions['controller'];
  readonly nodePolicy?: NodePolicy | undefined;
  /** The regulator's setting; absent: on. */
  readonly protectMembers?: boolean | undefined;
}

/** A study's overrides of the preset; null keeps the preset's value. */
export interface StudyTerms {
  readonly rule: RuleName | null;
  readonly policy: string | null;
  /** Visible grant to the fund. */
  readonly grantNanoEur: bigint | null;
}

export interface StudyChoice extends CommunityOptions {
  readonly preset: string;
  /** Text of a configuration file. */
  readonly config: string | null;
  readonly seed: string;
  /** Undefined: taken from the preset or the configuration. */
  readonly steps: number | undefined;
}

/**
 * Draws a community: homes, households, weather and prices are those of `simulate run` with the same preset and seed.
 * Throws PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN, CONFIG_INVALID.
 */
export function studyCommunity(
  choice: StudyChoice,
  draw: (options: ExogenousOptions) => ExogenousSeries = drawExogenousSeries,
): StudiedCommunity {
  const { preset: name, config, seed, steps, prices, community = null, warmUpDays = 0 } = choice;
  const {
    preset,
    manifest,
    genesis: drawn,
  } = drawCommunity(name, seed, config, { ...choice, householdsOnly: true });

  const models = homeModels(manifest, community);
  const householdSeeds = manifest.nodes
    .filter(({ member }) => member !== null)
    .map((node) => householdSeed(BigInt(seed), node, community));

  const exogenous = draw({
    genesis: drawn,
    steps: steps ?? preset.steps,
    pastSteps: pastStepsOf(drawn),
    warmUpDays,
    feedsSeed: deriveSeed(BigInt(seed), 'weather'),
    householdSeeds,
    models,
  });

  if (prices) {
    for (let step = 0; step < exogenous.steps; step++) {
      const price = prices.stepPriceAt(calendarMs(drawn, step));
      assert(price !== null, `no wholesale price for step ${step}`);
      exogenous.wholesaleMicroEurPerKwh[step] = price;
    }
  }

  const genesis: Genesis = {
    ...drawn,
    // Study members never see each other's orders, so sealing would only change the number of blocks.
    params: { ...drawn.params, sealedOrders: false, revealWindowMs: 0 },
    members: community
      ? drawn.members
      : drawn.members.map((member) => ({
          ...member,
          connectionW: connectionFor(member),
          creditLimitNanoEur: CREDIT_LIMIT_NANO_EUR,
        })),
  };

  const agentSeeds = householdSeeds.map((household) => deriveSeed(household, 'agent'));
  const { protectMembers } = manifest;
  return {
    preset,
    seed,
    genesis,
    exogenous,
    agentSeeds,
    source: community,
    models,
    warmUpDays,
    prices,
    controller: choice.controller,
    nodePolicy: findNodePolicy(manifest.objective),
    protectMembers,
  };
}

/** A year of a hundred homes takes many seconds to draw. */
const STEPS_PER_TURN = 48;

/** As `studyCommunity`, but throws the signal's reason while it draws. `select` may leave homes out. */
export async function drawStudyCommunity(
  choice: StudyChoice,
  signal: AbortSignal,
  select = (options: ExogenousOptions) => options,
): Promise<StudiedCommunity> {
  let drawUntil!: (step: number) => void;
  const community = studyCommunity(choice, (all) => {
    const options = select(all);
    const exogenous = emptyExogenousSeries(options);
    drawUntil = createHomes(options, exogenous);
    return exogenous;
  });

  const { steps } = community.exogenous;
  for (let step = 0; step < steps; step += STEPS_PER_TURN) {
    await yieldToSignal(signal);
    drawUntil(Math.min(steps, step + STEPS_PER_TURN));
  }
  return community;
}

/** The community's genesis under other terms. Throws USAGE where the policy is unknown. */
export function genesisUnder(community: StudiedCommunity, terms: StudyTerms): Genesis {
  const { genesis } = community;
  const clearingRule = terms.rule === null ? genesis.params.clearingRule : RULE_NAMES.indexOf(terms.rule);
  const objective = terms.policy === null ? genesis.policy.objective : objectiveOf(terms.policy);
  return {
    ...genesis,
    params: { ...genesis.params, clearingRule },
    policy: { ...genesis.policy, objective },
    grantNanoEur: terms.grantNanoEur ?? genesis.grantNanoEur,
  };
}

/** Enlarges the connection, to whole kW, if the home's devices can exceed the generated one. */
function connectionFor(member: Member): number {
  const { attributes, pvWp } = homeOf(member);
  const peakW = Math.max(householdPeakW(attributes, expectedLoadW), pvWp);
  return Math.max(member.connectionW, 1000 * Math.ceil(peakW / 1000));
}

/** The agents' pricing: the named one, else the preset's, else the daemon's default. */
export function pricingOf({ preset }: StudiedCommunity, name: PricingName | null): PricingStrategy {
  return PRICING[name ?? preset.household?.pricing ?? PRICING_NAMES[0]!];
}

/** A study's assumptions about its members; undefined: the preset's value, else the node default. */
export interface StudyKnowledge {
  readonly forecast?: 'own' | 'perfect' | undefined;
  readonly sizing?: SizingName | undefined;
  readonly battery?: DispatcherName | undefined;
}
export type DispatcherName = StudyBattery['dispatcher'];

/**
 * Forecasts, order sizing and batteries of a study. Perfect forecasts leave nothing to hedge, so sizing then defaults
 * to the point forecast.
 */
export function knowledgeOf(
  { preset }: { preset: Preset },
  asked: StudyKnowledge,
): { forecast: 'own' | 'perfect'; sizing: SizingName; battery: StudyBattery; label: string | null } {
  const forecast = asked.forecast ?? preset.study?.forecast ?? 'own';
  return {
    forecast,
    sizing: asked.sizing ?? (forecast === 'perfect' ? 'point' : (preset.household?.sizing ?? SIZINGS[0])),
    battery: {
      dispatcher: asked.battery ?? preset.household?.battery ?? NODE_BATTERY.dispatcher,
      efficiencyBps: preset.study?.batteryEfficiencyBps ?? NODE_BATTERY.efficiencyBps,
      isPowerLimited: preset.study?.isBatteryPowerLimited ?? NODE_BATTERY.isPowerLimited,
    },
    label: preset.study?.label ?? null,
  };
}

export function savingsOptionsOf(community: StudiedCommunity, asked: StudyKnowledge): SavingsOptions {
  const { preset, genesis, models, source, exogenous } = community;
  const batteries = homeBatteries(genesis, knowledgeOf(community, asked).battery, models);
  return { name: preset.name, genesis, batteries, community: source, models, steps: exogenous.steps };
}

/** What a study's result states about its assumptions. */
export interface StudyAssumptions {
  forecast: 'own' | 'perfect';
  sizing: SizingName;
  battery: DispatcherName;
  /** The preset's study label if its assumptions differ from real nodes; otherwise null. */
  study: string | null;
  pricing: string;
}

export function describeAssumptions(
  community: StudiedCommunity,
  asked: StudyKnowledge,
  pricing: PricingName | null,
): StudyAssumptions {
  const { forecast, sizing, battery, label } = knowledgeOf(community, asked);
  return {
    forecast,
    sizing,
    battery: battery.dispatcher,
    study: label,
    pricing: pricingOf(community, pricing).name,
  };
}

/** A rule by its name; throws USAGE. */
export function ruleOf(name: string): RuleName {
  const rule = RULE_NAMES.find((known) => known === name);
  if (rule !== undefined) return rule;
  throw new WattmeshError({
    code: 'USAGE',
    message: `unknown clearing rule "${name}"`,
    remedy: `choose from: ${RULE_NAMES.join(', ')}; for a custom rule: --rule ./file.js`,
    details: { rule: name },
  });
}
