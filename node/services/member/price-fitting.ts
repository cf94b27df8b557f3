/** Price forecasts whose weights are fitted anew every day, in a thread: that may take seconds, which a node does not have. */
import { Worker } from 'node:worker_threads';
import type { NodeConfig } from '../../config/node-config.ts';
import { type PriceReadOptions, pickReadOptions } from '../../feeds/wholesale/options.ts';
import {
  createPriceForecaster,
  type ObservedPrice,
  type PriceForecast,
  type PriceForecaster,
} from '../../forecast/prices/forecaster.ts';
import type { Genesis } from '../../protocol/types.ts';
import { PRIORS } from './priors.ts';

export interface PriceThreadData extends PriceReadOptions {
  /** File of past prices; null: only what the chain reports is known. */
  readonly path: string | null;
  /** How much later an instant stands in the file than on the chain's calendar. */
  readonly shiftMs: number;
}

export interface FittedPrices {
  /** Begins anew; what was begun before ends. */
  create(): PriceForecaster;
  close(): void;
}

export interface FittedPricesOptions extends PriceThreadData {
  /** Told why nothing is fitted any more; the shipped weights go on. */
  readonly onError: (error: unknown) => void;
  /** The thread's program; by default it lies beside the caller's bundle. */
  readonly workerUrl?: URL | undefined;
}

/** Whoever asks before the thread has answered gets the forecast of the shipped weights. */
export function createFittedPrices({ onError, workerUrl, ...data }: FittedPricesOptions): FittedPrices {
  let worker: Worker | null = null;
  const close = (): void => {
    void worker?.terminate();
    worker = null;
  };
  return {
    close,
    create() {
      close();
      const url = workerUrl ?? new URL('./price-worker.mjs', import.meta.url);
      const thread = new Worker(url, { workerData: data satisfies PriceThreadData, execArgv: [] });
      worker = thread;
      const shipped = createPriceForecaster({ models: [], typicalEurPerMwh: PRIORS.priceEurPerMwh });
      let unsent: ObservedPrice[] = [];
      let fitted: readonly PriceForecast[] = [];
      thread.on('message', (forecast: readonly PriceForecast[]) => {
        fitted = forecast;
      });
      thread.on('error', onError);
      thread.unref();
      return {
        observe(price) {
          const isTaken = shipped.observe(price);
          if (isTaken) unsent.push(price);
          return isTaken;
        },
        forecast() {
          if (unsent.length > 0) thread.postMessage(unsent);
          unsent = [];
          const usual = shipped.forecast();
          return fitted[0]?.startUtcMs === usual[0]?.startUtcMs ? fitted : usual;
        },
      };
    },
  };
}

/** Null: the configuration keeps to the shipped weights. */
export function configuredPrices(
  { feeds, household }: NodeConfig,
  given: Pick<FittedPricesOptions, 'onError'> & { readonly genesis: Genesis },
): FittedPrices | null {
  if (household?.priceWeights !== 'daily') return null;
  const { prices: path, pricesFromMs } = feeds;
  const shiftMs = pricesFromMs === null ? 0 : pricesFromMs - given.genesis.params.calendarStartMs;
  return createFittedPrices({ ...pickReadOptions(feeds), path, shiftMs, onError: given.onError });
}
