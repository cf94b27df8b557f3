/** An oracle's prices from the service in `feeds.dayAhead`. */
import { resolve } from 'node:path';
import type { NodeConfig } from '../../config/node-config.ts';
import { createFolderCache } from '../../feeds/weather/cache.ts';
import type { AskLimits } from '../../feeds/weather/retry.ts';
import { createSystemPorts } from '../../feeds/weather/system-ports.ts';
import { createPriceClient, type PriceClient } from '../../feeds/wholesale/client.ts';
import { energyChartsService, entsoeService, type PriceService } from '../../feeds/wholesale/services.ts';
import { ZONE_NAMES, zoneCodes } from '../../feeds/wholesale/zones.ts';
import { MAX_BYTES, readTextFile } from '../../files/read-file.ts';
import type { Logger } from '../../log/logger.ts';
import { MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../../market/observations.ts';
import { WattmeshError } from '../../util/errors.ts';
import type { PriceProblem } from './oracle.ts';
import { type Interval, type PriceSource, SOON_MS } from './prices.ts';

type Settings = NonNullable<NodeConfig['feeds']['dayAhead']>;

interface DayAheadOptions {
  /** Base of a relative token path; default: the working directory. */
  readonly dataDir?: string;
  readonly cacheDir: string;
  readonly nowMs: () => number;
  readonly log: Pick<Logger, 'warn'>;
  readonly signal: AbortSignal;
  readonly limits?: AskLimits;
}

/** Errors omit the path, in case the token itself was entered as the file name. */
function readToken(path: string): string {
  const invalid = (problem: string) =>
    new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `the ENTSO-E token file ${problem}`,
      remedy:
        'save only the token, as UTF-8, in the file that feeds.dayAhead.tokenFile names (default: entsoe-token in the data folder)',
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

function serviceOf(
  { service, zone, url, tokenFile = 'entsoe-token' }: Settings,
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
  return entsoeService(codes, readToken(resolve(dataDir, tokenFile)), url);
}

function problemsOf(client: PriceClient, name: string, requests: readonly Interval[]): PriceProblem[] {
  const failure = client.failure();
  const remedy =
    'the node keeps retrying; check the connection and the zone and token in feeds.dayAhead, or use the other service';
  for (const [startMs, lengthMs] of requests) {
    const price = client.meanOver(startMs, lengthMs);
    if (price !== null && Math.abs(price) <= MAX_WHOLESALE_MICRO_EUR_PER_KWH) continue;
    const reason = price === null ? (failure ?? 'no reply yet') : "the price is beyond the chain's limit";
    const message = `no price from ${name} is reported for the step at ${new Date(startMs).toISOString()}: ${reason}`;
    return [{ code: 'PRICE_FEED_MISSING', message, remedy }];
  }
  if (failure === null || requests.every(([startMs]) => client.meanOver(startMs, SOON_MS) !== null))
    return [];
  const message = `prices from ${name} run out within six hours: ${failure}`;
  return [{ code: 'PRICE_FEED_LATE', message, remedy }];
}

/** Fetches in the background; the oracle retries a step while its order window is open. Throws CONFIG_INVALID. */
export function openDayAheadPrices(settings: Settings, options: DayAheadOptions): PriceSource {
  const { nowMs, log, signal, limits } = options;
  const service = serviceOf(settings, options.dataDir);
  const warn = (message: string) => log.warn({ service: service.name }, message);
  const ports = { ...createSystemPorts('application/json, application/xml, */*'), nowMs };
  const cache = createFolderCache(options.cacheDir);
  const client = createPriceClient({ service, ports, cache, signal, limits, warn });
  let requests: Interval[] = [];
  let refresh = Promise.resolve();
  return {
    at(utcMs, lengthMs = 1) {
      // An earlier step that has since been answered or passed drops out after two requests.
      requests = [...requests.slice(-1), [utcMs, lengthMs]];
      refresh = client
        .refresh(utcMs, lengthMs)
        .catch((error: unknown) => warn(service.redact(`the price request failed: ${error}`)));
      return client.meanOver(utcMs, lengthMs);
    },
    problems: () => problemsOf(client, service.name, requests),
    settled: () => refresh,
  };
}
