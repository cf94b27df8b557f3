/** The rows and figures that `price` prints. */

import { beforeEach, expect, it } from 'vitest';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const makePoint = (step, priceMicroEurPerKwh) => ({
  step,
  calendarMs: step * 900_000,
  priceMicroEurPerKwh,
  confidenceBps: 8920,
});

it('explains the price that it shows, factor by factor', async () => {
  const factors = [
    { factor: 'peak', priceMicroEurPerKwh: 150_000, reason: 'evening' },
    { factor: 'heating', priceMicroEurPerKwh: 120_000, reason: 'mild' },
    { factor: 'demand', priceMicroEurPerKwh: 120_000, reason: 'usual', lacksHistory: true },
  ];
  const answers = {
    price_getCurrent: {
      member: 'p-0003',
      issuedStep: 1,
      now: makePoint(3, 120_000),
      settled: makePoint(2, 90_000),
    },
    price_explain: { baseMicroEurPerKwh: 100_000, factors },
  };

  const { calls, out, lines } = await ask('price now --member 3 --explain', answers);

  expect(calls[1]).toEqual(['price_explain', { member: '3', step: 3, issuedStep: 1 }]);
  expect(lines.slice(0, 2)).toEqual([
    'price 0.1200 CHF/kWh for p-0003',
    'step 3, from 1970-01-01 01:45:00+01:00 (Europe/Zurich)',
  ]);
  expect(out).toMatch(/89\.2 %.*after step 1 .*step 2: 0\.0900 CHF.* 0\.1000 /s);
  expect(lines.slice(-4, -1)).toEqual([
    'peak 1.5000 0.1500 evening',
    'heating 0.8000 0.1200 mild',
    'demand no history yet 0.1200 usual',
  ]);
  expect(JSON.parse((await ask('price now --explain --json', answers)).out).explained.factors).toEqual(
    factors,
  );
});

it('lists the cheapest steps, with the span and the peak of the whole forecast', async () => {
  const points = [makePoint(0, 200_000), makePoint(1, 300_000), makePoint(2, 100_000)];

  const { lines } = await ask('price cheapest', {
    price_getForecast: { points, cheapest: [points[2], points[0]] },
  });

  expect(lines[0]).toMatch(
    /the community .* 0\.75 h .* 01:00:00\+01:00 to .* 01:45:00\+01:00; .* 0\.3000 CHF/,
  );
  expect(lines.slice(2)).toEqual([
    '2 1970-01-01 01:30:00+01:00 0.1000 89.2 %',
    '0 1970-01-01 01:00:00+01:00 0.2000 89.2 %',
  ]);
});

it('lists settled prices, and offers a next page that ends at step 0', async () => {
  const inputs = { wholesaleMicroEurPerKwh: 80_000, temperatureCentiC: -250, demandWh: 7400 };
  const items = [
    { ...makePoint(2, 110_000), ...inputs, predictedMicroEurPerKwh: 120_000 },
    { ...makePoint(1, 100_000), ...inputs, predictedMicroEurPerKwh: null },
  ];

  expect((await ask('price history', { price_getHistory: { items, nextToStep: 0 } })).lines.slice(1)).toEqual(
    [
      '2 1970-01-01 01:30:00+01:00 0.1100 0.1200 0.0800 -2.5 7.400',
      '1 1970-01-01 01:15:00+01:00 0.1000 - 0.0800 -2.5 7.400',
      'more: --to 0',
    ],
  );
});

it('lists the errors of each horizon that has a prediction', async () => {
  const [model, last, sameTime, modelSameTime] = [1, 2, 3, 4].map((n) => ({
    maeMicroEurPerKwh: n * 1000,
    errorBps: n * 110,
  }));
  const errors = { model, last, sameTime, modelSameTime, sameTimePredictions: 5 };
  const horizons = [9, 1, 0].map((predictions, i) => ({ horizon: i + 1, predictions, ...errors }));

  const { lines } = await ask('price accuracy', { price_getAccuracy: { fromStep: 0, toStep: 9, horizons } });

  expect(lines[0]).toContain('steps 0 to 9;');
  expect(lines.slice(2)).toEqual([
    '1 9 0.0010 1.1 % 0.0020 2.2 % 5 0.0030 3.3 % 0.0040',
    '2 1 0.0010 1.1 % 0.0020 2.2 % 5 0.0030 3.3 % 0.0040',
  ]);
});
