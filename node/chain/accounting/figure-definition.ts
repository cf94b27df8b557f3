/** What the table of figures says about one figure. */

/** A share is 1 for the whole; a ratio has no upper bound. */
export type FigureUnit =
  'count' | 'Wh' | 'nanoEUR' | 'microEUR/kWh' | 'share' | 'ratio' | '1/kWh' | 'B/kWh' | 's/kWh' | 'B' | 'ms';

export interface FigureDefinition {
  /** As it stands inside a sentence. No two figures have the same name. */
  readonly name: string;
  readonly unit: FigureUnit;
  /** Whole sentences. */
  readonly definition: string;
  /** The direction of an improvement; null where neither is one. */
  readonly better: 'higher' | 'lower' | null;
}

const define =
  (better: FigureDefinition['better']) =>
  (unit: FigureUnit, name: string, definition: string): FigureDefinition => ({
    name,
    unit,
    definition,
    better,
  });

export const neutral = define(null);
export const higher = define('higher');
export const lower = define('lower');
