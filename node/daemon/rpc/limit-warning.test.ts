import { expect, it } from 'vitest';
import { warnOfLimit, warnOfLoss } from './limit-warning.ts';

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

const judge = (side, limitCents) =>
  warnOfLoss(
    { side, energyWh: 2000, limitMicroEurPerKwh: limitCents * 10_000 },
    { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 },
    { price: CENTS.format, money: (nanoEur) => `${Number(nanoEur) / 1e7} ct` },
  );

it("warns from the grid's price on, and asks from a factor of ten on the losing side", () => {
  const expected = [undefined, undefined, false, false, true, true];

  expect([0.25, 30, 31, 299, 300, 2500].map((limit) => judge('buy', limit)?.isSevere)).toEqual(expected);
  expect([2500, 10, 9, 2, 1, -5].map((limit) => judge('sell', limit)?.isSevere)).toEqual(expected);
});

it('states the worst cost', () => {
  expect(judge('buy', 35).text).toMatch(/costs 70 ct, which is 10 ct more/);
  expect(judge('sell', 4).text).toMatch(/earns 8 ct, which is 12 ct worse/);
  expect(judge('sell', -5).text).toMatch(/costs 10 ct, which is 30 ct worse/);
});
