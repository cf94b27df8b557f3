/**
 * The prosumer's three decisions per step: balance with its battery, negotiate contracts for the remainder, and send
 * the rest to the local auction. Settlement trades unmatched energy with the aggregator.
 */

import { ASK, BID } from '../../chain/market/clearing/interface.ts';
import { followsWholesale } from '../../chain/market/tariff.ts';
import { openSteps, sendWindow } from '../../chain/market/windows.ts';
import { createBody } from '../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../chain/protocol/types.ts';
import { DEFAULT_EFFICIENCY_BPS, DEFAULT_WEAR_MICRO_EUR_PER_KWH } from '../household/battery.ts';
import { type BargainingOptions, createBargaining, type Mandate, TICK_MS } from './bargaining.ts';
import { type CommunityForecast, createCommunityForecast } from './community-forecast.ts';
import { createHomeForecast } from './home-forecast.ts';
import {
  AGENT_SEQUENCE,
  type Agent,
  type AgentEffect,
  type AgentEvent,
  type ChainNews,
  type Decision,
  type EffectivePrices,
  type HandedStep,
  type Handover,
  type Home,
  type MarketView,
  MIN_ORDER_WH,
  type OwnerWrites,
  type PrivateTerms,
} from './interface.ts';
import type { Withheld } from './negotiation/interface.ts';
import { createOutlook, type ObservedMarket, type Outlook, type OutlookOptions } from './outlook.ts';
import type { Dispatcher } from './planning.ts';
import { describeBan } from './reasons.ts';
import { createReportWait } from './report-wait.ts';
import type { SizingName } from './sizing.ts';
import { createTrader, type Trader, type TraderOptions } from './trader.ts';
import type { PastStep } from './warm-up.ts';

const MAX_DECISIONS = 512;

export interface ProsumerOptions
  extends OutlookOptions,
    PrivateTerms,
    Pick<TraderOptions, 'neighbourhood' | 'pricing' | 'rng' | 'controller'> {
  account: number;
  home: Home;
  dispatcher: Dispatcher;
  /** Order sizing rule from the node's configuration; default: trade the whole expected imbalance. */
  sizing?: SizingName;
  /** Absent: the battery serves its own home only. */
  trading?: { reserveWh: number } | undefined;
  /** The registry by account, null where not active; absent: the neighbours' demand is learnt from readings alone. */
  homes?: () => readonly (Home | null)[];
  /** The market at the node's tip, for prices before the first `tip` event; absent: there are none until then. */
  readView?: () => MarketView;
  /** The home's past load and PV, in order; absent if unknown. */
  past?: readonly PastStep[];
  /** What the home's previous agent saw of the market, in order; absent: there was none. */
  recalled?: { readonly market: ObservedMarket | null; readonly settled: ChainNews['settled'] };
  /** From the home's previous agent, if it stopped cleanly. */
  handover?: Handover | undefined;
  /** The agent trades only this many steps, but plans as if more followed; absent: no end. */
  steps?: number | undefined;
  /** Null: no negotiation, everything goes to the auction. */
  negotiation: Omit<BargainingOptions, 'genesis' | 'account' | 'neighbourhood' | 'rng'> | null;
  /** Absent: only the agent trades for the member. */
  owner?: OwnerWrites | undefined;
}

/** A decision whose order has not been placed yet. */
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
  readonly awaitsReports: ReturnType<typeof createReportWait>;
  readonly decisions: Decision[];
  readonly open: Map<number, OpenDecision>;
  /** The steps of the previous agent's handover. */
  readonly inherited: ReadonlyMap<number, HandedStep>;
  isResumed: boolean;
  decidedUntil: number;
  view: MarketView | null;
  /** Gives prices until there is a `view`. Nothing is decided or negotiated on it. */
  earlyView: MarketView | null;
}

export function createProsumer(options: ProsumerOptions): Agent {
  const { genesis, home, trading = null, negotiation, rng, sizing = 'point', past = [] } = options;
  const { account, neighbourhood, owner } = options;
  const own = { genesis, account, neighbourhood, owner };

  const history = options.start?.history;
  const outlook = createOutlook({ ...options, history });
  const community = createCommunityForecast({
    genesis,
    outlook,
    history,
    homes: options.homes ?? (() => []),
  });

  if (options.recalled?.market) outlook.observe(options.recalled.market);
  community.observe(options.recalled?.settled ?? []);

  const forecast = createHomeForecast({ genesis, home, outlook, hasNoLoad: options.hasNoLoad });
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
      initialWh: home.batteryInitialWh ?? options.start?.stores.storedWh ?? 0,
    },
    forecast,
  });

  const handed = structuredClone(options.handover?.steps ?? []);
  const prosumer: Prosumer = {
    options,
    outlook,
    community,
    trader,
    bargaining: negotiation === null ? null : createBargaining({ ...negotiation, ...own, rng }),
    awaitsReports: createReportWait(genesis),
    decisions: handed.map(({ decision }) => decision),
    open: new Map(),
    inherited: new Map(handed.map((each) => [each.decision.step, each])),
    isResumed: options.handover === undefined,
    decidedUntil: 0,
    view: null,
    earlyView: null,
  };

  return {
    step: (event) => onEvent(prosumer, event),
    guide: trader.guide,
    following: trader.following,
    controllerTally: options.controller?.tally,
    batteryObstacles: trader.batteryObstacles,
    flexibleWh: trader.flexibleWh,
    prices: (step) => findPrices(prosumer, step),
    publishedUntilMs: () => (needsWholesale(prosumer) ? outlook.publishedUntilMs() : undefined),
    surplusWh(step) {
      const { loadWh, pvWh } = forecast.forecast(step);
      return Math.max(0, pvWh - loadWh);
    },
    nextTickMs() {
      let next = prosumer.bargaining?.nextTickMs() ?? Number.POSITIVE_INFINITY;
      for (const { orderAtMs } of prosumer.open.values()) next = Math.min(next, orderAtMs);
      return Number.isFinite(next) ? next : null;
    },
    decisions: () => prosumer.decisions,
    negotiations: () => prosumer.bargaining?.decisions() ?? [],
    listLearntAuctions: prosumer.bargaining?.listLearntAuctions,
    hasRoomFor: (step, what) => prosumer.bargaining?.hasRoomFor(step, what) ?? false,
    contractedWh: (step) => prosumer.bargaining?.contractedWh(step) ?? 0,
    listUnminedContracts: () => prosumer.bargaining?.listUnmined() ?? [],
    handOver: () => handOver(prosumer),
  };
}

function findPrices(prosumer: Prosumer, step: number): EffectivePrices | null {
  const { options, outlook, trader } = prosumer;

  // A restarted node has a state long before its next block.
  if (prosumer.view === null && prosumer.earlyView === null && options.readView !== undefined) {
    prosumer.earlyView = options.readView();
    outlook.observe(prosumer.earlyView);
  }

  const view = prosumer.view ?? prosumer.earlyView;
  return view === null ? null : trader.prices(step, view);
}

function needsWholesale({ view, options }: Prosumer): boolean {
  return view !== null && (followsWholesale(view.policy.tariff) || options.supplierPrices !== undefined);
}

function onEvent(prosumer: Prosumer, event: AgentEvent): AgentEffect[] {
  if (event.type === 'cleared') {
    prosumer.trader.news({ cleared: event.cleared, settled: [], included: [], excluded: [] });
    return [];
  }

  if (event.type === 'expected') {
    prosumer.trader.expectFill(event.step, event.filledWh);
    return [];
  }

  if (event.type === 'delivered') {
    prosumer.trader.learn(event.delivered);
    return [];
  }

  if (event.type === 'resume') {
    prosumer.view = event.view;
    prosumer.outlook.observe(event.view);
    resume(prosumer, event.view, event.nowMs);
    return [];
  }

  if (event.type === 'tip') {
    resume(prosumer, event.view, event.nowMs);
    prosumer.view = event.view;
    prosumer.outlook.observe(event.view);
    prosumer.community.observe(event.news.settled);
    prosumer.trader.news(event.news);
    decide(prosumer, event.view, event.nowMs);
  }

  for (const { decision } of prosumer.open.values())
    prosumer.bargaining?.withhold(decision.step, findWithheld(prosumer, decision));

  const effects = prosumer.bargaining?.step(event, prosumer.view) ?? [];
  // Runs after the tip's events, which may include a contract for a step that has closed.
  if (event.type === 'tip')
    prosumer.bargaining?.closeBefore(openSteps(prosumer.options.genesis, event.view.clockMs).first - 1);
  if (prosumer.open.size > 0) effects.push(...placeOrders(prosumer, event.nowMs));
  return effects;
}

/** The contracts signed for a step. An agent that does not negotiate may still have inherited some. */
function listSigned({ bargaining, inherited }: Prosumer, step: number): HandedStep['contracts'] {
  return bargaining?.listSigned(step) ?? inherited.get(step)?.contracts ?? [];
}

function handOver(prosumer: Prosumer): Handover {
  const { options, view, decisions, open } = prosumer;
  if (!prosumer.isResumed) return options.handover!;

  const first = view === null ? 0 : openSteps(options.genesis, view.clockMs).first;
  return structuredClone({
    decidedUntil: Math.max(prosumer.decidedUntil, options.handover?.decidedUntil ?? 0),
    steps: decisions
      .filter(({ step }) => step >= first)
      .map((decision) => ({
        decision,
        orderAtMs: open.get(decision.step)?.orderAtMs ?? null,
        contracts: listSigned(prosumer, decision.step),
      })),
  });
}

/** Reopens the inherited steps with their signed energy reserved. Intents and offers are sent afresh. */
function resume(prosumer: Prosumer, view: MarketView, nowMs: number): void {
  const { options, bargaining, inherited } = prosumer;
  if (prosumer.isResumed) return;
  prosumer.isResumed = true;

  for (const [step, { decision, orderAtMs, contracts }] of inherited) {
    // The settings may have changed, so that the home no longer trades.
    const isOver = orderAtMs === null || step >= (options.steps ?? Number.POSITIVE_INFINITY);
    if (isOver && contracts.length === 0) continue;

    const endMs = isOver ? nowMs : orderAtMs;
    const mandate = mandateOf(decision, { startMs: Math.min(nowMs, endMs - 1), endMs });
    bargaining?.open({ ...mandate, signed: contracts, isOver }, view);
    if (!isOver) prosumer.open.set(step, { decision, orderAtMs });
  }
}

/** The part of a decision that the agent must not trade after all, and why; null: none. */
function findWithheld({ view, options }: Prosumer, { step, side, energyWh }: Decision): Withheld | null {
  if (view !== null && view.suspendedUntilStep > step)
    return { energyWh, reason: describeBan(view.suspendedUntilStep) };
  if (view?.pauseReason) return { energyWh, reason: `trading is paused: ${view.pauseReason}` };

  const orderedWh = (side === 'bid' ? 1 : -1) * (options.owner?.sumOrderedWh(step) ?? 0);
  if (orderedWh < 0) return { energyWh, reason: 'the owner has an order on the other side' };
  return orderedWh > 0 ? { energyWh: orderedWh, reason: `the owner has ordered ${orderedWh} Wh` } : null;
}

/** When a member decides on a step: after a quarter of its order window, as the newest reading has arrived by then. */
export function findDecisionMs({ fromMs, untilMs }: { fromMs: number; untilMs: number }): number {
  return fromMs + (untilMs - fromMs) / 4;
}

/** Decides each step that is due. */
function decide(prosumer: Prosumer, view: MarketView, nowMs: number): void {
  const { options, bargaining, decisions } = prosumer;
  const { genesis } = options;
  const { first, end } = openSteps(genesis, view.clockMs);

  // After a restart, the battery also needs a plan for the step in delivery.
  const earliest = options.recalled === undefined ? first : first - 1;
  for (
    let step = Math.max(earliest, prosumer.decidedUntil);
    step < Math.min(end, options.steps ?? end);
    step++
  ) {
    const { fromMs, untilMs } = sendWindow(genesis, step);
    const decideAtMs = findDecisionMs({ fromMs, untilMs });
    if (nowMs < decideAtMs && view.clockMs < decideAtMs) break;
    if (prosumer.awaitsReports(step, view, nowMs)) break;

    prosumer.decidedUntil = step + 1;
    const decision = prosumer.trader.decide(step, view);
    decision.atMs = nowMs;

    // The battery needs a new plan, but that can have another side or size than what the previous agent has traded on.
    if (step < (options.handover?.decidedUntil ?? 0)) continue;

    decisions.push(decision);
    if (decisions.length > MAX_DECISIONS) decisions.shift();

    if (decision.side === 'none') continue;

    // Once a step's commitments have closed, only the battery plan applies.
    if (view.clockMs >= untilMs) {
      decision.reason += '; not traded, as the orders had closed';
      continue;
    }

    // Before a restart the member may have signed contracts for this step. An order could then buy the same energy
    // twice, or be refused for taking the other side. The market clock lags, so the gate may be open after `untilMs`.
    const restartedMs = options.negotiation?.restartedMs ?? Number.NEGATIVE_INFINITY;
    if (decideAtMs <= restartedMs && restartedMs <= untilMs + (untilMs - fromMs)) {
      decision.reason += '; not traded, as the node restarted during this step';
      continue;
    }

    const endMs = chooseNegotiationEnd({ fromMs, untilMs }, nowMs);
    prosumer.open.set(step, { decision, orderAtMs: bargaining === null ? nowMs : endMs });
    if (bargaining === null || endMs <= nowMs) continue;
    bargaining.open(mandateOf(decision, { startMs: nowMs, endMs }), view);
  }
}

/**
 * Contracts and the order for the remainder both need a few blocks before the gate, so negotiation ends after three
 * quarters of the window. A gap between blocks can delay the decision that long; the member then negotiates briefly.
 */
function chooseNegotiationEnd(
  { fromMs, untilMs }: { fromMs: number; untilMs: number },
  nowMs: number,
): number {
  const windowMs = untilMs - fromMs;
  const briefMs = Math.min(nowMs + windowMs / 6, untilMs - windowMs / 16);
  return Math.max(nowMs, untilMs - windowMs / 4, Math.round(briefMs));
}

function mandateOf(decision: Decision, time: Pick<Mandate, 'startMs' | 'endMs'>): Mandate {
  const { step, energyWh, limitMicroEurPerKwh } = decision;
  return { step, side: decision.side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh, ...time };
}

/** Places an order for the uncontracted remainder of each decision that is due. */
function placeOrders(prosumer: Prosumer, nowMs: number): AgentEffect[] {
  const effects: AgentEffect[] = [];
  for (const { decision, orderAtMs } of prosumer.open.values()) {
    if (nowMs < orderAtMs) continue;

    const { step } = decision;
    // A partner that has just accepted leaves this energy out of its own order.
    if (prosumer.bargaining?.hasOpenOffer(step)) {
      prosumer.open.set(step, { decision, orderAtMs: nowMs + TICK_MS });
      continue;
    }

    prosumer.open.delete(step);
    const body = buildOrder(prosumer, decision);
    if (body !== null) effects.push({ type: 'order', body, decision });
  }

  return effects;
}

/** The order for what is left of a decision; null: none. Notes in the decision what was contracted and withheld. */
function buildOrder(prosumer: Prosumer, decision: Decision): TransactionBody | null {
  const { bargaining, options } = prosumer;
  const { step, limitMicroEurPerKwh } = decision;
  const signedWh = listSigned(prosumer, step).reduce((sum, { terms }) => sum + terms.energyWh, 0);
  let energyWh = Math.max(0, decision.energyWh - signedWh);
  decision.contractedWh = decision.energyWh - energyWh;

  const withhold = (withheldWh: number, reason: string): void => {
    energyWh -= withheldWh;
    decision.reason += `; ${withheldWh} Wh withheld, as ${reason}`;
  };

  const withheld = findWithheld(prosumer, decision);
  if (withheld !== null && energyWh > 0) withhold(Math.min(energyWh, withheld.energyWh), withheld.reason);
  if (energyWh < MIN_ORDER_WH) return null;

  const payload = { side: decision.side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh };
  const body = createBody({
    kind: 'order',
    step,
    account: options.account,
    sequence: AGENT_SEQUENCE,
    payload,
  });
  const conflict = options.owner?.findConflict(body, bargaining?.listUnmined() ?? []);
  if (!conflict) return body;

  withhold(energyWh, conflict);
  return null;
}
