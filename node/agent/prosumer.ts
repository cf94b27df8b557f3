/**
 * The prosumer's three decisions for every step: balance with the own battery, agree with other members on how much of
 * the rest at which price, and take what remains to the local auction. What nobody takes is the aggregator's, by the
 * settlement.
 */

import type { Battery } from '../household/battery.ts';
import { ASK, BID } from '../market/clearing/interface.ts';
import { calendarMs, connectionLimitWh, openSteps, sendWindow } from '../market/windows.ts';
import { createBody } from '../protocol/codec.ts';
import type { Genesis } from '../protocol/types.ts';
import { centralEuropeanTime } from '../util/calendar.ts';
import type { Rng } from '../util/rng.ts';
import { type BargainingOptions, createBargaining, type Mandate } from './bargaining.ts';
import { type Beliefs, createBeliefs, type Surroundings } from './beliefs.ts';
import type {
  Agent,
  AgentEffect,
  AgentEvent,
  BatteryGuide,
  Decision,
  Home,
  MarketView,
} from './interface.ts';
import { createOrderSizing, type OrderSizing } from './order-sizing.ts';
import { type Dispatcher, planStep, type StepPlan } from './planning.ts';
import type { PricingStrategy } from './pricing.ts';
import type { SizingName } from './sizing.ts';
import { type PastStep, rehearse } from './warm-up.ts';

/** Round-trip efficiency and ageing that the plan assumes. */
const EFFICIENCY_BPS = 9000;
const WEAR_MICRO_EUR_PER_KWH = 5000;
/** Imbalances below this are not worth a transaction. */
const MIN_ORDER_WH = 10;
const MAX_DECISIONS = 512;
/** Steps whose plan is kept for the battery. */
const KEPT_GUIDES = 256;

export interface ProsumerOptions {
  genesis: Genesis;
  account: number;
  neighbourhood: number;
  home: Home;
  pricing: PricingStrategy;
  dispatcher: Dispatcher;
  /** How much of an expected imbalance is traded, as the node's configuration says; absent: all of it. */
  sizing?: SizingName;
  usual: Surroundings['usual'];
  forecastPrices?: Surroundings['forecastPrices'];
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
  readonly beliefs: Beliefs;
  readonly sizing: OrderSizing;
  readonly bargaining: ReturnType<typeof createBargaining> | null;
  readonly decisions: Decision[];
  readonly open: Map<number, OpenDecision>;
  readonly guides: Map<number, BatteryGuide | null>;
  decidedUntil: number;
  view: MarketView | null;
}

function batteryOf({ batteryWh, batteryPowerW }: Home): Battery {
  return {
    capacityWh: batteryWh,
    powerW: batteryPowerW,
    efficiencyBps: EFFICIENCY_BPS,
    wearMicroEurPerKwh: WEAR_MICRO_EUR_PER_KWH,
  };
}

export function createProsumer(options: ProsumerOptions): Agent {
  const { genesis, home, usual, negotiation, rng, sizing = 'point', past = [] } = options;
  const { account, neighbourhood } = options;
  const own = { genesis, account, neighbourhood };
  const prosumer: Prosumer = {
    options,
    beliefs: createBeliefs({ genesis, home, usual, forecastPrices: options.forecastPrices }),
    sizing: createOrderSizing({ ...own, sizing }),
    bargaining: negotiation === null ? null : createBargaining({ ...negotiation, ...own, rng }),
    decisions: [],
    open: new Map(),
    guides: new Map(),
    decidedUntil: 0,
    view: null,
  };
  rehearse(
    {
      battery: batteryOf(home),
      durationMs: genesis.params.stepNominalMs,
      forecast: prosumer.beliefs.energy,
      hourOf: (step) => centralEuropeanTime(calendarMs(genesis, step)).hour,
      learn: prosumer.sizing.learn,
    },
    past,
  );
  return {
    step: (event) => onEvent(prosumer, event),
    guide: (step) => prosumer.guides.get(step) ?? null,
    nextTickMs() {
      const orders = [...prosumer.open.values()].map(({ orderAtMs }) => orderAtMs);
      const talk = prosumer.bargaining?.nextTickMs() ?? null;
      const next = Math.min(...orders, talk ?? Number.POSITIVE_INFINITY);
      return Number.isFinite(next) ? next : null;
    },
    decisions: () => prosumer.decisions,
    negotiations: () => prosumer.bargaining?.decisions() ?? [],
    hasRoomFor: (step, what) => prosumer.bargaining?.hasRoomFor(step, what) ?? false,
    contractedWh: (step) => prosumer.bargaining?.contractedWh(step) ?? 0,
  };
}

function onEvent(prosumer: Prosumer, event: AgentEvent): AgentEffect[] {
  if (event.type === 'delivered') {
    prosumer.beliefs.learn(event.delivered);
    return [];
  }
  const effects: AgentEffect[] = [];
  if (event.type === 'tip') {
    prosumer.view = event.view;
    prosumer.beliefs.observe(event.view);
    prosumer.sizing.news(event.news);
    decide(prosumer, event.view, event.nowMs);
  }
  effects.push(...(prosumer.bargaining?.step(event, prosumer.view) ?? []));
  effects.push(...placeOrders(prosumer, event.nowMs));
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
    const { decision, plan } = decideStep(prosumer, step, view);
    rememberGuide(prosumer, step, plan.guide);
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

function rememberGuide({ guides }: Prosumer, step: number, guide: BatteryGuide | null): void {
  guides.set(step, guide);
  if (guides.size > KEPT_GUIDES) guides.delete(guides.keys().next().value!);
}

function decideStep(
  { options, beliefs, sizing }: Prosumer,
  step: number,
  view: MarketView,
): { decision: Decision; plan: StepPlan } {
  const { genesis, home, pricing, rng, dispatcher } = options;
  const plan = planStep({ genesis, battery: batteryOf(home), dispatcher, beliefs }, step, view);
  const leftWh = Math.min(Math.abs(plan.imbalanceWh), connectionLimitWh(genesis, home.connectionW));
  const base = {
    step,
    loadWh: plan.loadWh,
    pvWh: plan.pvWh,
    storedBeforeWh: plan.storedBeforeWh,
    storedAfterWh: plan.storedAfterWh,
    imbalanceWh: plan.imbalanceWh,
    contractedWh: 0,
    battery: plan.battery,
  };
  const nothing = (reason: string) => ({
    plan,
    decision: { ...base, side: 'none' as const, energyWh: 0, limitMicroEurPerKwh: 0, reason },
  });
  if (leftWh < MIN_ORDER_WH) {
    sizing.expect(step, plan);
    return nothing(`the battery balances all but ${leftWh} Wh`);
  }
  const side = plan.imbalanceWh > 0 ? 'bid' : 'ask';
  const wantedMicroEurPerKwh = pricing.limit(side, { genesis, step, view }, rng);
  const order = sizing.order(step, plan, { view, limitMicroEurPerKwh: wantedMicroEurPerKwh });
  const { limitMicroEurPerKwh } = order;
  const energyWh = Math.min(order.energyWh, leftWh);
  const what = `${side === 'bid' ? 'deficit' : 'surplus'} of ${leftWh} Wh after the battery`;
  if (energyWh < MIN_ORDER_WH) return nothing(`${what}, limited to ${energyWh} Wh by forecast uncertainty`);
  const part = energyWh === leftWh ? '' : `, ${energyWh} Wh of it hedged against forecast errors`;
  const reason = `${what}${part}, priced by ${pricing.name}`;
  return { plan, decision: { ...base, side, energyWh, limitMicroEurPerKwh, reason } };
}

/** Orders for what negotiation has left of the decisions whose time has come. */
function placeOrders(prosumer: Prosumer, nowMs: number): AgentEffect[] {
  const effects: AgentEffect[] = [];
  for (const [step, { decision, orderAtMs }] of prosumer.open) {
    if (nowMs < orderAtMs) continue;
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
