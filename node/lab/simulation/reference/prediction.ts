/** The price prediction in the reference model: docs/protocol.md, section 11.2. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { type Prediction, PredictionInputs } from '../../../chain/protocol/receipts.ts';
import { STATUS } from './codes.ts';
import { greatest, least, movedInto, quotientDown, sumOf } from './numbers.ts';
import { reportedValue } from './observations.ts';
import {
  bandFactor,
  boundShare,
  computeError,
  computeMeanPrice,
  computeShare,
  fade,
  listFactor,
  MAX_PRICE,
  ONE,
  smooth,
  times,
} from './prediction-figures.ts';
import { bookOutlook, bookShare, priorShare, underPolicyOf } from './prediction-market.ts';
import { localDate, localMsOf, stepPrices } from './prices.ts';
import { bookOf, type Progress, type ReferenceRow, versionOfStep, withAccount } from './state.ts';

const TARGETS = 24;
const FORECASTS = 64;
const HOUR_MS = 3_600_000n;
const DAY_MS = 24n * HOUR_MS;
const MOST_REFERENCE = 10_000_000n;
const NOT_OBSERVED = -(2n ** 31n);

const targetsOf = <V>(of: (i: number) => V): V[] => Array.from({ length: TARGETS }, (_, i) => of(i));

/** A household after its settlement. */
export interface PaidHousehold {
  readonly member: number;
  readonly importWh: bigint;
  readonly purchasedWh: bigint;
  readonly paidNanoEur: bigint;
  readonly needWh: bigint;
  /** 0 without an exact reading. */
  readonly spareWh: bigint;
}

type Values = (step: number) => bigint | null;

/** The history available to the prediction after `settledStep`. */
function pastOf(progress: Progress, settledStep: number) {
  const { state, genesis } = progress;
  const { stepNominalMs, calendarStartMs, prediction } = genesis.params;
  const perDay = Number(DAY_MS) / stepNominalMs;
  const ring = (prediction.windowDays + 1) * perDay;
  const row = (step: number): ReferenceRow | null => {
    const found = step < 0 ? undefined : state.priceRows[step % ring];
    return found?.step === step ? found : null;
  };

  const isSeen = (step: number) => bookOf(state, step).observedMicroEurPerKwh !== NOT_OBSERVED;
  const observed: Values = (step) => {
    if (step <= settledStep) return row(step)?.observedMicroEurPerKwh ?? null;
    return isSeen(step) ? bookOf(state, step).observedMicroEurPerKwh : null;
  };
  const temperature: Values = (step) => {
    if (step <= settledStep) return row(step)?.temperatureCentiC ?? null;
    return isSeen(step) ? bookOf(state, step).temperatureCentiC : null;
  };
  const share: Values = (step) => {
    const known = row(step)?.shareBps ?? 0n;
    return known === 0n ? null : known;
  };

  const isWeekend = (step: number) => {
    if (state.policy.tariff.local !== undefined) {
      return new Date(localMsOf(state.policy, calendarStartMs + step * stepNominalMs)).getUTCDay() % 6 === 0;
    }
    const winterTime = BigInt(calendarStartMs) + BigInt(step) * BigInt(stepNominalMs) + HOUR_MS;
    return (winterTime / DAY_MS + 3n) % 7n >= 5n;
  };

  const weightsOf = (sameKind: boolean) =>
    Array.from({ length: prediction.windowDays }, (_, day) => {
      const weight = fade(prediction.dayDecayBps, day);
      return sameKind ? weight : times(weight, BigInt(prediction.otherKindBps));
    });
  const sameKind = weightsOf(true);
  const otherKind = weightsOf(false);

  /** The usual value for the same time of day, over the last days up to `known`. */
  const usual = (values: Values, step: number, known: number, prior: bigint): bigint => {
    let daysBack = 1;
    while (step - daysBack * perDay > known) daysBack++;

    let weighted = prior * BigInt(prediction.priorBps);
    let weights = BigInt(prediction.priorBps);
    for (let day = 0; day < prediction.windowDays; day++) {
      const past = step - (daysBack + day) * perDay;
      const value = past < 0 ? null : values(past);
      if (value === null) continue;
      const weight = (isWeekend(past) === isWeekend(step) ? sameKind : otherKind)[day]!;
      weighted += value * weight;
      weights += weight;
    }

    return quotientDown(weighted, weights);
  };

  return { observed, temperature, share, demand: (step: number) => row(step)?.demandWh ?? null, usual };
}

type Past = ReturnType<typeof pastOf>;

/** Reference price forecasts for the target steps from `first` on. */
function references(progress: Progress, past: Past, newest: number, first: number) {
  const { params } = progress.genesis;
  const { prediction } = params;
  const { observed, usual } = past;

  const shape = (step: number) => {
    const { hour, month } = localDate(
      progress.state.policy,
      params.calendarStartMs + step * params.stepNominalMs,
    );
    return times(listFactor(prediction.factors.hour, hour), listFactor(prediction.factors.season, month - 1));
  };

  const deviations: bigint[] = [];
  for (let step = newest; step > newest - prediction.levelSteps; step--) {
    const value = observed(step);
    if (value !== null) deviations.push(value - usual(observed, step, step - 1, value));
  }

  const level = quotientDown(sumOf(deviations), BigInt(deviations.length));
  const last = deviations[0]! - level;

  const known = observed(newest)!;
  const newestShape = shape(newest);
  const limited = (price: bigint) => movedInto(-MOST_REFERENCE, MOST_REFERENCE, price);
  const usuals = targetsOf((i) => {
    const prior = limited(quotientDown(known * shape(first + i), newestShape));
    return usual(observed, first + i, newest, prior);
  });

  const prices = usuals.map((value, i) => {
    const ahead = first + i - newest;
    const corrections =
      times(level, fade(prediction.levelDecayBps, ahead)) + times(last, fade(prediction.lastDecayBps, ahead));
    return limited(value + corrections);
  });

  return { level, last, usuals, prices };
}

function reported({ state, genesis }: Progress, step: number): bigint | null {
  if (genesis.params.referencePrice !== 0) return null;
  return reportedValue(state, step, 'wholesaleMicroEurPerKwh') ?? null;
}

/** Deviation of the settled step's share from its usual value, by cause. */
function pushes(progress: Progress, inputs: PredictionInputs) {
  const { prediction } = progress.genesis.params;
  const usualWh = BigInt(inputs.usualDemandWh);
  const excess = quotientDown((BigInt(inputs.settled.demandWh) - usualWh) * ONE, greatest(1n, usualWh));
  const factor = (centiC: number) => bandFactor(prediction.factors.temperatureCentiC, BigInt(centiC));
  const temperature =
    quotientDown(factor(inputs.newestTemperatureCentiC) * ONE, factor(inputs.usualTemperatureCentiC)) - ONE;
  const demand = times(movedInto(-ONE, ONE, excess), BigInt(prediction.demandBps));
  return { recent: BigInt(inputs.recentShareBps), demand, temperature };
}

const shown = (now: bigint, before: bigint): bigint =>
  before > 0n ? movedInto(0n, 1_000_000n, quotientDown(now * ONE, before)) : ONE;

function communityOf(progress: Progress, inputs: PredictionInputs): Prediction {
  const { params } = progress.genesis;
  const { prediction } = params;

  const { recent, demand, temperature } = pushes(progress, inputs);
  const left = (i: number) => fade(prediction.shareDecayBps, inputs.firstTargetStep + i - inputs.issuedStep);
  const learned = targetsOf((i) =>
    boundShare(BigInt(inputs.usualShareBps[i]!) + times(recent + demand + temperature, left(i))),
  );

  const booked = bookShare(inputs) ?? learned[0]!;
  const prices = inputs.askedMicroEurPerKwh.map((price, i) => {
    const asked = BigInt(price);
    if (asked <= 0n) return asked;
    const share = learned[i]! + times(booked - learned[0]!, fade(prediction.shareDecayBps, i));
    return least(MAX_PRICE, times(asked, boundShare(share)));
  });

  const season = (step: number) => {
    const { month } = localDate(
      progress.genesis.policy,
      params.calendarStartMs + step * params.stepNominalMs,
    );
    return listFactor(prediction.factors.season, month - 1);
  };
  const asked = BigInt(inputs.askedMicroEurPerKwh[0]!);
  const reference = BigInt(inputs.referencesMicroEurPerKwh[0]!);

  const factors = [
    ...Array.from({ length: 7 }, () => ONE),
    shown(season(inputs.firstTargetStep), season(inputs.newestStep)),
    shown(reference, BigInt(inputs.newestMicroEurPerKwh)),
    shown(asked, reference),
    BigInt(inputs.usualShareBps[0]!),
    ...[temperature, demand, recent].map((push) => greatest(0n, ONE + times(push, left(0)))),
    ...(inputs.book === undefined ? [] : [shown(booked, learned[0]!)]),
  ];

  return {
    issuedStep: inputs.issuedStep,
    member: NOBODY,
    firstTargetStep: inputs.firstTargetStep,
    pricesMicroEurPerKwh: prices.map(Number),
    confidencesBps: inputs.errorsBps.map((error) => 10_000 - error),
    factorsBps: factors.map(Number),
    inputsRoot: PredictionInputs.hashTreeRoot(inputs),
  };
}

/** A household's factors other than its own factor, in order. */
function fixedFactors(progress: Progress, { member, importWh }: PaidHousehold): bigint[] {
  const { factors } = progress.genesis.params.prediction;
  const home = progress.state.members[member]!;
  const hourly = quotientDown(
    least(importWh, 1_000_000_000n) * HOUR_MS,
    BigInt(progress.genesis.params.stepNominalMs),
  );
  return [
    listFactor(factors.region, home.neighbourhood),
    bandFactor(factors.residents, BigInt(home.residents)),
    bandFactor(factors.areaM2, BigInt(home.areaM2)),
    listFactor(factors.heating, home.heating),
    bandFactor(factors.yearBuilt, BigInt(home.yearBuilt)),
    bandFactor(factors.consumptionWhPerHour, hourly),
  ];
}

function productOf(factors: readonly bigint[]): bigint {
  return movedInto(
    1000n,
    40_000n,
    factors.reduce((product, factor) => times(product, factor), ONE),
  );
}

const isShared = (shareBps: number): boolean => 0 < shareBps && shareBps < 10_000;

/** Updates a household's own factor and error from the price it paid. */
function learned(
  progress: Progress,
  household: PaidHousehold,
  settled: PredictionInputs['settled'],
): Progress {
  const { member } = household;
  const { ownBps, errorBps } = progress.genesis.params.prediction;
  const account = progress.state.accounts[member]!;

  const paid = computeMeanPrice(household.purchasedWh, household.paidNanoEur);
  const price = BigInt(settled.priceMicroEurPerKwh);
  if (paid === null || paid <= 0n || price <= 0n) return progress;

  const fixed = fixedFactors(progress, household);
  const always = productOf(fixed);
  const shared = isShared(settled.shareBps);
  const expected = times(price, shared ? productOf([...fixed, account.ownFactorBps]) : always);
  const ratio = least(100_000n, quotientDown(paid * ONE, price));
  const wanted = movedInto(1000n, 40_000n, quotientDown(ratio * ONE, always));

  const state = withAccount(progress.state, member, {
    ownFactorBps: shared ? smooth(account.ownFactorBps, wanted, ownBps) : account.ownFactorBps,
    ownErrorBps: smooth(account.ownErrorBps, computeError(expected, paid), errorBps),
  });
  return { ...progress, state };
}

function householdOf(
  progress: Progress,
  household: PaidHousehold,
  { community, inputs }: { community: Prediction; inputs: PredictionInputs },
): Prediction {
  const { ownFactorBps, ownErrorBps } = progress.state.accounts[household.member]!;
  const fixed = fixedFactors(progress, household);
  const always = productOf(fixed);
  const whereShared = productOf([...fixed, ownFactorBps]);

  const price = (of: number, i: number) => {
    const factor = isShared(inputs.usualShareBps[i]!) ? whereShared : always;
    return movedInto(-MAX_PRICE, MAX_PRICE, times(BigInt(of), factor));
  };

  return {
    ...community,
    member: household.member,
    pricesMicroEurPerKwh: community.pricesMicroEurPerKwh.map((of, i) => Number(price(of, i))),
    confidencesBps: community.confidencesBps.map((of) => Number(greatest(0n, BigInt(of) - ownErrorBps))),
    factorsBps: [...fixed.map(Number), Number(ownFactorBps), ...community.factorsBps.slice(7)],
  };
}

/** Adds the settled step to the window and compares it with its prediction. */
function remembered(progress: Progress, row: ReferenceRow): Progress {
  const { params } = progress.genesis;
  const { forecasts, priceErrorsBps, priceRows } = progress.state;
  const ring = (params.prediction.windowDays + 1) * (Number(DAY_MS) / params.stepNominalMs);

  const errors = priceErrorsBps.map((error, i) => {
    const first = row.step - i;
    const forecast = first < 0 ? undefined : forecasts[first % FORECASTS];
    if (forecast?.first !== first) return error;
    const young = versionOfStep(progress.state, row.step) >= 7 ? Math.floor(10_000 / (first + 1)) : 0;
    const weight = Math.max(params.prediction.errorBps, young);
    return smooth(error, computeError(forecast.prices[i]!, row.priceMicroEurPerKwh), weight);
  });

  const rows = [...priceRows];
  while (rows.length <= row.step % ring) rows.push(null);
  rows[row.step % ring] = row;
  return { ...progress, state: { ...progress.state, priceErrorsBps: errors, priceRows: rows } };
}

/** Predicts after a settled step; `asked` and `reference` are the step's. */
export function predict(
  begun: Progress,
  step: number,
  given: { households: readonly PaidHousehold[]; asked: bigint; reference: bigint },
): Progress {
  const { households, asked, reference } = given;

  const boughtWh = sumOf(households.map(({ purchasedWh }) => purchasedWh));
  const paid = sumOf(households.map(({ paidNanoEur }) => paidNanoEur));
  const price =
    computeMeanPrice(boughtWh, paid) ?? (begun.state.policy.tariff.local === undefined ? reference : asked);
  const { observedMicroEurPerKwh, temperatureCentiC } = bookOf(begun.state, step);
  const hasShare = asked > 0n && (boughtWh > 0n || versionOfStep(begun.state, step) < 7);

  const row: ReferenceRow = {
    step,
    observedMicroEurPerKwh,
    temperatureCentiC,
    priceMicroEurPerKwh: price,
    shareBps: hasShare ? computeShare(price, asked) : 0n,
    demandWh: least(10_000_000_000n, sumOf(households.map(({ importWh }) => importWh))),
  };

  let progress = remembered(begun, row);
  const inputs = inputsOf(progress, row, households);
  const community = communityOf(progress, inputs.value);

  for (const household of households) progress = learned(progress, household, inputs.value.settled);
  const active = households.filter(({ member }) => progress.state.members[member]!.status === STATUS.active);
  const predictions = active.map((household) =>
    householdOf(progress, household, { community, inputs: inputs.value }),
  );

  const forecasts = [...progress.state.forecasts];
  const first = community.firstTargetStep;
  while (forecasts.length <= first % FORECASTS) forecasts.push(null);
  forecasts[first % FORECASTS] = { first, prices: community.pricesMicroEurPerKwh.map(BigInt) };

  const { receipts } = progress;
  return {
    ...progress,
    state: { ...progress.state, forecasts, referenceForecast: { first, prices: inputs.references } },
    receipts: {
      ...receipts,
      predictions: [...receipts.predictions, community, ...predictions],
      predictionInputs: [...receipts.predictionInputs, inputs.value],
    },
  };
}

function inputsOf(progress: Progress, row: ReferenceRow, households: readonly PaidHousehold[]) {
  const { state } = progress;
  const { step } = row;
  const first = state.nextToClear;
  const past = pastOf(progress, step);
  const { observed, temperature, share, demand, usual } = past;

  let newest = first - 1;
  while (observed(newest) === null) newest--;
  const forecast = references(progress, past, newest, first);
  const reports = targetsOf((i) => reported(progress, first + i));
  const prices = forecast.prices.map((price, i) => reports[i] ?? price);

  const newestTemperature = temperature(newest)!;
  const total = (of: 'purchasedWh' | 'needWh' | 'spareWh') => sumOf(households.map((one) => one[of]));
  const isVersion7 = versionOfStep(state, step) >= 7;
  const at = (i: number) => (isVersion7 ? underPolicyOf(progress, first + i) : progress);
  const prior = (i: number) => (isVersion7 ? priorShare(at(i), first + i, prices[i]!) : ONE);

  const settledPrior = isVersion7
    ? priorShare(progress, step, bookOf(state, step).wholesaleMicroEurPerKwh)
    : row.shareBps;
  const deviations = { needWh: total('needWh'), spareWh: total('spareWh') };

  const value: PredictionInputs = {
    issuedStep: step,
    firstTargetStep: first,
    settled: {
      stepPlus1: step + 1,
      observedMicroEurPerKwh: Number(row.observedMicroEurPerKwh),
      temperatureCentiC: Number(row.temperatureCentiC),
      priceMicroEurPerKwh: Number(row.priceMicroEurPerKwh),
      shareBps: Number(row.shareBps),
      demandWh: Number(row.demandWh),
    },
    boughtWh: Number(total('purchasedWh')),
    newestStep: newest,
    newestMicroEurPerKwh: Number(observed(newest)),
    newestTemperatureCentiC: Number(newestTemperature),
    levelMicroEurPerKwh: Number(forecast.level),
    lastMicroEurPerKwh: Number(forecast.last),
    usualMicroEurPerKwh: forecast.usuals.map(Number),
    reportedTargets: reports.reduce((bits, report, i) => bits + (report === null ? 0 : 2 ** i), 0),
    referencesMicroEurPerKwh: prices.map(Number),
    askedMicroEurPerKwh: prices.map((price, i) => Number(stepPrices(at(i), first + i, price).buy)),
    usualShareBps: targetsOf((i) => Number(usual(share, first + i, step, prior(i)))),
    recentShareBps:
      row.shareBps === 0n ? 0 : Number(row.shareBps - usual(share, step, step - 1, settledPrior)),
    usualDemandWh: Number(usual(demand, step, step - 1, row.demandWh)),
    usualTemperatureCentiC: Number(usual(temperature, newest, newest - 1, newestTemperature)),
    errorsBps: state.priceErrorsBps.map(Number),
    ...(isVersion7 && { book: bookOutlook(at(0), first, prices[0]!, deviations) }),
  };

  return { value, references: forecast.prices };
}
