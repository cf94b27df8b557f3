import { expect, it, vi } from 'vitest';
import { checkThat } from '../outputs/reports/chain/check.ts';
import { describeNodeRun } from '../outputs/reports/closing.ts';
import { nameProgram } from './program-name.ts';
import { printEnding, suggestComparison } from './run-ending.ts';

const FLOWS = {
  sharedWh: 26_600,
  gridImportWh: 48_000,
  tradedWh: 20_000,
  costNanoEur: 0,
  members: 12,
  localShare: 0.36,
  selfConsumptionShare: null,
  peakImportWh: null,
  gridExportWh: null,
  membersWorseOff: null,
};
const NODE = { hash: 'aa', stateRoot: 'bb' };

const regulate = (tradedWh, more = {}) => ({
  policy: 'maximise-p2p',
  measure: 'traded-energy',
  currency: 'EUR',
  payments: { rewardsNanoEur: '100000000' },
  rewardsDueNanoEur: '100000040',
  effect: { withoutPolicy: FLOWS, withPolicy: { ...FLOWS, tradedWh } },
  metered: FLOWS,
  ...more,
});

const RUN = {
  preset: 'demo',
  seed: '91007',
  steps: 24,
  members: 12,
  ledger: { billsNanoEur: '10240000000' },
  overview: {
    fromMs: Date.UTC(2025, 7, 15, 7),
    untilMs: Date.UTC(2025, 7, 16, 7),
    loadWh: 127_300,
    pvWh: 89_300,
    gridExportWh: 7000,
    netChargedWh: 3000,
    batteryLevelChangeWh: 480,
  },
  figures: FLOWS,
  outcome: {
    basis: 'own-home',
    members: 12,
    costNanoEur: '10265000000',
    incentiveNanoEur: '0',
    savingsNanoEur: '-1005000000',
    membersWorseOff: 0,
    leastSavingNanoEur: '0',
    withUnusedEnergy: { savingsNanoEur: '2800000000', membersWorseOff: 2, leastSavingNanoEur: '-70000000' },
    locale: { currency: 'EUR', timeZone: 'Europe/Rome' },
  },
  regulator: regulate(20_100),
  tiers: { P2P: { trades: 34, energyWh: 11_600 }, AUCTION: { trades: 39, energyWh: 12_400 } },
  nodes: Array(12).fill(NODE),
  blocks: 196,
  blocksPerMiner: { a: 100, b: 96 },
  checks: Array(28).fill(checkThat('money', true, 'adds up')),
};

function print(changes, options = {}) {
  const run = { ...RUN, ...changes };
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    const next = { report: '/run/report.html', explore: 'npx wattmesh testnet open' };
    printEnding(run, { options, market: describeNodeRun(run), ...next });
    return write.mock.calls.join('');
  } finally {
    write.mockRestore();
  }
}

it('sums up a demo in 15 lines of 80 columns, even with unpaid rewards and no clear effect', () => {
  const text = print({ regulator: regulate(20_100, { rewardsDueNanoEur: '250000000' }) });

  expect(text).toMatch(/^(.{1,80}\n){1,15}$/);
  expect(text).toBe(`12 homes traded for 24 hours, from 2025-08-15 09:00 Europe/Rome (seed 91007).
Energy     Their panels made 89.3 kWh, and the grid gave 48.0.
           They used 127.3 and exported 7.0. They shared 26.6.
           Battery levels rose by 0.5 kWh, and battery losses were 2.5.
Trades     73 trades made in advance: 11.6 kWh negotiated, 12.4 by auction.
Money      Counting stored energy, they are 2.80 EUR better off than alone.
           Their bills total 10.24 EUR. 2 homes are up to 0.07 EUR worse off.
Regulator  No clear effect on trade: this tariff already rewards sharing.
           It paid 0.10 of 0.25 EUR due in rewards.
Chain      All 12 nodes agree on 196 final blocks, found by 2 miners.
Checks     All 28 passed.
Report     /run/report.html
Explore    npx wattmesh testnet open
Try next   ${nameProgram()} testnet run --policy rush-hours
`);
});

it("fits a demo's report that leaves out later steps into the same space", () => {
  const regulator = regulate(20_100, { rewardsDueNanoEur: '250000000' });
  const known = { homes: 12, loadWh: 127_300, pvWh: 89_300 };
  const lists = { guests: [], uncheckedMembers: [], unknownHomes: [], memberChanges: [] };
  const text = print({ regulator, coverage: { ...lists, known, laterSteps: 1000, names: {} } }, null);

  expect(text).toContain('Left out   Steps 24 to 1023, which are final too. For all steps, add --all.\n');
  expect(text).toMatch(/^(.{1,80}\n){1,15}$/);
});

it.each([
  ['It raised trade between homes by an estimated 50.0 %.', regulate(30_000), false],
  ['It raised trade between homes by 50.0 %.', regulate(30_000, { metered: undefined }), false],
  ['Wrong direction: it cut trade between homes by an estimated 50.0 %.', regulate(10_000), true],
  [
    'No clear effect: the estimate does not match this run.',
    regulate(30_000, { metered: { sharedWh: 1 } }),
    true,
  ],
  [
    'No clear effect: without a warm-up, run for at least 7 days.',
    regulate(30_000, { hasColdStart: true }),
    false,
  ],
  ['An estimate shows no clear effect on trade between homes.', regulate(20_100, { policy: 'mine' }), true],
  ['Its effect was not measured.', regulate(0, { effect: null }), false],
])('says "%s"', (sentence, regulator, advisesSeeds) => {
  const text = print({ regulator });

  expect(text).toContain(`Regulator  ${sentence}\nChain`);
  expect(text.includes('Try seeds')).toBe(advisesSeeds);
});

it.each([
  ['demo', {}, false],
  ['demo', { policy: 'maximise-p2p' }, true],
  ['demo', { policy: 'rush-hours' }, false],
  ['turin-100', {}, true],
  ['polito-2025', {}, true],
])("for %s with %j, showing the regulator's table is %s", (preset, options, isShown) => {
  const outcome = { ...RUN.outcome, withUnusedEnergy: undefined };
  expect(print({ preset, outcome }, options).includes('objective: traded')).toBe(isShown);
});

it("blames only the demo's tariff", () => {
  expect(print({ preset: 'turin-100' })).toMatch(/An estimate shows no clear effect.*Try seeds/s);
});

it.each([
  [
    'exported 12.0. They shared 26.6. Battery levels fell by 3.2 kWh, and battery losses were 1.2.',
    { gridExportWh: 12_000, netChargedWh: -2000, batteryLevelChangeWh: -3200 },
  ],
  ['ended as they began, and battery losses were 3.0.', { batteryLevelChangeWh: -20 }],
  [
    'rose by 0.5 kWh, and battery losses were 2.5.',
    { loadWh: 127_340, gridExportWh: 7040, netChargedWh: 2920 },
  ],
  // Rounding alone would leave losses of -0.1.
  [
    'rose by 3.0 kWh, and battery losses were 0.0.',
    { loadWh: 127_260, gridExportWh: 6960, netChargedWh: 3080, batteryLevelChangeWh: 3080 },
  ],
  ['26.6. Another 3.0 kWh was stored or lost in batteries. Trades', { batteryLevelChangeWh: undefined }],
  ['26.6. Another 3.0 kWh was stored or lost in batteries. Trades', { batteryLevelChangeWh: 4000 }],
  [
    'Batteries gave 2.0 kWh more than they took.',
    { gridExportWh: 12_000, netChargedWh: -2000, batteryLevelChangeWh: undefined },
  ],
  ['They shared 26.6. Trades', { gridExportWh: 10_000, netChargedWh: 0, batteryLevelChangeWh: 0 }],
  ['losses were 0.5. Inexact readings or expelled homes leave a gap of 2.0', { netChargedWh: 1000 }],
  ['They used 127.3 kWh, and their panels made 89.3.', { gridExportWh: null, netChargedWh: null }],
])('states the energy as "%s"', (text, changes) => {
  expect(print({ overview: { ...RUN.overview, ...changes } }).replace(/\s+/g, ' ')).toContain(text);
});

// The other figures leave 3000 Wh for the batteries.
it.each([
  [110, 2915, false],
  [110, 2560, false],
  [110, 2559, true],
  [12, 2915, true],
])(
  "tells a gap from the rounding of %i homes' counters, if they store %i Wh",
  (members, netChargedWh, isGap) => {
    const text = print({ overview: { ...RUN.overview, netChargedWh }, outcome: { ...RUN.outcome, members } });
    expect(text.replace(/\s+/g, ' ').includes('leave a gap')).toBe(isGap);
  },
);

const OVERLOAD = { step: 3, kind: 'overload', element: 'line 1', value: 1.2 };
const FAULT = { member: 'Mill', step: 2, message: 'boom' };

it.each([
  [
    '1.01 EUR worse off than at grid prices',
    { outcome: { ...RUN.outcome, basis: 'metered', withUnusedEnergy: undefined } },
  ],
  [
    'No home is clearly worse off.',
    { outcome: { ...RUN.outcome, withUnusedEnergy: { leastSavingNanoEur: '-5' } } },
  ],
  ['Energy     They got', { overview: { ...RUN.overview, loadWh: null } }],
  ['The nodes disagree', { nodes: [NODE, { ...NODE, stateRoot: 'cc' }] }],
  ['Only 1 of 2 nodes confirmed', { nodes: [NODE, { hash: null, stateRoot: null }] }],
  ['FAILED money: 1 missing', { checks: [checkThat('money', false, '1 missing')] }],
  [
    'The policy failed in 3 of 24 steps',
    { regulator: regulate(0, { failure: { steps: 3, ofSteps: 24, first: null } }) },
  ],
  ['for Mill in step 2 (boom)', { controller: { fallbacks: 1, firstFault: FAULT, effect: null } }],
  [
    'line 1 is overloaded',
    { feeder: { steps: 24, stepsWithoutSolution: 0, firstViolation: OVERLOAD, unplanned: null } },
  ],
  ['short at p-0001 (7.0 kWh)', { gridUse: { shortfallsWh: { 'p-0001': 7000 } } }],
])('does not hide "%s"', (text, changes) => {
  expect(print(changes)).toContain(text);
});

it.each([
  [
    { members: 100, preset: 'turin-100' },
    { date: '2025-01-15', protectMembers: false, seed: '7', out: 'x' },
    'objectives --date 2025-01-15 --no-protect-members --preset turin-100 --seeds 10',
  ],
  [{ steps: 48 }, { config: 'a b.json' }, "objectives --config 'a b.json' --steps 48"],
  [{}, { warmUpDays: 3 }, 'objectives --warm-up-days 3 --preset demo'],
  [
    { customPolicy: {} },
    { policy: './mine.mjs' },
    "compare --preset demo --steps 24 --rules kda --policies 'none,./mine.mjs' --seeds 10 --out compared",
  ],
])('repeats the options of the run in its comparison (%#)', (changes, options, command) => {
  expect(suggestComparison({ ...RUN, ...changes }, options)).toBe(`${nameProgram()} simulate ${command}`);
});

it.each([null, { prices: 'pun.csv' }])('names no comparison that would ignore the options %j', (options) => {
  expect(suggestComparison(RUN, options)).toBe('Repeat the run with other values of --seed.');
});
