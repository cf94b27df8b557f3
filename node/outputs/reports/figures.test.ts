import { expect, it } from 'vitest';
import { figureFields } from './figures.ts';

it.each([
  ['demo', 'negotiated trades'],
  ['polito-2025', 'trades between homes'],
])('under %s, names the first tier "%s"', (preset, name) => {
  expect(figureFields({ boughtContractWh: 750 }, 'EUR', preset)).toEqual([[name, '0.750 kWh']]);
});
