import { expect, it } from 'vitest';
import { warnOfLimit } from './limit-warning.ts';

const CENTS = { unit: 'ct/kWh', isCents: true, format: (price: number) => String(price / 10_000) };
const warn = (limitCents: number, buyCents = 30, sellCents = 8) =>
  warnOfLimit(
    limitCents * 10_000,
    { buyMicroEurPerKwh: buyCents * 10_000, sellMicroEurPerKwh: sellCents * 10_000 },
    CENTS,
  );

it('names the unit and the likely value for a limit in the wrong unit', () => {
  expect(warn(0.25)).toMatch(/in ct\/kWh, and 0.25 is far below .* Did you mean 25\?/);
  expect(warn(2500)).toMatch(/2500 is far above .* pays 8\.$/);
});

it('accepts ordinary limits, also when prices are near zero or negative', () => {
  for (const limit of [-5, 0, 1.5, 25, 300]) expect(warn(limit)).toBeNull();
  expect(warn(301)).not.toBeNull();
  expect(warn(1.25)).not.toBeNull();
  expect(warn(25, 0.1, 0.1)).toBeNull();
  expect(warn(25, -2, -3)).toBeNull();
  expect(warn(1, 30, 0)).toBeNull();
});
