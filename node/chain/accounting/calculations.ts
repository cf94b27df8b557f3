/** The versions of final settlement. A settled month is recomputed from its inputs, so a released version never changes. */
import { type Carry, NO_CARRY } from './carry.ts';

interface CalculationRules {
  /** The month opens with what the final settlements before it left. */
  readonly carriesOver: boolean;
  /** In a step that the published price inverts, trades count only as far as they were delivered. */
  readonly cancelsUndelivered: boolean;
  /**
   * How it reads official files:
   * 1. Every empty cell is a gap.
   * 2. An empty cell is zero beside a register that stands still, and "hoog" is a tariff.
   * 3. That register must also go on without a jump. Gas, water and marked columns are left out.
   * 4. A register gives the energy that its values lack. Impossible power, and a guessed unit or code, are errors.
   */
  readonly reading: 1 | 2 | 3 | 4;
}

export const CALCULATIONS = {
  1: { carriesOver: false, cancelsUndelivered: false, reading: 1 },
  2: { carriesOver: true, cancelsUndelivered: true, reading: 1 },
  3: { carriesOver: true, cancelsUndelivered: true, reading: 2 },
  4: { carriesOver: true, cancelsUndelivered: true, reading: 3 },
  5: { carriesOver: true, cancelsUndelivered: true, reading: 4 },
} as const satisfies Record<number, CalculationRules>;

export type Calculation = keyof typeof CALCULATIONS;
export const LATEST_CALCULATION: Calculation = 5;
/** They differ from the latest only in how they read files. The newest comes first. */
export const EARLIER_READINGS: readonly Calculation[] = [4, 3, 2];

/** What a month's result depends on, besides its steps and official data. */
export interface Basis {
  readonly calculation: Calculation;
  readonly opening: Carry;
}

/** Of the months that were settled before calculations had versions. */
export const FIRST_BASIS: Basis = { calculation: 1, opening: NO_CARRY };
