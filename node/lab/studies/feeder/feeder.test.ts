/** Expected flows are from power-grid-model 1.9.68, unless a test derives them. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadFeeder } from '../../../inputs/community/file/feeder.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { parsePandapower } from '../../../inputs/feeder/pandapower.ts';
import { STREET_TABLES, writePandapower } from '../../../inputs/feeder/testing/pandapower.ts';
import { feederSentences } from '../../../outputs/reports/feeder.ts';
import { drawCommunity } from '../market/drawn-community.ts';
import { drawFeeder } from './charts.ts';
import { createFeederEvaluation } from './evaluate.ts';
import { createPowerFlow } from './power-flow.ts';

const cable = (from, to, metres, ohmPerKm, reactanceOhmPerKm, maxAmperes) => ({
  from,
  to,
  metres,
  ohmPerKm,
  reactanceOhmPerKm,
  maxAmperes,
});
const STREET = {
  transformer: { kva: 50, vkPercent: 4, vkrPercent: 1.5 },
  lines: [
    cable('transformer', 'corner', 120, 0.443, 0.082, 179),
    cable('corner', 'north', 260, 0.868, 0.086, 60),
    cable('south', 'corner', 180, 0.641, 0.083, 142),
    cable('north', 'farm', 340, 1.2, 0.088, 50),
  ],
};
const BUSES = ['corner', 'north', 'south', 'farm'];
const FILE = { file: 'net.json' };
const NIGHT = [2000, 11_000, 500, 16_000];
const NOON = [6000, 800, -8500, -27_000];
const CALM = [500, 500, 500, 500];

function load(feeder: object, buses: unknown[] = BUSES, tables = {}) {
  const members = buses.map((bus, i) => ({ name: `Home ${i}`, bus }));
  const files = { 'net.json': writePandapower({ ...STREET_TABLES, ...tables }) };
  return loadFeeder(readCommunityFile(writeCommunity(members, files, { feeder })))!;
}

const solve = ({ feeder, memberBuses }, watts) => createPowerFlow(feeder, memberBuses).solve(watts);

function expectFigures(figures, expected: number[]) {
  expect(figures.lossW / expected[0]!).toBeCloseTo(1, 6);
  for (const [i, value] of expected.entries())
    if (i > 0) expect(Object.values(figures)[i]).toBeCloseTo(value, 5);
}

/** Each step is the metered and the unplanned Wh of the four homes. */
function evaluateOn(community, ...steps: [number[], number[] | null][]) {
  const settled = steps.map(([metered, unplanned], step) => ({
    step,
    lines: metered.map((wh, member) => ({
      member,
      importWh: Math.max(0, wh),
      exportWh: Math.max(0, -wh),
      flags: 0,
    })),
    flows: unplanned?.map((uncontrolledWh) => ({ standAlone: { uncontrolledWh } })) ?? [],
  }));
  const evaluation = createFeederEvaluation(drawCommunity('demo', '1', null, {}).genesis, community);
  for (const step of settled) evaluation.add(step);

  const results = evaluation.finish();
  return { ...results, text: feederSentences(results.feeder).join(' ') };
}

const evaluate = (...steps) => evaluateOn(load(STREET), ...steps);

describe('the power flow', () => {
  it.each([STREET, FILE])('agrees with the reference on a street', (feeder) => {
    expectFigures(solve(load(feeder), NIGHT), [2721.539245, 0.891476, 0.98986, 0.714091, 0.644752]);
    expectFigures(solve(load(feeder), NOON), [2762.546573, 1.007424, 1.111161, 0.701449, 0.518957]);
  });

  it('has a solution up to the largest power of a line, U^2 / 4R', () => {
    const line = load({ lines: [cable('transformer', 'end', 1000, 1, 0, 100)] }, ['end']);

    expect(solve(line, [39_600])!.lowestVoltagePu).toBeCloseTo(0.55, 6);
    expect(solve(line, [40_100])).toBeNull();
  });

  it('raises the voltage with the tap of the high-voltage side', () => {
    const trafo = [
      { ...STREET_TABLES.trafo[0], tap_side: 'hv', tap_neutral: 0, tap_pos: -2, tap_step_percent: 2.5 },
    ];

    expect(solve(load(FILE, BUSES, { trafo }), [0, 0, 0, 0])!.lowestVoltagePu).toBeCloseTo(1 / 0.95, 9);
  });

  const cases = join(process.env.WATTMESH_TEST_CASES ?? '', 'feeders');
  it.skipIf(!existsSync(cases))(
    'agrees with the reference on published feeders (needs WATTMESH_TEST_CASES)',
    () => {
      const expected = JSON.parse(readFileSync(join(cases, 'expected.json'), 'utf8'));

      for (const name of ['public/case33bw.json', 'public/IEEE_European_LV_On_Peak_566.json']) {
        const { feeder, loads } = parsePandapower(readFileSync(join(cases, name), 'utf8'), name);
        const [buses, watts, vars] = ['bus', 'watts', 'vars'].map((key) => loads.map((one) => one[key]));
        expectFigures(createPowerFlow(feeder, buses).solve(watts, vars), Object.values(expected[name]));
      }
    },
  );
});

describe("a community's feeder", () => {
  it("gives the loads' buses, in order, to members without one", () => {
    expect(load(FILE, [undefined, 'farm', undefined, 1]).memberBuses).toEqual([2, 5, 3, 1]);
  });

  it('refuses a member at a bus without supply, and places the others', () => {
    const cut = { switch: [{ bus: 2, element: 1, et: 'l', closed: false }] };
    const { feeder, memberBuses } = load(FILE, [4, undefined, undefined], cut);

    expect(memberBuses.map((bus) => feeder.buses[bus].name)).toEqual(['south', 'corner', 'south']);
    for (const bus of ['north', 5])
      expect(() => load(FILE, [bus], cut)).toThrow(`"${bus}", which has no supply`);
    expect(() => load(FILE, Array(3).fill(undefined), cut)).toThrow('only 2 loads with supply');
  });

  it('reads a repeated line as a parallel one, with a note', () => {
    const pair = load({ lines: Array(2).fill(cable('transformer', 'end', 1000, 2, 0, 100)) }, ['end']);

    // Together 1 ohm: 0.55 * 0.45 * 400^2 W.
    expect(solve(pair, [39_600]).lowestVoltagePu).toBeCloseTo(0.55, 6);
    expect(pair.notes).toEqual([expect.stringContaining('listed 2 times')]);
  });

  it.each([
    [
      'line "south" to "farm" closes a loop',
      { lines: [...STREET.lines, cable('south', 'farm', 1, 1, 0, 9)] },
      BUSES,
    ],
    ['to "a", "b"', { lines: [...STREET.lines, cable('a', 'b', 1, 1, 0, 9)] }, BUSES],
    ['"Home 0" is at the unknown bus "nrth"', STREET, ['nrth']],
    ['"Home 0" has no bus', STREET, [undefined]],
    ['"Home 0" is at the unknown bus "6"', FILE, [6]],
    ['net.json has only 4 loads', FILE, Array(5).fill(undefined)],
    ['cannot be combined with file', { ...STREET, ...FILE }, BUSES],
  ])('is refused by name: %s', (message, feeder, buses) => {
    expect(() => load(feeder, buses)).toThrow(message);
  });
});

describe('the evaluation of a run', () => {
  it('names the first violation, and whether it occurs without planning', () => {
    const caused = evaluate([CALM, CALM], [NIGHT, CALM], [NOON, NOON]);
    expect(caused.text).toMatch(
      /step 1 .* bus "farm" falls to 0.891 pu\. This does not occur without planning/,
    );
    expect(caused.feeder).toMatchObject({ stepsBeyondLimits: 2, unplanned: { stepsBeyondLimits: 1 } });
    expect(caused.files['feeder.csv']).toMatch(/^1,2721\.539\d+,0\.891476,0\.98986,0\.714091,0\.644752,$/m);

    expect(evaluate([NIGHT, CALM], [CALM, NIGHT]).text).toContain(
      'also occurs without planning, first in step 1',
    );
    expect(evaluate([[60_000, 0, 0, 0], null]).text).toMatch(/the transformer is overloaded.*are unknown/);
  });

  it('reports a step without a solution as such', () => {
    const { text, files } = evaluate([CALM, CALM], [[0, 0, 0, 90_000], CALM]);

    expect(text).toContain('no solution in 1 of 2 steps (0 without planning), first in step 1');
    expect(files['feeder.csv']).toMatch(/^1,,,,,,$/m);
    expect(evaluate([[0, 0, 0, 90_000], CALM]).text).not.toContain('Voltage');
  });

  it('counts iron losses beside the load losses', () => {
    const trafo = [{ ...STREET_TABLES.trafo[0], pfe_kw: 0.6 }];
    const idleHour = [[0, 0, 0, 0], null];
    const { feeder, files, text } = evaluateOn(load(FILE, BUSES, { trafo }), idleHour, idleHour);

    expect(feeder).toMatchObject({ lossWh: 0, ironLossWh: 1200 });
    expect(files['feeder.csv']).toMatch(/,iron_loss_wh\s+0,0,1,1,0,0,600$/m);
    expect(text).toContain('iron losses: 1.2 kWh');
    expect(evaluate(idleHour).feeder.ironLossWh).toBeNull();
  });

  it('draws the worst step', () => {
    const { files } = evaluate([NIGHT, CALM], [NOON, CALM], [CALM, CALM]);
    const [tree] = drawFeeder(JSON.parse(files['feeder.json']!));

    expect(tree!.title).toContain('step 1');
    expect(tree!.svg).toContain('1.111 pu');
  });
});
