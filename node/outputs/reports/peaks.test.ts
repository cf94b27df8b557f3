import { expect, it } from 'vitest';
import { describeGridUse, tabulatePeaks } from './peaks.ts';

const gridUse = (importWh, unplannedWh, more = {}) => ({
  stepHours: 0.25,
  peaks: { importWh, exportWh: 500 },
  unplannedPeaks: unplannedWh === null ? null : { importWh: unplannedWh, exportWh: 1000 },
  ...more,
});
const flows = (peakImportWh) => ({ sharedWh: 1000, gridImportWh: 9000, peakImportWh, peakExportWh: 500 });
const regulator = (withWh, withoutWh, more = {}) => ({
  policy: 'mine',
  effect: { withPolicy: flows(withWh), withoutPolicy: flows(withoutWh) },
  ...more,
});

it('states both peaks as power, and nothing for an earlier release', () => {
  expect(describeGridUse({ gridUse: gridUse(3000, 5000) })).toEqual([
    'Peak import: 12.0 kW; without planning: 20.0 kW.',
    'Peak export: 2.0 kW; without planning: 4.0 kW.',
  ]);
  expect(describeGridUse({ gridUse: gridUse(3000, null) })[0]).toBe('Peak import: 12.0 kW.');
  expect(describeGridUse({})).toEqual([]);
});

it.each([
  [gridUse(6000, 5000), undefined, ' Planning made it worse, from 20.0 to 24.0 kW.'],
  [gridUse(5020, 5000), undefined, 'without planning: 20.0 kW.'],
  [
    gridUse(6000, 5000),
    regulator(6000, 4000),
    'without the policy: 16.0 kW. The policy made it worse, from 16.0 to 24.0 kW.',
  ],
  [
    gridUse(4000, 5000),
    regulator(4000, 6000),
    'without the policy: 24.0 kW. Planning made it worse, from 20.0 to 24.0 kW.',
  ],
  [
    gridUse(6000, 5000),
    { policy: 'mine', effect: null },
    ' Planning and the policy together made it worse, from 20.0 to 24.0 kW.',
  ],
  [
    gridUse(4000, 5000),
    regulator(4500, 4000, { metered: flows(0) }),
    'estimated with the policy: 18.0 kW, and without: 16.0 kW. The policy made it worse in the estimate, from 16.0 to 18.0 kW.',
  ],
])('names what raised the peak (%#)', (use, policy, ending) => {
  expect(describeGridUse({ gridUse: use, regulator: policy })[0].slice(-ending.length)).toBe(ending);
});

it.each([
  [1, undefined, 'Planning and the controller together made'],
  [1, regulator(6000, 6000), 'Planning and the controller together made'],
  [1, { policy: 'mine', effect: null }, 'Planning, the controller and the policy together made'],
  [0, undefined, 'Planning made'],
])('names a controller that changed %i proposals (%#)', (changed, policy, cause) => {
  const source = { gridUse: gridUse(6000, 5000), regulator: policy, controller: { changed } };
  expect(describeGridUse(source)[0]).toContain(`. ${cause} it worse, from 20.0 to 24.0 kW.`);
});

it('tabulates the peaks, with estimates in rows of their own', () => {
  const tabulate = (policy) => tabulatePeaks({ gridUse: gridUse(4000, 5000), regulator: policy });
  const measured = [
    ['this run', '16.0 kW', '2.0 kW'],
    ['without planning', '20.0 kW', '4.0 kW'],
  ];

  expect(tabulate(regulator(4000, 3000))).toMatchObject({
    table: { rows: [...measured, ['without the policy', '12.0 kW', '2.0 kW']] },
    rises: ['The policy made the peak import worse, from 12.0 to 16.0 kW.'],
  });
  expect(tabulate(regulator(4500, 3000, { metered: flows(0) })).table.rows).toEqual([
    ...measured,
    ['with the policy (estimate)', '18.0 kW', '2.0 kW'],
    ['without the policy (estimate)', '12.0 kW', '2.0 kW'],
  ]);
  expect(tabulatePeaks({})).toBeNull();
});

it('names the members whose devices went short, the largest amount first', () => {
  const use = gridUse(0, 0, { shortfallsWh: { 'p-0000': 20, 'p-0001': 7000 } });
  const savings = { members: [{ id: 'p-0001', name: 'Ada' }] };
  expect(describeGridUse({ gridUse: use, savings })[2]).toContain('Ada (7.0 kWh), p-0000 (0.020 kWh)');
});
