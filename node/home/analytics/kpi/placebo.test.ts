import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { GENERAL_MEASURES } from './measures.ts';
import { findPlaceboThreshold, judgeEffect } from './placebo.ts';

const BASE = {
  members: 12,
  tradedWh: 1000,
  sharedWh: 990,
  gridImportWh: 10,
  localShare: 0.5,
  peakImportWh: null,
  rushHoursWh: 5000,
  costNanoEur: 0,
};
const compare = (change) => ({ withoutPolicy: BASE, withPolicy: { ...BASE, ...change } });

it.each([
  ['traded-energy', { tradedWh: 1070 }, 'unclear'],
  ['traded-energy', { tradedWh: 1071 }, 'intended'],
  ['traded-energy', { tradedWh: 930 }, 'unclear'],
  ['traded-energy', { tradedWh: 929 }, 'adverse'],
  ['grid-import', { gridImportWh: 35 }, 'unclear'],
  ['grid-import', { gridImportWh: 36 }, 'adverse'],
  ['cost', { costNanoEur: -3_900_000 }, 'unclear'],
  ['cost', { costNanoEur: -4_100_000 }, 'intended'],
  ['local-share', { localShare: 0.4 }, 'adverse'],
  ['rush-hours', { rushHoursWh: 3800 }, 'unclear'],
  ['rush-hours', { rushHoursWh: 3799 }, 'intended'],
  ['peak-import', {}, null],
])('judges %s with %j as %s', (measure, change, verdict) => {
  expect(judgeEffect({ policy: 'own', measure }, compare(change))).toBe(verdict);
});

it('knows that maximum-chaos aims at a lower local share', () => {
  const chaos = { policy: 'maximum-chaos', measure: 'local-share' };
  expect(judgeEffect(chaos, compare({ localShare: 0.4 }))).toBe('intended');
});

it('scales the threshold of the cost with the currency', () => {
  const effect = compare({ costNanoEur: -39_000_000 });
  expect(judgeEffect({ policy: 'own', measure: 'cost' }, effect, 10)).toBe('unclear');
});

it.each([
  ['demo', 12, 12],
  ['turin-100', 100, 100],
  ['turin-100', 100, 400],
])('covers the published placebos of %s, with the threshold for %i homes at %i', (preset, size, homes) => {
  const page = readFileSync(new URL('../../../../docs/market-figures.md', import.meta.url), 'utf8');
  const readRow = (label) => page.split(`| ${label} |`)[1].split('|', GENERAL_MEASURES.length).map(Number);
  const [largest, published] = [`\`${preset}\`, largest`, `Threshold for ${size} homes`].map(readRow);

  for (const [i, measure] of GENERAL_MEASURES.entries()) {
    expect(100 * findPlaceboThreshold(measure, homes)).toBeCloseTo(published[i], 6);
    expect(published[i]).toBeGreaterThanOrEqual(largest[i]);
  }
});
