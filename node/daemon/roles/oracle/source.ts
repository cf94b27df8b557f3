/** Builds the data source of an oracle or a home from the configured feeds. */

import { calendarStepAt } from '../../../chain/market/windows.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { PublishedPrices } from '../../../home/agent/outlook.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { createFolderCache } from '../../../inputs/feeds/weather/cache.ts';
import { createWeatherClient } from '../../../inputs/feeds/weather/client.ts';
import { OPEN_METEO, type ServiceAddresses } from '../../../inputs/feeds/weather/open-meteo.ts';
import { createSystemPorts } from '../../../inputs/feeds/weather/system-ports.ts';
import { pickReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import { createPublicationClock } from '../../../inputs/feeds/wholesale/publication.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { meanBy } from '../../../platform/util/statistics.ts';
import { forbidsSimulation } from '../real-home.ts';
import { type DayAheadOptions, openDayAheadPrices } from './day-ahead.ts';
import { createSyntheticObservations, type ObservationSource, type PriceProblem } from './oracle.ts';
import { openPriceFile, type PriceSource } from './prices.ts';
import { createWeatherObservations } from './weather.ts';

export interface ObservationsOptions extends Omit<DayAheadOptions, 'timeZone' | 'limits'> {
  readonly config: Pick<NodeConfig, 'feeds' | 'oracle'> & Partial<Pick<NodeConfig, 'dev' | 'household'>>;
  readonly genesis: Genesis;
}

/** `shiftMs` is how far the source's times are ahead of the calendar. */
function createPublishedPrices(
  prices: PriceSource,
  shiftMs: number,
  { config, genesis }: ObservationsOptions,
): PublishedPrices {
  const { stepNominalMs } = genesis.params;
  const findPublishedEnd = createPublicationClock(
    localeOf(genesis.policy).timeZone,
    config.feeds.pricePublication,
  );
  let prefetchedMs: number | null = null;

  return (startMs, nowMs) => {
    const untilMs = findPublishedEnd(nowMs);
    if (nowMs !== prefetchedMs) prices.prefetch(nowMs + shiftMs, untilMs - nowMs);
    prefetchedMs = nowMs;

    return startMs + stepNominalMs <= untilMs ? prices.peek(startMs + shiftMs, stepNominalMs) : null;
  };
}

/** Replaces the prices of `source` with those of the configured service or file. */
async function withPrices(
  source: ObservationSource,
  options: ObservationsOptions,
): Promise<ObservationSource> {
  const { config, genesis, nowMs, log } = options;
  const { dayAhead, prices: path, pricesFromMs } = config.feeds;
  const { calendarStartMs, stepNominalMs } = genesis.params;
  const { timeZone } = localeOf(genesis.policy);

  const using = (prices: PriceSource, firstStepMs: number): ObservationSource => ({
    ...source,
    wholesaleMicroEurPerKwhAt(utcMs) {
      const step = calendarStepAt(genesis, utcMs);
      return prices.at(firstStepMs + step * stepNominalMs, stepNominalMs);
    },
    publishedPrices: createPublishedPrices(prices, firstStepMs - calendarStartMs, options),
    priceProblems: prices.problems,
  });

  if (dayAhead !== undefined)
    return using(openDayAheadPrices(dayAhead, { ...options, timeZone }), calendarStartMs);
  if (path === null) {
    return forbidsSimulation(config, genesis) ? { ...source, wholesaleMicroEurPerKwhAt: () => null } : source;
  }

  const file = await openPriceFile({ ...pickReadOptions(config.feeds), path, nowMs, timeZone, log });
  return using(file, pricesFromMs ?? calendarStartMs);
}

/** A home can plan without its price source, so a broken one is a warning and does not stop the node. */
async function openHomePrices(options: ObservationsOptions): Promise<ObservationSource | null> {
  const { feeds, household } = options.config;
  if (!household || (feeds.dayAhead === undefined && feeds.prices === null)) return null;

  const unknown = { temperatureCentiCAt: () => null, wholesaleMicroEurPerKwhAt: () => null };
  try {
    return await withPrices(unknown, options);
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;

    const problem: PriceProblem = {
      code: feeds.dayAhead === undefined ? 'PRICE_FILE_UNREADABLE' : 'PRICE_FEED_MISSING',
      message: `the home plans on a forecast: ${error.message}`,
      remedy: `${error.remedy}; then restart the node`,
    };
    return { ...unknown, priceProblems: () => [problem] };
  }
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
 * Null: this node is neither an oracle nor a home with a price source. An oracle's prices are synthetic only if no source
 * is configured, and never in a founded community. Missing temperatures come from the seeded climate.
 * Throws the price file's errors and CONFIG_INVALID.
 */
export async function openObservations(options: ObservationsOptions): Promise<ObservationSource | null> {
  const { config, genesis, cacheDir, nowMs, log, signal } = options;
  if (config.oracle === null) return openHomePrices(options);

  const { seed, weather } = config.feeds;
  const usual = await withPrices(createSyntheticObservations(BigInt(seed)), options);
  if (weather === 'climate') return usual;

  const client = createWeatherClient({
    place: placeOf(genesis),
    ports: { ...createSystemPorts(), nowMs },
    cache: createFolderCache(cacheDir, log),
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
