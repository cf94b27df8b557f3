/** The dispatch of all pools over a window of steps as a linear programme, in kWh and currency units. */
import type { Highs } from 'highs';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { getOrInsert } from '../../../platform/util/maps.ts';
import type { PoolLimits } from './limits.ts';
import { type Entries, LinearModel } from './linear-model.ts';
import { addIncentive, addMarket, type MarketStep, type Meter, type MeterSide } from './market.ts';
import type { Pool } from './pools.ts';

export interface DispatchStep extends MarketStep {
  readonly step: number;
  /** Identify the step's hour and its billing month. */
  readonly hour: number;
  readonly month: number;
  /** By pool. */
  readonly limits: readonly PoolLimits[];
}

/** A pool's charge, then the energy owed to each of its kinds. */
export type PoolState = readonly number[];

export interface DispatchWindow<Step extends DispatchStep> {
  readonly pools: readonly Pool[];
  readonly steps: readonly Step[];
  /** By pool, before the first step. */
  readonly states: readonly PoolState[];
  /** The leading steps whose dispatch is kept; the others are look-ahead. */
  readonly keptSteps: number;
  /** Whether simultaneous import and export could be profitable. A meter may then only alternate within a step. */
  readonly takesTurns: boolean;
  /** Per shared kWh in an hour; null without an incentive. */
  readonly incentiveOf: ((hour: readonly Step[]) => number) | null;
  /** Per kWh of the month's highest import in a step. */
  peakPriceOf(supplier: number, step: number): number;
}

/** Per kWh: breaks ties in favour of carrying energy into the next window. */
const CARRY_PREMIUM = 1e-5;
const NONE: Entries = [];

/** A variable that changes a pool's imports or exports by `sign` per unit. */
interface Flow {
  readonly column: number;
  readonly sign: number;
  readonly side: keyof Meter;
  readonly t: number;
  readonly pool: number;
}

type AddFlow = (side: keyof Meter, sign: number, upper: number, entries: Entries) => void;

/** The row of each store in a step: level after - level before - inflow = what the step adds. */
function addStoreRows(model: LinearModel, pool: Pool, limits: PoolLimits, opening: PoolState | null) {
  const battery = pool.capacityWh > 0 ? model.equal(opening?.[0] ?? 0) : -1;
  return [battery, ...limits.stores.map(({ need }, i) => model.equal(need + (opening?.[i + 1] ?? 0)))];
}

/**
 * Adds flow `near`, and flow `far`, which starts once `near` is used up. `isOrdered` limits the used share of `far` to
 * that of `near`.
 */
function addInOrder(
  model: LinearModel,
  add: AddFlow,
  [near, far]: readonly [keyof Meter, keyof Meter],
  [nearMost, farMost]: readonly [number, number],
  entries: Entries,
  isOrdered: boolean,
): void {
  const order = isOrdered && nearMost > 0 && farMost > 0 ? model.atMost(0) : -1;
  add(near, -1, nearMost, order < 0 ? entries : [...entries, order, -farMost]);
  add(far, 1, farMost, order < 0 ? entries : [...entries, order, nearMost]);
}

function addDevices(
  model: LinearModel,
  pool: Pool,
  limits: PoolLimits,
  rows: readonly number[],
  add: AddFlow,
  takesTurns: boolean,
): void {
  const { power, internal, curtail } = limits;
  const shared = power > 0 && (takesTurns || internal > 0) ? [model.atMost(power), 1] : NONE;
  const sinks = [
    { most: power, entries: [rows[0]!, -pool.efficiencyBps / BPS_ONE, ...(takesTurns ? shared : NONE)] },
    ...limits.stores.map(({ max }, i) => ({ most: max, entries: [rows[i + 1]!, 1] })),
    { most: curtail, entries: NONE },
  ].filter(({ most }) => most > 0);
  if (sinks.length === 0) return;
  // The limits of the sources add up to that of a single sink, which therefore needs no row.
  const bus = sinks.length > 1 || curtail > 0 ? model.equal(0) : -1;
  const use = bus < 0 ? sinks[0]!.entries : [bus, 1];
  if (bus >= 0) for (const { most, entries } of sinks) model.column(0, most, entries, 1, [bus, -1]);
  const isOrdered = takesTurns && pool.members.length === 1;
  if (limits.spill > 0) model.column(0, limits.spill, use);
  addInOrder(model, add, ['exports', 'imports'], [limits.lessExport, limits.moreImport], use, isOrdered);
  if (power === 0) return;
  const discharge = [rows[0]!, 1, ...shared];
  addInOrder(
    model,
    add,
    ['imports', 'exports'],
    [limits.lessImport, limits.moreExport],
    discharge,
    isOrdered,
  );
  if (internal > 0) model.column(0, internal, discharge, 1, use);
}

/** Adds the level of each store after a step, and returns their columns. */
function addLevels(
  model: LinearModel,
  pool: Pool,
  { stores }: PoolLimits,
  rows: readonly number[],
  next: readonly number[] | null,
  finalValue: number,
): number[] {
  return rows.map((row, i) => {
    if (row < 0) return -1;
    const most = i === 0 ? pool.capacityWh / 1000 : stores[i - 1]!.slack;
    if (next !== null) return model.column(0, most, [row, 1, next[i]!, -1]);
    return model.column(i === 0 ? -finalValue : 0, most, [row, 1]);
  });
}

const withEntries = (side: MeterSide, entries: Entries): MeterSide =>
  entries.length === 0 ? side : { cost: side.cost, entries: [...side.entries, ...entries] };

/** By step, the meters of the suppliers that have a pool. */
function addMarkets<Step extends DispatchStep>(model: LinearModel, window: DispatchWindow<Step>) {
  const { pools, steps, incentiveOf } = window;
  const isControlled = steps[0]!.flows.map((_, supplier) => pools.some((pool) => pool.supplier === supplier));
  const marketOf = (step: Step) => {
    const intake = step.limits.reduce((sum, { lessExport, moreImport }) => sum + lessExport + moreImport, 0);
    return addMarket(model, step, isControlled, intake);
  };
  if (incentiveOf === null) return steps.map(marketOf);
  const hours = new Map<number, Step[]>();
  for (const step of steps) getOrInsert(hours, step.hour, () => []).push(step);
  return [...hours.values()].flatMap((hour) => {
    const paid = addIncentive(model, hour, incentiveOf(hour));
    const withIncentive = (meter: Meter | null): Meter | null =>
      meter && {
        imports: withEntries(meter.imports, paid.imports),
        exports: withEntries(meter.exports, paid.exports),
      };
    return hour.map((step) => marketOf(step).map(withIncentive));
  });
}

function buildProgramme<Step extends DispatchStep>(window: DispatchWindow<Step>) {
  const { pools, steps, states, keptSteps, takesTurns } = window;
  const model = new LinearModel();
  const meters = addMarkets(model, window);
  const flows: Flow[] = [];
  const levels = pools.map((pool, p) => {
    const lowestSell = steps.reduce(
      (least, step) => Math.min(least, step.flows[pool.supplier]!.sell),
      Infinity,
    );
    const finalValue =
      keptSteps === steps.length ? 0 : (lowestSell * BPS_ONE) / pool.efficiencyBps + CARRY_PREMIUM;
    const peaks = new Map<number, { price: number; entries: number[] }>();
    let rows = addStoreRows(model, pool, steps[0]!.limits[p]!, states[p]!);
    let kept: number[] = [];
    for (const [t, step] of steps.entries()) {
      const limits = step.limits[p]!;
      let meter = meters[t]![pool.supplier]!;
      if (pool.hasPeakCharge) {
        const peak = model.atMost(-limits.imports);
        const opened = () => ({ price: window.peakPriceOf(pool.supplier, step.step), entries: [] });
        getOrInsert(peaks, step.month, opened).entries.push(peak, -1);
        meter = { ...meter, imports: withEntries(meter.imports, [peak, 1]) };
      }
      const add: AddFlow = (side, sign, upper, entries) => {
        if (upper <= 0) return;
        const column = model.column(sign * meter[side].cost, upper, meter[side].entries, sign, entries);
        if (t < keptSteps) flows.push({ column, sign, side, t, pool: p });
      };
      addDevices(model, pool, limits, rows, add, takesTurns);
      const next = t + 1 < steps.length ? addStoreRows(model, pool, steps[t + 1]!.limits[p]!, null) : null;
      const columns = addLevels(model, pool, limits, rows, next, finalValue);
      if (t === keptSteps - 1) kept = columns;
      rows = next ?? rows;
    }
    for (const { price, entries } of peaks.values()) model.column(price, Infinity, entries);
    return kept;
  });
  return { model, flows, levels };
}

/** Adds the dispatch to `flows` and to the pools' `imports` in the kept steps. Returns the states after them. */
export function solveWindow<Step extends DispatchStep>(
  highs: Highs,
  window: DispatchWindow<Step>,
): PoolState[] {
  const { model, flows, levels } = buildProgramme(window);
  const values = model.solve(highs);
  for (const { column, sign, side, t, pool } of flows) {
    const step = window.steps[t]!;
    step.flows[window.pools[pool]!.supplier]![side] += sign * values[column]!;
    if (side === 'imports') step.limits[pool]!.imports += sign * values[column]!;
  }
  return levels.map((columns) => columns.map((column) => (column < 0 ? 0 : values[column]!)));
}
