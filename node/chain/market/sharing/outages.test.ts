import { expect, it } from 'vitest';
import { DAY_MS } from '../../../platform/util/time.ts';
import { NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import {
  balanceOf,
  contract,
  createTestGenesis,
  createTestMarket,
  decree,
  reading,
  TEST_POLICY,
} from '../testing/helpers.ts';
import { flatTariff, runSteps } from './testing/community.ts';

const CENT = 10_000_000n;
/** Every step has the same hour, so a substitution repeats the import of step 0. */
const DAILY = { params: { stepNominalMs: DAY_MS } };
const metered = { flowsWh: [1000, 0] };
const silent = { ...metered, silent: [0] };

it('a purchase during a meter outage does not lower the refund of other substituted energy', () => {
  const bodies = [contract({ step: 1, seller: 1, buyer: 0, energyWh: 100, price: 200_000 })];
  const policy = { tariff: flatTariff({ networkMicroEurPerKwh: 10_000 }) };
  const { balances } = runSteps([metered, { ...silent, bodies }, silent, silent, metered], {
    ...DAILY,
    policy,
  });
  // 5 kWh at 0.30, and 0.1 kWh bought at 0.20 and resold at 0.10.
  expect(balances[0]).toBe(-151n * CENT);
});

it('refunds substitutions at the prices they were billed at', () => {
  const policy = { ...TEST_POLICY, tariff: flatTariff({}, 500_000) };
  const bodies = [decree('policy', { step: 0, sequence: 0 }, { policy, fromStep: 2 })];
  const { balances } = runSteps([{ ...metered, bodies }, silent, silent, metered], DAILY);
  // 1 kWh at 0.30, and the late 3 kWh at the outage's highest price, 0.50.
  expect(balances[0]).toBe(-180n * CENT);
});

it.each([1, -1])('a late reading cannot move an earlier flow of %i kWh into the pool', (kwh) => {
  const [seller, buyer] = kwh > 0 ? [1, 0] : [0, 1];
  const bodies = [contract({ step: 1, seller, buyer, energyWh: 1000, price: 200_000 })];
  const { balances } = runSteps([
    { flowsWh: [1000 * kwh, 0, 0], silent: [0] },
    { flowsWh: [0, 0, -1000 * kwh], bodies },
  ]);
  const standAlone = kwh > 0 ? -30n * CENT : 10n * CENT;
  expect(balances[0]! + balances[1]!).toBeLessThanOrEqual(standAlone);
});

const createMarket = () =>
  createTestMarket(
    createTestGenesis({
      version: 6,
      members: 1,
      miners: 1,
      feeder: true,
      grantNanoEur: 0n,
      policy: { tariff: flatTariff() },
    }),
  );

it.each([true, false])('pays for exports during a chain outage (earlier reading: %s)', (wasRead) => {
  const market = createMarket();
  if (wasRead) market.accept(market.startMs(1), [reading(0, 0, 0, 1000)]);
  market.accept(market.startMs(11), [reading(10, 0, 0, 10_000)]);
  for (const laterMs of [0, 1]) market.accept(market.startMs(12) + laterMs, []);
  expect(balanceOf(market.state(), 0)).toBe(100n * CENT);
});

it('settles the last step of a day after every member is expelled', () => {
  const market = createMarket();
  const expulsion = { member: 0, evidence: new Uint8Array(32).fill(1) };
  market.accept(market.startMs(0) - 1, [decree('expel', { step: 0, sequence: 0 }, expulsion)]);
  market.accept(market.startMs(24), [reading(23, NETWORK_OPERATOR, 0)]);
  expect(market.accept(market.startMs(25), []).settlements).toEqual([]);
  expect(market.state().market().nextToSettle).toBe(24);
});
