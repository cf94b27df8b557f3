/** Decides a member's order and limit for a step. Nodes and market-only studies share this code. */

import { isInverted } from '../../chain/market/tariff.ts';
import { calendarMs, connectionLimitWh } from '../../chain/market/windows.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import type { Rng } from '../../platform/util/rng.ts';
import type { StepPlan } from './battery-control.ts';
import type { ControllerLink } from './controller/interface.ts';
import { hasMarket } from './effective-prices.ts';
import { createHomePlanner, type HomePlanner, type HomePlannerOptions } from './home-planner.ts';
import { type Decision, type MarketView, MIN_ORDER_WH } from './interface.ts';
import { createOrderSizing } from './order-sizing.ts';
import type { PricingStrategy } from './pricing.ts';
import { describeBalance, describeBan, describeBatteryOffer, describeImbalance } from './reasons.ts';
import { needsReportedPrice } from './report-wait.ts';
import type { SizingName } from './sizing.ts';
import { type SteeredStep, steerStep } from './steering.ts';
import { type PastStep, warmUp } from './warm-up.ts';

/** After more steps without a report the oracles are taken to be down, and the chain keeps its last price. */
const MAX_LATE_STEPS = 3;

export interface TraderOptions extends HomePlannerOptions {
  readonly neighbourhood: number;
  readonly pricing: PricingStrategy;
  readonly sizing: SizingName;
  /** The home's load and PV before the first decision, in order. */
  readonly past: readonly PastStep[];
  readonly rng: Rng;
  /** May change the planner's orders and the battery's energy; absent: none. */
  readonly controller?: ControllerLink | undefined;
}

export interface Trader extends Omit<HomePlanner, 'plan' | 'isAlone'> {
  /** Call once per step, in order. */
  decide(step: number, view: MarketView): Decision;
}

type Order = Pick<Decision, 'side' | 'energyWh' | 'limitMicroEurPerKwh' | 'reason'>;

const noOrder = (reason: string): Order => ({ side: 'none', energyWh: 0, limitMicroEurPerKwh: 0, reason });

function steerOrder(steered: SteeredStep, planned: Order, mayOrder: boolean): Order {
  const { side, energyWh, limitMicroEurPerKwh } = planned;
  const proposed = side === 'none' ? null : { side, energyWh, limitMicroEurPerKwh };
  const order = mayOrder ? steered.steerOrder(proposed) : proposed;

  const reason = [planned.reason, ...steered.notes].join('; ');
  return order === null || order.energyWh < MIN_ORDER_WH ? noOrder(reason) : { ...order, reason };
}

function describeDecision(step: number, plan: StepPlan, order: Order): Decision {
  const { side, energyWh, limitMicroEurPerKwh, reason } = order;
  const { loadWh, pvWh, storedBeforeWh, storedAfterWh, imbalanceWh, obstacle } = plan;
  return {
    step,
    loadWh,
    pvWh,
    storedBeforeWh,
    storedAfterWh,
    imbalanceWh,
    contractedWh: 0,
    battery: plan.battery,
    side,
    energyWh,
    limitMicroEurPerKwh,
    reason: obstacle === null ? reason : `${reason}; ${obstacle}`,
  };
}

export function createTrader(options: TraderOptions): Trader {
  const { genesis, battery, forecast, pricing, rng } = options;
  const sizing = createOrderSizing(options);
  const control = createHomePlanner(options);
  const connectionWh = connectionLimitWh(genesis, options.connectionW);
  const clock = localClock(genesis.policy);
  const hourOf = (step: number) => clock(calendarMs(genesis, step)).hour;

  warmUp(
    { battery, durationMs: genesis.params.stepNominalMs, forecast, hourOf, learn: sizing.learn },
    options.past,
  );

  let reportedStep = Number.NEGATIVE_INFINITY;

  const orderOf = (step: number, plan: StepPlan, view: MarketView): Order => {
    if (control.isAlone()) return noOrder('the member has no neighbours');
    if (view.suspendedUntilStep > step) return noOrder(describeBan(view.suspendedUntilStep));
    if (view.pauseReason) return noOrder(`trading is paused: ${view.pauseReason}`);

    const leftWh = Math.min(Math.abs(plan.imbalanceWh), connectionWh);
    if (leftWh < MIN_ORDER_WH) return noOrder(describeBalance(plan));

    // A limit based on an older wholesale price can lie outside this step's spread; the pool never does.
    const isPriceLate = reportedStep < step && step - reportedStep <= MAX_LATE_STEPS;
    if (isPriceLate && needsReportedPrice(view, step)) {
      return noOrder(`the wholesale price is not reported yet, so ${leftWh} Wh are left to netting`);
    }

    const { prices, demandWh } = options.community.at(step, view);
    if (isInverted(prices))
      return noOrder('the feed-in price exceeds the purchase price, which voids trades');
    if (!hasMarket(prices)) {
      return noOrder(`charges on shared energy leave no gain, so ${leftWh} Wh are left to netting`);
    }

    if (plan.offer !== null) {
      const { side, limitMicroEurPerKwh } = plan.offer;
      const reason = describeBatteryOffer(plan, side, leftWh);
      return { side, energyWh: leftWh, limitMicroEurPerKwh, reason };
    }

    const side = plan.imbalanceWh > 0 ? 'bid' : 'ask';
    const isCrowded = demandWh * plan.imbalanceWh > 0;
    const limit = pricing.limit(side, { genesis, step, view, isCrowded }, rng);
    const order = sizing.order(step, plan, { view, limitMicroEurPerKwh: limit.microEurPerKwh });

    const energyWh = Math.min(order.energyWh, leftWh);
    const what = describeImbalance(plan, leftWh);
    if (energyWh < MIN_ORDER_WH) return noOrder(`${what}, limited to ${energyWh} Wh by forecast uncertainty`);

    const { limitMicroEurPerKwh } = order;
    const part = energyWh === leftWh ? '' : `, limited to ${energyWh} Wh by forecast uncertainty`;
    const hedge =
      limitMicroEurPerKwh === limit.microEurPerKwh
        ? ''
        : `, then tightened from ${limit.microEurPerKwh} against forecast errors`;
    return { side, energyWh, limitMicroEurPerKwh, reason: `${what}${part}; ${limit.origin}${hedge}` };
  };

  return {
    ...control,
    news(news) {
      control.news(news);
      sizing.news(news);
    },
    decide(step, view) {
      if (view.references.has(step)) reportedStep = step;
      const plan = control.plan(step, view);
      const link = options.controller;
      if (link === undefined) return describeDecision(step, plan, orderOf(step, plan, view));

      const steered = steerStep({ options, planner: control, link }, step, view, plan);
      const mayOrder = !control.isAlone() && view.suspendedUntilStep <= step && !view.pauseReason;
      return describeDecision(
        step,
        steered.plan,
        steerOrder(steered, orderOf(step, steered.plan, view), mayOrder),
      );
    },
  };
}
