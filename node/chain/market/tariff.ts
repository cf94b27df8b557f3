/** The aggregator's buy and sell prices per kWh in a step, under the community's tariff. */

import { DAY_MS, MINUTE_MS } from '../../platform/util/time.ts';
import {
  currencyScale,
  MAX_CURRENCY_SCALE,
  MAX_STEP_PRICE_MICRO_EUR_PER_KWH,
  priceLimitMicroEurPerKwh,
} from '../protocol/currency-scale.ts';
import type { LocalTerms } from '../protocol/local-terms.ts';
import { asciiText, localClock } from '../protocol/locale.ts';
import { type Policy, SHARING_KEYS, type SharingTerms, type Tariff } from '../protocol/types.ts';
import { BPS_ONE, clamp, scalePriceUp, valueNanoEur } from '../protocol/units.ts';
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
function findBandPrice(tariff: Tariff, utcMs: number): number {
  if (tariff.bands.length === 1) return tariff.bands[0]!.energyMicroEurPerKwh;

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

interface PricedStep {
  readonly step: number;
  readonly wholesaleMicroEurPerKwh: number;
}

/** The aggregator's prices of a step: by the bands of the tariff, or around the reference price where there are none. */
export function stepPrices(
  genesis: StepCalendar,
  policy: Pick<Policy, 'tariff' | 'aggregatorFeeBps'>,
  given: PricedStep,
): AggregatorPrices {
  const { tariff } = policy;
  if (tariff.bands.length === 0) {
    return aggregatorPrices(given.wholesaleMicroEurPerKwh, policy.aggregatorFeeBps);
  }

  const { buy, feedIn } = computeBandedPrices(
    genesis,
    tariff,
    given,
    priceLimitMicroEurPerKwh(currencyScale(tariff)),
  );

  const buyMicroEurPerKwh = within(buy, MAX_STEP_PRICE_MICRO_EUR_PER_KWH);

  // Only a tariff with pricing terms may pay more for feed-in than a purchase costs (`isInverted`).
  const sell = tariff.local?.pricing === undefined ? Math.min(buy, feedIn) : feedIn;
  return { buyMicroEurPerKwh, sellMicroEurPerKwh: within(sell, MAX_STEP_PRICE_MICRO_EUR_PER_KWH) };
}

const within = (price: number, limit: number): number => clamp(price, -limit, limit);

/** The prices of a tariff with bands, with each indexed part clamped to `indexLimit`. */
function computeBandedPrices(genesis: StepCalendar, tariff: Tariff, given: PricedStep, indexLimit: number) {
  const { local } = tariff;
  const { step, wholesaleMicroEurPerKwh: wholesale } = given;

  const buyIndexed = within(scalePriceUp(wholesale, local?.buyIndexBps ?? 0), indexLimit);
  const buy = retailMicroEurPerKwh(tariff, findBandPrice(tariff, calendarMs(genesis, step)) + buyIndexed);

  if (wholesale < 0 && local?.pricing?.suspendsFeedIn) return { buy, feedIn: 0 };
  const feedInIndexed = within(Math.floor((wholesale * (local?.feedInIndexBps ?? 0)) / BPS_ONE), indexLimit);
  return { buy, feedIn: tariff.feedInMicroEurPerKwh + feedInIndexed - (local?.feedInFeeMicroEurPerKwh ?? 0) };
}

/** The prices that the tariff states for a step, if a limit makes `stepPrices` differ from them; otherwise null. */
export function computeUncutPrices(
  genesis: StepCalendar,
  tariff: Tariff,
  given: PricedStep,
): AggregatorPrices | null {
  if (tariff.bands.length === 0) return null;

  const { buy, feedIn } = computeBandedPrices(genesis, tariff, given, Number.POSITIVE_INFINITY);
  const billed = stepPrices(genesis, { tariff, aggregatorFeeBps: 0 }, given);
  const isCut = billed.buyMicroEurPerKwh !== buy || billed.sellMicroEurPerKwh !== feedIn;
  return isCut ? { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: feedIn } : null;
}

/**
 * Whether feed-in pays more than a purchase costs. Such a step has no agreed trades: two members could otherwise buy
 * from the aggregator and sell back to it at a profit. Nor is it netted: at any pool price one side would lose.
 */
export const isInverted = (prices: AggregatorPrices): boolean =>
  prices.sellMicroEurPerKwh > prices.buyMicroEurPerKwh;

/** Whether either of the aggregator's prices depends on the reference price. */
export function followsWholesale({ bands, local }: Tariff): boolean {
  if (bands.length === 0 || local?.pricing?.suspendsFeedIn) return true;
  return local !== undefined && local.buyIndexBps + local.feedInIndexBps > 0;
}

/** Whether the key exists, charges are in range, and shares sum to at most 1 (above 0 for a static key). */
export function isValidSharing(terms: SharingTerms, scale = 1): boolean {
  const totalBps = terms.sharesBps.reduce((total, share) => total + share, 0);
  return (
    terms.key < SHARING_KEYS.length &&
    totalBps <= BPS_ONE &&
    (totalBps > 0 || SHARING_KEYS[terms.key] === 'dynamic') &&
    Math.max(terms.networkMicroEurPerKwh, terms.leviesMicroEurPerKwh) <= priceLimitMicroEurPerKwh(scale) &&
    terms.vatBps <= BPS_ONE
  );
}

/** An index includes the exchange rate, since wholesale prices are in EUR. Its product with a price fits 53 bits. */
const maxIndexBps = (scale: number): number => 100 * BPS_ONE * Math.min(scale, 100);
const MAX_OFFSET_MINUTES = 1440;
/** 9999-12-31 */
const MAX_DAY = 2_932_896;

const isAscending = (values: readonly number[]): boolean =>
  values.every((value, i) => i === 0 || values[i - 1]! < value);

function isValidLocalTerms(local: LocalTerms): boolean {
  const { timeZone, offsets, holidays, untilDay } = local.calendar;
  const scale = currencyScale({ local });

  return (
    scale >= 1 &&
    scale <= MAX_CURRENCY_SCALE &&
    /^[A-Z]{3}$/.test(asciiText(local.currency)) &&
    /^[A-Za-z0-9/_+:-]+$/.test(asciiText(timeZone)) &&
    offsets.length > 0 &&
    isAscending(offsets.map(({ fromMs }) => fromMs)) &&
    offsets.every(({ offsetMinutes }) => Math.abs(offsetMinutes) <= MAX_OFFSET_MINUTES) &&
    isAscending([...holidays, untilDay]) &&
    untilDay <= MAX_DAY &&
    Math.max(local.buyIndexBps, local.feedInIndexBps) <= maxIndexBps(scale) &&
    local.feedInFeeMicroEurPerKwh <= priceLimitMicroEurPerKwh(scale)
  );
}

/** Whether a tariff has valid bands, none of which makes buying and selling back profitable. */
export function isValidTariff(tariff: Tariff): boolean {
  const isBuyIndexed = (tariff.local?.buyIndexBps ?? 0) > 0;
  const parts = [
    tariff.networkMicroEurPerKwh,
    tariff.leviesMicroEurPerKwh,
    tariff.feedInMicroEurPerKwh,
    tariff.sharedMicroEurPerKwh,
    ...tariff.bands.map((band) => band.energyMicroEurPerKwh),
  ];

  return (
    (tariff.local === undefined || isValidLocalTerms(tariff.local)) &&
    parts.every((part) => part <= priceLimitMicroEurPerKwh(currencyScale(tariff))) &&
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
