import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { compareCsv, compareDocument } from './table.ts';

function describeScheme(name, policy, importsWh) {
  const results = importsWh.map((importWh) => ({
    kpis: { importWh, sharedWh: 100 },
    quality: {},
    bills: [],
  }));
  return { scheme: { name, kind: 'rule', policy }, results, worseOff: [] };
}

it('writes a row of compare.csv', () => {
  const schemes = [
    describeScheme('baseline grid-only', 'none', [1500, 1800, 2100]),
    describeScheme('kda', 'none', [1060, 1150, 1240]),
    describeScheme('kda + mine', 'mine', [1000, 1100, 1200]),
  ];
  const text = compareCsv(compareDocument({ preset: 'demo', seeds: ['1', '2', '3'] }, { schemes }));
  const rows = parse(text, { columns: true, cast: true });

  // The differences are -500, -700 and -900, and -60, -50 and -40. With two degrees of freedom, t is 4.302653.
  const end = (mean, deviation) => expect.closeTo(mean + (4.302653 * deviation) / Math.sqrt(3), 3);
  expect(rows.findLast(({ measure }) => measure === 'gridImportWh')).toEqual({
    scheme: 'kda + mine',
    kind: 'rule',
    policy: 'mine',
    measure: 'gridImportWh',
    unit: 'Wh',
    better: 'lower',
    seeds: 3,
    mean: 1000,
    standard_deviation: 100,
    ci95_low: end(1000, -100),
    ci95_high: end(1000, 100),
    less_grid_only_mean: -700,
    less_grid_only_ci95_low: end(-700, -200),
    less_grid_only_ci95_high: end(-700, 200),
    less_reference_mean: -50,
    less_reference_ci95_low: end(-50, -10),
    less_reference_ci95_high: end(-50, 10),
    note: '',
  });
});
