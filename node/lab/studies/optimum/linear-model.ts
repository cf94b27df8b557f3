/** Builds a sparse linear programme column by column and minimises it with HiGHS. */
import type { Highs } from 'highs';
import { assert } from '../../../platform/util/errors.ts';

/** Coefficients of a column, as alternating row and value. */
export type Entries = readonly number[];

/** The entries of a variable whose value is added to these rows. */
export const addTo = (...rows: number[]): Entries => rows.flatMap((row) => [row, 1]);

/** The entries of a variable whose value is subtracted from a row. */
export const takeFrom = (row: number): Entries => [row, -1];

/** Presolve and steepest-edge pricing cost more than they save on these chains of stores; 0 selects Dantzig's rule. */
const SOLVER_OPTIONS = { output_flag: false, presolve: 'off', simplex_dual_edge_weight_strategy: 0 };

let loading: Promise<Highs> | undefined;

export function loadHighs(): Promise<Highs> {
  // The package types its ES module as CommonJS.
  loading ??= import('highs').then((module) =>
    (module as unknown as { default: () => Promise<Highs> }).default(),
  );
  return loading;
}

export class LinearModel {
  readonly #colCost: number[] = [];
  readonly #colUpper: number[] = [];
  readonly #rowLower: number[] = [];
  readonly #rowUpper: number[] = [];
  readonly #matrix = { starts: [0], indices: [] as number[], values: [] as number[] };

  /** Adds a row and returns its index. */
  equal(value: number): number {
    this.#rowLower.push(value);
    return this.#rowUpper.push(value) - 1;
  }

  atMost(value: number): number {
    this.#rowLower.push(Number.NEGATIVE_INFINITY);
    return this.#rowUpper.push(value) - 1;
  }

  /** Adds a variable in 0..upper and returns its index. The entries are multiplied by `factor`, the others are not. */
  column(cost: number, upper: number, entries: Entries, factor = 1, others: Entries = []): number {
    const { starts, indices, values } = this.#matrix;

    for (let i = 0; i < entries.length; i += 2) {
      indices.push(entries[i]!);
      values.push(factor * entries[i + 1]!);
    }
    for (let i = 0; i < others.length; i += 2) {
      indices.push(others[i]!);
      values.push(others[i + 1]!);
    }

    starts.push(indices.length);
    this.#colUpper.push(upper);
    return this.#colCost.push(cost) - 1;
  }

  /** The value of each variable. */
  solve(highs: Highs): Float64Array {
    const size = { numCols: this.#colCost.length, numRows: this.#rowUpper.length };
    const model = {
      ...size,
      colCost: this.#colCost,
      colLower: new Float64Array(size.numCols),
      colUpper: this.#colUpper,
      rowLower: this.#rowLower,
      rowUpper: this.#rowUpper,
      matrix: { format: 'csc' as const, ...size, ...this.#matrix },
    };

    const values = highs.withModel(model, (solver) => {
      solver.options.set(SOLVER_OPTIONS);
      solver.run();
      const status = solver.getModelStatus();
      assert(status === highs.constants.modelStatus.optimal, `HiGHS ended with model status ${status}`);
      return solver.getSolution().colValue;
    });

    // The solver may miss a bound by its tolerance.
    return values.map((value, i) => Math.max(0, Math.min(this.#colUpper[i]!, value)));
  }
}
