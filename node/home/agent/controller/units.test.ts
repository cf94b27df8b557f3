import { expect, it } from 'vitest';
import { createUnitWatch } from './units.ts';

function watch(values: number[]) {
  const units = createUnitWatch();
  for (const value of values) units.noteEnergy('chargeWh', value, { proposedWh: -2000, usualWh: 500 });
  return units;
}

it.each([
  ['kWh', [2.5, -2.5, 0.3], true],
  ['kWh between returned proposals', [1, -2000, 1, 1], true],
  ['just under a hundredth', [19, 19, 19], true],
  ['a hundredth', [19, 19, -20], false],
  ['two small values', [3, 3], false],
  ['an idle battery', [0, 0, 0], false],
  ['one plausible value among small ones', [3, 3, 3, 800, 3], false],
])('for %s (%j), warning is %s', (_, values, warns) => {
  expect(watch(values).describe() !== undefined).toBe(warns);
});

it('judges each field by itself, and keeps the first warning about a price', () => {
  const units = watch([2.5, 1, 1]);
  units.noteEnergy('energyWh', 900, { proposedWh: 1000, usualWh: 0 });
  units.notePriceWarning('first');
  units.notePriceWarning('second');

  expect(units.describe()).toMatch(/^first\. Also, chargeWh was at most 2\.5; energy is in Wh/);
});
