/** Self-balancing with foresight: when to charge and discharge, given a forecast of the own net load and both tariffs. */

import { type Battery, type BatteryResult, greedyBattery, powerLimitWh } from '../household/battery.ts';
import { BPS_ONE, floorDiv, valueNanoEur } from '../protocol/units.ts';
import { assert } from '../util/errors.ts';
import {
  clipMove,
  createMoves,
  type DispatchInterval,
  type DispatchPermissions,
  type Moves,
  moveCost,
  terminalOfMove,
} from './dispatch-moves.ts';
import { chargeValues, createLevelGrid, type LevelGrid, levelWh, valueAt } from './dispatch-values.ts';

export type { DispatchInterval } from './dispatch-moves.ts';

/** A level for every per cent of the capacity. */
const DEFAULT_LEVELS = 101;

export interface DispatchOptions extends DispatchPermissions {
  /** Worth of the charge left at the end, microEUR/kWh; otherwise `finalValue`. */
  readonly finalValueMicroEurPerKwh?: number;
  /**
   * What a kWh must at least be expected to bring for the plan to leave the seed's rule, microEUR; default 0. Forecasts err:
   * what the rule does now is certain, what a plan hopes for later is not.
   */
  readonly cautionMicroEurPerKwh?: number;
  /** Charge levels of the planner, at least 2; capacityWh + 1 and more make it exact. */
  readonly levels?: number;
}

/** Caution of members who plan with their own forecasts; docs/market-figures.md compares it with none. */
export const FORECAST_CAUTION_MICRO_EUR_PER_KWH = 15_000;

/** Parts and sum of a plan's cost; exact, nothing is rounded. */
export interface DispatchCost {
  /** The bill: import at the buying price less export at the selling price. */
  readonly gridNanoEur: bigint;
  readonly wearNanoEur: bigint;
  /** Worth of the charge left at the end. */
  readonly finalNanoEur: bigint;
  /** gridNanoEur + wearNanoEur - finalNanoEur: what the planner minimises. */
  readonly costNanoEur: bigint;
}

export interface DispatchPlan extends DispatchCost {
  /** Energy flows, one entry per interval; `storedWh` is the charge at its end. */
  readonly intervals: readonly BatteryResult[];
}

/**
 * The cheapest plan by dynamic programming over charge levels, for any signs and order of prices. It obeys
 * greedyBattery's physics: whole Wh, the loss taken while charging and rounded down, and in no interval both import and
 * export. Without caution it is exact if the levels are 1 Wh apart, and otherwise never worse than leaving the battery
 * alone; with any it is never worse than greedyDispatch, at the same final value. Of equally cheap moves it takes the seed's (what is stored or saved early
 * no forecast error can take away), then the least. Asserts integers in range, and that no sum can reach 2^53 nanoEUR.
 */
export function planDispatch(
  battery: Battery,
  storedWh: number,
  intervals: readonly DispatchInterval[],
  options: DispatchOptions,
): DispatchPlan {
  const finalValueMicroEurPerKwh = options.finalValueMicroEurPerKwh ?? finalValue(battery, intervals);
  const levels = options.levels ?? DEFAULT_LEVELS;
  validateInput(battery, storedWh, intervals, options);
  assert(Number.isSafeInteger(levels) && levels >= 2, 'levels is an integer >= 2');
  const greedy = greedyDispatch(battery, storedWh, intervals, options);
  const { capacityWh } = battery;
  const { cautionMicroEurPerKwh = 0 } = options;
  if (capacityWh === 0 || powerLimitWh(battery.powerW, options.durationMs) === 0) return greedy;
  const moves = intervals.map((interval) => createMoves(battery, interval, options));
  assertExact(capacityWh * (Math.abs(finalValueMicroEurPerKwh) + cautionMicroEurPerKwh), moves);
  const grid = createLevelGrid(capacityWh, levels);
  const values = chargeValues(grid, moves, finalValueMicroEurPerKwh);
  const given = { battery, storedWh, intervals, finalValueMicroEurPerKwh };
  let best = greedy;
  const planned = walk(moves, storedWh, (move, storedNowWh, t) =>
    cheapestMove(grid, values, (t + 1) * grid.count, {
      ...{ moves: move, storedWh: storedNowWh, cautionMicroEurPerKwh },
    }),
  );
  // To leave the battery alone is anything but cautious.
  const idle = cautionMicroEurPerKwh === 0 ? [walk(moves, storedWh, () => 0)] : [];
  for (const flows of [planned, ...idle]) {
    const plan = priced(given, flows);
    if (plan.costNanoEur < best.costNanoEur) best = plan;
  }
  return best;
}

/** The seed's rule over many intervals, priced alike. It never charges from the grid nor exports from the battery. */
export function greedyDispatch(
  battery: Battery,
  storedWh: number,
  intervals: readonly DispatchInterval[],
  options: DispatchOptions,
): DispatchPlan {
  validateInput(battery, storedWh, intervals, options);
  const { capacityWh, powerW, efficiencyBps } = battery;
  const { durationMs } = options;
  const flows: BatteryResult[] = [];
  let chargeWh = storedWh;
  for (const { netLoadWh } of intervals) {
    const flow = greedyBattery({
      netLoadWh,
      storedWh: chargeWh,
      capacityWh,
      powerW,
      durationMs,
      efficiencyBps,
    });
    flows.push(flow);
    chargeWh = flow.storedWh;
  }
  const finalValueMicroEurPerKwh = options.finalValueMicroEurPerKwh ?? finalValue(battery, intervals);
  return priced({ battery, storedWh, intervals, finalValueMicroEurPerKwh }, flows);
}

/**
 * Worth of a kWh left at the end unless the caller knows better: the lowest price of import in the forecast less wear
 * less 1 microEUR, at least 0. Covering a deficit at any price of import then always beats keeping the charge and nothing is
 * bought only to be kept (no hoarding), while the charge is exported only for more than it is worth at home (no dumping).
 */
export function finalValue(battery: Battery, intervals: readonly DispatchInterval[]): number {
  if (intervals.length === 0) return 0;
  let lowest = Infinity;
  for (const { buyMicroEurPerKwh } of intervals) lowest = Math.min(lowest, buyMicroEurPerKwh);
  return Math.max(0, lowest - battery.wearMicroEurPerKwh - 1);
}

/** Cost of given flows under given prices: a plan's own, or another forecast's or the meter's. */
export function dispatchCost(
  battery: Battery,
  storedWh: number,
  intervals: readonly DispatchInterval[],
  given: { flows: readonly BatteryResult[]; finalValueMicroEurPerKwh: number },
): DispatchCost {
  const { flows, finalValueMicroEurPerKwh } = given;
  assert(flows.length === intervals.length, 'one flow per interval');
  let gridNanoEur = 0n;
  let dischargedWh = 0;
  let chargeWh = storedWh;
  for (const [t, flow] of flows.entries()) {
    const { buyMicroEurPerKwh, sellMicroEurPerKwh } = intervals[t]!;
    gridNanoEur +=
      valueNanoEur(flow.gridImportWh, buyMicroEurPerKwh) -
      valueNanoEur(flow.gridExportWh, sellMicroEurPerKwh);
    dischargedWh += Math.max(0, chargeWh - flow.storedWh);
    chargeWh = flow.storedWh;
  }
  const wearNanoEur = valueNanoEur(dischargedWh, battery.wearMicroEurPerKwh);
  const finalNanoEur = valueNanoEur(chargeWh, finalValueMicroEurPerKwh);
  return { gridNanoEur, wearNanoEur, finalNanoEur, costNanoEur: gridNanoEur + wearNanoEur - finalNanoEur };
}

/**
 * Share of the PV that served the own load, and of the load that the own PV served, rounded down to 0..10 000; 0 without
 * PV or without load. Stored energy counts when it is used, its loss never (Luthander et al. 2015, Applied Energy 142); what
 * was charged from the grid is subtracted, and what was stored before the first interval counts as own PV.
 */
export function selfConsumption(
  plan: DispatchPlan,
  intervals: readonly { readonly pvWh: number; readonly loadWh: number }[],
): { selfConsumptionBps: number; selfSufficiencyBps: number; gridNanoEur: bigint } {
  assert(plan.intervals.length === intervals.length, 'one flow per interval');
  let usedWh = 0;
  let totalPvWh = 0;
  let totalLoadWh = 0;
  for (const [t, { pvWh, loadWh }] of intervals.entries()) {
    usedWh += loadWh - plan.intervals[t]!.gridImportWh;
    totalPvWh += pvWh;
    totalLoadWh += loadWh;
  }
  return {
    selfConsumptionBps: shareBps(usedWh, totalPvWh),
    selfSufficiencyBps: shareBps(usedWh, totalLoadWh),
    gridNanoEur: plan.gridNanoEur,
  };
}

function shareBps(partWh: number, wholeWh: number): number {
  if (wholeWh <= 0 || partWh <= 0) return 0;
  if (partWh >= wholeWh) return BPS_ONE;
  return Number(floorDiv(BigInt(partWh) * BigInt(BPS_ONE), BigInt(wholeWh)));
}

/** Carries out one move per interval, in order of time. */
function walk(
  moves: readonly Moves[],
  storedWh: number,
  choose: (moves: Moves, storedWh: number, t: number) => number,
): BatteryResult[] {
  let chargeWh = storedWh;
  return moves.map((move, t) => {
    const moveWh = choose(move, chargeWh, t);
    const terminalWh = terminalOfMove(move, moveWh);
    const netWh = move.netLoadWh + terminalWh;
    chargeWh += moveWh;
    return {
      storedWh: chargeWh,
      gridImportWh: Math.max(0, netWh),
      gridExportWh: Math.max(0, -netWh),
      lossWh: terminalWh - moveWh,
    };
  });
}

/** The first move of the cheapest way on from a charge; the least costs after it start at `row`. */
function cheapestMove(
  grid: LevelGrid,
  values: Float64Array,
  row: number,
  now: { moves: Moves; storedWh: number; cautionMicroEurPerKwh: number },
): number {
  const { moves, storedWh, cautionMicroEurPerKwh } = now;
  const { capacityWh, stepWh, count } = grid;
  const balanceWh = clipMove(moves.balanceWh, storedWh, capacityWh);
  const totalCost = (moveWh: number) =>
    moveCost(moves, moveWh) +
    valueAt(grid, values, row, storedWh + moveWh) +
    Math.abs(moveWh - balanceWh) * cautionMicroEurPerKwh;
  const downWh = clipMove(-moves.dischargeLimitWh, storedWh, capacityWh);
  const upWh = clipMove(moves.gainLimitWh, storedWh, capacityWh);
  let bestWh = balanceWh;
  let bestCost = totalCost(balanceWh);
  const consider = (moveWh: number) => {
    const cost = totalCost(moveWh);
    const isSmaller = bestWh !== balanceWh && Math.abs(moveWh) < Math.abs(bestWh);
    if (cost < bestCost || (cost === bestCost && isSmaller)) {
      bestWh = moveWh;
      bestCost = cost;
    }
  };
  consider(0);
  consider(downWh);
  consider(upWh);
  const lowest = Math.ceil((storedWh + downWh) / stepWh);
  for (let level = lowest; level < count; level++) {
    const moveWh = levelWh(grid, level) - storedWh;
    if (moveWh > upWh) break;
    consider(moveWh);
  }
  return bestWh;
}

function priced(
  given: {
    battery: Battery;
    storedWh: number;
    intervals: readonly DispatchInterval[];
    finalValueMicroEurPerKwh: number;
  },
  flows: readonly BatteryResult[],
): DispatchPlan {
  const { battery, storedWh, intervals, finalValueMicroEurPerKwh } = given;
  const cost = dispatchCost(battery, storedWh, intervals, { flows, finalValueMicroEurPerKwh });
  return { intervals: flows, ...cost };
}

function validateInput(
  battery: Battery,
  storedWh: number,
  intervals: readonly DispatchInterval[],
  options: DispatchOptions,
): void {
  const { capacityWh, powerW, efficiencyBps, wearMicroEurPerKwh } = battery;
  assert(Number.isSafeInteger(capacityWh) && capacityWh >= 0, 'capacityWh is an integer >= 0');
  assert(Number.isSafeInteger(powerW) && powerW >= 0, 'powerW is an integer >= 0');
  assert(
    Number.isInteger(efficiencyBps) && efficiencyBps >= 1 && efficiencyBps <= BPS_ONE,
    'efficiencyBps in 1..10000',
  );
  assert(Number.isSafeInteger(wearMicroEurPerKwh) && wearMicroEurPerKwh >= 0, 'wear is an integer >= 0');
  assert(
    Number.isSafeInteger(storedWh) && storedWh >= 0 && storedWh <= capacityWh,
    'storedWh fits the capacity',
  );
  assert(
    Number.isSafeInteger(options.durationMs) && options.durationMs >= 0,
    'durationMs is an integer >= 0',
  );
  const { finalValueMicroEurPerKwh = 0, cautionMicroEurPerKwh = 0 } = options;
  assert(Number.isSafeInteger(finalValueMicroEurPerKwh), 'finalValueMicroEurPerKwh is an integer');
  assert(
    Number.isSafeInteger(cautionMicroEurPerKwh) && cautionMicroEurPerKwh >= 0,
    'cautionMicroEurPerKwh is an integer >= 0',
  );
  for (const { netLoadWh, buyMicroEurPerKwh, sellMicroEurPerKwh } of intervals) {
    assert(Number.isSafeInteger(netLoadWh), 'netLoadWh is an integer');
    assert(Number.isSafeInteger(buyMicroEurPerKwh), 'buyMicroEurPerKwh is an integer');
    assert(Number.isSafeInteger(sellMicroEurPerKwh), 'sellMicroEurPerKwh is an integer');
  }
}

/** Doubles hold every sum of the planner exactly if the sum of all magnitudes does. */
function assertExact(finalNanoEur: number, moves: readonly Moves[]): void {
  let mostNanoEur = finalNanoEur;
  for (const move of moves) {
    const energyWh = Math.abs(move.netLoadWh) + Math.max(move.takenLimitWh, move.dischargeLimitWh);
    const price = Math.max(Math.abs(move.buyMicroEurPerKwh), Math.abs(move.sellMicroEurPerKwh));
    mostNanoEur += energyWh * (price + move.wearMicroEurPerKwh);
  }
  assert(mostNanoEur <= Number.MAX_SAFE_INTEGER, 'costs stay below 2^53 nanoEUR');
}
