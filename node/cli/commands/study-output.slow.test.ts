/** What the commands of studies print and write, and their exit codes. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import * as planFile from '../../lab/simulation/swarm/plan-file.ts';
import * as replay from '../../lab/simulation/swarm/run-plan.ts';
import * as swarm from '../../lab/simulation/swarm/swarm.ts';
import * as prices from '../../lab/studies/forecast/prices.ts';
import * as manipulation from '../../lab/studies/manipulation/manipulation-table.ts';
import * as objectives from '../../lab/studies/objectives/compare.ts';
import * as page from '../../lab/studies/report/page.ts';
import * as reportInput from '../../lab/studies/report/read.ts';
import * as simulation from '../../library/full-simulation.ts';
import { defaultSteps } from '../community-option.ts';
import { keepEngineFlags } from '../testing/engine-flags.ts';
import { enterSandbox, readJson, runTyped } from '../testing/sandbox.ts';
import { withProgress } from './simulate/progress.ts';

beforeEach(enterSandbox);

beforeEach(keepEngineFlags);

const VIOLATION = { checker: 'liveness', atMs: 1500, node: 0, detail: 'stalled' };

it.each([
  [true, 0],
  [false, 7],
])('simulate run, whose check gives %s, writes its files and exits with %i', async (ok, code) => {
  const summary = {
    preset: 'demo',
    nodes: [],
    outcome: null,
    simulation: { durationMs: 0 },
    checks: [{ name: 'money', ok }],
  };
  vi.spyOn(simulation, 'simulateFully').mockResolvedValue({
    summary,
    files: { 'a.csv': '', 'b.csv': '' },
    writtenPaths: [],
  });

  const result = await runTyped('simulate run --preset demo --out out --json');

  expect([result.code, JSON.parse(result.out), readdirSync('out')]).toEqual([
    code,
    summary,
    ['a.csv', 'b.csv'],
  ]);
});

it('simulate run --market-only prints the summary that it saves, and a report in the chosen language', async () => {
  const render = vi.spyOn(page, 'renderReport').mockReturnValue({ html: 'page', charts: [] });

  const { code, out, err } = await runTyped(
    'simulate run --market-only --preset demo --steps 2 --warm-up-days 0 --out out --language it --json --verbose',
  );

  const summary = readJson('out/summary.json');
  const tradedWh = Number(summary.kpis.boughtContractWh) + Number(summary.kpis.boughtAuctionWh);
  expect([code, summary.steps, JSON.parse(out)]).toEqual([0, 2, summary]);
  expect(err).toMatch(new RegExp(`^traded between members +${(tradedWh / 1000).toFixed(3)} kWh`, 'm'));
  expect(err).toContain('No clear effect: without a warm-up');
  expect(render.mock.calls[0][2]).toBe('it');
});

it.each([
  ['', 'run/report.html', true],
  ['--out page.html', 'page.html', false],
])('report %s writes %s', async (flag, path, hasFigures) => {
  vi.spyOn(reportInput, 'readReportInput').mockReturnValue({});
  vi.spyOn(page, 'renderReport').mockImplementation((_input, _viewer, language) => ({
    html: language,
    charts: [{ name: 'a', svg: '' }],
  }));

  const { out } = await runTyped(`report run --language de ${flag}`);

  expect([out, readFileSync(path, 'utf8')]).toEqual([`${resolve(path)}\n`, 'de']);
  expect([existsSync('run/figures/a.svg'), existsSync('figures')]).toEqual([hasFigures, false]);
});

it.each([
  [[], [], 0],
  [[VIOLATION], [], 7],
  [[], ['sleep'], 7],
])(
  'simulate swarm with violations %j and overdue faults %j exits with %i',
  async (violations, overdue, code) => {
    const keep = vi.spyOn(planFile, 'keepPlan').mockResolvedValue('plan.json');
    vi.spyOn(swarm, 'runSwarm').mockImplementation(async ({ onSeed }) => {
      onSeed({ plan: { seed: '7' }, nodeHours: 1, violations });
      return { overdue };
    });

    const result = await runTyped('simulate swarm --keep kept --json');

    expect([result.code, JSON.parse(result.out)]).toEqual([code, { overdue }]);
    expect(keep.mock.calls.map(([, folder]) => folder)).toEqual(violations.map(() => 'kept'));
  },
);

it.each([
  [[], 0, /^$/],
  [[VIOLATION], 7, /liveness at 1\.5 s on node 0/],
])('simulate replay with violations %j exits with %i', async (violations, code, err) => {
  vi.spyOn(replay, 'runPlan').mockResolvedValue({ violations });

  expect(await runTyped('simulate replay 7 --json')).toMatchObject({ code, err: expect.stringMatching(err) });
});

it('forecast evaluate prints the model and each baseline', async () => {
  const errors = { MAE: 1, RMSE: 2, R2: 3, sMAPE: 4, rMAE: 5 };
  const model = { ...errors, coverage80: 6, width80: 7, pinball: 8 };
  vi.spyOn(prices, 'evaluatePrices').mockResolvedValue({
    n: 48,
    model,
    node: { ...errors, MAE: 9 },
    nodeFirstWeek: null,
    naive: { week: errors },
    secondsPerRefit: 0,
  });

  const { lines } = await runTyped('forecast evaluate --market pun --prices a --from b --to c');

  expect(lines.slice(1)).toEqual([
    'model 1.000 2.000 3.000 4.00 5.000 6.000 7.000 8.000',
    'default node 9.000 2.000 3.000 4.00 5.000 - - -',
    'week 1.000 2.000 3.000 4.00 5.000 - - -',
    expect.stringMatching(/^48 .*EUR\/MWh/),
  ]);
});

it('simulate manipulation prints shares in percent and gains per kWh', async () => {
  const shares = { gainersShare: 0.5, meanGainShare: 0.01, maxGainShare: 0.2 };
  const gains = { meanGainMicroEurPerKwh: 30, maxGainMicroEurPerKwh: 4000 };
  vi.spyOn(manipulation, 'manipulationTable').mockReturnValue([
    { orders: 4, rule: 'kda', reports: 'limit', ...shares, ...gains },
  ]);

  expect((await runTyped('simulate manipulation')).lines[1]).toBe(
    '4 kda limit 50.00 % 1.00 % 20.00 % 0.00003 0.00400',
  );
});

it('simulate objectives prints energy in kWh and money in EUR', async () => {
  const means = {
    sharedWh: 1000,
    gridImportWh: 2000,
    communityCostNanoEur: 3e9,
    leviesNanoEur: 4e7,
    rewardsNanoEur: 5e7,
    participationShare: 0.6,
  };
  const none = Object.fromEntries(Object.entries(means).map(([key, mean]) => [key, { mean }]));
  const row = {
    objective: 'maximise-p2p',
    intended: 'higher',
    none: 1000,
    verdict: 'adverse',
    difference: { mean: -500, ci95Low: -600, ci95High: -400 },
    figures: { ...none, sharedWh: { mean: 1500 } },
  };
  vi.spyOn(objectives, 'compareObjectives').mockResolvedValue({ seeds: [], none, rows: [row] });

  const { lines } = await runTyped('simulate objectives');

  expect(lines.slice(3, 5)).toEqual([
    'maximise-p2p (aims higher): wrong direction',
    'trade between homes (kWh) 1.00 -0.50 -0.60 to -0.40',
  ]);
  expect(lines.slice(-2)).toEqual(
    ['none 1.00', 'maximise-p2p 1.50'].map((start) => `${start} 2.00 3.00 0.04 0.05 60.00`),
  );
});

it("cuts a community's period only above the limit, and says so", () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  expect([5, 192, 193].map((steps) => defaultSteps({ plan: { steps } }, 192))).toEqual([5, 192, 192]);
  expect(write.mock.calls).toEqual([[expect.stringContaining('192 of 193')]]);
});

it('estimates the time left from the pace since the first step', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);

  await withProgress(async (show) => {
    for (const completedSteps of [1, 20, 24, 151, 200]) {
      now.mockReturnValue(60_000 + 1000 * completedSteps);
      show({ completedSteps, steps: 200 });
    }
  });

  expect(write.mock.calls.join('')).toMatch(
    /^step 20 of 200 \(10 %\).* 3 min.*\nstep 151 .*\(75 %\).* 49 s.*\n$/,
  );
});

it('simulate compare saves its four files, and prints a row for each scheme', async () => {
  const { out, err } = await runTyped(
    'simulate compare --preset demo --steps 2 --warm-up-days 0 --seeds 1 --rules kda --out out --json',
  );

  const document = readJson('out/compare.json');
  expect(JSON.parse(out)).toEqual(document);
  expect(readdirSync('out')).toEqual([
    'compare.csv',
    'compare.json',
    'compare.md',
    'figures',
    'figures.json',
  ]);
  for (const { name } of document.schemes) expect(err).toMatch(new RegExp(`\n${name}\\*?  `));
});
