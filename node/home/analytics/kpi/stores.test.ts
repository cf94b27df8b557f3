import { expect, it } from 'vitest';
import { NO_TARIFF } from '../../../chain/protocol/presets/seed-policy.ts';
import { createStoreTally, isWorseOff } from './stores.ts';

/** The tariff sells at 0.30 and buys at 0.10, so the pool's price is 0.20. */
function measureGain(differenceWh) {
  const stores = createStoreTally({ policy: { tariff: NO_TARIFF } });
  stores.add({
    prices: { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 },
    lines: [{ member: 0 }],
    flows: [{ loadWh: 0, storedWh: 2000 + differenceWh, standAlone: { loadWh: 0, storedWh: 2000 } }],
  });
  return stores.gain(0);
}

it.each([
  [1000, -300_000_000n],
  [-1000, 100_000_000n],
  [0, 0n],
])('with %i Wh more in its stores, a member is worse off below a saving of %s', (wh, savingNanoEur) => {
  expect(isWorseOff(savingNanoEur, measureGain(wh))).toBe(false);
  expect(isWorseOff(savingNanoEur - 1n, measureGain(wh))).toBe(true);
});
