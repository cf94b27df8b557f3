/** What a node's oracle looks at: the feeds that its configuration names. */
import type { NodeConfig } from '../../config/node-config.ts';
import { createFolderCache } from '../../feeds/weather/cache.ts';
import { createWeatherClient } from '../../feeds/weather/client.ts';
import { OPEN_METEO, type ServiceAddresses } from '../../feeds/weather/open-meteo.ts';
import { createSystemPorts } from '../../feeds/weather/system-ports.ts';
import { pickReadOptions } from '../../feeds/wholesale/options.ts';
import type { Logger } from '../../log/logger.ts';
import type { Genesis } from '../../protocol/types.ts';
import { meanBy } from '../../util/statistics.ts';
import { forbidsSimulation } from '../setup/real-home.ts';
import { createSyntheticObservations, type ObservationSource } from './oracle.ts';
import { openPriceFile } from './prices.ts';
import { createWeatherObservations } from './weather.ts';

export interface ObservationsOptions {
  readonly config: Pick<NodeConfig, 'feeds' | 'oracle'> & Partial<Pick<NodeConfig, 'dev'>>;
  readonly genesis: Genesis;
  /** Answers of the weather service are kept there. */
  readonly cacheDir: string;
  readonly nowMs: () => number;
  readonly log: Pick<Logger, 'warn'>;
  /** Aborted when nobody looks any more. */
  readonly signal: AbortSignal;
}

/** A source whose prices come from the configured file, at the instants that stand for the calendar's. */
async function withPriceFile(
  source: ObservationSource,
  { config, genesis, nowMs, log }: ObservationsOptions,
): Promise<ObservationSource> {
  const { prices: path, pricesFromMs } = config.feeds;
  if (path === null) {
    return forbidsSimulation(config, genesis) ? { ...source, wholesaleMicroEurPerKwhAt: () => null } : source;
  }
  const file = await openPriceFile({ ...pickReadOptions(config.feeds), path, nowMs, log });
  const { calendarStartMs, stepNominalMs } = genesis.params;
  const stepStartInFile = (utcMs: number) =>
    (pricesFromMs ?? calendarStartMs) + Math.floor((utcMs - calendarStartMs) / stepNominalMs) * stepNominalMs;
  return {
    ...source,
    wholesaleMicroEurPerKwhAt: (utcMs) => file.at(stepStartInFile(utcMs), stepNominalMs),
    priceProblems: file.problems,
  };
}

const addressesOf = (weather: string): ServiceAddresses => {
  if (weather === 'open-meteo') return OPEN_METEO;
  const root = weather.replace(/\/$/, '');
  return { forecast: `${root}/v1/forecast`, archive: `${root}/v1/archive` };
};

/** Where the community is: the mean of its members' places. */
function placeOf({ members }: Genesis) {
  const mean = (of: (member: Genesis['members'][number]) => number) => Math.round(meanBy(members, of));
  return {
    latitudeMicroDeg: mean(({ latitudeMicroDeg }) => latitudeMicroDeg),
    longitudeMicroDeg: mean(({ longitudeMicroDeg }) => longitudeMicroDeg),
  };
}

/**
 * Null: this node is no oracle. Prices come from the file of any form that the configuration names, temperatures from the
 * weather service; what is not configured, and every hour of which the service says nothing, from the seeded year and
 * climate. A founded community gets no synthetic prices. Throws the price file's errors before anything runs.
 */
export async function openObservations(options: ObservationsOptions): Promise<ObservationSource | null> {
  const { config, genesis, cacheDir, nowMs, log, signal } = options;
  if (config.oracle === null) return null;
  const { seed, weather } = config.feeds;
  const usual = await withPriceFile(createSyntheticObservations(BigInt(seed)), options);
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
