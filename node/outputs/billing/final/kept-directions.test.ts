import { expect, it } from 'vitest';
import { hasGrownByPartOf, hasMovedInManyHours, isRepeatedIn } from './kept-directions.ts';

const QUARTER_MS = 900_000;

/** Three days of quarter hours. */
const listSteps = (wh) => Array.from({ length: 288 }, (_, i) => wh(i % 96, Math.floor(i / 96)));
const use = (step, day) => 100 + 20 * day + (step % 3);
const isDaytime = (step) => step >= 24 && step < 88;
const corrected = (step, day) => use(step, day) + (step === 40 && day === 1 ? 50 : 0);

/** Puts each interval's energy into its first step. */
const gather = (size) => (step, day) =>
  step % size === 0 ? Array.from({ length: size }, (_, i) => use(step + i, day)).reduce((a, b) => a + b) : 0;

it.each([
  ['a corrected value', use, corrected],
  ['hours that are divided differently', gather(4), corrected],
  ['days that are divided differently', gather(96), corrected],
  ['one total that is divided differently', (step, day) => (step + day === 0 ? 28_800 : 0), () => 100],
  ['one tariff of two', (step, day) => (step >= 26 && step < 30 ? use(step, day) : 0), use],
  ['one tariff, in hours', (step, day) => (isDaytime(step) ? gather(4)(step, day) : 0), use],
])('recognises the same meter, with %s', (_, kept, other) => {
  expect(isRepeatedIn(listSteps(kept), listSteps(other), QUARTER_MS)).toBe(true);
});

it.each([
  [
    'a roof that covers the day',
    (step) => (isDaytime(step) ? 150 : 0),
    (step) => (isDaytime(step) ? 0 : 100),
  ],
  ['a small roof on its own meter', (step) => (isDaytime(step) ? 40 : 0), use],
  ['nearly the same total, on other days', (_, day) => [60, 122, 180][day], use],
  ['six percent more', () => 100, () => 106],
])('takes %s for another flow', (_, kept, other) => {
  expect(isRepeatedIn(listSteps(kept), listSteps(other), QUARTER_MS)).toBe(false);
});

it.each([
  ['a phase that the export holds', 40, 40, true],
  ['a correction of 4 %', 40, 4, false],
  ['energy at night, which the export lacks', 0, 40, false],
])('judges an import that has grown by %s', (_, phaseWh, grownWh, expected) => {
  const kept = listSteps((step) => phaseWh + (isDaytime(step) ? 900 : 0));
  const [other, increase] = [96 + grownWh, grownWh].map((wh) => listSteps(() => wh));

  expect(hasGrownByPartOf(kept, other, increase, QUARTER_MS)).toBe(expected);
});

const isDusk = (step) => step >= 84 && step < 88;
const noise = (step) => (step % 4 === 0 ? 10 : 0);

it.each([
  ['a phase of 4 W', (step) => 1 + (isDaytime(step) ? 900 : 0), () => 1, true],
  ['an import that equals the export at dusk', (step) => (isDusk(step) ? 51 : 900), () => 51, false],
  ["a battery's noise in the last digit", (step) => (isDaytime(step) ? 900 : noise(step)), noise, false],
  ['a home beside a steady generator', () => 1250, use, false],
])('judges the hours of %s', (_, kept, increase, expected) => {
  expect(hasMovedInManyHours(listSteps(kept), listSteps(increase), QUARTER_MS)).toBe(expected);
});
