/** Builds an oracle's data source from the configured feeds. */

import type { Genesis } from '../../../chain/protocol/types.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { createFolderCache } from '../../../inputs/feeds/weather/cache.ts';
import { createWeatherClient } from '../../../inputs/feeds/weather/client.ts';
import { OPEN_METEO, type ServiceAddresses } from '../../../inputs/feeds/weather/open-meteo.ts';
import { createSystemPorts } from '../../../inputs/feeds/weather/system-ports.ts';
import { pickReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { forbidsSimulation } from '../real-home.ts';
import { openDayAheadPrices } from './day-ahead.ts';
import { createSyntheticObservations, type ObservationSource } from './oracle.ts';
import { openPriceFile, type PriceSource } from './prices.ts';
import { createWeatherObservations } from './weather.ts';

export interface ObservationsOptions {
  readonly config: Pick<NodeConfig, 'feeds' | 'oracle'> & Partial<Pick<NodeConfig, 'dev'>>;
  readonly genesis: Genesis;
  /** Base of a relative token path. */
  readonly dataDir?: string;
  /** Cache of the weather and price services. */
  readonly cacheDir: string;
  readonly nowMs: () => number;
  readonly log: Pick<Logger, 'warn'>;
  /** Aborted when the source is no longer needed. */
  readonly signal: AbortSignal;
}

/** Replaces the prices of `source` with those of the configured service or file. */
async function withPrices(
  source: ObservationSource,
  options: ObservationsOptions,
): Promise<ObservationSource> {
  const { config, genesis, nowMs, log } = options;
  const { dayAhead, prices: path, pricesFromMs } = config.feeds;
  const { calendarStartMs, stepNominalMs } = genesis.params;
  const using = (prices: PriceSource, firstStepMs: number): ObservationSource => ({
    ...source,
    wholesaleMicroEurPerKwhAt(utcMs) {
      const step = Math.floor((utcMs - calendarStartMs) / stepNominalMs);
      return prices.at(firstStepMs + step * stepNominalMs, stepNominalMs);
    },
    priceProblems: prices.problems,
  });
  if (dayAhead !== undefined) return using(openDayAheadPrices(dayAhead, options), calendarStartMs);
  if (path === null) {
    return forbidsSimulation(config, genesis) ? { ...source, wholesaleMicroEurPerKwhAt: () => null } : source;
  }
  const file = await openPriceFile({ ...pickReadOptions(config.feeds), path, nowMs, log });
  return using(file, pricesFromMs ?? calendarStartMs);
}

const addressesOf = (weather: string): ServiceAddresses => {
  if (weather === 'open-meteo') return OPEN_METEO;
  const root = weather.replace(/\/$/, '');
  return { forecast: `${root}/v1/forecast`, archive: `${root}/v1/archive` };
};

/** The community's location: the mean of its members' coordinates. */
function placeOf({ members }: Genesis) {
  const mean = (of: (member: Genesis['members'][number]) => number) => Math.round(meanBy(members, of));
  return {
    latitudeMicroDeg: mean(({ latitudeMicroDeg }) => latitudeMicroDeg),
    longitudeMicroDeg: mean(({ longitudeMicroDeg }) => longitudeMicroDeg),
  };
}

/**
 * Null: this node is no oracle. Prices are synthetic only if no source is configured, and never in a founded community.
 * Missing temperatures come from the seeded climate. Throws the price file's errors and CONFIG_INVALID.
 */
export async function openObservations(options: ObservationsOptions): Promise<ObservationSource | null> {
  const { config, genesis, cacheDir, nowMs, log, signal } = options;
  if (config.oracle === null) return null;
  const { seed, weather } = config.feeds;
  const usual = await withPrices(createSyntheticObservations(BigInt(seed)), options);
  if (weather === 'climate') return usual;
  const client = createWeatherClient({
    place: placeOf(genesis),
    ports: { ...createSystemPorts(), nowMs },
    cache: createFolderCache(cacheDir),
    addresses: addressesOf(weather),
    signal,
  });
  const withWeather = createWeatherObservations({
    client,
    usual,
    nowMs,
    onProblem: ({ source, problem }) => log.warn({ err: problem, source }, 'weather request failed'),
  });
  return { ...usual, ...withWeather };
}
