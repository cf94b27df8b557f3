/** Worker that refits price weights daily: receives new prices and responds with a 24-hour forecast. */
import { parentPort, workerData } from 'node:worker_threads';
import { createPriceForecaster, type ObservedPrice } from '../../../home/forecast/prices/forecaster.ts';
import { loadWholesaleFile } from '../../../inputs/feeds/wholesale/load.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { PriceThreadData } from './price-fitting.ts';
import { PRIORS } from './priors.ts';

/** Maximum gap between the file's prices and the chain's; older data has little predictive value. */
const MAX_GAP_MS = 28 * 86_400_000;

const { path, shiftMs, ...readOptions } = workerData as PriceThreadData;

function endsTooSoon(endMs: number, neededMs: number): WattmeshError {
  const [end, needed] = [endMs, neededMs].map((ms) => new Date(ms).toISOString());
  return new WattmeshError({
    code: 'PRICE_FILE_ENDS',
    message: `the price file ${path} has no prices between ${end} and ${needed}, where the chain's prices begin`,
    remedy: 'extend the file, or set household.priceWeights to shipped',
    details: { path, end, needed },
  });
}

async function main(port: NonNullable<typeof parentPort>): Promise<void> {
  const file = path === null ? [] : await loadWholesaleFile(path, readOptions);
  const forecaster = createPriceForecaster({ typicalEurPerMwh: PRIORS.priceEurPerMwh });
  let isFirst = true;

  // Messages sent earlier are queued until this listener is attached.
  port.on('message', (known: readonly ObservedPrice[]) => {
    if (isFirst) {
      // The file may extend into the future: use only its prices from before the chain's first report.
      const fromMs = Math.min(...known.map(({ startUtcMs }) => startUtcMs));
      for (const period of file) {
        const startUtcMs = period.startUtcMs - shiftMs;
        if (startUtcMs + period.lengthMs <= fromMs) forecaster.observe({ ...period, startUtcMs });
      }

      const untilMs = forecaster.forecast()[0]?.startUtcMs ?? fromMs;
      if (fromMs > untilMs + MAX_GAP_MS) throw endsTooSoon(untilMs + shiftMs, fromMs + shiftMs);
      isFirst = false;
    }

    for (const period of known) forecaster.observe(period);
    port.postMessage(forecaster.forecast());
  });
}

await main(parentPort!);
