import { expect, it } from 'vitest';
import { prepareArguments } from './messages.ts';

const send = (operation, ...args) => structuredClone(prepareArguments(operation, args));
const proxy = (value) => new Proxy(value, {});

it.each([
  ['a proxy', proxy({ id: 'p-0001' }), { id: 'p-0001' }],
  ['toJSON', { toJSON: () => ({ limit: 2 }) }, { limit: 2 }],
  ['a date', { from: new Date(0) }, { from: '1970-01-01T00:00:00.000Z' }],
  ['a method', { limit: 2, describe() {} }, { limit: 2 }],
  ['nothing', undefined, undefined],
])("sends the JSON of a call's parameters: %s", (_, params, expected) => {
  expect(send('call', 'n01', 'method', params)).toStrictEqual(['n01', 'method', expected]);
});

it('sends the content of proxies and inherited options to the other methods', () => {
  const sent = send('partition', proxy([proxy(['n01'])]), Object.create({ oneWay: true }));
  expect(sent).toEqual([[['n01']], { oneWay: true }]);
});

it('does not turn an invalid number into null, which means no limit', () => {
  expect(send('slow', 'n01', { kbitPerSecond: Number.NaN })).toEqual(['n01', { kbitPerSecond: Number.NaN }]);
});
