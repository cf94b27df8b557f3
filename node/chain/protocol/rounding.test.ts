import { expect, it } from 'vitest';
import { decimalText, roundHalfAway, roundHalfUp } from './rounding.ts';

it.each([
  [125n, ['0.13', '0.13']],
  [124n, ['0.12', '0.12']],
  [-125n, ['-0.12', '-0.13']],
  [-1126n, ['-1.13', '-1.13']],
  [-4n, ['0.00', '0.00']],
])('rounds %i thousandths half up and half away', (value, texts) => {
  expect([roundHalfUp, roundHalfAway].map((round) => decimalText(round(value, 10n), 2))).toEqual(texts);
});
