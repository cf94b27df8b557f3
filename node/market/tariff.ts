/** The aggregator's buy and sell prices per kWh in a step, under the community's tariff. */

import type { LocalTerms } from '../protocol/local-terms.ts';
import { asciiText, localClock } from '../protocol/locale.ts';
import { type Policy, SHARING_KEYS, type SharingTerms, type Tariff } from '../protocol/types.ts';
import { BPS_ONE, clamp, scalePriceUp, valueNanoEur } from '../protocol/units.ts';
import { DAY_MS, MINUTE_MS } from '../util/time.ts';
import { calendarMs, type StepCalendar } from './windows.ts';

export interface AggregatorPrices {
  readonly buyMicroEurPerKwh: number;
  readonly sellMicroEurPerKwh: number;
}

/** The aggregator's prices per kWh around a reference price, before any penalty. */
export function aggregatorPrices(referenceMicroEurPerKwh: number, feeBps: number): AggregatorPrices {
  // The margin is a share of the price's magnitude, so that a negative price never opens a free round trip.
  const margin = Math.ceil((Math.abs(referenceMicroEurPerKwh) * feeBps) / BPS_ONE);
  return {
    buyMicroEurPerKwh: referenceMicroEurPerKwh + margin,
    sellMicroEurPerKwh: referenceMicroEurPerKwh - margin,
  };
}

/** Price per kWh after the member's penalty factor; the surcharge goes to the fund. Negative prices are not scaled. */
export function penalisedPrice(buyMicroEurPerKwh: number, penaltyBps: number): number {
  return buyMicroEurPerKwh > 0 ? scalePriceUp(buyMicroEurPerKwh, penaltyBps) : buyMicroEurPerKwh;
}

/** The surcharge of a penalty factor on a purchase from the aggregator. */
export function penaltyNanoEur(energyWh: number, prices: AggregatorPrices, penaltyBps: number): bigint {
  const price = prices.buyMicroEurPerKwh;
  return valueNanoEur(energyWh, penalisedPrice(price, penaltyBps) - price);
}

/** Energy, network charge and levies of a band with VAT on all of it, rounded up. */
export function retailMicroEurPerKwh(tariff: Tariff, energyMicroEurPerKwh: number): number {
  const net = energyMicroEurPerKwh + tariff.networkMicroEurPerKwh + tariff.leviesMicroEurPerKwh;
  return scalePriceUp(net, BPS_ONE + tariff.vatBps);
}

const SUNDAY = 7;

/** Energy price of the first band that contains an instant; the highest band price if none does. */
function bandPrice(tariff: Tariff, utcMs: number): number {
  const { weekday, msOfDay, offsetMs } = localClock({ tariff })(utcMs);
  const isHoliday = tariff.local?.calendar.holidays.includes(Math.floor((utcMs + offsetMs) / DAY_MS));
  const minute = Math.floor(msOfDay / MINUTE_MS);
  const day = 1 << ((isHoliday ? SUNDAY : weekday) - 1);
  const band = tariff.bands.find(
    ({ weekdays, fromMinute, untilMinute }) =>
      (weekdays & day) !== 0 && minute >= fromMinute && minute < untilMinute,
  );
  return band?.energyMicroEurPerKwh ?? Math.max(...tariff.bands.map((held) => held.energyMicroEurPerKwh));
}

/** The aggregator's prices of a step: by the bands of the tariff, or around the reference price where there are none. */
export function stepPrices(
  genesis: StepCalendar,
  policy: Pick<Policy, 'tariff' | 'aggregatorFeeBps'>,
  given: { step: number; wholesaleMicroEurPerKwh: number },
): AggregatorPrices {
  const { tariff } = policy;
  if (tariff.bands.length === 0) {
    return aggregatorPrices(given.wholesaleMicroEurPerKwh, policy.aggregatorFeeBps);
  }
  const { local } = tariff;
  const indexed = Math.floor((given.wholesaleMicroEurPerKwh * (local?.feedInIndexBps ?? 0)) / BPS_ONE);
  const feedIn = tariff.feedInMicroEurPerKwh + limited(indexed) - (local?.feedInFeeMicroEurPerKwh ?? 0);
  const buy = retailMicroEurPerKwh(tariff, energyPrice(genesis, tariff, given));
  // An indexed purchase price can fall below the feed-in price, which would pay for round trips.
  return { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: Math.min(buy, feedIn) };
}

/** The price of a step before charges and VAT, for a tariff with bands. */
function energyPrice(
  genesis: StepCalendar,
  tariff: Tariff,
  given: { step: number; wholesaleMicroEurPerKwh: number },
): number {
  const indexed = scalePriceUp(given.wholesaleMicroEurPerKwh, tariff.local?.buyIndexBps ?? 0);
  return bandPrice(tariff, calendarMs(genesis, given.step)) + limited(indexed);
}

/** Whether either of the aggregator's prices depends on the reference price. */
export function followsWholesale({ bands, local }: Tariff): boolean {
  return bands.length === 0 || (local !== undefined && local.buyIndexBps + local.feedInIndexBps > 0);
}

/** Maximum price of a tariff component: 10 EUR/kWh. */
const MAX_PART_MICRO_EUR_PER_KWH = 10_000_000;

const limited = (part: number): number =>
  clamp(part, -MAX_PART_MICRO_EUR_PER_KWH, MAX_PART_MICRO_EUR_PER_KWH);

/** Whether the key exists, charges are in range, and shares sum to at most 1 (above 0 for a static key). */
export function isSoundSharing(terms: SharingTerms): boolean {
  const totalBps = terms.sharesBps.reduce((total, share) => total + share, 0);
  return (
    terms.key < SHARING_KEYS.length &&
    totalBps <= BPS_ONE &&
    (totalBps > 0 || SHARING_KEYS[terms.key] === 'dynamic') &&
    Math.max(terms.networkMicroEurPerKwh, terms.leviesMicroEurPerKwh) <= MAX_PART_MICRO_EUR_PER_KWH &&
    terms.vatBps <= BPS_ONE
  );
}

/** An index includes the exchange rate, since wholesale prices are in EUR. */
const MAX_INDEX_BPS = 100 * BPS_ONE;
const MAX_OFFSET_MINUTES = 1440;
/** 9999-12-31 */
const MAX_DAY = 2_932_896;

const isAscending = (values: readonly number[]): boolean =>
  values.every((value, i) => i === 0 || values[i - 1]! < value);

function isSoundLocal(local: LocalTerms): boolean {
  const { timeZone, offsets, holidays, untilDay } = local.calendar;
  return (
    /^[A-Z]{3}$/.test(asciiText(local.currency)) &&
    /^[A-Za-z0-9/_+:-]+$/.test(asciiText(timeZone)) &&
    offsets.length > 0 &&
    isAscending(offsets.map(({ fromMs }) => fromMs)) &&
    offsets.every(({ offsetMinutes }) => Math.abs(offsetMinutes) <= MAX_OFFSET_MINUTES) &&
    isAscending([...holidays, untilDay]) &&
    untilDay <= MAX_DAY &&
    Math.max(local.buyIndexBps, local.feedInIndexBps) <= MAX_INDEX_BPS &&
    local.feedInFeeMicroEurPerKwh <= MAX_PART_MICRO_EUR_PER_KWH
  );
}

/** Whether a tariff has valid bands, none of which makes buying and selling back profitable. */
export function isSoundTariff(tariff: Tariff): boolean {
  const isBuyIndexed = (tariff.local?.buyIndexBps ?? 0) > 0;
  const parts = [
    tariff.networkMicroEurPerKwh,
    tariff.leviesMicroEurPerKwh,
    tariff.feedInMicroEurPerKwh,
    tariff.sharedMicroEurPerKwh,
    ...tariff.bands.map((band) => band.energyMicroEurPerKwh),
  ];
  return (
    (tariff.local === undefined || isSoundLocal(tariff.local)) &&
    parts.every((part) => part <= MAX_PART_MICRO_EUR_PER_KWH) &&
    tariff.vatBps <= BPS_ONE &&
    tariff.bands.every(
      ({ weekdays, fromMinute, untilMinute, energyMicroEurPerKwh }) =>
        weekdays > 0 &&
        weekdays < 128 &&
        fromMinute < untilMinute &&
        untilMinute <= 1440 &&
        (isBuyIndexed || tariff.feedInMicroEurPerKwh <= retailMicroEurPerKwh(tariff, energyMicroEurPerKwh)),
    )
  );
}
