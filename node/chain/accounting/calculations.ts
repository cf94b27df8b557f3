/** The versions of final settlement. A settled month is recomputed from its inputs, so a released version never changes. */
import { type Carry, NO_CARRY } from './carry.ts';

interface CalculationRules {
  /** The month opens with what the final settlements before it left. */
  readonly carriesOver: boolean;
  /** In a step that the published price inverts, trades count only as far as they were delivered. */
  readonly cancelsUndelivered: boolean;
}

/** The number also rises with each release that may read other values from the same official files. */
export const CALCULATIONS = {
  1: { carriesOver: false, cancelsUndelivered: false },
  2: { carriesOver: true, cancelsUndelivered: true },
  3: { carriesOver: true, cancelsUndelivered: true },
  4: { carriesOver: true, cancelsUndelivered: true },
  5: { carriesOver: true, cancelsUndelivered: true },
  6: { carriesOver: true, cancelsUndelivered: true },
  7: { carriesOver: true, cancelsUndelivered: true },
  8: { carriesOver: true, cancelsUndelivered: true },
} as const satisfies Record<number, CalculationRules>;

export type Calculation = keyof typeof CALCULATIONS;
export const LATEST_CALCULATION: Calculation = 8;

/** What a month's result depends on, besides its steps and official data. */
export interface Basis {
  readonly calculation: Calculation;
  readonly opening: Carry;
}

/** Of the months that were settled before calculations had versions. */
export const FIRST_BASIS: Basis = { calculation: 1, opening: NO_CARRY };
