import { expect, it } from 'vitest';
import { checkPriceUnit } from './price-unit.ts';

const TARIFF = [300_000, 80_000];

it.each([
  ['euros', 0.12, TARIFF],
  ['cents', 12, TARIFF],
  ['euros per MWh', 250, TARIFF],
  ['nanoEUR', 120_000_000, TARIFF],
  ['negative euros', -0.05, TARIFF],
  ['euros without a feed-in tariff', 0.12, [300_000, 0]],
  ['a hundredth of the lowest price', 800, TARIFF],
  ['a hundred times the highest', 30_000_000, TARIFF],
])('names the unit for %s', (_, price, shown) => {
  expect(checkPriceUnit('limit', price, shown)).toMatch(
    new RegExp(`limit was ${price} .* 300000.*microEUR/kWh`),
  );
});

it.each([
  ['zero', 0, TARIFF],
  ['a low price', 801, TARIFF],
  ['a high price', 29_999_999, TARIFF],
  ['a negative price', -50_000, TARIFF],
  ['a spot price near zero', 30, [300_000, -20]],
  ['a price while energy is free', 120_000, [0, 0]],
  ['no price', undefined, TARIFF],
])('accepts %s', (_, price, shown) => {
  expect(checkPriceUnit('limit', price, shown)).toBeUndefined();
});
