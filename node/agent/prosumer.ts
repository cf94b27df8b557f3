/**
 * The prosumer's three decisions for every step: balance with the own battery, agree with other members on how much of
 * the rest at which price, and take what remains to the local auction. What nobody takes is the aggregator's, by the
 * settlement.
 */

import { DEFAULT_EFFICIENCY_BPS, DEFAULT_WEAR_MICRO_EUR_PER_KWH } from '../household/battery.ts';
import { ASK, BID } from '../market/clearing/interface.ts';
import { openSteps, sendWindow } from '../market/windows.ts';
import { createBody } from '../protocol/codec.ts';
import type { Rng } from '../util/rng.ts';
import { type BargainingOptions, createBargaining, type Mandate } from './bargaining.ts';
import { type CommunityForecast, createCommunityForecast } from './community-forecast.ts';
import { createHomeForecast } from './home-forecast.ts';
import type { Agent, AgentEffect, AgentEvent, Decision, Home, MarketView } from './interface.ts';
import { createOutlook, type Outlook, type OutlookOptions } from './outlook.ts';
import type { Dispatcher } from './planning.ts';
import type { PricingStrategy } from './pricing.ts';
import type { SizingName } from './sizing.ts';
import { createTrader, MIN_ORDER_WH, type Trader } from './trader.ts';
import type { PastStep } from './warm-up.ts';

const MAX_DECISIONS = 512;

export interface ProsumerOptions extends OutlookOptions {
  account: number;
  neighbourhood: number;
  home: Home;
  pricing: PricingStrategy;
  dispatcher: Dispatcher;
  /** How much of an expected imbalance is traded, as the node's configuration says; absent: all of it. */
  sizing?: SizingName;
  /** Absent: the battery serves its own home only. `homes`: the registry by account, null where not active. */
  trading?: { reserveWh: number; homes: () => readonly (Home | null)[] } | undefined;
  /** What the home used and made before, in order; absent: nobody knows. */
  past?: readonly PastStep[];
  /** Null: the member takes everything to the auction. */
  negotiation: Omit<BargainingOptions, 'genesis' | 'account' | 'neighbourhood' | 'rng'> | null;
  rng: Rng;
}

/** A decision whose order is still to come. */
interface OpenDecision {
  readonly decision: Decision;
  readonly orderAtMs: number;
}

interface Prosumer {
  readonly options: ProsumerOptions;
  readonly outlook: Outlook;
  readonly community: CommunityForecast;
  readonly trader: Trader;
  readonly bargaining: ReturnType<typeof createBargaining> | null;
  readonly decisions: Decision[];
  readonly open: Map<number, OpenDecision>;
  decidedUntil: number;
  view: MarketView | null;
}

export function createProsumer(options: ProsumerOptions): Agent {
  const { genesis, home, trading = null, negotiation, rng, sizing = 'point', past = [] } = options;
  const { account, neighbourhood } = options;
  const own = { genesis, account, neighbourhood };
  const outlook = createOutlook(options);
  const community = createCommunityForecast({ genesis, outlook, homes: trading?.homes ?? (() => []) });
  const trader = createTrader({
    ...options,
    sizing,
    past,
    trading,
    community,
    connectionW: home.connectionW,
    battery: {
      capacityWh: home.batteryWh,
      powerW: home.batteryPowerW,
      efficiencyBps: home.batteryEfficiencyBps ?? DEFAULT_EFFICIENCY_BPS,
      wearMicroEurPerKwh: home.batteryWearMicroEurPerKwh ?? DEFAULT_WEAR_MICRO_EUR_PER_KWH,
      initialWh: home.batteryInitialWh ?? 0,
    },
    forecast: createHomeForecast({ genesis, home, outlook }),
  });
  const prosumer: Prosumer = {
    options,
    outlook,
    community,
    trader,
    bargaining: negotiation === null ? null : createBargaining({ ...negotiation, ...own, rng }),
    decisions: [],
    open: new Map(),
    decidedUntil: 0,
    view: null,
  };
  return {
    step: (event) => onEvent(prosumer, event),
    guide: trader.guide,
    nextTickMs() {
      let next = prosumer.bargaining?.nextTickMs() ?? Number.POSITIVE_INFINITY;
      for (const { orderAtMs } of prosumer.open.values()) next = Math.min(next, orderAtMs);
      return Number.isFinite(next) ? next : null;
    },
    decisions: () => prosumer.decisions,
    negotiations: () => prosumer.bargaining?.decisions() ?? [],
    hasRoomFor: (step, what) => prosumer.bargaining?.hasRoomFor(step, what) ?? false,
    contractedWh: (step) => prosumer.bargaining?.contractedWh(step) ?? 0,
  };
}

function onEvent(prosumer: Prosumer, event: AgentEvent): AgentEffect[] {
  if (event.type === 'cleared') {
    prosumer.trader.news({ cleared: event.cleared, settled: [], included: [], excluded: [] });
    return [];
  }
  if (event.type === 'delivered') {
    prosumer.trader.learn(event.delivered);
    return [];
  }
  if (event.type === 'tip') {
    prosumer.view = event.view;
    prosumer.outlook.observe(event.view);
    prosumer.community.observe(event.news.settled);
    prosumer.trader.news(event.news);
    decide(prosumer, event.view, event.nowMs);
  }
  const effects = prosumer.bargaining?.step(event, prosumer.view) ?? [];
  if (prosumer.open.size > 0) effects.push(...placeOrders(prosumer, event.nowMs));
  return effects;
}

/** Decides on every step whose window for orders is a quarter old: by then the newest reading is in. */
function decide(prosumer: Prosumer, view: MarketView, nowMs: number): void {
  const { options, bargaining, decisions } = prosumer;
  const { genesis } = options;
  const { first, end } = openSteps(genesis, view.clockMs);
  for (let step = Math.max(first, prosumer.decidedUntil); step < end; step++) {
    const { fromMs, untilMs } = sendWindow(genesis, step);
    const decideAtMs = fromMs + (untilMs - fromMs) / 4;
    if (nowMs < decideAtMs && view.clockMs < decideAtMs) break;
    // The oracles' word on the step is worth some blocks of patience.
    const patienceMs = fromMs + (untilMs - fromMs) / 2;
    if (!view.references.has(step) && nowMs < patienceMs) break;
    prosumer.decidedUntil = step + 1;
    if (view.suspendedUntilStep > step) continue;
    const decision = prosumer.trader.decide(step, view);
    decisions.push(decision);
    if (decisions.length > MAX_DECISIONS) decisions.shift();
    // Of a step whose commitments are closed already, the battery's plan is all that is left.
    if (decision.side === 'none' || view.clockMs >= untilMs) continue;
    // Contracts need some blocks before the gate, and so does the order for what is left.
    const endMs = Math.max(nowMs, fromMs + ((untilMs - fromMs) * 3) / 4);
    prosumer.open.set(step, { decision, orderAtMs: bargaining === null ? nowMs : endMs });
    if (bargaining === null || endMs <= nowMs) continue;
    bargaining.open(mandateOf(decision, { startMs: nowMs, endMs }), view);
  }
  bargaining?.closeBefore(first - 1);
}

function mandateOf(decision: Decision, time: Pick<Mandate, 'startMs' | 'endMs'>): Mandate {
  const { step, energyWh, limitMicroEurPerKwh } = decision;
  return { step, side: decision.side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh, ...time };
}

/** Orders for what negotiation has left of the decisions whose time has come. */
function placeOrders(prosumer: Prosumer, nowMs: number): AgentEffect[] {
  const effects: AgentEffect[] = [];
  for (const { decision, orderAtMs } of prosumer.open.values()) {
    if (nowMs < orderAtMs) continue;
    const { step } = decision;
    prosumer.open.delete(step);
    const energyWh = prosumer.bargaining?.remainingWh(step) ?? decision.energyWh;
    decision.contractedWh = decision.energyWh - energyWh;
    if (energyWh < MIN_ORDER_WH) continue;
    const { limitMicroEurPerKwh } = decision;
    const payload = { side: decision.side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh };
    const { account } = prosumer.options;
    const body = createBody({ kind: 'order', step, account, sequence: 0, payload });
    effects.push({ type: 'order', body, decision });
  }
  return effects;
}
