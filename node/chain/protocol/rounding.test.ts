import { expect, it } from 'vitest';
import { decimalText, roundHalfAway, roundHalfUp, roundTowardsZero } from './rounding.ts';

it.each([
  [125n, ['0.13', '0.13', '0.12']],
  [124n, ['0.12', '0.12', '0.12']],
  [-125n, ['-0.12', '-0.13', '-0.12']],
  [-1126n, ['-1.13', '-1.13', '-1.12']],
  [-4n, ['0.00', '0.00', '0.00']],
])('rounds %i thousandths half up, half away and towards zero', (value, texts) => {
  expect(
    [roundHalfUp, roundHalfAway, roundTowardsZero].map((round) => decimalText(round(value, 10n), 2)),
  ).toEqual(texts);
});
