/** What agents take for usual before they have learnt better: the feeds' own means, not the values of any seed. */
import type { UsualCourse } from '../../agent/outlook.ts';
import { usualTemperatureAt } from '../../feeds/climate.ts';
import { typicalPriceAt } from '../../feeds/synthetic-year.ts';

export const PRIORS: UsualCourse = {
  priceEurPerMwh: typicalPriceAt,
  temperatureCentiC: usualTemperatureAt,
};
