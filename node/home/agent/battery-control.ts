/** A member's battery over time: its charge, its plans, its open offers, and the set-points that deliver its trades. */

import { stepAt } from '../../chain/market/windows.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import {
  agreedWhOf,
  type BatteryControlOptions,
  bookingOf,
  type Control,
  computeAllowanceWh,
  computeProbeWh,
  guideOf,
  limitGridWh,
  MAX_REPORT_AGE,
  type PlanningHorizon,
  projectWh,
  run,
  SIDES,
  type Side,
} from './battery-state.ts';
import { valueBattery } from './battery-values.ts';
import { createCompliance } from './compliance.ts';
import { boundFixedCharge, type FixedCharge, fixCharge } from './fixed-charge.ts';
import { createFollowing } from './following.ts';
import type {
  BatteryGuide,
  BatteryObstacle,
  ChainNews,
  Decision,
  Following,
  MarketView,
  MeteredStep,
} from './interface.ts';
import { type BatteryPlan, planBattery, type Quote } from './planning.ts';
import type { StepForecast } from './price-ladder.ts';

/** An offer is this multiple of the battery's share of the demand, as other batteries may be empty or full. */
const OFFER_SHARES = 3;
/**
 * A bid takes this many times the part of each step's surplus that would just fill the battery. Filling early from a
 * plentiful surplus gains nothing, and a cloud would make it charge from the grid.
 */
const FILLING_RESERVE = 1.4;
/** Share of the capacity that a charge sensor is trusted to resolve. */
const RESOLUTION_SHARE = 0.03;
/** Hours of offers over which their success is averaged. */
const SALES_HOURS = 36;
/** Without offers, the expected success recovers slowly; otherwise a battery without PV would never buy again. */
const RECOVERY_HOURS = 48;
/** The forecasts count as untrained for most of a day of readings, and as trained half a day later. */
const UNTRAINED_HOURS = 20;
const TRAINING_HOURS = 12;

/** A step that the battery plans. */
export interface PlannedStep {
  readonly prospects: PlanningHorizon;
  /** The latest forecast of the step itself. */
  readonly forecast: StepForecast;
  /** How the member reaches its neighbours: by orders, through the pool alone, or not at all. */
  readonly access: 'market' | 'pool' | 'none';
  /** The battery's part of the community's storage, 0..1. */
  readonly share: number;
}

export interface StepPlan
  extends Pick<Decision, 'loadWh' | 'pvWh' | 'storedBeforeWh' | 'storedAfterWh' | 'imbalanceWh' | 'battery'> {
  /** The battery's own offer, which replaces the order for the imbalance. */
  readonly offer: (Quote & { readonly side: Side }) | null;
  /** The reason why a battery that is configured to trade is not trading. */
  readonly obstacle: string | null;
}

export interface BatteryControl {
  readonly following: Following;
  /** Call once per step, in order. Without `planned`, the battery only serves its home. */
  plan(step: number, view: MarketView, planned: PlannedStep | null): StepPlan;
  /** Replaces the plan just made with a controller's energy. */
  fixCharge(step: number, plan: StepPlan, asked: FixedCharge): StepPlan;
  isChargeKnown(): boolean;
  salesShare(): number;
  guide(step: number): BatteryGuide | null;
  obstacles(step: number): BatteryObstacle[];
  /** Delivers this fill of the member's orders until the step has cleared. */
  expectFill(step: number, filledWh: number): void;
  learn(delivered: MeteredStep): void;
  news(news: ChainNews): void;
}

export function createBatteryControl(options: BatteryControlOptions): BatteryControl {
  const { genesis, account, battery, dispatcher, trading, start } = options;
  const stepsPerHour = HOUR_MS / genesis.params.stepNominalMs;
  const monitor = () => createCompliance(stepsPerHour, RESOLUTION_SHARE * battery.capacityWh);
  const control: Control = {
    ...options,
    reserveWh: Math.min(battery.capacityWh, trading?.reserveWh ?? 0),
    isEnabled: trading !== null && dispatcher === 'look-ahead' && battery.capacityWh > 0,
    bookings: new Map(),
    compliance: { bid: monitor(), ask: monitor() },
    storedWh: battery.initialWh ?? 0,
    nextStep: 0,
    netLoadWh: 0,
    plannedStep: -1,
    // A home that warms up knows its past week, so its first day needs no special caution.
    trainedHours: start === undefined ? 0 : UNTRAINED_HOURS + TRAINING_HOURS,
    salesShare: start?.record?.salesShare ?? 1,
    valued: null,
  };

  const book = (contracts: ChainNews['included'], sign: number) => {
    for (const { step, buyer, energyWh } of contracts) {
      bookingOf(control, step).contractedWh += sign * (buyer === account ? energyWh : -energyWh);
    }
  };

  return {
    following: createFollowing(control),
    plan: (step, view, planned) => planStep(control, step, view, planned),
    fixCharge: (step, plan, asked) => ({ ...plan, ...fixCharge(control, step, plan, asked) }),
    isChargeKnown: () => control.storedWh !== null,
    salesShare: () => control.salesShare,
    guide(step) {
      const booked = guideOf(control, step, agreedWhOf(control, step));
      const guide = booked?.chargeWh === undefined ? booked : boundFixedCharge(control, step, booked);
      const netLoadWh = control.bookings.get(step)?.netLoadWh;
      return guide?.gridWh === undefined || !netLoadWh ? guide : { ...guide, netLoadWh };
    },
    obstacles: (step) => findObstacles(control, step),
    expectFill(step, filledWh) {
      if (control.isEnabled) bookingOf(control, step).filledWh = filledWh;
    },
    learn: (delivered) => learn(control, delivered),
    news({ included, excluded, cleared }) {
      if (!control.isEnabled) return;
      book(excluded, -1);
      book(included, 1);
      for (const { step, agreedWh } of cleared) bookingOf(control, step).clearedWh = agreedWh;
    },
  };
}

function learn(control: Control, delivered: MeteredStep): void {
  const { step } = delivered;
  const { storedWh, nextStep } = control;
  if (step < nextStep) return;
  const measured =
    delivered.storedWh === null ? null : Math.min(delivered.storedWh, control.battery.capacityWh);
  const agreedWh = agreedWhOf(control, step);

  const sent = delivered.sent ?? guideOf(control, step, agreedWh);
  if (sent?.gridWh && step === nextStep && storedWh !== null && measured !== null) {
    control.compliance[sent.gridWh > 0 ? 'bid' : 'ask'].check(step, {
      measured,
      followed: run(control, delivered, storedWh, sent).storedWh,
      ignored: run(control, delivered, storedWh, { ...sent, gridWh: 0 }).storedWh,
    });
  }

  // A day's value curves are large, and a delivered step no longer needs them.
  const booking = control.bookings.get(step);
  if (booking !== undefined) booking.basis = null;

  const expectedWh = booking?.expectedWh ?? 0;
  const hours = control.genesis.params.stepNominalMs / HOUR_MS;
  const success = expectedWh > 0 ? Math.min(2, Math.max(0, -agreedWh) / expectedWh) : 1;
  const weight = hours / (expectedWh > 0 ? SALES_HOURS : RECOVERY_HOURS);
  control.salesShare = Math.min(1, control.salesShare + weight * (success - control.salesShare));
  control.trainedHours += hours;
  control.storedWh = measured;
  control.netLoadWh = delivered.loadWh - delivered.pvWh;
  control.nextStep = step + 1;
}

function findObstacles(control: Control, currentStep: number): BatteryObstacle[] {
  if (!control.isEnabled) return [];
  if (control.storedWh === null || currentStep - control.nextStep > MAX_REPORT_AGE) {
    return [{ cause: 'unreported' }];
  }
  if (currentStep - control.plannedStep > MAX_REPORT_AGE) return [{ cause: 'unplanned' }];

  return SIDES.filter((side) => control.compliance[side].isOnProbation(currentStep)).map((side) => ({
    cause: 'ignored',
    side,
    retryStep: control.compliance[side].pausedUntil(),
  }));
}

function describeObstacle(obstacle: BatteryObstacle, step: number): string {
  if (obstacle.cause !== 'ignored') return 'the battery does not trade: the home has not reported its charge';

  const verb = obstacle.side === 'bid' ? 'buy' : 'sell';
  const limit =
    step < obstacle.retryStep
      ? `does not ${verb} before step ${obstacle.retryStep}`
      : `${verb}s only a little`;
  return `the battery ${limit}: it did not follow its set-points`;
}

function lookAhead(
  control: Control,
  step: number,
  { prospects, forecast }: PlannedStep,
  isTrading: boolean,
): BatteryPlan {
  const { genesis, battery, reserveWh, trainedHours } = control;

  // A battery that does not export must not buy for resale.
  const salesShare = control.compliance.ask.isOnProbation(step) ? 0 : control.salesShare;
  const experience = Math.max(0, Math.min(1, (trainedHours - UNTRAINED_HOURS) / TRAINING_HOURS));

  const { firstStep, validSteps, day, limits, isTariffKnown, currencyScale } = prospects;
  if (
    control.valued?.prospects !== prospects ||
    control.valued.values.planning.options.isTrading !== isTrading
  ) {
    const durationMs = genesis.params.stepNominalMs;
    const options = {
      battery,
      durationMs,
      limits,
      isTrading,
      experience,
      salesShare,
      reserveWh,
      isTariffKnown,
      currencyScale,
    };
    control.valued = { prospects, values: valueBattery(options, day, validSteps) };
  }

  return planBattery(control.valued.values, step - firstStep, forecast);
}

/** The multiple of its share of the step's surplus that the battery bids for. */
function bidShares(
  control: Control,
  { prospects, forecast }: PlannedStep,
  step: number,
  storedWh: number,
): number {
  let surplusWh = -forecast.demandWh;
  for (const { demandWh } of prospects.day.slice(step - prospects.firstStep + 1)) {
    if (demandWh >= 0) break;
    surplusWh -= demandWh;
  }
  return Math.min(OFFER_SHARES, (FILLING_RESERVE * (control.battery.capacityWh - storedWh)) / surplusWh);
}

function offerOf(
  control: Control,
  { plan, planned }: { plan: BatteryPlan; planned: PlannedStep },
  steps: { from: number; until: number },
  imbalanceWh: number,
): StepPlan['offer'] {
  const { demandWh } = planned.forecast;
  const probeWh = computeProbeWh(control);

  // Try the side that the neighbours need first; otherwise leftover offers would keep the battery empty in a surplus.
  for (const side of demandWh < 0 ? SIDES : (['ask'] as const)) {
    const sign = side === 'bid' ? 1 : -1;
    const ownWh = Math.max(0, sign * imbalanceWh);
    const wantedWh = Math.max(0, -sign * demandWh);

    // If neighbours are on the same side, the home's imbalance needs a more aggressive limit than the battery's.
    if (wantedWh === 0 && ownWh > 0) continue;

    const storedWh = projectWh(control, steps, sign);
    const shares = side === 'bid' ? bidShares(control, planned, steps.until, storedWh) : OFFER_SHARES;
    const mostWh = Math.min(
      computeAllowanceWh(control, side, steps.until),
      Math.max(probeWh, shares * wantedWh),
    );

    const quote = plan[side](storedWh, ownWh + Math.min(wantedWh, mostWh));
    const energyWh = Math.min(quote.energyWh, ownWh + Math.floor(mostWh));
    if (energyWh > ownWh) return { side, energyWh, limitMicroEurPerKwh: quote.limitMicroEurPerKwh };
  }

  return null;
}

function planStep(control: Control, step: number, view: MarketView, planned: PlannedStep | null): StepPlan {
  const { genesis } = control;
  const currentStep = stepAt(genesis, view.clockMs);
  const steps = { from: Math.max(control.nextStep, currentStep - MAX_REPORT_AGE), until: step };
  const energy = planned?.forecast ?? control.energyAt(step);
  control.plannedStep = step;

  const obstacles = findObstacles(control, currentStep);
  const isTrading = control.isEnabled && obstacles.every(({ cause }) => cause === 'ignored');

  const storedBeforeWh = projectWh(control, steps, 0);
  const greedy = run(control, energy, storedBeforeWh, null);
  let flow = greedy;
  let offer: StepPlan['offer'] = null;

  if (planned !== null && control.storedWh !== null) {
    const plan = lookAhead(control, step, planned, isTrading);
    const access = isTrading ? planned.access : 'none';
    const booking = bookingOf(control, step);

    flow = run(control, energy, storedBeforeWh, plan.bounds);
    // Bounds are set only where they are expected to bind, so that forecast errors go to the battery first.
    if (flow.storedWh !== greedy.storedWh) booking.bounds = plan.bounds;
    booking.netLoadWh = energy.loadWh - energy.pvWh;

    // Only netting settles a flow that differs from the trades.
    if (access !== 'none' && view.isNetted(step)) {
      const { prospects, forecast, share } = planned;
      booking.basis = { values: control.valued!.values, index: step - prospects.firstStep, forecast, share };
    }

    const wantedWh = plan.gridWh(storedBeforeWh) || (access === 'pool' ? plan.pooledWh(storedBeforeWh) : 0);
    const gridWh = limitGridWh(control, step, wantedWh, booking.netLoadWh);
    if (gridWh !== 0) {
      booking.gridWh = gridWh;
      booking.bounds = plan.bounds;
      flow = run(control, energy, storedBeforeWh, guideOf(control, step, gridWh));
    } else if (access === 'market') {
      offer = offerOf(control, { plan, planned }, steps, flow.gridImportWh - flow.gridExportWh);
    }

    if (offer !== null) {
      booking.offeredWh = offer.side === 'bid' ? offer.energyWh : -offer.energyWh;
      booking.expectedWh = Math.max(0, Math.min(-booking.offeredWh, planned.forecast.demandWh));
      flow = run(control, energy, storedBeforeWh, guideOf(control, step, booking.offeredWh));
    }
  }

  const deviation = flow.storedWh > greedy.storedWh ? 'keeps' : 'leaves-room';
  return {
    loadWh: energy.loadWh,
    pvWh: energy.pvWh,
    storedBeforeWh,
    storedAfterWh: flow.storedWh,
    imbalanceWh: flow.gridImportWh - flow.gridExportWh,
    battery: flow.storedWh === greedy.storedWh ? 'greedy' : deviation,
    offer,
    obstacle: obstacles.map((obstacle) => describeObstacle(obstacle, step)).join('; ') || null,
  };
}
