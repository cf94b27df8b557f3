/** The thread that fits price weights anew every day: hears prices as they become known, answers with the next 24 hours. */
import { parentPort, workerData } from 'node:worker_threads';
import { loadWholesaleFile } from '../../feeds/wholesale/load.ts';
import { createPriceForecaster, type ObservedPrice } from '../../forecast/prices/forecaster.ts';
import { WattmeshError } from '../../util/errors.ts';
import type { PriceThreadData } from './price-fitting.ts';
import { PRIORS } from './priors.ts';

/** What was learnt from prices that end earlier says little. */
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
  // What was sent before this line waits for it.
  port.on('message', (known: readonly ObservedPrice[]) => {
    if (isFirst) {
      // A file may go on into the future: an agent knows what the chain has reported, and what was before.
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
