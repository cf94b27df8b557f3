import { describe, expect, it } from 'vitest';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { Prediction, PredictionInputs, type Receipts } from '../../../chain/protocol/receipts.ts';
import { createPredictionTracker } from './prediction-accuracy.ts';

/** A step that cost `price`, after which `predicted` was issued for the two steps from `step + 1` on. */
function settled(step: number, price: number, predicted: [number, number]): Receipts {
  const inputs = PredictionInputs.defaultValue();
  const prediction = {
    ...Prediction.defaultValue(),
    issuedStep: step,
    firstTargetStep: step + 1,
    pricesMicroEurPerKwh: predicted,
    confidencesBps: [9000, 8000],
  };
  return {
    ...emptyReceipts(),
    predictionInputs: [
      { ...inputs, issuedStep: step, settled: { ...inputs.settled, priceMicroEurPerKwh: price } },
    ],
    predictions: [
      { ...prediction, member: NOBODY },
      { ...prediction, member: 3, pricesMicroEurPerKwh: [1, 1] },
    ],
  };
}

describe('the accuracy of predictions', () => {
  it('compares community and naive predictions with realised prices, by horizon', () => {
    const book = createPredictionTracker(2);
    book.add(settled(0, 100_000, [0, 0]));
    book.add(settled(1, 200_000, [110_000, 150_000]));
    book.add(settled(2, 100_000, [190_000, 0]));
    book.add(settled(3, 200_000, [0, 0]));
    expect(book.accuracy()).toEqual([
      {
        horizon: 1,
        predictions: 2,
        // 10 % of 100 000, 5 % of 200 000.
        model: { maeMicroEurPerKwh: 10_000, errorBps: 750 },
        last: { maeMicroEurPerKwh: 100_000, errorBps: 7500 },
        sameTime: { maeMicroEurPerKwh: 0, errorBps: 0 },
        confidenceBps: 9000,
      },
      {
        horizon: 2,
        predictions: 2,
        model: { maeMicroEurPerKwh: 75_000, errorBps: 6250 },
        last: { maeMicroEurPerKwh: 0, errorBps: 0 },
        sameTime: { maeMicroEurPerKwh: 0, errorBps: 0 },
        confidenceBps: 8000,
      },
    ]);
  });

  it('pairs the next prediction with the realised price and that of the day before, if any', () => {
    const book = createPredictionTracker(2);
    book.add(settled(0, 100_000, [190_000, 0]));
    book.add(settled(1, 200_000, [110_000, 0]));
    book.add(settled(2, 105_000, [0, 0]));
    const pair = { quantiles: [] };
    expect(book.pairs()).toEqual([
      {
        ...pair,
        step: 1,
        realisedMicroEurPerKwh: 200_000,
        forecastMicroEurPerKwh: 190_000,
        naiveMicroEurPerKwh: null,
      },
      {
        ...pair,
        step: 2,
        realisedMicroEurPerKwh: 105_000,
        forecastMicroEurPerKwh: 110_000,
        naiveMicroEurPerKwh: 100_000,
      },
    ]);
  });
});
