/** Every set of figures, under the name that `npm run tutorials` takes. */
import { engines, inverter, predictions, winterBattery } from './guides.ts';
import { strategySavings, winterNetting } from './negotiation.ts';
import { peaks } from './peaks.ts';
import { contracts, effects } from './policies.ts';
import { clearingRules, misreporting, negotiation, perfectForecasts } from './rules.ts';
import { fullDay, months, oneDay } from './savings.ts';
import type { FigureSet } from './set.ts';

/** Every change checks these, so together they should stay below 100 CPU seconds. */
export const QUICK_FIGURES: Record<string, FigureSet> = {
  engines,
  inverter,
  'winter-battery': winterBattery,
  'one-day': oneDay,
};

export const ALL_FIGURES: Record<string, FigureSet> = {
  ...QUICK_FIGURES,
  predictions,
  'clearing-rules': clearingRules,
  'perfect-forecasts': perfectForecasts,
  negotiation,
  'strategy-savings': strategySavings,
  'winter-netting': winterNetting,
  misreporting,
  ...months,
  'full-day': fullDay,
  peaks,
  contracts,
  ...effects,
};
