import { expect, it } from 'vitest';
import { orderWindow } from '../../chain/market/windows.ts';
import { findPreset } from '../../chain/protocol/presets/presets.ts';
import { createZonePrices } from './zone-prices.ts';

const { params, policy } = findPreset('turin-100');
const genesis = { params, policy, timeMs: 0 };

function viewAt(step, wholesaleMicroEurPerKwh) {
  const clockMs = orderWindow(genesis, step).untilMs - 1;
  return { clockMs, policy, references: new Map([[step, wholesaleMicroEurPerKwh]]), isNetted: () => true };
}

it('keeps the position in the band when the wholesale price doubles', () => {
  const prices = createZonePrices(genesis);
  prices.observe([], viewAt(5, 100_000));

  // The band is 95 000 to 105 000, so zone 2 cleared seven tenths of the way up.
  prices.observe([{ step: 5, zonePrices: [{ zone: 2, priceMicroEurPerKwh: 102_000 }] }], viewAt(6, 200_000));

  const expected = prices.expect(6, { sellMicroEurPerKwh: 190_000, buyMicroEurPerKwh: 210_000 });
  expect(expected.slice(1, 3)).toEqual([200_000, 204_000]);
});
