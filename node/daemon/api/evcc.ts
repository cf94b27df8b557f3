/** Price forecasts for evcc and Home Assistant. Advisory: nothing here affects consensus. */

import {
  establishReportedValues,
  findFallbackValues,
  lastObserved,
} from '../../chain/market/observations.ts';
import { forecastReferences } from '../../chain/market/prediction/community.ts';
import { scaled } from '../../chain/market/prediction/factors.ts';
import { priorShareBps, sumRegisteredHomes } from '../../chain/market/prediction/homes.ts';
import {
  calendarOf,
  computeUsual,
  createWindow,
  ringLength,
  rowAt,
  type Series,
} from '../../chain/market/prediction/window.ts';
import { stepPrices } from '../../chain/market/tariff.ts';
import { calendarMs, calendarStepAt } from '../../chain/market/windows.ts';
import { PREDICTION_STEPS } from '../../chain/protocol/prediction-params.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { BPS_ONE } from '../../chain/protocol/units.ts';
import { rulesOfStep } from '../../chain/protocol/versions.ts';
import type { Agent, EffectivePrices } from '../../home/agent/interface.ts';
import type { PriceSlot } from '../../home/metering/home-assistant.ts';
import { DAY_MS, HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { policyAt } from './policy-json.ts';

/** How far the rates reach: evcc polls hourly, and must still see a full day after some failed polls. */
const HORIZON_MS = 36 * HOUR_MS;

interface EvccRate {
  /** RFC 3339, UTC. */
  readonly start: string;
  readonly end: string;
  /** The community's currency per kWh. */
  readonly value: number;
}

/** The newest on-chain prediction of a step. */
function findPredictedPrice(state: StateStore, step: number): number | null {
  for (let i = 0; i < PREDICTION_STEPS && i <= step; i++) {
    const price = state.forecastPrice(step - i, i);
    if (price !== null) return price;
  }
  return null;
}

/** The newest wholesale price; also known before the chain has settled a step. */
export function findNewestWholesale(genesis: Genesis, state: StateStore): number {
  const market = state.market();
  const step = market.nextToClear;
  const reported = establishReportedValues(state, step).wholesaleMicroEurPerKwh;
  if (reported !== null) return reported;

  // A light node lacks the previous day's prices, so the last observed one is the newest that it knows.
  if (!('priceRows' in state)) return lastObserved(genesis.params, market, step).wholesaleMicroEurPerKwh;
  return findFallbackValues({ genesis, state }, step).wholesaleMicroEurPerKwh;
}

/**
 * The community's prices for `count` steps from `first`. If the chain has no purchase price prediction, or predicted
 * without a scheduled policy, its model is extrapolated: the tariff at the expected wholesale price, times the usual
 * share paid. Exports use the tariff's feed-in price.
 */
function forecastSteps(genesis: Genesis, state: StateStore, first: number, count: number): EffectivePrices[] {
  const { params } = genesis;
  const rows = state.priceRows();
  const ring = ringLength(params, params.prediction.windowDays);
  const current = state.policy();
  const pending = state.pendingPolicies();
  const window = createWindow(calendarOf(params, current), params.prediction);

  const newest = rows.reduce((latest, row) => Math.max(latest, row.stepPlus1 - 1), 0);
  const observed: Series = (step) =>
    rowAt(rows, ring, step)?.observedMicroEurPerKwh ??
    (step === newest ? findNewestWholesale(genesis, state) : null);
  const share: Series = (step) => rowAt(rows, ring, step)?.shareBps || null;
  const homes = sumRegisteredHomes(state);

  const wholesale: number[] = [];
  while (wholesale.length < count) {
    const from = { observed, newest, first: first + wholesale.length };
    wholesale.push(...forecastReferences(params.prediction, window, from).prices);
  }

  return wholesale.slice(0, count).map((wholesaleMicroEurPerKwh, i) => {
    const step = first + i;
    const policy = policyAt(current, pending, step);
    const predicted = policy === current ? findPredictedPrice(state, step) : null;
    const tariff = stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh });

    const asked = tariff.buyMicroEurPerKwh;
    const prior = rulesOfStep(state, step).predictsFromMarket
      ? priorShareBps(homes, window, { step, policy, prices: tariff })
      : BPS_ONE;
    const usual = asked > 0 ? scaled(asked, computeUsual(window, share, { step, newest, prior })) : asked;
    return { importMicroEurPerKwh: predicted ?? usual, exportMicroEurPerKwh: tariff.sellMicroEurPerKwh };
  });
}

type StepPrices = (first: number, count: number) => readonly EffectivePrices[] | null;

/** Quarter-hours from the one that contains `nowMs` (community calendar); empty without prices. */
function buildSlots(genesis: Genesis, nowMs: number, horizonMs: number, pricesOf: StepPrices): PriceSlot[] {
  const stepOf = (utcMs: number) => calendarStepAt(genesis, utcMs);
  const timestamp = (utcMs: number) => new Date(utcMs).toISOString().replace('.000', '');

  const fromMs = Math.floor(nowMs / QUARTER_MS) * QUARTER_MS;
  const first = stepOf(fromMs);
  const prices = pricesOf(first, stepOf(fromMs + horizonMs - 1) - first + 1);
  if (prices === null) return [];

  return Array.from({ length: horizonMs / QUARTER_MS }, (_, i) => {
    const startMs = fromMs + i * QUARTER_MS;
    const endMs = startMs + QUARTER_MS;
    const mean = (side: keyof EffectivePrices): number => {
      let sum = 0;
      for (let step = stepOf(startMs); calendarMs(genesis, step) < endMs; step++) {
        const overlapMs =
          Math.min(endMs, calendarMs(genesis, step + 1)) - Math.max(startMs, calendarMs(genesis, step));
        sum += prices[step - first]![side] * overlapMs;
      }
      return Math.round(sum / QUARTER_MS) / 1e6;
    };

    const times = { start: timestamp(startMs), end: timestamp(endMs) };
    return { ...times, import: mean('importMicroEurPerKwh'), export: mean('exportMicroEurPerKwh') };
  });
}

type PricingAgent = Pick<Agent, 'prices'> | null;

/**
 * Lists the agent's prices for `count` steps. Null unless it has all of them, because switching methods halfway would
 * show a spurious price jump.
 */
function listAgentPrices(agent: PricingAgent, first: number, count: number): EffectivePrices[] | null {
  if (agent === null || first < 0) return null;
  const prices = Array.from({ length: count }, (_, i) => agent.prices(first + i));
  return prices.every((price) => price !== null) ? prices : null;
}

/** The prices that the member's agent plans with, for a day; empty before it has any. */
export function buildMemberForecast(genesis: Genesis, agent: PricingAgent, nowMs: number): PriceSlot[] {
  return buildSlots(genesis, nowMs, DAY_MS, (first, count) => listAgentPrices(agent, first, count));
}

/**
 * Builds evcc's rates from the agent's prices, or else from the community's, for which a light node throws
 * LIGHT_DISABLED.
 */
export function buildEvccRates(
  genesis: Genesis,
  state: StateStore,
  nowMs: number,
  { tariff = 'grid', agent = null }: { tariff?: 'grid' | 'feedin'; agent?: PricingAgent } = {},
): EvccRate[] {
  const pricesOf: StepPrices = (first, count) =>
    listAgentPrices(agent, first, count) ?? forecastSteps(genesis, state, first, count);
  return buildSlots(genesis, nowMs, HORIZON_MS, pricesOf).map((slot) => ({
    start: slot.start,
    end: slot.end,
    value: tariff === 'grid' ? slot.import : slot.export,
  }));
}
