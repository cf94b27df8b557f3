/** Handlers of `price_*`. */

import { errorBps } from '../../chain/market/prediction/accuracy.ts';
import { explainCommunity, isShared } from '../../chain/market/prediction/community.ts';
import { HOUSEHOLD_FACTORS, OWN_FACTOR, scaled } from '../../chain/market/prediction/factors.ts';
import { calendarMs, stepsPerDay } from '../../chain/market/windows.ts';
import { NOBODY } from '../../chain/protocol/accounts.ts';
import { PREDICTION_STEPS } from '../../chain/protocol/prediction-params.ts';
import { FACTOR_NAMES, type FactorName, type Prediction } from '../../chain/protocol/receipts.ts';
import { BPS_ONE } from '../../chain/protocol/units.ts';
import { genesisOf } from '../access/node-access.ts';
import { notFound } from '../rpc/errors.ts';
import type { HandlersOf, Params, Result } from '../rpc/schema/methods.ts';
import {
  type IssuedPrediction,
  listNewestPredictions,
  readPrediction,
  readRealisedPrice,
} from './history/price-log.ts';
import { asOf, nameOf, type Queries, requireAccount } from './queries.ts';
import { deliveringStep } from './steps.ts';

type Point = Result<'price_getForecast'>['points'][number];
type Explained = Result<'price_explain'>['factors'][number];

/** Maximum number of issued predictions searched for a target step. */
const MAX_TARGET_PREDICTIONS = 128;

/** Resolves the parameter `member`. Without it the call is about the community, whose account is `NOBODY`. */
function resolveAccount({ access }: Queries, member: string | undefined): number {
  return member === undefined ? NOBODY : requireAccount(access, member);
}

function nameMember(account: number): string | null {
  return account === NOBODY ? null : nameOf(account);
}

function createNoPredictionError(message: string): Error {
  return notFound(
    'PREDICTION',
    message,
    "predictions are issued after each settled step, for the community and each active member; see a step's phase with: wattmesh market step",
  );
}

/** The newest `IssuedPrediction` and an account's prediction in it. Throws PREDICTION_NOT_FOUND. */
async function requireNewest(
  queries: Queries,
  account: number,
): Promise<{ issue: IssuedPrediction; prediction: Prediction }> {
  const [issue] = await listNewestPredictions(queries, { count: 1 });
  const prediction = issue === undefined ? null : await readPrediction(queries, issue, account);
  if (issue !== undefined && prediction !== null) return { issue, prediction };

  throw createNoPredictionError(
    issue === undefined
      ? 'no step has been settled yet'
      : `${nameOf(account)} had no prediction after step ${issue.step}`,
  );
}

function describePoint({ access }: Queries, prediction: Prediction, i: number): Point {
  const step = prediction.firstTargetStep + i;
  return {
    step,
    calendarMs: calendarMs(genesisOf(access), step),
    priceMicroEurPerKwh: prediction.pricesMicroEurPerKwh[i]!,
    confidenceBps: prediction.confidencesBps[i]!,
  };
}

async function getCurrent(
  queries: Queries,
  { member }: Params<'price_getCurrent'>,
): Promise<Result<'price_getCurrent'>> {
  const account = resolveAccount(queries, member);
  const latest = await requireNewest(queries, account);

  const step = Math.max(0, deliveringStep(queries.access));
  // A chain's first steps have no prediction: fall back to the first target.
  const { prediction, i } = (await findTarget(queries, account, { step })) ?? { ...latest, i: 0 };
  return {
    member: nameMember(account),
    issuedStep: prediction.issuedStep,
    now: describePoint(queries, prediction, i),
    settled: {
      step: latest.issue.step,
      priceMicroEurPerKwh: await readRealisedPrice(queries, latest.issue, account),
    },
    asOf: asOf(queries.access),
  };
}

interface Wanted {
  readonly step?: number | undefined;
  readonly issuedStep?: number | undefined;
}

type Target = { issue: IssuedPrediction; prediction: Prediction; i: number };

/** The newest prediction of a target step, and the target's index in it. */
async function findTarget(
  queries: Queries,
  account: number,
  { issuedStep, step }: Wanted,
): Promise<Target | null> {
  const bounds = issuedStep === undefined ? {} : { from: issuedStep, to: issuedStep };
  for (const issue of await listNewestPredictions(queries, { ...bounds, count: MAX_TARGET_PREDICTIONS })) {
    const first = issue.community.firstTargetStep;
    const i = (step ?? first) - first;
    if (i < 0 || i >= PREDICTION_STEPS) continue;

    const prediction = await readPrediction(queries, issue, account);
    if (prediction !== null) return { issue, prediction, i };
  }

  return null;
}

/** Finds the newest prediction of a target step. Throws PREDICTION_NOT_FOUND. */
async function requireTarget(queries: Queries, account: number, wanted: Wanted): Promise<Target> {
  const found = await findTarget(queries, account, wanted);
  if (found !== null) return found;

  const whose = account === NOBODY ? 'of the community' : `for ${nameOf(account)}`;
  const target = wanted.step === undefined ? 'any step' : `step ${wanted.step}`;
  throw createNoPredictionError(`no prediction ${whose} covers ${target}`);
}

async function getForecast(
  queries: Queries,
  { member, cheapest }: Params<'price_getForecast'>,
): Promise<Result<'price_getForecast'>> {
  const account = resolveAccount(queries, member);
  const { prediction } = await requireNewest(queries, account);
  const points = prediction.pricesMicroEurPerKwh.map((_, i) => describePoint(queries, prediction, i));
  const ascending = [...points].sort(
    (a, b) => a.priceMicroEurPerKwh - b.priceMicroEurPerKwh || a.step - b.step,
  );

  return {
    member: nameMember(account),
    issuedStep: prediction.issuedStep,
    points,
    cheapest: ascending.slice(0, cheapest),
    asOf: asOf(queries.access),
  };
}

async function getHistory(
  queries: Queries,
  { member, toStep, limit }: Params<'price_getHistory'>,
): Promise<Result<'price_getHistory'>> {
  const account = resolveAccount(queries, member);
  // A step is first predicted up to a day of target steps in advance.
  const issues = await listNewestPredictions(queries, { to: toStep, count: limit + 1 + PREDICTION_STEPS });

  const items: Result<'price_getHistory'>['items'] = [];
  for (const issue of issues.slice(0, limit)) {
    const { settled } = issue.inputs;
    const before = issues.find(({ community }) => community.firstTargetStep === issue.step);
    const predicted = before === undefined ? null : await readPrediction(queries, before, account);
    items.push({
      step: issue.step,
      calendarMs: calendarMs(genesisOf(queries.access), issue.step),
      priceMicroEurPerKwh: await readRealisedPrice(queries, issue, account),
      predictedMicroEurPerKwh: predicted?.pricesMicroEurPerKwh[0] ?? null,
      wholesaleMicroEurPerKwh: settled.observedMicroEurPerKwh,
      temperatureCentiC: settled.temperatureCentiC,
      demandWh: settled.demandWh,
    });
  }

  const next = issues[limit];
  return {
    member: nameMember(account),
    items,
    nextToStep: next?.step ?? null,
    asOf: asOf(queries.access),
  };
}

/** Errors of one kind of prediction. */
interface Errors {
  count: number;
  apartMicroEurPerKwh: number;
  shareBps: number;
}
const noErrors = (): Errors => ({ count: 0, apartMicroEurPerKwh: 0, shareBps: 0 });

function addError(errors: Errors, predicted: number, realised: number): void {
  errors.count++;
  errors.apartMicroEurPerKwh += Math.abs(predicted - realised);
  errors.shareBps += errorBps(predicted, realised);
}

function averageErrors({ count, apartMicroEurPerKwh, shareBps }: Errors) {
  return {
    maeMicroEurPerKwh: count === 0 ? null : Math.round(apartMicroEurPerKwh / count),
    errorBps: count === 0 ? null : Math.round(shareBps / count),
  };
}

async function getAccuracy(
  queries: Queries,
  { member, steps }: Params<'price_getAccuracy'>,
): Promise<Result<'price_getAccuracy'>> {
  const account = resolveAccount(queries, member);
  const perDay = stepsPerDay(genesisOf(queries.access));
  const issues = await listNewestPredictions(queries, { count: steps + 2 * PREDICTION_STEPS + perDay });

  const realised = new Map<number, number>();
  for (const issue of issues) {
    const price = await readRealisedPrice(queries, issue, account);
    if (price !== null) realised.set(issue.step, price);
  }

  const compared = issues.slice(0, steps);
  const toStep = compared[0]?.step ?? null;
  const fromStep = compared.at(-1)?.step ?? null;
  const horizons = Array.from({ length: PREDICTION_STEPS }, (_, i) => ({
    horizon: i + 1,
    model: noErrors(),
    last: noErrors(),
    sameTime: noErrors(),
    modelSameTime: noErrors(),
  }));

  let last: number | undefined;
  for (const issue of [...issues].reverse()) {
    last = realised.get(issue.step) ?? last;
    const prediction = await readPrediction(queries, issue, account);
    if (prediction === null || last === undefined) continue;

    for (const [i, row] of horizons.entries()) {
      const target = prediction.firstTargetStep + i;
      const price = target >= (fromStep ?? 0) ? realised.get(target) : undefined;
      if (price === undefined) continue;

      const predicted = prediction.pricesMicroEurPerKwh[i]!;
      addError(row.model, predicted, price);
      addError(row.last, last, price);

      // The baseline is the same time on the latest day that had settled when the prediction was issued.
      const sameTime = realised.get(target - perDay * Math.ceil((target - issue.step) / perDay));
      if (sameTime === undefined) continue;
      addError(row.sameTime, sameTime, price);
      addError(row.modelSameTime, predicted, price);
    }
  }

  return {
    member: nameMember(account),
    fromStep,
    toStep,
    horizons: horizons.map(({ horizon, model, last, sameTime, modelSameTime }) => ({
      horizon,
      predictions: model.count,
      model: averageErrors(model),
      last: averageErrors(last),
      sameTimePredictions: sameTime.count,
      sameTime: averageErrors(sameTime),
      modelSameTime: averageErrors(modelSameTime),
    })),
    asOf: asOf(queries.access),
  };
}

const REASONS: Readonly<Record<FactorName, string>> = {
  region: 'the neighbourhood (genesis lookup table)',
  residents: 'people in the home (genesis lookup table)',
  area: 'living area (genesis lookup table)',
  heating: 'heating type (genesis lookup table)',
  yearBuilt: 'year of construction (genesis lookup table)',
  consumption: 'import in the settled step (genesis lookup table)',
  own: 'past prices of this household relative to the community, where members share energy',
  season: 'month (genesis lookup table); included in the hour factor',
  hour: 'time-of-day profile of the reference price, from history and oracle reports',
  aggregator: 'grid margin or tariff',
  share: 'typical fraction of the grid price paid at this time of day',
  temperature: 'deviation from the typical temperature',
  demand: 'deviation from typical demand in the settled step',
  recent: 'latest deviation from the typical fraction',
  orders:
    'negotiated trades and orders for the next step, against the energy that members are expected to need',
};

async function explain(
  queries: Queries,
  { member, step, issuedStep }: Params<'price_explain'>,
): Promise<Result<'price_explain'>> {
  const account = resolveAccount(queries, member);
  const { issue, prediction, i } = await requireTarget(queries, account, { step, issuedStep });
  const { inputs, node } = issue;
  const { params } = genesisOf(queries.access);

  // These factors compare a step with the same time on earlier days.
  const comparedSteps: Partial<Record<FactorName, number>> = {
    demand: inputs.issuedStep,
    temperature: inputs.newestStep,
  };
  const perDay = stepsPerDay(genesisOf(queries.access));
  const lacksHistory = (factor: FactorName) => (comparedSteps[factor] ?? perDay) < perDay;

  const factors: Explained[] = explainCommunity(inputs, params.prediction, i).map((one) => ({
    ...one,
    reason: REASONS[one.factor],
    ...(lacksHistory(one.factor) && { lacksHistory: true }),
  }));

  let running = issue.community.pricesMicroEurPerKwh[i]!;
  let product = BPS_ONE;
  for (let k = 0; account !== NOBODY && k < HOUSEHOLD_FACTORS; k++) {
    if (k === OWN_FACTOR && !isShared(inputs.usualShareBps[i]!)) continue;
    const factorBps = prediction.factorsBps[k]!;
    product = scaled(product, factorBps);
    running = scaled(issue.community.pricesMicroEurPerKwh[i]!, product);
    const factor = FACTOR_NAMES[k]!;
    factors.push({ factor, factorBps, priceMicroEurPerKwh: running, reason: REASONS[factor] });
  }

  return {
    member: nameMember(account),
    issuedStep: issue.step,
    step: prediction.firstTargetStep + i,
    calendarMs: calendarMs(genesisOf(queries.access), prediction.firstTargetStep + i),
    priceMicroEurPerKwh: prediction.pricesMicroEurPerKwh[i]!,
    confidenceBps: prediction.confidencesBps[i]!,
    baseMicroEurPerKwh: inputs.newestMicroEurPerKwh,
    factors,
    inputsRoot: prediction.inputsRoot.toHex(),
    blockHeight: node.height,
    blockHash: node.idHex,
    asOf: asOf(queries.access),
  };
}

export function priceHandlers(queries: Queries): HandlersOf<'price'> {
  return {
    price_getCurrent: (params) => getCurrent(queries, params),
    price_getForecast: (params) => getForecast(queries, params),
    price_getHistory: (params) => getHistory(queries, params),
    price_getAccuracy: (params) => getAccuracy(queries, params),
    price_explain: (params) => explain(queries, params),
  };
}
