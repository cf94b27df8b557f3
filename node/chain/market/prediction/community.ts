/**
 * Integer prediction of the community's price for the coming steps. A step's reference price is the usual price for its
 * time of day plus a decaying level and a decaying last deviation (an exponentially weighted seasonal mean with two
 * damped corrections). Members pay the usual share of the aggregator's price at that reference, adjusted for the last
 * deviation of that share, for demand, for temperature and, from version 7, for the next step's order book.
 */

import { centralEuropeanTime, utcTime } from '../../../platform/util/calendar.ts';
import { NOBODY } from '../../protocol/accounts.ts';
import { offsetMsOf } from '../../protocol/locale.ts';
import { PREDICTION_STEPS, type PredictionParams } from '../../protocol/prediction-params.ts';
import type { FactorName, Prediction, PredictionInputs } from '../../protocol/receipts.ts';
import { FACTOR_NAMES } from '../../protocol/receipts.ts';
import { BPS_ONE, clamp } from '../../protocol/units.ts';
import { computeBookPrice } from './book.ts';
import {
  bandFactorBps,
  listFactorBps,
  MAX_FACTOR_BPS,
  MAX_PRICE_MICRO_EUR_PER_KWH,
  OWN_FACTOR,
  productBps,
  scaled,
  shareBpsOf,
} from './factors.ts';
import { type Calendar, computeUsual, type Series, type Window } from './window.ts';

/** Maximum magnitude of a reference price; the same limit as for observations. */
const MAX_REFERENCE_MICRO_EUR_PER_KWH = 10_000_000;
/** Maximum factor of the community's price that a receipt reports. */
const MAX_SHOWN_BPS = 1_000_000;

/** `10 000` scaled by `decayBps`, `times` times. */
function decayed(decayBps: number, times: number): number {
  let left = BPS_ONE;
  for (let i = 0; i < times && left > 0; i++) left = scaled(left, decayBps);
  return left;
}

function localTime({ calendarStartMs, stepNominalMs, local }: Calendar, step: number) {
  const utcMs = calendarStartMs + step * stepNominalMs;
  return local === undefined ? centralEuropeanTime(utcMs) : utcTime(utcMs + offsetMsOf(local, utcMs));
}

/** The price shape factor of a step, from the genesis tables for hour and month. */
function shapeBps(params: PredictionParams, calendar: Calendar, step: number): number {
  const { hour, month } = localTime(calendar, step);
  const { factors } = params;
  return scaled(listFactorBps(factors.hour, hour), listFactorBps(factors.season, month - 1));
}

/** Forecast of the reference price for steps that have no reports yet. */
export interface ReferenceForecast {
  readonly usual: number[];
  readonly level: number;
  readonly last: number;
  readonly prices: number[];
}

/** Forecasts `PREDICTION_STEPS` steps from `first`, in microEUR/kWh, rounded down. `newest` must be observed. */
export function forecastReferences(
  params: PredictionParams,
  window: Window,
  given: { observed: Series; newest: number; first: number },
): ReferenceForecast {
  const { observed, newest, first } = given;
  const known = observed(newest)!;
  const deviation = (step: number): number | null => {
    const value = observed(step);
    return value === null
      ? null
      : value - computeUsual(window, observed, { step, newest: step - 1, prior: value });
  };

  let sum = 0;
  let count = 0;
  for (let step = newest; step > newest - params.levelSteps && step >= 0; step--) {
    const value = deviation(step);
    if (value === null) continue;
    sum += value;
    count++;
  }
  const level = Math.floor(sum / count);
  const last = deviation(newest)! - level;

  const shape = shapeBps(params, window, newest);
  let levelLeft = decayed(params.levelDecayBps, first - newest - 1);
  let lastLeft = decayed(params.lastDecayBps, first - newest - 1);
  const usual: number[] = [];
  const prices: number[] = [];
  for (let i = 0; i < PREDICTION_STEPS; i++) {
    levelLeft = scaled(levelLeft, params.levelDecayBps);
    lastLeft = scaled(lastLeft, params.lastDecayBps);

    const step = first + i;
    const prior = limitReference(Math.floor((known * shapeBps(params, window, step)) / shape));
    usual.push(computeUsual(window, observed, { step, newest, prior }));
    prices.push(limitReference(usual[i]! + scaled(level, levelLeft) + scaled(last, lastLeft)));
  }

  return { usual, level, last, prices };
}

function limitReference(price: number): number {
  return clamp(price, -MAX_REFERENCE_MICRO_EUR_PER_KWH, MAX_REFERENCE_MICRO_EUR_PER_KWH);
}

/** Adjustments to a step's share, in basis points, before decay. */
interface Adjustment {
  recent: number;
  demand: number;
  temperature: number;
}

function computeAdjustment(inputs: PredictionInputs, params: PredictionParams): Adjustment {
  const { settled, usualDemandWh, recentShareBps } = inputs;
  const excess = Math.floor(((settled.demandWh - usualDemandWh) * BPS_ONE) / Math.max(1, usualDemandWh));

  const bands = params.factors.temperatureCentiC;
  const now = bandFactorBps(bands, inputs.newestTemperatureCentiC);
  const usually = bandFactorBps(bands, inputs.usualTemperatureCentiC);

  return {
    recent: recentShareBps,
    demand: scaled(clamp(excess, -BPS_ONE, BPS_ONE), params.demandBps),
    temperature: Math.floor((now * BPS_ONE) / usually) - BPS_ONE,
  };
}

/** A target's share based on history alone; `left` is the fraction of the adjustment that remains by then. */
function adjustShare(usualBps: number, pushBps: number, left: number): number {
  return clamp(usualBps + scaled(pushBps, left), 0, MAX_FACTOR_BPS);
}

/** How far the first target's book moves its share, in basis points; 0 without a book. */
function computeBookAdjustment(inputs: PredictionInputs, params: PredictionParams, pushBps: number): number {
  const asked = inputs.askedMicroEurPerKwh[0]!;
  const price = inputs.book === undefined || asked <= 0 ? null : computeBookPrice(inputs.book, asked);
  if (price === null) return 0;

  const left = decayed(params.shareDecayBps, inputs.firstTargetStep - inputs.issuedStep);
  return shareBpsOf(price, asked) - adjustShare(inputs.usualShareBps[0]!, pushBps, left);
}

/** Purchase price from the aggregator's price and the share of it that members pay; rounded down. */
function sharedPrice(asked: number, shareBps: number): number {
  return asked > 0 ? Math.min(scaled(asked, shareBps), MAX_PRICE_MICRO_EUR_PER_KWH) : asked;
}

/** The running price of the first target, factor by factor, from the newest reference price. */
export interface ExplainedPrice {
  readonly factor: FactorName;
  readonly factorBps: number;
  readonly priceMicroEurPerKwh: number;
}

function ratioBps(now: number, before: number): number {
  return before > 0 ? clamp(Math.floor((now * BPS_ONE) / before), 0, MAX_SHOWN_BPS) : BPS_ONE;
}

/** The factors of a target's price; the last running price is the predicted one. */
export function explainCommunity(
  inputs: PredictionInputs,
  params: PredictionParams,
  target = 0,
): ExplainedPrice[] {
  const push = computeAdjustment(inputs, params);
  const left = decayed(params.shareDecayBps, inputs.firstTargetStep + target - inputs.issuedStep);
  const reference = inputs.referencesMicroEurPerKwh[target]!;
  const asked = inputs.askedMicroEurPerKwh[target]!;

  let pushed = 0;
  const usual = inputs.usualShareBps[target]!;
  const steps: ExplainedPrice[] = [
    {
      factor: 'hour',
      factorBps: ratioBps(reference, inputs.newestMicroEurPerKwh),
      priceMicroEurPerKwh: reference,
    },
    { factor: 'aggregator', factorBps: ratioBps(asked, reference), priceMicroEurPerKwh: asked },
    { factor: 'share', factorBps: usual, priceMicroEurPerKwh: sharedPrice(asked, usual) },
  ];

  for (const factor of ['temperature', 'demand', 'recent'] as const) {
    pushed += push[factor];
    steps.push({
      factor,
      factorBps: Math.max(0, BPS_ONE + scaled(push[factor], left)),
      priceMicroEurPerKwh: sharedPrice(asked, adjustShare(usual, pushed, left)),
    });
  }

  if (inputs.book === undefined) return steps;
  const before = adjustShare(usual, pushed, left);
  const share = adjustShare(
    before,
    computeBookAdjustment(inputs, params, pushed),
    decayed(params.shareDecayBps, target),
  );

  return [
    ...steps,
    { factor: 'orders', factorBps: ratioBps(share, before), priceMicroEurPerKwh: sharedPrice(asked, share) },
  ];
}

/** Predicted prices of all targets, microEUR/kWh. */
function predictTargetPrices(inputs: PredictionInputs, params: PredictionParams): number[] {
  const { recent, demand, temperature } = computeAdjustment(inputs, params);
  const push = recent + demand + temperature;
  let left = decayed(params.shareDecayBps, inputs.firstTargetStep - inputs.issuedStep - 1);
  const bookPush = computeBookAdjustment(inputs, params, push);
  let bookLeft = BPS_ONE;

  return inputs.askedMicroEurPerKwh.map((asked, i) => {
    left = scaled(left, params.shareDecayBps);
    const share = adjustShare(adjustShare(inputs.usualShareBps[i]!, push, left), bookPush, bookLeft);
    bookLeft = scaled(bookLeft, params.shareDecayBps);
    return sharedPrice(asked, share);
  });
}

/** The community's prediction: a function of its inputs and the genesis alone. */
export function predictCommunity(
  inputs: PredictionInputs,
  given: { params: PredictionParams; calendar: Calendar; inputsRoot: Uint8Array },
): Prediction {
  const { params, calendar, inputsRoot } = given;
  const season = (step: number) => listFactorBps(params.factors.season, localTime(calendar, step).month - 1);
  const explained = explainCommunity(inputs, params);
  const factorBps = (name: FactorName): number =>
    explained.find(({ factor }) => factor === name)?.factorBps ?? BPS_ONE;

  return {
    issuedStep: inputs.issuedStep,
    member: NOBODY,
    firstTargetStep: inputs.firstTargetStep,
    pricesMicroEurPerKwh: predictTargetPrices(inputs, params),
    confidencesBps: inputs.errorsBps.map((error) => BPS_ONE - error),
    factorsBps: FACTOR_NAMES.filter((name) => name !== 'orders' || inputs.book !== undefined).map((name) =>
      name === 'season'
        ? ratioBps(season(inputs.firstTargetStep), season(inputs.newestStep))
        : factorBps(name),
    ),
    inputsRoot,
  };
}

/** Whether members pay less than the aggregator's price. Only then does a household's own factor apply. */
export function isShared(shareBps: number): boolean {
  return shareBps > 0 && shareBps < BPS_ONE;
}

/**
 * Derives a household's prediction from the community's: each price times the product of the household's factors,
 * rounded down. Its own factor, the last one, applies only to steps in which members usually share energy.
 */
export function predictHousehold(
  community: Prediction,
  usualShareBps: readonly number[],
  household: { member: number; factorsBps: readonly number[]; errorBps: number },
): Prediction {
  const { member, factorsBps, errorBps } = household;
  const always = productBps(factorsBps.slice(0, OWN_FACTOR));
  const shared = productBps(factorsBps);

  return {
    ...community,
    member,
    pricesMicroEurPerKwh: community.pricesMicroEurPerKwh.map((price, i) =>
      clamp(
        scaled(price, isShared(usualShareBps[i]!) ? shared : always),
        -MAX_PRICE_MICRO_EUR_PER_KWH,
        MAX_PRICE_MICRO_EUR_PER_KWH,
      ),
    ),
    confidencesBps: community.confidencesBps.map((confidence) => Math.max(0, confidence - errorBps)),
    factorsBps: [...factorsBps, ...community.factorsBps.slice(OWN_FACTOR + 1)],
  };
}
