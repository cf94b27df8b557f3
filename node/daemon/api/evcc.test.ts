import { expect, it } from 'vitest';
import { createTestChain } from '../../chain/consensus/testing/helpers.ts';
import { toChainTariff } from '../../inputs/tariffs/convert.ts';
import type { TariffSpec } from '../../inputs/tariffs/schema.ts';
import { genesisOf } from '../access/node-access.ts';
import { buildEvccRates, buildMemberForecast } from './evcc.ts';
import { plannedChain } from './testing/planned-chain.ts';

/** Midnight in Stockholm, on the day that summer time begins. */
const START_MS = Date.parse('2027-03-27T23:00Z');
const tariffOf = (spec: TariffSpec) =>
  toChainTariff(spec, { timeZone: 'Europe/Stockholm', currency: 'SEK', startMs: START_MS });
const repeated = (count: number, value: number) => Array<number>(count).fill(value);

function newChain(stepNominalMs: number) {
  const tariff = tariffOf({
    buyPerKwh: 2,
    vatPercent: 25,
    bands: [{ days: 'sun', from: '17:00', until: '19:00', buyPerKwh: 4 }],
  });
  const { rules, genesisState } = createTestChain({ version: 6, policy: { tariff } });
  const params = { ...rules.genesis.params, calendarStartMs: START_MS, stepNominalMs };
  return { genesis: { ...rules.genesis, params }, state: genesisState };
}

it.each([5, 15, 60])(
  'serves the tariff before the first %i-minute step, across a clock change',
  (minutes) => {
    const { genesis, state } = newChain(minutes * 60_000);
    const rates = buildEvccRates(genesis, state, START_MS - 1);
    expect(rates[0]).toEqual({ start: '2027-03-27T22:45:00Z', end: '2027-03-27T23:00:00Z', value: 2.5 });
    expect(rates.map(({ value }) => value)).toEqual([
      ...repeated(65, 2.5),
      ...repeated(8, 5),
      ...repeated(71, 2.5),
    ]);
    expect(rates.slice(1).map(({ start }) => start)).toEqual(rates.slice(0, -1).map(({ end }) => end));
  },
);

it('prefers the newest prediction, until a scheduled tariff applies', () => {
  const { genesis, state } = newChain(900_000);
  state.setForecast(0, repeated(24, 1_000_000));
  state.setForecast(1, repeated(24, 1_500_000));
  const policy = { ...genesis.policy, tariff: tariffOf({ buyPerKwh: 3 }) };
  const scheduled = { ...state, pendingPolicies: () => [{ fromStep: 4, policy }] };
  const values = buildEvccRates(genesis, scheduled, START_MS).map(({ value }) => value);
  expect(values).toEqual([1, 1.5, 1.5, 1.5, ...repeated(140, 3)]);
});

it('expects shared energy to lower the price at the same time on later days', () => {
  const tariff = tariffOf({ buyPerKwh: 0.3, feedInPerKwh: 0.1 });
  const { access, state } = plannedChain([{ flowsWh: [1000, -1000] }], { policy: { tariff } });
  const genesis = genesisOf(access);
  const rates = buildEvccRates(genesis, state, genesis.params.calendarStartMs + 2 * 86_400_000);
  expect(rates[0]!.value).toBeLessThan(0.3);
  expect(rates[0]!.value).toBeGreaterThan(0.1);
  expect(rates[48]!.value).toBe(0.3);
});

it("serves the agent's prices in both directions, and the community's until it has any", () => {
  const { genesis, state } = newChain(3_600_000);
  state.setForecast(0, repeated(24, 1_000_000));
  const prices = (step: number) => ({ importMicroEurPerKwh: step * 10_000, exportMicroEurPerKwh: -20_000 });
  const values = (given: Parameters<typeof buildEvccRates>[3]) =>
    buildEvccRates(genesis, state, START_MS + 1_800_000, given).map(({ value }) => value);
  expect(values({ agent: { prices } }).slice(0, 7)).toEqual([0, 0, 0.01, 0.01, 0.01, 0.01, 0.02]);
  expect(values({ agent: { prices }, tariff: 'feedin' })).toEqual(repeated(144, -0.02));
  expect(values({ agent: { prices: () => null } })[0]).toBe(1);
  expect(values({ tariff: 'feedin' })).toEqual(repeated(144, 0));
  expect(buildMemberForecast(genesis, { prices: () => null }, START_MS)).toEqual([]);
  expect(buildMemberForecast(genesis, { prices }, START_MS).at(-1)).toEqual({
    start: '2027-03-28T22:45:00Z',
    end: '2027-03-28T23:00:00Z',
    import: 0.23,
    export: -0.02,
  });
});
