import { expect, it } from 'vitest';
import { explainInvalidParams } from './param-errors.ts';
import { METHODS } from './schema/methods.ts';

const propose = (action) => ['regulator_propose', { action }];

it.each([
  ['market_submitOrder', {}, 'missing side, energyWh, limitMicroEurPerKwh'],
  ['market_submitOrder', { side: 'buy', energyWh: null }, 'missing limitMicroEurPerKwh; energyWh: '],
  [...propose({ kind: 'suspend' }), 'missing action.member, action.untilStep, action.evidence'],
  [...propose({ kind: 'lift', id: 'p-0003' }), 'missing action.member; action: Unrecognized key: "id"'],
  [...propose({ kind: 'post', entries: Array(4).fill({}) }), 'action.entries.3.amountNanoEur'],
  [...propose({}), "'suspend'"],
])('%s with %j says: %s', (method, params, text) => {
  const { error } = METHODS[method].params().safeParse(params);
  expect(explainInvalidParams(params, error).message).toContain(text);
});
