/** Real wholesale prices for a testnet or a simulation: checked before anything starts. */

import { resolve } from 'node:path';
import { MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../../chain/market/observations.ts';
import { calendarMs } from '../../chain/market/windows.ts';
import { DEFAULT_LOCALE, localeOf } from '../../chain/protocol/locale.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { calendarText, localDateAt, localDayStartUtcMs } from '../../platform/time/local-time.ts';
import { firstInstantAt, offsetMsAt } from '../../platform/time/time-zone.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { parseSeedConfig } from '../config/seed-config.ts';
import { loadWholesaleFile } from '../feeds/wholesale/load.ts';
import { type PriceReadOptions, pickReadOptions } from '../feeds/wholesale/options.ts';
import { createPublicationClock, type Publication } from '../feeds/wholesale/publication.ts';
import { priceSeries } from '../feeds/wholesale/series.ts';
import { cutPricesNotice } from '../tariffs/cut-prices.ts';
import type { LoadedCommunity } from './file/plan.ts';
import type { Manifest } from './manifest.ts';

interface ReplayOptions extends PriceReadOptions {
  readonly file: string;
  readonly date: string | undefined;
  readonly steps: number;
  /** The community's; default: that of the presets. */
  readonly timeZone?: string;
  readonly publication?: Publication | undefined;
}

export interface PriceReplay {
  /** The form stored in a testnet's manifest. */
  readonly source: NonNullable<Manifest['prices']>;
  /** Mean price of the step that starts at `calendarMs`, in integer microEUR/kWh; null outside the file's range. */
  stepPriceAt(calendarMs: number): number | null;
  /** The same, but null until the price is published. */
  publishedPrices(calendarMs: number, nowMs: number): number | null;
}

/**
 * Maps the calendar start to the file's local day `date`, at the preset's local hour. Throws PRICE_DATE_NEEDED,
 * PRICE_FILE_MISSING, PRICE_FILE_FORMAT, PRICE_DATE_MISSING, DATE_INVALID.
 */
export async function loadPriceReplay(
  { calendarStartMs, stepNominalMs }: Pick<Preset['params'], 'calendarStartMs' | 'stepNominalMs'>,
  given: ReplayOptions,
): Promise<PriceReplay> {
  const { date, price = 'pun', timeZone = DEFAULT_LOCALE.timeZone } = given;
  if (date === undefined) {
    throw new WattmeshError({
      code: 'PRICE_DATE_NEEDED',
      message: 'a price file requires a date',
      remedy: 'specify the date, for example --date 2024-08-15',
    });
  }
  const file = resolve(given.file);
  const prices = await loadWholesaleFile(file, given);
  const series = priceSeries(prices);
  const timeOfDayMs = (calendarStartMs + offsetMsAt(calendarStartMs, timeZone)) % DAY_MS;
  const fromMs = firstInstantAt(localDayStartUtcMs(date, 'UTC') + timeOfDayMs, timeZone);
  for (let step = 0; step < given.steps; step++) {
    const utcMs = fromMs + step * stepNominalMs;
    const mean = series.meanOver(utcMs, stepNominalMs);
    if (mean !== null && Math.abs(mean) > MAX_WHOLESALE_MICRO_EUR_PER_KWH) {
      throw new WattmeshError({
        code: 'PRICE_FILE_FORMAT',
        message: `${file} gives step ${step} a price of ${mean / 1000} EUR/MWh, beyond the chain's limit of ${MAX_WHOLESALE_MICRO_EUR_PER_KWH / 1000}`,
        remedy: 'correct the price, or set its unit with --price-unit',
        details: { path: file, line: 0, step },
      });
    }
    if (mean !== null) continue;
    const [first, last] = [prices[0]!, prices.at(-1)!].map(({ startUtcMs }) =>
      localDateAt(startUtcMs, timeZone),
    );
    throw new WattmeshError({
      code: 'PRICE_DATE_MISSING',
      message: `${file} has no price for step ${step}, ${calendarText(utcMs, timeZone)}; it runs from ${first} to ${last}`,
      remedy: 'choose another --date or period, or fewer --steps',
      details: { path: file, date, step, first, last },
    });
  }

  const findPublishedEnd = createPublicationClock(timeZone, given.publication);
  const stepPriceAt = (startMs: number) => series.meanOver(fromMs + startMs - calendarStartMs, stepNominalMs);
  return {
    source: { ...pickReadOptions(given), file, date, fromMs, price },
    stepPriceAt,
    publishedPrices: (startMs, nowMs) =>
      startMs + stepNominalMs <= findPublishedEnd(nowMs) ? stepPriceAt(startMs) : null,
  };
}

interface RunPriceOptions {
  /** Path of a price file; takes precedence over the community's. */
  readonly prices?: string | undefined;
  readonly priceOptions?: PriceReadOptions;
  /** Default: the first day of the configuration or the community. */
  readonly date?: string | undefined;
  readonly steps?: number | undefined;
  readonly config?: string | null;
  readonly community?: LoadedCommunity | null | undefined;
}

/** The prices of a simulation or testnet; null if nothing names a file. Throws as `loadPriceReplay`. */
export async function loadRunPrices(preset: Preset, given: RunPriceOptions): Promise<PriceReplay | null> {
  const { config, community, prices: file } = given;
  const source = file === undefined ? community?.prices : { ...given.priceOptions, file };
  if (source === undefined) return null;
  const settings = config == null ? null : parseSeedConfig(config);
  const { timeZone } = localeOf(preset.policy);
  return loadPriceReplay(preset.params, {
    date: given.date ?? (community ? localDateAt(community.plan.startMs, timeZone) : settings?.date),
    steps: given.steps ?? preset.steps,
    price: settings?.price,
    timeZone,
    publication: community?.plan.file.prices?.publication,
    ...source,
  });
}

/** The prices that a testnet's homes plan on, from a local `file`; undefined without one. Throws as `loadPriceReplay`. */
export async function loadPublishedPrices(
  { params, policy }: Pick<Preset, 'params' | 'policy'>,
  { prices, community }: Manifest,
  file: string | undefined,
): Promise<PriceReplay['publishedPrices'] | undefined> {
  if (prices === null || file === undefined) return undefined;

  const { timeZone } = localeOf(policy);
  const publication = community?.file.prices?.publication;
  return (await loadPriceReplay(params, { ...prices, file, steps: 0, timeZone, publication }))
    .publishedPrices;
}

/** As `cutPricesNotice`, for the first `steps` steps of a run. */
export function cutRunPricesNotice(preset: Preset, prices: PriceReplay, steps: number): string | null {
  const priced = Array.from({ length: steps }, (_, step) => ({
    step,
    tariff: preset.policy.tariff,
    wholesaleMicroEurPerKwh: prices.stepPriceAt(calendarMs(preset, step)) ?? 0,
  }));
  return cutPricesNotice(preset, priced);
}
