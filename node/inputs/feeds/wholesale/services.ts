/** Request and reply formats of the day-ahead price services. */
import { formatIsoTime, localDateAt } from '../../../platform/time/local-time.ts';
import { TableError } from '../../tables/table.ts';
import { energyChartsPrices, type PriceReply } from './energy-charts.ts';
import { entsoePrices } from './entsoe.ts';
import { parseXml } from './xml.ts';
import type { ZoneCodes } from './zones.ts';

export interface PriceService {
  /** Endpoint and zone, without credentials; also the cache key. */
  readonly name: string;
  /** May contain the token: never log or store it. */
  url(fromMs: number, untilMs: number): string;
  /** Throws TableError. */
  parse(text: string): PriceReply;
  /** Removes the token from a message. */
  redact(text: string): string;
}

export function energyChartsService(
  zone: ZoneCodes,
  endpoint = 'https://api.energy-charts.info/price',
): PriceService {
  const dateOf = (utcMs: number) => localDateAt(utcMs, 'UTC');
  return {
    name: `${endpoint} (${zone.name})`,
    // Dates are local to the zone, and the end date is included, so they cover the UTC days.
    url: (fromMs, untilMs) =>
      `${endpoint}?${new URLSearchParams({ bzn: zone.name, start: dateOf(fromMs), end: dateOf(untilMs) })}`,
    parse: energyChartsPrices,
    redact: (text) => text,
  };
}

export function entsoeService(
  zone: ZoneCodes,
  token: string,
  endpoint = 'https://web-api.tp.entsoe.eu/api',
): PriceService {
  const minuteOf = (utcMs: number) => formatIsoTime(utcMs, 'UTC').replace(/\D/g, '');
  const encodedToken = encodeURIComponent(token);
  return {
    name: `${endpoint} (${zone.name})`,
    url(fromMs, untilMs) {
      const query = new URLSearchParams({
        documentType: 'A44',
        in_Domain: zone.eic,
        out_Domain: zone.eic,
        periodStart: minuteOf(fromMs),
        periodEnd: minuteOf(untilMs),
      });
      return `${endpoint}?${query}&securityToken=${encodedToken}`;
    },
    parse(text) {
      const { prices, isOtherAuction } = entsoePrices(parseXml(text), { price: zone.eic });
      // Local auctions publish earlier, at other prices.
      if (isOtherAuction) {
        throw new TableError(0, 'the coupled day-ahead auction is missing', 'wait for its publication');
      }
      return { prices, licence: null };
    },
    redact: (text) => text.replaceAll(encodedToken, '***').replaceAll(token, '***'),
  };
}
