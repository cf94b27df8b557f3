/** The chain's own price prediction: after a settled step, for the community and every active member. */

import { sum } from '../../../platform/util/sums.ts';
import { STATUS } from '../../protocol/membership.ts';
import { PREDICTION_STEPS } from '../../protocol/prediction-params.ts';
import { type Prediction, PredictionInputs } from '../../protocol/receipts.ts';
import type { PriceRow } from '../../protocol/state.ts';
import { STEP_RING } from '../../protocol/types.ts';
import { BPS_ONE, clamp } from '../../protocol/units.ts';
import { rulesOfStep } from '../../protocol/versions.ts';
import type { BlockContext } from '../context.ts';
import { expectedTerms } from '../incentives.ts';
import { establishReportedValues } from '../observations.ts';
import { stepPrices } from '../tariff.ts';
import { openSteps } from '../windows.ts';
import { errorBps, smoothed } from './accuracy.ts';
import { computeBookOutlook, type Target } from './book.ts';
import { forecastReferences, isShared, predictCommunity, predictHousehold } from './community.ts';
import {
  lookUpHouseholdFactors,
  MAX_FACTOR_BPS,
  MIN_FACTOR_BPS,
  productBps,
  scaled,
  shareBpsOf,
} from './factors.ts';
import { priorShareBps, sumRegisteredHomes } from './homes.ts';
import { addPurchases, type Purchases, realisedPrice } from './realised.ts';
import {
  calendarOf,
  computeUsual,
  createWindow,
  ringLength,
  rowAt,
  type Series,
  type Window,
} from './window.ts';

/** Maximum demand stored in the window; above any sum of connection capacities. */
const MAX_DEMAND_WH = 10_000_000_000;
/** Cap on the ratio of a household's price to the community's. */
const MAX_RATIO_BPS = 100_000;
/** Sentinel for a step that was not cleared. */
const NOT_OBSERVED = -(2 ** 31);

/** The result of settling a member. */
export interface SettledHousehold {
  readonly member: number;
  readonly importWh: number;
  readonly purchases: Purchases;
  /** Energy needed beyond its agreements, and energy left over that the pool could net. */
  readonly shortWh: number;
  readonly spareWh: number;
}

export interface SettledPrices {
  readonly step: number;
  readonly households: readonly SettledHousehold[];
  readonly referenceMicroEurPerKwh: number;
  /** The aggregator's price for purchases, before penalties. */
  readonly askedMicroEurPerKwh: number;
}

/** Measures the errors of earlier predictions, records the step, and issues new predictions. */
export function predictPrices(context: BlockContext, settled: SettledPrices): void {
  const { receipts } = context;
  const total: Purchases = { energyWh: 0, paidNanoEur: 0n };
  let demandWh = 0;
  for (const { importWh, purchases } of settled.households) {
    addPurchases(total, purchases);
    demandWh = Math.min(demandWh + importWh, MAX_DEMAND_WH);
  }

  // Under local terms the reference price may be in another currency.
  const isLocal = context.state.policy().tariff.local !== undefined;
  const price =
    realisedPrice(total) ?? (isLocal ? settled.askedMicroEurPerKwh : settled.referenceMicroEurPerKwh);

  measureErrors(context, settled.step, price);
  const row = rememberStep(context, settled, { price, demandWh, boughtWh: total.energyWh });
  const inputs = gatherInputs(context, settled, { row, boughtWh: total.energyWh });

  const { params } = context.genesis;
  const community = predictCommunity(inputs, {
    params: params.prediction,
    calendar: calendarOf(params, context.genesis.policy),
    inputsRoot: PredictionInputs.hashTreeRoot(inputs),
  });

  context.state.setForecast(community.firstTargetStep, community.pricesMicroEurPerKwh);
  receipts.predictionInputs.push(inputs);
  receipts.predictions.push(community, ...predictHouseholds(context, settled, { community, inputs }));
}

/** Compares the price of a settled step with what was predicted for it at every horizon. */
function measureErrors({ state, genesis }: BlockContext, step: number, price: number): void {
  const { errorBps: leastBps } = genesis.params.prediction;
  const { predictsFromMarket } = rulesOfStep(state, step);
  const errors = state.forecastErrors();

  for (let i = 0; i < PREDICTION_STEPS && i <= step; i++) {
    const predicted = state.forecastPrice(step - i, i);
    if (predicted === null) continue;

    // A new chain uses the plain mean, so that the initial error from the genesis fades within hours.
    const weightBps = predictsFromMarket
      ? Math.max(leastBps, Math.floor(BPS_ONE / (step - i + 1)))
      : leastBps;
    errors[i] = smoothed(errors[i]!, errorBps(predicted, price), weightBps);
  }

  state.setForecastErrors(errors);
}

function rememberStep(
  { state, genesis }: BlockContext,
  { step, askedMicroEurPerKwh }: SettledPrices,
  { price, demandWh, boughtWh }: { price: number; demandWh: number; boughtWh: number },
): PriceRow {
  const { observedMicroEurPerKwh, temperatureCentiC } = state.stepScalars(step);
  // Without a purchase the price is a placeholder and carries no information about the share.
  const isStandIn = boughtWh === 0 && rulesOfStep(state, step).predictsFromMarket;
  const shareBps = askedMicroEurPerKwh > 0 && !isStandIn ? shareBpsOf(price, askedMicroEurPerKwh) : 0;

  const row = {
    stepPlus1: step + 1,
    observedMicroEurPerKwh,
    temperatureCentiC,
    priceMicroEurPerKwh: price,
    shareBps,
    demandWh,
  };

  const ring = ringLength(genesis.params, genesis.params.prediction.windowDays);
  state.setPriceRow(step % ring, row);
  return row;
}

interface KnownPast {
  readonly window: Window;
  readonly observed: Series;
  readonly temperature: Series;
  readonly share: Series;
  readonly demand: Series;
}

/** History series: settled steps from the window, plus the observations of steps cleared since. */
function readPast({ state, genesis }: BlockContext, settledStep: number): KnownPast {
  const { params } = genesis;
  const ring = ringLength(params, params.prediction.windowDays);
  const rows = state.priceRows();

  const open = (step: number, value: 'observedMicroEurPerKwh' | 'temperatureCentiC'): number | null => {
    const scalars = state.stepScalars(step);
    return scalars.observedMicroEurPerKwh === NOT_OBSERVED ? null : scalars[value];
  };
  const seen =
    (value: 'observedMicroEurPerKwh' | 'temperatureCentiC'): Series =>
    (step) =>
      step > settledStep ? open(step, value) : (rowAt(rows, ring, step)?.[value] ?? null);

  return {
    window: createWindow(calendarOf(params, state.policy()), params.prediction),
    observed: seen('observedMicroEurPerKwh'),
    temperature: seen('temperatureCentiC'),
    share: (step) => rowAt(rows, ring, step)?.shareBps || null,
    demand: (step) => rowAt(rows, ring, step)?.demandWh ?? null,
  };
}

/** The terms of the steps from `first`. Before version 7, scheduled policies are ignored. */
function listTargets(
  { state, genesis }: BlockContext,
  { first, references, isScheduled }: { first: number; references: readonly number[]; isScheduled: boolean },
): Target[] {
  const termsAt = expectedTerms(genesis, state, new Map(references.map((price, i) => [first + i, price])));
  const current = state.policy();

  return references.map((wholesaleMicroEurPerKwh, i) => {
    const step = first + i;
    const { policy, prices } = isScheduled
      ? termsAt(step)
      : { policy: current, prices: stepPrices(genesis, current, { step, wholesaleMicroEurPerKwh }) };
    return { step, wholesaleMicroEurPerKwh, policy, prices };
  });
}

/** Prior shares for the targets and the settled step, used if the window has no data for them. */
function computePriorShares(
  { state, genesis }: BlockContext,
  { window, targets, row }: { window: Window; targets: readonly Target[]; row: PriceRow },
): { priors: number[]; settledPrior: number } {
  const step = row.stepPlus1 - 1;
  if (!rulesOfStep(state, step).predictsFromMarket) {
    return { priors: targets.map(() => BPS_ONE), settledPrior: row.shareBps };
  }

  const homes = sumRegisteredHomes(state);
  const policy = state.policy();
  const { wholesaleMicroEurPerKwh } = state.stepScalars(step);
  const prices = stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh });

  return {
    priors: targets.map((target) => priorShareBps(homes, window, target)),
    settledPrior: priorShareBps(homes, window, { step, policy, prices }),
  };
}

function gatherInputs(
  context: BlockContext,
  { step, households }: SettledPrices,
  { row, boughtWh }: { row: PriceRow; boughtWh: number },
): PredictionInputs {
  const { state, genesis } = context;
  const { params } = genesis;
  const { predictsFromMarket } = rulesOfStep(state, step);
  const first = state.market().nextToClear;
  const { window, observed, temperature, share, demand } = readPast(context, step);

  let newest = first - 1;
  while (observed(newest) === null) newest--;
  const forecast = forecastReferences(params.prediction, window, { observed, newest, first });
  state.setReferenceForecast(first, forecast.prices);

  const reports = params.referencePrice === 0 ? listReportedPrices(context, first) : [];
  const references = forecast.prices.map((price, i) => reports[i] ?? price);
  const targets = listTargets(context, { first, references, isScheduled: predictsFromMarket });
  const { priors, settledPrior } = computePriorShares(context, { window, targets, row });

  const usually = (series: Series, of: number, known: number, prior: number) =>
    computeUsual(window, series, { step: of, newest: known, prior });
  const newestTemperatureCentiC = temperature(newest)!;
  const inputs: PredictionInputs = {
    issuedStep: step,
    firstTargetStep: first,
    settled: row,
    boughtWh,
    newestStep: newest,
    newestMicroEurPerKwh: observed(newest)!,
    newestTemperatureCentiC,
    levelMicroEurPerKwh: forecast.level,
    lastMicroEurPerKwh: forecast.last,
    usualMicroEurPerKwh: forecast.usual,
    reportedTargets: reports.reduce<number>((bits, report, i) => (report === null ? bits : bits + 2 ** i), 0),
    referencesMicroEurPerKwh: references,
    askedMicroEurPerKwh: targets.map(({ prices }) => prices.buyMicroEurPerKwh),
    usualShareBps: priors.map((prior, i) => usually(share, first + i, step, prior)),
    recentShareBps: row.shareBps === 0 ? 0 : row.shareBps - usually(share, step, step - 1, settledPrior),
    usualDemandWh: usually(demand, step, step - 1, row.demandWh),
    usualTemperatureCentiC: usually(temperature, newest, newest - 1, newestTemperatureCentiC),
    errorsBps: state.forecastErrors(),
  };

  if (predictsFromMarket) {
    inputs.book = computeBookOutlook(context, targets[0]!, {
      shortWh: sum(households.map(({ shortWh }) => shortWh)),
      spareWh: sum(households.map(({ spareWh }) => spareWh)),
    });
  }

  return inputs;
}

/** Per target step: the price that the reports received so far establish, or null. */
function listReportedPrices({ state, genesis, clockMs }: BlockContext, first: number): (number | null)[] {
  // No step has reports before its order window opens.
  const opened = openSteps(genesis, clockMs).end;
  const end = Math.min(first + PREDICTION_STEPS, state.market().nextToSettle + STEP_RING, opened);

  const prices: (number | null)[] = [];
  for (let step = first; step < end; step++)
    prices.push(establishReportedValues(state, step).wholesaleMicroEurPerKwh);
  return prices;
}

/** Predictions for the active members. Also updates each member's own factor from the price it paid. */
function predictHouseholds(
  context: BlockContext,
  settled: SettledPrices,
  given: { community: Prediction; inputs: PredictionInputs },
): Prediction[] {
  const { state, genesis, ledger } = context;
  const { priceMicroEurPerKwh: price, shareBps } = given.inputs.settled;
  const shared = isShared(shareBps);
  const { stepNominalMs, prediction } = genesis.params;

  const predictions: Prediction[] = [];
  for (const { member, importWh, purchases } of settled.households) {
    const household = state.member(member);
    const fixed = lookUpHouseholdFactors(prediction.factors, household, { importWh, stepNominalMs });
    const { ownFactorBps, ownErrorBps } = ledger.account(member);

    const realised = realisedPrice(purchases);
    let own = { ownFactorBps, ownErrorBps };
    if (realised !== null && realised > 0 && price > 0) {
      const always = productBps(fixed);
      const expected = scaled(price, shared ? productBps([...fixed, ownFactorBps]) : always);
      const ratio = Math.min(Math.floor((realised * BPS_ONE) / price), MAX_RATIO_BPS);
      const target = clamp(Math.floor((ratio * BPS_ONE) / always), MIN_FACTOR_BPS, MAX_FACTOR_BPS);
      own = {
        ownFactorBps: shared ? smoothed(ownFactorBps, target, prediction.ownBps) : ownFactorBps,
        ownErrorBps: smoothed(ownErrorBps, errorBps(expected, realised), prediction.errorBps),
      };
      ledger.change(member, own);
    }

    if (household.status !== STATUS.active) continue;
    if (context.skipsMemberPredictions) continue;
    const factorsBps = [...fixed, own.ownFactorBps];
    predictions.push(
      predictHousehold(given.community, given.inputs.usualShareBps, {
        member,
        factorsBps,
        errorBps: own.ownErrorBps,
      }),
    );
  }
  return predictions;
}
