import { expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { createBatteryLink } from './battery-link.ts';

const genesis = createTestGenesis();

it.each([
  ['a battery that never reported', {}, 'none has arrived since the start'],
  ['trading with the greedy rule', { trading: 'greedy' }, 'household.battery is "greedy"'],
  ['a battery that is not registered', { batteryWh: 0, storedWh: 900 }, 'registration has no battery'],
  ['a home without a battery', { batteryWh: 0, storedWh: 0 }, null],
  ['trading that is off', { trading: undefined }, null],
  ["a testnet's invented battery", { isBatteryAssumed: true }, null],
  ['a run that is over', { steps: 2 }, null],
])('warns as needed about %s', (_, { batteryWh = 5000, storedWh, ...options }, cause) => {
  let nowMs = calendarMs(genesis, 0);
  const link = createBatteryLink({
    genesis,
    home: { batteryWh, pvWp: 0 },
    agent: { batteryObstacles: () => [{ cause: 'unreported' }] },
    metering: { meterId: 'main', nowMs: () => nowMs },
    trading: 'look-ahead',
    ...options,
  });
  if (storedWh !== undefined) link.onHome({ atMs: nowMs, loadWh: 0, storedWh });

  nowMs = calendarMs(genesis, 2);
  expect(link.warnings().map(({ message }) => message)).toEqual(
    cause === null ? [] : [expect.stringContaining(cause)],
  );
});

it.each([
  [false, 'check the peers'],
  [true, 'set household.trading to true'],
])('gives the remedy for a missing plan when manual trading is %s', (isManual, remedy) => {
  let nowMs = calendarMs(genesis, 0);
  const link = createBatteryLink({
    genesis,
    home: { batteryWh: 5000, pvWp: 0 },
    agent: { batteryObstacles: () => [{ cause: 'unplanned' }] },
    metering: { meterId: 'main', nowMs: () => nowMs },
    trading: 'look-ahead',
    isManual,
  });

  nowMs = calendarMs(genesis, 5);
  expect(link.warnings()[0].remedy).toContain(remedy);
});
