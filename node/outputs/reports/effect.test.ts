import { expect, it } from 'vitest';
import {
  describeVerdict,
  type EffectSource,
  explainEffect,
  findOwnChange,
  tabulateEffect,
} from './effect.ts';

const flows = (importKwh: number, sharedKwh: number, more = {}) => ({
  gridImportWh: 1000 * importKwh,
  sharedWh: 1000 * sharedKwh,
  costNanoEur: 5e9,
  membersWorseOff: 1,
  members: 10,
  selfConsumptionShare: null,
  netImportByHourWh: [],
  localShare: sharedKwh / (sharedKwh + importKwh),
  tradedWh: null,
  peakImportWh: null,
  gridExportWh: null,
  expelledImportWh: null,
  ...more,
});

const STUDY = {
  policy: 'maximise-p2p',
  currency: 'EUR',
  effect: {
    withoutPolicy: flows(100, 100),
    withPolicy: flows(40, 110, { costNanoEur: 6.5e9, membersWorseOff: 4 }),
    leastGridImportWh: 20_000,
  },
} satisfies EffectSource;

const between = (withoutPolicy: ReturnType<typeof flows>, withPolicy: ReturnType<typeof flows>) => ({
  ...STUDY,
  effect: { withoutPolicy, withPolicy },
});

it('shows grid import, local share, cost and losers', () => {
  expect(tabulateEffect(STUDY)!.rows.map((row) => row.slice(1))).toEqual([
    ['100.0 kWh', '40.0 kWh', '-60.0 %'],
    ['50.0 %', '73.3 %', '+23.3 points'],
    ['5.00', '6.50', '+1.50'],
    ['1', '4', '+3'],
  ]);
});

it.each([
  [40, 100, true],
  [40, 99.9, false],
  [40, 123, false],
  [69, 110, true],
  [71, 110, false],
])(
  'after a run that imported %d kWh and shared %d, stating the estimate is %s',
  (importKwh, sharedKwh, isStated) => {
    const run = { ...STUDY, metered: flows(importKwh, sharedKwh) };

    expect(tabulateEffect(run) !== null).toBe(isStated);
    expect(explainEffect(run).join().startsWith('No effect is stated')).toBe(!isStated);
  },
);

it("leads with the policy's own measure", () => {
  const chaos = between(flows(100, 50, { peakImportWh: 38_700 }), flows(96, 50, { peakImportWh: 63_700 }));

  expect(tabulateEffect({ ...chaos, measure: 'peak-import' })!.rows[0]).toEqual([
    'objective: peak import per step',
    '38.7 kWh',
    '63.7 kWh',
    '+64.6 %',
  ]);
});

it('states neither the losers nor the expulsions of an estimate as facts of the run', () => {
  const run = { ...between(flows(100, 50), flows(60, 50, { members: 9 })), metered: flows(60, 50) };

  expect(tabulateEffect(run)!.rows.join()).not.toContain('worse off');
  expect(explainEffect(run)).toEqual([expect.stringMatching(/^The estimate makes sanctions of its own/)]);
});

it('gives no percentage of an import near zero', () => {
  expect(tabulateEffect(between(flows(0.1, 50), flows(2.7, 50)))!.rows[0]![3]).toBe('+2.6 kWh');
});

it('explains an expulsion', () => {
  expect(explainEffect(between(flows(100, 50), flows(99, 50, { members: 9 })))).toEqual([
    expect.stringContaining('expelled members (1)'),
  ]);
});

it.each([
  [0, /no surplus to move/],
  [9999, /little surplus to move/],
  [10_000, /^$/],
])('explains a small effect at an export of %i Wh', (gridExportWh, text) => {
  const run = between(flows(100, 50, { gridExportWh }), flows(99, 50));
  expect(explainEffect(run).join()).toMatch(text);
});

it.each([
  [24, 'The policy failed in 24 of 24 steps, so no effect is stated.', false],
  [23, 'The policy failed in 23 of 24 steps, which ran without its decisions.', true],
])('states a failure in %i of 24 steps instead of the headline effect', (steps, sentence, hasTable) => {
  const failed = { ...STUDY, failure: { steps, ofSteps: 24, first: null } };

  expect(findOwnChange(STUDY)?.change).toBe('-60.0 %');
  expect(findOwnChange(failed)).toBeNull();
  expect(describeVerdict(failed)).toEqual([sentence]);
  expect(tabulateEffect(failed) !== null).toBe(hasTable);
});
