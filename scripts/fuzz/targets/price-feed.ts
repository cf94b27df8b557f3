/** Replies of the Energy-Charts price service. */
import { energyChartsPrices } from '../../../node/inputs/feeds/wholesale/energy-charts.ts';
import { TableError } from '../../../node/inputs/tables/table.ts';
import { bytesOfTexts, invariant, orRefused, type Target } from '../interface.ts';

const TEXTS = [
  '{"unix_seconds":[1800000000,1800003600,1800004500],"price":[81.5,null,-3],"unit":"EUR / MWh"}',
  '{"license_info":"CC BY 4.0","unix_seconds":[],"price":[],"unit":"EUR/MWh"}',
];

function run(input: Uint8Array): string {
  let endMs = 0;
  for (const price of energyChartsPrices(new TextDecoder().decode(input)).prices) {
    invariant(Number.isSafeInteger(price.priceMicroEurPerKwh), 'a price is not an integer');
    invariant(price.startUtcMs >= endMs, 'periods overlap');
    endMs = price.startUtcMs + price.lengthMs;
  }
  return 'read';
}

export const priceFeedTarget: Target = {
  name: 'energy-charts',
  about: 'price replies: refused, or read as integer prices without overlaps',
  maxBytes: 2048,
  briefRuns: 300,
  mustReach: ['read', 'refused'],
  open: () => ({
    seeds: bytesOfTexts(TEXTS),
    words: bytesOfTexts(['null', '1e99', '-', '900']),
    run: orRefused(TableError, run),
  }),
};
