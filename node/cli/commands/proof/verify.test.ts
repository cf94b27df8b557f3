import { expect, it } from 'vitest';
import { factText } from './verify.ts';

it.each([
  [
    'trade',
    { step: 3, kind: 1, seller: 7, buyer: 2, energyWh: 750, priceMicroEurPerKwh: 142_500 },
    /p-0007 sold p-0002 0\.750 kWh at 0\.1425 CHF\/kWh in step 3 \(auction/,
  ],
  [
    'settlement',
    { step: 3, member: 2, importWh: 750, exportWh: 20, flags: 0 },
    /step 3: p-0002 imported 0\.750 .*exported 0\.020 .*metered/,
  ],
  ['action', { kind: 1, member: 2, fromStep: 5, untilStep: 9 }, /suspend: p-0002, from step 5 until 9/],
  ['balance', { creditNanoEur: 1_000_000n, debitNanoEur: 3_000_000n }, /p-0004 after block 42: -0\.0020 CHF/],
  ['policy', { networkFeeBps: 200, aggregatorFeeBps: 900, tariff: { bands: [] } }, /fee 200 .*margin 900 /],
  [
    'clearing',
    { step: 3, orders: 9, contracts: 2, tradedWh: 750 },
    /step 3: 9 orders, 2 negotiated trades, 0\.750 /,
  ],
  ['clearing', { step: 3, orders: 1, contracts: 1, tradedWh: 0 }, /step 3: 1 order, 1 negotiated trade, /],
  [
    'action',
    { kind: 1, member: 2, posting: { amountNanoEur: 2_500_000_000n, bookedStep: 7 } },
    /of 2\.5000 CHF: p-0002, booked in step 7/,
  ],
])('states the figures of a proven %s', (subject, value, text) => {
  expect(factText({ subject, value, root: new Uint8Array(1), height: 42, index: 4 }, 'CHF')).toMatch(text);
});
