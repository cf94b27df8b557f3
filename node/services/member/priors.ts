/** What agents take for usual before they have learnt better: the feeds' own means, not the values of any seed. */
import type { Priors } from '../../agent/outlook.ts';
import { usualTemperatureAt } from '../../feeds/climate.ts';
import { typicalPriceAt } from '../../feeds/synthetic-year.ts';

export const PRIORS: Priors = {
  priceEurPerMwh: typicalPriceAt,
  temperatureCentiC: usualTemperatureAt,
};
