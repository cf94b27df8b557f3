/** A node's prices from the services in `feeds.dayAhead`. */
import { resolve } from 'node:path';
import { MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../../../chain/market/observations.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { createFolderCache } from '../../../inputs/feeds/weather/cache.ts';
import { RETRY_LIMITS, type RetryLimits } from '../../../inputs/feeds/weather/retry.ts';
import { createSystemPorts } from '../../../inputs/feeds/weather/system-ports.ts';
import {
  createPriceClient,
  FLAT,
  LOOK_AHEAD_MS,
  NOT_PUBLISHED,
  type PriceClient,
} from '../../../inputs/feeds/wholesale/client.ts';
import {
  energyChartsService,
  entsoeService,
  type PriceService,
} from '../../../inputs/feeds/wholesale/services.ts';
import { ZONE_NAMES, zoneCodes } from '../../../inputs/feeds/wholesale/zones.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { QUARTER_MS } from '../../../platform/util/time.ts';
import type { PriceProblem } from './oracle.ts';
import { type Interval, type PriceSource, SOON_MS } from './prices.ts';

type Settings = NonNullable<NodeConfig['feeds']['dayAhead']>;
type ServiceSettings = NonNullable<Settings['fallback']>;

/** ENTSO-E often takes 30 to 90 s for a valid reply. */
const TIMEOUT_SECONDS = 120;

export interface DayAheadOptions {
  /** Base of a relative token path; default: the working directory. */
  readonly dataDir?: string;
  /** Cache of the weather and price services. */
  readonly cacheDir: string;
  readonly nowMs: () => number;
  /** The community's time zone, for warnings. */
  readonly timeZone: string;
  readonly log: Pick<Logger, 'warn'>;
  /** Aborted when the source is no longer needed. */
  readonly signal: AbortSignal;
  readonly limits?: RetryLimits;
}

/** Errors omit the path, in case the token itself was entered as the file name. */
function readToken(path: string, setting: string): string {
  const invalid = (problem: string) =>
    new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `the ENTSO-E token file ${problem}`,
      remedy: `save only the token, as UTF-8, in the file that ${setting}.tokenFile names (default: entsoe-token in the data folder)`,
    });

  let token: string;
  try {
    token = readTextFile(path, MAX_BYTES.secret).trim();
  } catch (error) {
    throw invalid(`cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }

  if (!/^[!-~]+$/.test(token)) throw invalid('does not contain a single token');
  return token;
}

function createService(
  { service, url, tokenFile = 'entsoe-token' }: ServiceSettings,
  { zone, setting }: { zone: string; setting: string },
  dataDir = '.',
): PriceService {
  const codes = zoneCodes(zone);
  if (codes === undefined) {
    throw new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `feeds.dayAhead.zone: "${zone}" is not a known bidding zone`,
      remedy: `choose one of ${ZONE_NAMES.join(', ')}`,
    });
  }

  if (service === 'energy-charts') return energyChartsService(codes, url);
  return entsoeService(codes, readToken(resolve(dataDir, tokenFile), setting), url);
}

/** Reads the zone and the tokens, and asks no service. Throws the errors of `openDayAheadPrices`. */
export function requireServices(settings: Settings, dataDir: string): void {
  const { zone, fallback } = settings;
  createService(settings, { zone, setting: 'feeds.dayAhead' }, dataDir);
  if (fallback !== undefined) createService(fallback, { zone, setting: 'feeds.dayAhead.fallback' }, dataDir);
}

interface Feed extends PriceClient {
  readonly name: string;
}

/** In order of preference. */
function openFeeds(settings: Settings, options: DayAheadOptions): Feed[] {
  const { nowMs, log, signal } = options;
  const { zone, fallback } = settings;
  const ports = { ...createSystemPorts('application/json, application/xml, */*'), nowMs };
  const cache = createFolderCache(options.cacheDir, log);

  const open = (own: ServiceSettings, setting: string, attempts: number): Feed => {
    const service = createService(own, { zone, setting }, options.dataDir);
    const warn = (message: string) => log.warn({ service: service.name }, message);
    const timeoutMs = (own.timeoutSeconds ?? TIMEOUT_SECONDS) * 1000;
    const limits = options.limits ?? { ...RETRY_LIMITS, attempts, timeoutMs };
    const client = createPriceClient({ service, ports, cache, signal, limits, warn });

    const refresh: Feed['refresh'] = (startMs, lengthMs) =>
      client
        .refresh(startMs, lengthMs)
        .catch((error: unknown) => warn(service.redact(`the price request failed: ${error}`)));
    return { ...client, name: service.name, refresh };
  };

  if (fallback === undefined) return [open(settings, 'feeds.dayAhead', RETRY_LIMITS.attempts)];
  // Retrying a service that hangs would delay the fallback by minutes.
  return [
    open(settings, 'feeds.dayAhead', 1),
    open(fallback, 'feeds.dayAhead.fallback', RETRY_LIMITS.attempts),
  ];
}

function isSound(feed: Feed, startMs: number, lengthMs: number): boolean {
  return feed.meanOver(startMs, lengthMs) !== null && feed.findFlat(startMs, lengthMs) === undefined;
}

/** A flat day is used only if no service has anything better. */
function meanOver(feeds: readonly Feed[], startMs: number, lengthMs: number): number | null {
  const ranked = [...feeds.filter((feed) => isSound(feed, startMs, lengthMs)), ...feeds];
  return ranked.map((feed) => feed.meanOver(startMs, lengthMs)).find((price) => price !== null) ?? null;
}

/** Asks each service only while those before it leave prices missing or doubted. */
async function refreshInOrder(feeds: readonly Feed[], startMs: number, lengthMs: number): Promise<void> {
  for (const feed of feeds) {
    await feed.refresh(startMs, lengthMs);
    if (isSound(feed, startMs, Math.max(lengthMs, LOOK_AHEAD_MS))) return;
  }
}

function checkShortage(
  feeds: readonly Feed[],
  requests: readonly Interval[],
  timeZone: string,
): PriceProblem[] {
  const names = feeds.map(({ name }) => name).join(' or ');
  const failures = feeds.map((feed) => feed.failure() ?? 'no reply yet').join('; fallback: ');
  const more = feeds.length === 1 ? 'add feeds.dayAhead.fallback' : 'change a service';
  const remedy = `the node keeps retrying; check the connection and the zone, token and timeoutSeconds in feeds.dayAhead, or ${more}`;

  for (const [startMs, lengthMs] of requests) {
    const price = meanOver(feeds, startMs, lengthMs);
    if (price !== null && Math.abs(price) <= MAX_WHOLESALE_MICRO_EUR_PER_KWH) continue;

    const reason = price === null ? failures : "the price is beyond the chain's limit";
    const message = `no price from ${names} is reported for the step at ${calendarText(startMs, timeZone)}: ${reason}`;
    return [{ code: 'PRICE_FEED_MISSING', message, remedy }];
  }

  const isCovered = requests.every(([startMs]) => meanOver(feeds, startMs, SOON_MS) !== null);
  if (isCovered || feeds.every((feed) => feed.failure() === null)) return [];

  const message = `prices from ${names} run out within six hours: ${failures}`;
  return [{ code: 'PRICE_FEED_LATE', message, remedy }];
}

/** For a home that is no oracle. */
function checkPlannedPrices(feeds: readonly Feed[], fromMs: number | null): PriceProblem[] {
  if (fromMs === null || meanOver(feeds, fromMs, SOON_MS) !== null) return [];
  if (feeds.some((feed) => feed.failure() === null)) return [];

  const failures = feeds.map((feed) => `${feed.name}: ${feed.failure()}`).join('; ');
  return [
    {
      code: 'PRICE_FEED_LATE',
      message: `the home plans on a forecast, because prices for the next six hours are missing from ${failures}`,
      remedy: 'the node keeps retrying; check the connection, and the zone and token in feeds.dayAhead',
    },
  ];
}

/** A flat day that is in use, unless the other service confirms it. */
function checkFlatDay(feeds: readonly Feed[], fromMs: number | null, timeZone: string): PriceProblem[] {
  if (fromMs === null) return [];

  for (const feed of feeds) {
    const flatMs = feed.findFlat(fromMs, LOOK_AHEAD_MS);
    if (flatMs === undefined) continue;

    const price = feed.meanOver(flatMs, QUARTER_MS);
    const isSettledBy = (other: Feed) =>
      other !== feed && (isSound(other, flatMs, QUARTER_MS) || other.meanOver(flatMs, QUARTER_MS) === price);
    if (feeds.some(isSettledBy)) continue;

    const more = feeds.length === 1 ? ', and add feeds.dayAhead.fallback' : '';
    return [
      {
        code: 'PRICE_FEED_FLAT',
        message: `the prices from ${feed.name} are in use but probably wrong: ${FLAT}, including ${calendarText(flatMs, timeZone)}`,
        remedy: `the node keeps asking for a correction; compare with the power exchange's prices${more}`,
      },
    ];
  }
  return [];
}

/** A fallback that supplies the prices hides the failure of the first service, such as a wrong token. */
function checkFallback([first, fallback]: readonly Feed[]): PriceProblem[] {
  const failure = first!.failure();
  if (fallback === undefined || failure === null || failure === NOT_PUBLISHED) return [];
  if (failure === FLAT && fallback.failure() !== null) return [];

  return [
    {
      code: 'PRICE_FEED_FALLBACK',
      message: `prices come from ${fallback.name}, because ${first!.name} fails: ${failure}`,
      remedy: 'if this lasts, check the url, token and timeoutSeconds in feeds.dayAhead',
    },
  ];
}

function checkDeprecation({ name, isDeprecated }: Feed): PriceProblem[] {
  if (!isDeprecated()) return [];
  return [
    {
      code: 'PRICE_FEED_DEPRECATED',
      message: `${name} marks its endpoint as deprecated, so it may stop answering`,
      remedy: 'update Wattmesh, or configure the other service in feeds.dayAhead',
    },
  ];
}

/** Fetches in the background; the oracle retries a step while its order window is open. Throws CONFIG_INVALID. */
export function openDayAheadPrices(settings: Settings, options: DayAheadOptions): PriceSource {
  const { timeZone } = options;
  const feeds = openFeeds(settings, options);
  let requests: Interval[] = [];
  let plannedFromMs: number | null = null;
  let refresh = Promise.resolve();

  return {
    at(utcMs, lengthMs = 1) {
      // A step that has since been priced or has passed is dropped after two requests.
      requests = [...requests.slice(-1), [utcMs, lengthMs]];
      refresh = refreshInOrder(feeds, utcMs, lengthMs);
      return meanOver(feeds, utcMs, lengthMs);
    },
    peek: (utcMs, lengthMs) => meanOver(feeds, utcMs, lengthMs),
    prefetch(utcMs, lengthMs) {
      plannedFromMs = utcMs;
      refresh = refreshInOrder(feeds, utcMs, lengthMs);
    },
    problems() {
      const shortage =
        requests.length > 0
          ? checkShortage(feeds, requests, timeZone)
          : checkPlannedPrices(feeds, plannedFromMs);
      return [
        ...(shortage.length > 0 ? shortage : checkFallback(feeds)),
        ...checkFlatDay(feeds, requests.at(-1)?.[0] ?? plannedFromMs, timeZone),
        ...feeds.flatMap(checkDeprecation),
      ];
    },
    settled: () => refresh,
  };
}
