/**
 * The dispatch of all batteries over a window of steps as a linear programme, in kWh and currency units.
 *
 * Shared energy is the members' imports minus the community's import, so a step costs
 * (buy - charges) x community import - sell x community export + charges x members' imports.
 */
import type { Highs, ModelData } from 'highs';
import { BPS_ONE } from '../../protocol/units.ts';
import { assert } from '../../util/errors.ts';
import type { Pool } from './pools.ts';

/** The most that a pool can move in a step; `own` is the part that stays behind its meters. */
export interface PoolLimits {
  charge: number;
  ownCharge: number;
  discharge: number;
  ownDischarge: number;
}

export interface DispatchStep {
  readonly buy: number;
  readonly sell: number;
  /** At most buy - sell. */
  readonly charges: number;
  /** With idle batteries: the community's net import, and the sum of the members' imports. */
  readonly net: number;
  readonly imports: number;
  readonly limits: readonly PoolLimits[];
}

export interface DispatchWindow {
  readonly pools: readonly Pool[];
  readonly steps: readonly DispatchStep[];
  /** By pool, before the first step. */
  readonly stored: readonly number[];
  /** The leading steps whose dispatch is kept; the others are look-ahead. */
  readonly keptSteps: number;
}

/** Per kWh: breaks ties in favour of carrying energy into the next window. */
const CARRY_PREMIUM = 1e-5;

function createModelBuilder(rightHandSides: number[]) {
  const colCost: number[] = [];
  const colUpper: number[] = [];
  const matrix = { starts: [0], indices: [] as number[], values: [] as number[] };
  return {
    costs: colCost,
    /** Adds a variable in 0..upper with its coefficients in the equations; returns its index. */
    column(cost: number, upper: number, ...entries: [row: number, value: number][]): number {
      for (const [row, value] of entries) {
        matrix.indices.push(row);
        matrix.values.push(value);
      }
      matrix.starts.push(matrix.indices.length);
      colUpper.push(upper);
      return colCost.push(cost) - 1;
    },
    model(): ModelData {
      const size = { numCols: colCost.length, numRows: rightHandSides.length };
      const bounds = {
        colLower: new Float64Array(size.numCols),
        colUpper,
        rowLower: rightHandSides,
        rowUpper: rightHandSides,
      };
      return { ...size, ...bounds, colCost, matrix: { format: 'csc', ...size, ...matrix } };
    },
  };
}

/** Each step has one equation for the community's balance, then one for the charge of each pool. */
function buildProgramme({ pools, steps, stored, keptSteps }: DispatchWindow) {
  const { column, costs, model } = createModelBuilder(
    steps.flatMap(({ net }, t) => [net, ...stored.map((kwh) => (t === 0 ? kwh : 0))]),
  );
  const stride = 1 + pools.length;
  const lowestSell = Math.min(...steps.map(({ sell }) => sell));
  const kept = { costs: [] as number[], levels: [] as number[] };
  for (const [t, { buy, sell, charges, limits }] of steps.entries()) {
    const balance = t * stride;
    column(buy - charges, Infinity, [balance, 1]);
    column(-sell, Infinity, [balance, -1]);
    const levels = pools.map(({ capacityWh, efficiencyBps }, p) => {
      const row = balance + 1 + p;
      const efficiency = efficiencyBps / BPS_ONE;
      const { charge, ownCharge, discharge, ownDischarge } = limits[p]!;
      if (ownCharge > 0) column(0, ownCharge, [balance, -1], [row, -efficiency]);
      column(charges, charge - ownCharge, [balance, -1], [row, -efficiency]);
      if (ownDischarge > 0) column(-charges, ownDischarge, [balance, 1], [row, 1]);
      column(0, discharge - ownDischarge, [balance, 1], [row, 1]);
      if (t < steps.length - 1) return column(0, capacityWh / 1000, [row, 1], [row + stride, -1]);
      const finalValue = keptSteps === steps.length ? 0 : lowestSell / efficiency + CARRY_PREMIUM;
      return column(-finalValue, capacityWh / 1000, [row, 1]);
    });
    if (t === keptSteps - 1) Object.assign(kept, { costs: [...costs], levels });
  }
  return { model: model(), kept };
}

/** The cost of the kept steps and the pools' charge after them. */
export function solveWindow(highs: Highs, window: DispatchWindow): { cost: number; stored: number[] } {
  const { model, kept } = buildProgramme(window);
  const values = highs.withModel(model, (solver) => {
    solver.options.set({ output_flag: false, presolve: 'off' });
    solver.run();
    const status = solver.getModelStatus();
    assert(status === highs.constants.modelStatus.optimal, `HiGHS ended with model status ${status}`);
    return solver.getSolution().colValue;
  });
  const fixed = window.steps
    .slice(0, window.keptSteps)
    .reduce((sum, step) => sum + step.charges * step.imports, 0);
  return {
    cost: kept.costs.reduce((sum, cost, i) => sum + cost * values[i]!, fixed),
    // The solver may miss a bound by its tolerance.
    stored: kept.levels.map((i) => Math.max(0, Math.min(model.colUpper[i]!, values[i]!))),
  };
}
