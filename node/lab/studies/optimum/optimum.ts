/** The least cost of a community with perfect foresight and all devices coordinated, solved in overlapping windows. */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { HomeEnergy } from '../../../home/agent/home-forecast.ts';
import type { PriceBand } from '../../../home/agent/pricing.ts';
import { isEligible } from '../../../inputs/tariffs/italy.ts';
import { incentiveRates } from '../../../inputs/tariffs/italy-rates.ts';
import type { IncentiveSpec } from '../../../inputs/tariffs/schema.ts';
import type { SupplierTerms } from '../../../inputs/tariffs/supplier.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { idleNetWh, type LimitContext, limitsOf } from './limits.ts';
import { loadHighs } from './linear-model.ts';
import { type MemberOptions, optimumMembers } from './members.ts';
import { type Pool, poolDevices } from './pools.ts';
import { type PoolState, solveWindow } from './programme.ts';
import { type CostedStep, createTotals, type OptimumTotals } from './totals.ts';

export interface OptimumOptions extends MemberOptions {
  /** How many steps will be added. */
  readonly steps: number;
  /** Earlier steps are dispatched, but left out of the result. Default: 0. */
  readonly firstCountedStep?: number;
  /** Local time minus UTC at an instant. */
  offsetMs(utcMs: number): number;
  /** Whether any step has charges on shared energy. */
  readonly hasCharges: boolean;
  readonly incentive?: IncentiveSpec | undefined;
}

interface OptimumStep {
  readonly step: number;
  readonly wholesaleMicroEurPerKwh: number;
  /** The community's; a member's own supplier replaces the purchase and feed-in prices. */
  readonly prices: PriceBand;
  /** By member, without cars and water heaters and before curtailment; undefined for a non-participant. */
  readonly energy: readonly (HomeEnergy | undefined)[];
}

export interface Optimum extends OptimumTotals {
  /** Dissimilar devices were merged, or a meter may alternate between import and export within a step. */
  readonly isLowerBound: boolean;
}

export interface OptimumSolver {
  /** Takes the steps in order. */
  add(step: OptimumStep): void;
  /** Call after the last step. */
  result(): Optimum;
}

/** Target pools x steps of a window, within `WINDOW_DAYS`: solving time grows superlinearly with this size. */
const WINDOW_SIZE = 1500;
const WINDOW_DAYS = { min: 6, max: 45 };
const LOOK_AHEAD_SHARE = 1 / 3;

/** Returns how many of the waiting steps to dispatch now. A peak charge needs whole months, and an incentive whole hours. */
function windowRule(pools: readonly Pool[], stepMs: number): (steps: readonly CostedStep[]) => number {
  if (pools.length === 0) return (steps) => steps.length;

  const perDay = DAY_MS / stepMs;
  if (pools.some(({ hasPeakCharge }) => hasPeakCharge)) {
    return (steps) => {
      const kept = Math.floor(steps.length - LOOK_AHEAD_SHARE * WINDOW_DAYS.min * perDay);
      return kept > 0 && steps[kept]!.month !== steps[0]!.month ? kept : 0;
    };
  }

  const most = Math.max(
    WINDOW_DAYS.min * perDay,
    Math.min(WINDOW_DAYS.max * perDay, WINDOW_SIZE / pools.length),
  );
  return (steps) => {
    if (steps.length <= most) return 0;
    const { hour } = steps[Math.round((1 - LOOK_AHEAD_SHARE) * most)]!;
    return steps.findIndex((step) => step.hour === hour);
  };
}

/** A partial month is charged pro rata. */
function peakPrice(terms: SupplierTerms, step: number, steps: number): number {
  const { fromStep, untilStep } = terms.monthAt(step);
  const share = (Math.min(untilStep, steps) - Math.max(fromStep, 0)) / (untilStep - fromStep);
  return ((Number(terms.peakNanoEurPerKw) / 1e9) * share * HOUR_MS) / terms.stepMs;
}

function costedStep(
  { step, wholesaleMicroEurPerKwh, prices, energy }: OptimumStep,
  startMs: number,
  { suppliers, pools }: { suppliers: readonly (SupplierTerms | null)[]; pools: readonly Pool[] },
  context: LimitContext,
): CostedStep {
  const flows = suppliers.map((terms) => {
    const own = terms?.pricesAt(step, wholesaleMicroEurPerKwh) ?? prices;
    return { buy: own.buyMicroEurPerKwh / 1e6, sell: own.sellMicroEurPerKwh / 1e6, imports: 0, exports: 0 };
  });

  const netWh = context.members.map((member, m) => {
    const home = energy[m];
    const wh = home === undefined ? 0 : idleNetWh(member, home, context.stepMs);
    if (wh > 0) flows[member.supplier]!.imports += wh / 1000;
    else flows[member.supplier]!.exports -= wh / 1000;
    return wh;
  });

  const now = { startMs, energy, hasNegativePrice: flows.some(({ sell }) => sell < 0) };
  return {
    step,
    hour: Math.floor(startMs / HOUR_MS),
    month: suppliers.find((terms) => terms !== null)?.monthAt(step).fromStep ?? 0,
    wholesaleMicroEurPerKwh,
    charges: prices.chargesMicroEurPerKwh / 1e6,
    flows,
    netWh,
    limits: pools.map((pool) => limitsOf(pool, context, now)),
  };
}

/** A pool's stores before the first step, in kWh. */
function openingState({ initialWh, kinds, members }: Pool, models: OptimumOptions['models']): PoolState {
  const owedWh = kinds.map(() => 0);
  for (const member of members) {
    const { flexible = [], start } = models[member] ?? {};
    for (const [i, { kind }] of flexible.entries()) {
      if (kinds.includes(kind)) owedWh[kinds.indexOf(kind)]! += start?.stores.flexible[i]?.owedWh ?? 0;
    }
  }

  return [initialWh, ...owedWh].map((wh) => wh / 1000);
}

/**
 * Loads HiGHS only if there is a device to dispatch. Battery wear and inconvenience are not payments and are ignored.
 */
export async function createOptimumSolver(options: OptimumOptions): Promise<OptimumSolver> {
  const { calendar, offsetMs, models, firstCountedStep = 0 } = options;
  const incentive = isEligible(options.homes.length) ? options.incentive : undefined;
  const stepMs = calendar.params.stepNominalMs;

  const { members, suppliers } = optimumMembers(options);
  const hasIncentive = incentive !== undefined;
  const takesTurns = suppliers.length > 1 || hasIncentive;
  const { pools, isRelaxed } = poolDevices(members, options.hasCharges || takesTurns);
  const highs = pools.length === 0 ? null : await loadHighs();

  const period = { offsetMs, fromMs: calendarMs(calendar, 0), untilMs: calendarMs(calendar, options.steps) };
  const isOpenEnded = models.some((model) => model?.start);
  const context = { members, calendar: isOpenEnded ? { offsetMs } : period, stepMs, hasIncentive };
  const totals = createTotals({ members, suppliers, pools, calendar, incentive });
  const stepsToKeep = windowRule(pools, stepMs);

  const steps: CostedStep[] = [];
  let states = pools.map((pool) => openingState(pool, models));
  let turnsMayPay = suppliers.length > 1;

  const rateOf = (hour: readonly CostedStep[]): number => {
    const wholesale = meanBy(hour, (step) => step.wholesaleMicroEurPerKwh);
    const { premium, valorisation } = incentiveRates(
      incentive!,
      calendarMs(calendar, hour[0]!.step),
      wholesale,
    );
    const rate = (premium + valorisation) / 1e6;
    turnsMayPay ||= hour.some(({ charges }) => rate > charges);
    return rate;
  };

  const terms = {
    pools,
    steps,
    takesTurns,
    incentiveOf: hasIncentive ? rateOf : null,
    peakPriceOf: (supplier: number, step: number) => peakPrice(suppliers[supplier]!, step, options.steps),
  };

  const advance = (keptSteps: number): void => {
    if (keptSteps === 0) return;
    if (highs !== null) states = solveWindow(highs, { ...terms, states, keptSteps });
    for (const step of steps.splice(0, keptSteps)) if (step.step >= firstCountedStep) totals.add(step);
  };

  const mayTurn = (member: number) => !hasIncentive || (members[member]!.hasLoad && members[member]!.hasPv);
  return {
    add(step) {
      steps.push(costedStep(step, calendarMs(calendar, step.step), { suppliers, pools }, context));
      advance(stepsToKeep(steps));
    },
    result() {
      advance(steps.length);
      const hasTurns = turnsMayPay && pools.some((pool) => pool.members.some(mayTurn));
      return { ...totals.result(), isLowerBound: isRelaxed || hasTurns };
    },
  };
}
