/** The wholesale prices of a month that is billed from files. Synthetic prices are never used. */
import { dirname, resolve } from 'node:path';
import { readAt, type Warn } from '../../../inputs/community/file/measurements.ts';
import { priceOptionsOf } from '../../../inputs/community/file/prices.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { readPriceFile } from '../../../inputs/feeds/wholesale/load.ts';
import { priceSeries } from '../../../inputs/feeds/wholesale/series.ts';
import { needsWholesalePrices } from '../../../inputs/tariffs/schema.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import { minuteText } from '../../reports/statement/rows.ts';
import type { BillingTerms } from '../model/terms.ts';

/**
 * MicroEUR/kWh for each step start; zeros if nothing depends on them. Null if only the saving does and there is no price
 * file. Throws CONFIG_INVALID, PRICE_FILE_*.
 */
export function wholesalePrices(
  source: CommunitySource,
  terms: BillingTerms,
  startsMs: readonly number[],
  warn: Warn,
): number[] | null {
  const { tariff, model, isVirtual, prices: fixed, incentiveKeptBps } = terms;
  const isIndexed = needsWholesalePrices({ ...tariff, incentive: undefined });
  const needsZonal = incentiveKeptBps !== null && tariff.incentive?.zonalPricePerMwh === undefined;
  if (!isIndexed && !needsZonal) return startsMs.map(() => 0);

  const isOnlySaving = !needsZonal && model === 'own-suppliers' && (fixed !== null || isVirtual);
  if (source.file.prices === undefined) {
    if (isOnlySaving) return null;
    throw source.fail(
      ['tariff'],
      'the amounts depend on wholesale prices',
      'add prices: {file: "prices.csv"}',
    );
  }
  return readWholesale(source, terms, startsMs, warn, { needsUnit: !isOnlySaving });
}

/** From the file's `prices`, which must be set. Throws CONFIG_INVALID, PRICE_FILE_*. */
export function readWholesale(
  source: CommunitySource,
  terms: BillingTerms,
  startsMs: readonly number[],
  warn: Warn,
  { needsUnit }: { needsUnit: boolean },
): number[] {
  const prices = source.file.prices!;
  const path = resolve(dirname(source.path), prices.file);

  const doubts: string[] = [];
  const read = () =>
    readPriceFile(path, priceOptionsOf(prices), (text) => doubts.push(`${prices.file}: ${text}`));
  const content = readAt(source, ['prices'], read);
  if (needsUnit && content.unitDoubt !== undefined)
    throw source.fail(
      ['prices'],
      `${prices.file} states no unit, and its prices may be in EUR/MWh or in ct/kWh`,
      'set prices.unit to "EUR/MWh" or "ct/kWh"',
    );

  const series = priceSeries(content.prices);
  for (const doubt of doubts) warn(doubt);

  return startsMs.map((startMs) => {
    const price = series.meanOver(startMs, terms.stepMinutes * MINUTE_MS);
    if (price !== null) return price;

    // The month may be on a sheet that is not read, and an error ends the command before its warnings.
    throw source.fail(
      ['prices'],
      [`${prices.file} has no price for ${minuteText(startMs, terms.timeZone)}`, ...doubts].join('\n'),
      'download the whole month',
    );
  });
}
