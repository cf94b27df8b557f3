/** Accuracy of the chain's price predictions over a study, by horizon, compared with naive forecasts. */

import { errorBps } from '../../../chain/market/prediction/accuracy.ts';
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { PREDICTION_STEPS } from '../../../chain/protocol/prediction-params.ts';
import type { Prediction, Receipts } from '../../../chain/protocol/receipts.ts';
import type { PricePair } from '../../../home/analytics/kpi/quality-kpis.ts';

/** Mean absolute error, microEUR/kWh rounded, and its share of the price, basis points rounded. */
export interface MeanError {
  readonly maeMicroEurPerKwh: number;
  readonly errorBps: number;
}

export interface HorizonAccuracy {
  readonly horizon: number;
  /** Number of predictions compared; the same for all three forecasts. */
  readonly predictions: number;
  readonly model: MeanError;
  /** Naive forecast: the price of the newest settled step. */
  readonly last: MeanError;
  /** Naive forecast: the price at the same time of the newest settled day. */
  readonly sameTime: MeanError;
  /** Mean confidence that the chain reported. */
  readonly confidenceBps: number;
}

export interface PredictionTracker {
  add(receipts: Receipts): void;
  /** Only horizons with at least one comparison. */
  accuracy(): HorizonAccuracy[];
  /** The first price of every prediction, paired with the realised price; steps without a price are omitted. */
  pairs(): PricePair[];
}

interface Sum {
  apart: number;
  share: number;
}

const nothing = (): Sum => ({ apart: 0, share: 0 });

function add(sum: Sum, predicted: number, realised: number): void {
  sum.apart += Math.abs(predicted - realised);
  sum.share += errorBps(predicted, realised);
}

function mean({ apart, share }: Sum, count: number): MeanError {
  return { maeMicroEurPerKwh: Math.round(apart / count), errorBps: Math.round(share / count) };
}

/**
 * Tracks predictions of the community price. `stepsPerDay` is from the genesis. Skips day one, which has no baseline.
 */
export function createPredictionTracker(stepsPerDay: number): PredictionTracker {
  const realised: number[] = [];
  /** The first price of each prediction, by target step. */
  const firsts: number[] = [];
  let pending: Prediction[] = [];
  const horizons = Array.from({ length: PREDICTION_STEPS }, () => ({
    predictions: 0,
    confidence: 0,
    model: nothing(),
    last: nothing(),
    sameTime: nothing(),
  }));

  const score = (target: number, price: number): void => {
    pending = pending.filter((each) => target < each.firstTargetStep + each.pricesMicroEurPerKwh.length);
    for (const { issuedStep, firstTargetStep, pricesMicroEurPerKwh, confidencesBps } of pending) {
      const i = target - firstTargetStep;
      const sums = horizons[i];
      const before = realised[target - stepsPerDay * Math.ceil((target - issuedStep) / stepsPerDay)];
      if (sums === undefined || before === undefined) continue;

      sums.predictions++;
      sums.confidence += confidencesBps[i]!;
      add(sums.model, pricesMicroEurPerKwh[i]!, price);
      add(sums.last, realised[issuedStep]!, price);
      add(sums.sameTime, before, price);
    }
  };

  return {
    add({ predictions, predictionInputs }) {
      for (const prediction of predictions.filter(({ member }) => member === NOBODY)) {
        pending.push(prediction);
        firsts[prediction.firstTargetStep] = prediction.pricesMicroEurPerKwh[0]!;
      }

      for (const { issuedStep, settled } of predictionInputs) {
        realised[issuedStep] = settled.priceMicroEurPerKwh;
        score(issuedStep, settled.priceMicroEurPerKwh);
      }
    },
    pairs: () =>
      firsts.flatMap((forecastMicroEurPerKwh, step) => {
        const price = realised[step];
        if (price === undefined) return [];
        const naiveMicroEurPerKwh = realised[step - stepsPerDay] ?? null;
        return {
          step,
          realisedMicroEurPerKwh: price,
          forecastMicroEurPerKwh,
          naiveMicroEurPerKwh,
          quantiles: [],
        };
      }),
    accuracy: () =>
      horizons
        .map(({ predictions, confidence, model, last, sameTime }, i) => ({
          horizon: i + 1,
          predictions,
          model: mean(model, predictions),
          last: mean(last, predictions),
          sameTime: mean(sameTime, predictions),
          confidenceBps: Math.round(confidence / predictions),
        }))
        .filter(({ predictions }) => predictions > 0),
  };
}
