/** Prices of the aggregator and of the network in the reference model: docs/protocol.md, sections 10 and 11. */
import type { Policy } from '../../../chain/protocol/types.ts';
import { priceLimitOf } from './local-terms.ts';
import { greatest, least, movedInto, quotientDown, quotientUp } from './numbers.ts';
import type { Progress, ReferenceState } from './state.ts';

const ONE_BPS = 10_000n;
const MOST_PRICE = 1_000_000_000n;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

export interface StepPrices {
  /** Price that a member pays the aggregator. */
  readonly buy: bigint;
  /** Price that the aggregator pays a member. */
  readonly sell: bigint;
}

/** 01:00 UTC of the last Sunday of a month (0 is January) with 31 days. */
function lastSundayMs(year: number, month: number): number {
  let day = 31;
  while (new Date(Date.UTC(year, month, day)).getUTCDay() !== 0) day--;
  return Date.UTC(year, month, day, 1);
}

export function localMsOf({ tariff }: Policy, utcMs: number): number {
  if (tariff.local !== undefined) {
    const { offsets } = tariff.local.calendar;
    return (
      utcMs + (offsets.findLast(({ fromMs }) => fromMs <= utcMs) ?? offsets[0]!).offsetMinutes * MINUTE_MS
    );
  }
  const year = new Date(utcMs).getUTCFullYear();
  const summer = lastSundayMs(year, 2) <= utcMs && utcMs < lastSundayMs(year, 9);
  return utcMs + (summer ? 2 : 1) * HOUR_MS;
}

/** Month, January 1, and hour of the day in local time. */
export function localDate(policy: Policy, utcMs: number): { month: number; hour: number } {
  const local = new Date(localMsOf(policy, utcMs));
  return { month: local.getUTCMonth() + 1, hour: local.getUTCHours() };
}

/** Weekday, Monday 0, and minute of the day in local time. */
function localTime(policy: Policy, utcMs: number): { weekday: number; minute: number } {
  const localMs = localMsOf(policy, utcMs);
  const holidays = policy.tariff.local?.calendar.holidays ?? [];
  const isHoliday = holidays.some((day) => day * DAY_MS <= localMs && localMs < (day + 1) * DAY_MS);
  return {
    weekday: isHoliday ? 6 : (new Date(localMs).getUTCDay() + 6) % 7,
    minute: Math.floor((localMs % DAY_MS) / MINUTE_MS),
  };
}

/** The aggregator's prices in a step, microEUR/kWh, under the policy of `progress.state`. */
export function stepPrices(
  progress: Progress,
  step: number,
  reference: bigint,
  policy = progress.state.policy,
): StepPrices {
  const { tariff } = policy;
  if (tariff.bands.length === 0) {
    const magnitude = reference < 0n ? -reference : reference;
    const margin = quotientUp(magnitude * BigInt(policy.aggregatorFeeBps), ONE_BPS);
    return { buy: reference + margin, sell: reference - margin };
  }

  const { calendarStartMs, stepNominalMs } = progress.genesis.params;
  const { weekday, minute } = localTime(policy, calendarStartMs + step * stepNominalMs);
  const band = tariff.bands.find(
    ({ weekdays, fromMinute, untilMinute }) =>
      Math.floor(weekdays / 2 ** weekday) % 2 === 1 && fromMinute <= minute && minute < untilMinute,
  );

  const dearest = Math.max(...tariff.bands.map(({ energyMicroEurPerKwh }) => energyMicroEurPerKwh));
  const { buyIndexBps = 0, feedInIndexBps = 0, feedInFeeMicroEurPerKwh = 0 } = tariff.local ?? {};
  const limit = BigInt(priceLimitOf(tariff));
  const onBuy = movedInto(-limit, limit, quotientUp(reference * BigInt(buyIndexBps), ONE_BPS));
  const onSell = movedInto(-limit, limit, quotientDown(reference * BigInt(feedInIndexBps), ONE_BPS));
  const buy = grossPrice(tariff, (band?.energyMicroEurPerKwh ?? dearest) + Number(onBuy));
  const feedIn = BigInt(tariff.feedInMicroEurPerKwh - feedInFeeMicroEurPerKwh) + onSell;

  const pricing = tariff.local?.pricing;
  if (pricing === undefined) return { buy, sell: least(buy, feedIn) };
  const sell = pricing.suspendsFeedIn && reference < 0n ? 0n : feedIn;
  return { buy: movedInto(-MOST_PRICE, MOST_PRICE, buy), sell: movedInto(-MOST_PRICE, MOST_PRICE, sell) };
}

/** A band's energy with network charge and levies, and VAT on all of it. */
export function grossPrice(
  tariff: { networkMicroEurPerKwh: number; leviesMicroEurPerKwh: number; vatBps: number },
  energyMicroEurPerKwh: number,
): bigint {
  const net = energyMicroEurPerKwh + tariff.networkMicroEurPerKwh + tariff.leviesMicroEurPerKwh;
  return quotientUp(BigInt(net) * (ONE_BPS + BigInt(tariff.vatBps)), ONE_BPS);
}

/** The fee of a zone's leg to the community's hub. */
export function legFee(state: ReferenceState, zone: number, price: bigint): bigint {
  const { networkFeeBps, zoneFeeMicroEurPerKwh } = state.policy;
  const share = quotientDown(greatest(0n, price) * BigInt(networkFeeBps), 2n * ONE_BPS);
  return share + BigInt(zoneFeeMicroEurPerKwh[zone] ?? 0);
}

export function feeBetween(state: ReferenceState, from: number, to: number, price: bigint): bigint {
  return from === to ? 0n : legFee(state, from, price) + legFee(state, to, price);
}

/** Price of a purchase from the aggregator under a penalty factor. */
export function penalisedPrice(price: bigint, penaltyBps: bigint): bigint {
  return price > 0n ? quotientUp(price * penaltyBps, ONE_BPS) : price;
}

/** Charges per kWh of shared energy: `c` of section 9.8. */
export function sharingCharges({ tariff }: Policy, { buy, sell }: StepPrices): bigint {
  return tariff.sharing === undefined || sell > buy ? 0n : least(buy - sell, grossPrice(tariff.sharing, 0));
}
