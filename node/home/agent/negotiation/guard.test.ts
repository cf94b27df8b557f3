import { expect, it } from 'vitest';
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { describeStrategy } from '../../../outputs/reports/strategy.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { createStrategyTally, guardStrategy } from './guard.ts';

const view = { side: ASK, freeWh: 500, account: 3, step: 7 };
const partner = { account: 2, limitMicroEurPerKwh: 100_000 };
const received = { partner, round: 1, energyWh: 100, priceMicroEurPerKwh: 90_000 };

/** Offers and counters with the given terms. */
function guardTerms(energyWh, priceMicroEurPerKwh, more = {}) {
  const answer = () => ({ action: 'counter', energyWh, priceMicroEurPerKwh, reason: 'as told' });
  const strategy = { choosePartners: () => [], firstOffer: answer, respond: answer, ...more };
  return guardStrategy(strategy, createRng(1n));
}

it.each([
  [500.4, 190_732.5, { value: { energyWh: 500, priceMicroEurPerKwh: 190_733 } }],
  [0.5, 99_999.5, { value: { energyWh: 1, priceMicroEurPerKwh: 100_000 } }],
  [0.4, 100_000, { fault: 'energy 0.4 is not in 1..500 Wh' }],
  [500.5, 100_000, { fault: 'energy 500.5 is not in 1..500 Wh' }],
  [100, 99_999.4, { fault: 'price 99999.4 is beyond the limit 100000' }],
  [100, Number.NaN, { fault: 'price NaN is not an integer' }],
  ['100', 100_000, { fault: 'energy "100" is not an integer' }],
])('rounds %s Wh at %s, and then checks them', (energyWh, price, result) => {
  const guarded = guardTerms(energyWh, price);
  expect(guarded.firstOffer(view, partner)).toMatchObject(result);
  expect(guarded.respond(received, view)).toMatchObject(result);
});

it('counts every failed call, and withholds the comparison until one move is valid', () => {
  const tally = createStrategyTally();
  const costs = { name: 'mine', member: null, currency: 'EUR', costNanoEur: '1', costWithoutNanoEur: '2' };
  const describeRun = () => describeStrategy({ ...costs, ...tally }).join('\n');

  const guarded = guardTerms(0, 0, { tally, respond: () => undefined });
  guarded.choosePartners(view, []);
  guarded.firstOffer(view, partner);
  expect(describeRun()).toMatch(/^Strategy mine: the cost/);

  guarded.respond(received, view);
  guarded.respond(received, { ...view, step: 8 });
  expect(describeRun()).toBe(
    'Strategy mine: 2 of 4 calls failed, first for p-0003 in step 7 (respond: returned undefined, not a response). It made no valid offer or response, so no effect is stated.',
  );

  // The built-in strategy answers for a disabled one.
  guardTerms(100, 100_000, { tally, isDisabled: () => true }).firstOffer(view, partner);
  expect(tally).toMatchObject({ calls: 4, validMoves: 0 });

  guardTerms(100, 100_000, { tally }).firstOffer(view, partner);
  expect(describeRun()).toMatch(/^Strategy mine: 2 of 5 calls failed, .*\nStrategy mine: the cost/);
});

it('keeps 200 characters of the first fault', () => {
  const tally = createStrategyTally();
  guardTerms('x'.repeat(1000), 0, { tally }).firstOffer(view, partner);

  expect(tally.firstFault.message).toHaveLength('firstOffer: '.length + 200);
});
