/** Converts the tariff of a community file to the chain's integers. */
import { isValidSharing, isValidTariff } from '../../chain/market/tariff.ts';
import type { LocalCalendar, LocalTerms } from '../../chain/protocol/local-terms.ts';
import { asciiBytes, type Locale, offsetMsOf } from '../../chain/protocol/locale.ts';
import { DEFAULT_SHARING } from '../../chain/protocol/presets/seed-policy.ts';
import type { SharingTerms, Tariff } from '../../chain/protocol/types.ts';
import { rulesOfVersion } from '../../chain/protocol/versions.ts';
import { utcTime } from '../../platform/util/calendar.ts';
import { usageError } from '../../platform/util/usage-error.ts';
import { percentToBps, toMicro, weekOfBands } from './bands.ts';
import { buildCalendar } from './calendar.ts';
import { scaleOfCurrency } from './currencies.ts';
import { indexOf, type TariffSpec } from './schema.ts';
import { bandsOfMonth, hasSeasons } from './seasons.ts';

interface TariffContext extends Locale {
  /** Calendar instant from which the tariff applies. */
  readonly startMs: number;
  /** Supplies the key, shares, loss protection and reserve; its charges are replaced. */
  readonly sharing?: SharingTerms | undefined;
  /** Days that replace those of the tariff's rules. */
  readonly storedHolidays?: number[] | undefined;
}

function chargesOf(charges: TariffSpec['shared'] = {}) {
  return {
    networkMicroEurPerKwh: toMicro(charges.networkPerKwh),
    leviesMicroEurPerKwh: toMicro(charges.leviesPerKwh),
    vatBps: percentToBps(charges.vatPercent),
  };
}

/** Omitted where they change nothing: in a currency of the euro's size, with prices that are fixed. */
function pricingOf(spec: TariffSpec, currency: string): Pick<LocalTerms, 'pricing'> {
  const currencyScale = scaleOfCurrency(currency);
  const suspendsFeedIn = spec.feedInAtNegativePrices === false;
  const { buyIndexBps, feedInIndexBps } = indexOf(spec);
  const isNeeded = currencyScale > 1 || suspendsFeedIn || buyIndexBps + feedInIndexBps > 0;
  return isNeeded ? { pricing: { currencyScale, suspendsFeedIn } } : {};
}

/** The tariff as a chain of `version` holds it. Throws USAGE if that version cannot. */
export function tariffOfVersion(tariff: Tariff, version: number): Tariff {
  if (tariff.local?.pricing === undefined || rulesOfVersion(version).hasPricingTerms) return tariff;
  const { pricing, ...local } = tariff.local;
  const older = { ...tariff, local };
  const isInRange = isValidTariff(older) && isValidSharing(tariff.sharing ?? DEFAULT_SHARING);
  if (isInRange && !pricing.suspendsFeedIn) return older;
  const lacking = isInRange ? 'feedInAtNegativePrices' : 'prices above 10 per kWh or exchange rates above 50';
  throw usageError(
    `protocol ${version} does not support ${lacking}`,
    'use protocol 7; a running chain reaches it with "wattmesh upgrade schedule"',
  );
}

/** The energy prices of a month (1 to 12). `spec` must have passed `tariffSchema`. */
export function seasonTariff(
  spec: TariffSpec,
  month: number,
  context: Pick<TariffContext, 'currency' | 'sharing'> & { calendar: LocalCalendar },
): Tariff {
  return {
    bands: weekOfBands(hasSeasons(spec) ? bandsOfMonth(spec.bands!, month) : spec.bands, spec.buyPerKwh),
    ...chargesOf(spec),
    feedInMicroEurPerKwh: toMicro(spec.feedInPerKwh),
    sharedMicroEurPerKwh: 0,
    sharing: { ...(context.sharing ?? DEFAULT_SHARING), ...chargesOf(spec.shared) },
    local: {
      currency: asciiBytes(context.currency),
      calendar: context.calendar,
      ...indexOf(spec),
      ...pricingOf(spec, context.currency),
    },
  };
}

/** The season in force at the start. Other seasons, monthly charges and the incentive stay off the chain. */
export function toChainTariff(spec: TariffSpec, context: TariffContext): Tariff {
  const { timeZone, startMs, storedHolidays } = context;
  const calendar = storedHolidays
    ? { ...buildCalendar(timeZone, startMs, []), holidays: storedHolidays }
    : buildCalendar(timeZone, startMs, spec.holidays ?? []);
  const { month } = utcTime(startMs + offsetMsOf(calendar, startMs));
  return seasonTariff(spec, month, { ...context, calendar });
}
