/** An entry reaches its own meter, and overrules only the headings that it names. Two days are enough to show that. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadVariant } from '../../../inputs/community/file/variants.ts';
import { totalWh } from '../../../inputs/meter-exports/series.ts';
import { kwh, listReadings, range, startJune, use, writeRows } from './testing/flat.ts';

const DAYS = [0, 48];
/** 9 kWh a day, around noon. */
const sun = (hour) => [100, 400, 900, 1300, 1800, 1800, 1300, 900, 400, 100][(hour % 24) - 7] ?? 0;
const night = (hour) => (sun(hour) ? 0 : 500 + (hour % 2) * 100);
const sumDays = (flow) => totalWh({ wh: range(...DAYS).map(flow) });
const [SUN_WH, NIGHT_WH, USE_WH] = [sun, night, use].map(sumDays);

const writeFlows = (headings, ...flows) =>
  writeRows(headings, (hour) => flows.map((flow) => kwh(flow(hour))), DAYS);
const listEntries = (stop) =>
  stop.match(/\{"meter".*?\}/g).map((text) => JSON.parse(text.replace('FACTOR', '40')));

/** `files` replace or join the flat's. `read` takes keys of the community file. */
function start(files, members = [{ name: 'Flat', meter: 'flat' }]) {
  const lane = startJune('');
  const file = JSON.parse(readFileSync(lane.at('community.json5'), 'utf8'));
  for (const [name, text] of Object.entries(files)) lane.write(`e/${name}.csv`, text);

  function save(keys = {}) {
    const own = { ...file, readings: 'e', members, ...keys };
    const dated = own.members.map((member) => ({ ...member, left: '2026-06-02' }));
    return lane.write('community.json5', JSON.stringify({ ...own, members: dated }));
  }
  function read(keys = {}) {
    save(keys);
    const { stop, totals } = lane.read();
    return { stop, energy: totals.members.map(({ importWh, exportWh }) => [importWh, exportWh]) };
  }
  return { read, save, write: lane.write };
}

const ROOF = { meter: 'flat', layout: 'Start | Import (kWh)', direction: 'export' };

it.each([
  ['meterDirections', [{ import: ['flat'] }]],
  ['meterDirections', [{ export: ['flat'] }]],
  ['meterChoices', [{ meter: 'flat', direction: 'import' }]],
  ['meterChoices', [{ ...ROOF, layout: 'Start | Bezug (kWh)' }]],
])('does not let %s %j answer the solar stop', (list, entries) => {
  const { read } = start({ flat: writeFlows('Import (kWh)', sun) });
  const { stop } = read({ [list]: entries });
  expect(stop).toContain('like solar generation');

  const [fed, drawn] = listEntries(stop).map((entry) => {
    const meterChoices = [...(list === 'meterChoices' ? entries : []), entry];
    return read({ [list]: entries, meterChoices });
  });
  expect(fed).toEqual({ stop: '', energy: [[0, SUN_WH]] });
  expect(drawn).toEqual({ stop: '', energy: [[SUN_WH, 0]] });
});

it.each([
  ['export', 'Verbrauch in kWh'],
  ['import', 'Export (kWh)'],
])('stops at a saved %s under the heading %s, and names its list', (direction, heading) => {
  const { read } = start({ flat: writeFlows(heading, use) });
  const meterDirections = [{ [direction]: ['flat'] }];
  const { stop } = read({ meterDirections });
  expect(stop).toContain(`"meterDirections" lists "flat" as ${direction}`);

  expect(listEntries(stop).map((entry) => read({ meterDirections, meterChoices: [entry] }))).toEqual([
    { stop: '', energy: [[0, USE_WH]] },
    { stop: '', energy: [[USE_WH, 0]] },
  ]);
});

it.each([
  ['one file', { flat: writeFlows('Import (kWh),Export (kWh)', sun, night) }],
  [
    'two files',
    { 'flat-a': writeFlows('Meter,Import (kWh)', sun), 'flat-b': writeFlows('Meter,Export (kWh)', night) },
  ],
])('names both columns of a meter with swapped headings in %s, and turns neither alone', (_, given) => {
  const withId = (text) => (text.includes('Meter') ? text.replaceAll('Z,', 'Z,M1000001,') : text);
  const files = Object.fromEntries(Object.entries(given).map(([name, text]) => [name, withId(text)]));
  const meter = 'flat' in files ? 'flat' : 'M1000001';
  const { read } = start(files, [{ name: 'Flat', meter }]);

  const { stop } = read();
  const [swapped, both] = listEntries(stop);
  expect(stop).toContain('if "Import (kWh)" is fed in and "Export (kWh)" is drawn');
  expect(read({ meterChoices: [swapped] })).toEqual({ stop: '', energy: [[NIGHT_WH, SUN_WH]] });
  expect(read({ meterChoices: [both] })).toEqual({ stop: '', energy: [[SUN_WH, NIGHT_WH]] });

  const partial = meter === 'flat' ? [] : [{ layout: swapped.layout[0] }];
  for (const keys of [{ direction: 'export' }, { direction: 'import' }, ...partial])
    expect(read({ meterChoices: [{ ...swapped, ...keys }] })).toEqual({ stop, energy: [[SUN_WH, NIGHT_WH]] });
});

it('stops once a meter whose heading was overruled has a second direction', () => {
  const { read } = start({ flat: writeFlows('Import (kWh),Export (kWh)', night, sun) });
  const meterChoices = [{ ...ROOF, layout: 'Start | Import (kWh) | Export (kWh)' }];

  expect(read({ meterChoices }).stop).toMatch(/^[^\n]*as export only, but it has two directions[^\n]*$/);
});

it('tells a member who names one of two swapped columns to name both', () => {
  const { read } = start({ flat: writeFlows('Import (kWh),Export (kWh)', sun, night) });
  const source = { file: 'e/flat.csv' };
  const { stop } = read({ readings: undefined, members: [{ name: 'Flat', import: source }] });
  expect(stop).toContain('give the member an "import" with the files of "Export (kWh)"');

  const members = [{ name: 'Flat', import: source, export: source }];
  const meterChoices = listEntries(stop).slice(0, 1);
  expect(read({ readings: undefined, members, meterChoices })).toEqual({
    stop: '',
    energy: [[NIGHT_WH, SUN_WH]],
  });
});

it('asks for a folder per member if only a number in the file name tells two meters apart', () => {
  const names = ['Lastgang_2026-07-02', 'Lastgang_2026-07-02 (1)'];
  const files = { [names[0]]: writeFlows('Import (kWh)', sun), [names[1]]: writeFlows('Import (kWh)', use) };
  const { stop } = start(
    files,
    names.map((meter, i) => ({ name: `Flat ${i}`, meter })),
  ).read();

  expect(stop).toContain('into a folder of its own');
  expect(stop).not.toContain('{');
});

it('gives a factor to one meter of a file, never two, and stops if they disagree', () => {
  const readings = listReadings();
  const headings = 'Flat 1 import reading (kWh),Flat 2 import reading (kWh)';
  const file = writeRows(headings, (hour) => [readings[hour], readings[hour] + 7000].map(kwh), [0, 49]);
  const { read } = start(
    { all: file },
    [1, 2].map((i) => ({ name: `Flat ${i}`, meter: `Flat ${i}` })),
  );
  const meterChoices = [{ meter: 'Flat 1', registerFactor: 20 }];
  const withShared = (registerFactor) =>
    read({ meterChoices, fileChoices: [{ files: '*', registerFactor }] });

  expect(read({ meterChoices }).energy.flat()).toEqual([20 * USE_WH, 0, USE_WH, 0]);
  expect(withShared({ 'Flat 1': 20, 'Flat 2': 3 }).energy.flat()).toEqual([20 * USE_WH, 0, 3 * USE_WH, 0]);
  expect(() => withShared({ 'Flat 1': 40 })).toThrow('the factor 20, but its file has the factor 40');
});

it("keeps a lone register's factor for a download of another name", () => {
  const readings = listReadings();
  const write = (headings, toCells) => writeRows(headings, toCells, [0, 49]);
  const read40 = (hour) => readings[hour] / 40_000;
  const june = write('Import meter reading (kWh),Import (kW)', (hour) => [read40(hour), kwh(use(hour))]);
  const [factor, power] = listEntries(start({ 'flat-june': june }).read().stop);

  const { read } = start({ 'flat-july': write('Import meter reading (kWh)', read40) });
  expect(read({ meterChoices: [factor] })).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  expect(power).toMatchObject({ meter: 'flat', importColumn: 'Import (kW)' });
});

it('reads a tariff that was empty when the other was chosen', () => {
  const headings = 'Resteinspeisung HT (kWh),Resteinspeisung NT (kWh)';
  const first = start({ flat: writeRows(headings, (hour) => `${kwh(sun(hour))},`, DAYS) });
  const meterChoices = listEntries(first.read().stop);

  const { read } = start({ flat: writeFlows(headings, sun, night) });
  expect(read({ meterChoices })).toEqual({ stop: '', energy: [[0, SUN_WH + NIGHT_WH]] });
});

describe('an entry for files that answered a solar stop', () => {
  const MEMBERS = [
    { name: 'Home', meter: 'M1000001' },
    { name: 'Roof', meter: 'M1000002' },
  ];
  const TARIFFS = 'Bezug HT (kWh),Bezug NT (kWh)';
  const files = 'e/all-*.csv';

  const writeMeter = (meter, headings, flows) =>
    writeRows(`Meter,${headings}`, (hour) => [meter, ...flows.map((flow) => kwh(flow(hour)))], DAYS);
  const startPair = (headings, home, roof) =>
    start(
      { 'all-a': writeMeter('M1000001', headings, home), 'all-b': writeMeter('M1000002', headings, roof) },
      MEMBERS,
    );
  const splitAt = (flow, isHigh) => [
    (hour) => (isHigh(hour) ? flow(hour) : 0),
    (hour) => (isHigh(hour) ? 0 : flow(hour)),
  ];
  const billed = (homeWh) => ({
    stop: '',
    energy: [
      [homeWh, 0],
      [0, SUN_WH],
    ],
  });

  it('turns no home into a producer', () => {
    const { read } = startPair('Import (kWh)', [use], [sun]);
    const entry = { files, exportColumn: 'Import (kWh)' };
    expect(read({ fileChoices: [entry] }).stop).toContain(
      `delete ${JSON.stringify(entry)} from "fileChoices"`,
    );

    const [roof] = listEntries(read().stop);
    expect(read({ meterChoices: [roof] })).toEqual(billed(USE_WH));
    expect(read({ meterChoices: [roof], fileChoices: [entry] }).stop).toContain('export of meter M1000001');
  });

  it.each([{ unit: 'kWh' }, { timeZone: 'UTC', stamp: 'start' }])(
    'stops also with %j, which stays',
    (keys) => {
      const { read } = startPair('Import (kWh)', [use], [sun]);
      const { stop } = read({ fileChoices: [{ files, exportColumn: 'Import (kWh)', ...keys }] });
      expect(stop).toContain('delete only "exportColumn" from {"files"');

      const fileChoices = [{ files, ...keys }];
      const [roof] = listEntries(read({ fileChoices }).stop);
      expect(read({ fileChoices, meterChoices: [roof] })).toEqual(billed(USE_WH));
    },
  );

  it('stops at an omitted tariff also with a unit, but not with a meter or both directions', () => {
    const file = writeMeter('M1000001', `${TARIFFS},Einspeisung (kWh)`, [night, use, sun]);
    const { read } = start({ 'all-a': file }, MEMBERS.slice(0, 1));
    const readWith = (keys) => read({ fileChoices: [{ files, importColumn: 'Bezug HT (kWh)', ...keys }] });

    expect(readWith({ unit: 'kWh' }).stop).toContain('Otherwise delete only "importColumn" from');
    for (const keys of [{ meter: 'M1000001' }, { exportColumn: 'Einspeisung (kWh)' }])
      expect(readWith(keys)).toEqual({ stop: '', energy: [[NIGHT_WH, SUN_WH]] });
  });

  it.each([
    ['importColumn', 'Import (kWh)'],
    ['loadColumn', 'Load (kWh)'],
  ])('answers for no meter with its %s', (key, heading) => {
    const { read } = startPair(heading, [sun], [sun]);
    const fileChoices = [{ files, [key]: heading }];

    const [, home, roof] = listEntries(read({ fileChoices }).stop);
    expect(read({ meterChoices: [home, roof], fileChoices })).toEqual(billed(SUN_WH));
  });

  it('keeps its choice among columns, once each meter has an answer', () => {
    const flows = [(hour) => 2 * sun(hour), sun];
    const { read } = startPair('Import (kWh),Import corrected (kWh)', flows, flows);
    const fileChoices = [{ files, importColumn: 'Import corrected (kWh)' }];

    const { stop } = read({ fileChoices });
    expect(stop).not.toContain('delete');

    const [, home, roof] = listEntries(stop);
    expect(read({ meterChoices: [home, roof], fileChoices })).toEqual(billed(SUN_WH));
  });

  it.each([
    ['exportColumn', 'only zeros', () => true],
    ['exportColumn', 'the mornings', (hour) => hour % 24 >= 9],
    ['exportColumn', 'a whole day', (hour) => hour < 24],
    ['importColumn', 'the mornings', (hour) => hour % 24 >= 9],
  ])('stops if its %s omits a tariff with %s', (key, _, isHigh) => {
    const { read } = startPair(TARIFFS, splitAt(use, isHigh), splitAt(sun, isHigh));
    const entry = { files, [key]: 'Bezug HT (kWh)' };
    const remedy = expect.stringContaining(`Otherwise delete ${JSON.stringify(entry)}`);
    const meterChoices = listEntries(read().stop).slice(0, 1);

    expect(read({ fileChoices: [entry] }).stop.split('\n')).toEqual([remedy, remedy]);
    expect(read({ fileChoices: [entry], meterChoices }).stop.split('\n')).toEqual([remedy, remedy]);
    expect(read({ meterChoices })).toEqual(billed(USE_WH));
  });

  it.each([
    [TARIFFS, (flow) => splitAt(flow, (hour) => hour % 24 >= 9)],
    ['Bezug (kW)', (flow) => [flow]],
  ])('stops if its exportColumn leaves the same energy as an import in %s', (headings, repeat) => {
    const { read } = startPair(`Bezug (kWh),${headings}`, [use, ...repeat(use)], [sun, ...repeat(sun)]);
    const entry = { files, exportColumn: 'Bezug (kWh)' };
    const remedy = expect.stringContaining(`delete ${JSON.stringify(entry)}`);

    expect(read({ fileChoices: [entry] }).stop.split('\n')).toEqual([remedy, remedy]);
    expect(read({ meterChoices: listEntries(read().stop).slice(0, 1) })).toEqual(billed(USE_WH));
  });

  it.each([
    ['importColumn', TARIFFS, 'is billed only for "Bezug NT (kWh)"', [SUN_WH, 0]],
    [
      'exportColumn',
      'Verbruik (kWh),Levering (kWh)',
      'feeds in "Levering (kWh)" and draws "Verbruik (kWh)"',
      [NIGHT_WH, SUN_WH],
    ],
  ])('keeps its %s once it names the layout, as the stop says', (key, headings, claim, energy) => {
    const { read } = start({ flat: writeFlows(headings, night, sun) });
    const entry = { files: 'e/flat.csv', [key]: headings.split(',')[1] };

    const { stop } = read({ fileChoices: [entry] });
    expect(stop).toContain(`if every meter in those files ${claim}`);

    const [, layout] = /add "layout":"(.*?)"/.exec(stop);
    expect(read({ fileChoices: [{ ...entry, layout }] })).toEqual({ stop: '', energy: [energy] });
  });

  it.each([
    ['is zero', TARIFFS, () => 0],
    ['is marked', 'Bezug HT (kWh),# Bezug NT (kWh)', night],
  ])('may omit a tariff of the import that %s', (_, headings, other) => {
    const { read } = start({ flat: writeFlows(headings, use, other) });
    const fileChoices = [{ files: 'e/flat.csv', importColumn: 'Bezug HT (kWh)' }];

    expect(read({ fileChoices })).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });
});

describe('a file with tariffs and phases', () => {
  const HEADINGS = 'Bezug HT (kWh),Bezug NT (kWh),Bezug L1 (kWh),Bezug L2 (kWh)';
  const tariffs = [(hour) => (hour % 24 < 6 ? 0 : use(hour)), (hour) => (hour % 24 < 6 ? use(hour) : 0)];

  it.each([
    [{}],
    [{ fileChoices: [{ files: 'e/flat.csv', importColumn: ['Bezug HT (kWh)', 'Bezug NT (kWh)'] }] }],
    [{ fileChoices: [{ files: 'e/flat.csv', importColumn: HEADINGS.split(',') }] }],
    [{ meterChoices: [{ meter: 'flat', importColumn: 'Bezug HT (kWh)' }] }],
  ])('counts its energy once, with %j', (keys) => {
    const phases = [(hour) => use(hour) - 20 - (hour % 5), (hour) => 20 + (hour % 5)];
    const { read } = start({ flat: writeFlows(HEADINGS, ...tariffs, ...phases) });

    expect(read(keys)).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });

  it.each([
    ['the phases have more', [...tariffs, (hour) => 2 * use(hour), night]],
    ['a tariff lacks its energy', [tariffs[0], () => 0, (hour) => use(hour) - 20, () => 20]],
  ])('is asked about if %s', (_, flows) => {
    const { read } = start({ flat: writeFlows(HEADINGS, ...flows) });
    expect(read).toThrow('several columns could hold the import');
  });

  it.each([0, 32])('counts its energy once beside a garage of %i Wh', (wh) => {
    const flows = [...tariffs, (hour) => use(hour) - 20, () => 20, (hour) => wh && wh + (hour % 3)];
    const { read } = start({ flat: writeFlows(`${HEADINGS},Garage Bezug L1 (kWh)`, ...flows) });

    expect(read()).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });

  it('adds a chosen garage that uses as much each day', () => {
    const headings = 'Bezug HT (kWh),Bezug NT (kWh),Garage Bezug L1 (kWh)';
    const { read } = start({ flat: writeFlows(headings, ...tariffs, (hour) => use(hour ^ 1)) });
    const fileChoices = [{ files: 'e/flat.csv', importColumn: headings.split(',') }];

    expect(read({ fileChoices })).toEqual({ stop: '', energy: [[2 * USE_WH, 0]] });
  });

  it("does not add a small submeter's tariff to the tariffs", () => {
    const flows = [...tariffs, (hour) => use(hour) - 20, () => 20, (hour) => 10 + (hour % 3)];
    const { read } = start({ flat: writeFlows(`${HEADINGS},Garage Bezug HT (kWh)`, ...flows) });

    expect(read()).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });

  it('is asked about a garage that uses as much each day as the house', () => {
    const headings = 'Meter,Villa Bezug HT (kWh),Villa Bezug NT (kWh),Garage Bezug L1 (kWh)';
    const toCells = (hour) => ['M1000001', ...[...tariffs.map((flow) => flow(hour)), use(hour ^ 1)].map(kwh)];
    const { read } = start({ flat: writeRows(headings, toCells, DAYS) }, [
      { name: 'Flat', meter: 'M1000001' },
    ]);

    expect(read).toThrow('several columns could hold the import');
  });

  const choose = (importColumn) => ({ fileChoices: [{ files: 'e/flat.csv', importColumn }] });
  const splitPhases = (flow) => [(hour) => flow(hour) - 20, () => 20];
  const EITHER = expect.objectContaining({
    remedy: expect.stringContaining('name either the tariffs or the phases'),
  });
  const OWNERS = 'Bezug HT (kWh),Bezug NT (kWh),Shelly Bezug L1 (kWh),Shelly Bezug L2 (kWh)';

  it.each([
    ['have 100 Wh more', HEADINGS, (hour) => use(hour) + 100, USE_WH + 4800],
    ['have another owner', OWNERS, use, USE_WH],
    ['have another owner, and are an hour late', OWNERS, (hour) => use((hour + 47) % 48), USE_WH],
    [
      'have another owner, and more at noon',
      OWNERS,
      (hour) => use(hour) + (hour % 24 === 12 ? 900 : 0),
      USE_WH + 1800,
    ],
    ['are unnamed', 'Electricity T1 (kWh),Electricity T2 (kWh),Phase A (kWh),Phase B (kWh)', use, USE_WH],
  ])('stops if chosen phases %s', (_, headings, flow, phasesWh) => {
    const { read } = start({ flat: writeFlows(headings, ...tariffs, ...splitPhases(flow)) });
    const names = headings.split(',');

    expect(() => read(choose(names))).toThrow(EITHER);
    expect(read(choose(names.slice(0, 2)))).toEqual({ stop: '', energy: [[USE_WH, 0]] });
    expect(read(choose(names.slice(2)))).toEqual({ stop: '', energy: [[phasesWh, 0]] });
  });

  it('adds another flow once its headings name no phase, as the message says', () => {
    const flows = [...tariffs, ...splitPhases(use)];
    const { read, write } = start({ flat: writeFlows(OWNERS, ...flows) });
    expect(() => read(choose(OWNERS.split(',')))).toThrow(
      expect.objectContaining({ remedy: expect.stringContaining('"Garage 1 (kWh)"') }),
    );

    const headings = 'Bezug HT (kWh),Bezug NT (kWh),Garage 1 (kWh),Garage 2 (kWh)';
    write('e/flat.csv', writeFlows(headings, ...flows));
    expect(read(choose(headings.split(',')))).toEqual({ stop: '', energy: [[2 * USE_WH, 0]] });
  });

  it('prefers tariffs that name their device to plain phases with 1 % more', () => {
    const headings =
      'P1 meter import tariff 1 (kWh),P1 meter import tariff 2 (kWh),Import L1 (kWh),Import L2 (kWh)';
    const { read } = start({
      flat: writeFlows(headings, ...tariffs, ...splitPhases((hour) => use(hour) + 4)),
    });

    expect(read()).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });

  it('does not offer to add tariffs and phases', () => {
    const { read } = start({ flat: writeFlows(HEADINGS, ...tariffs, use, night) });
    expect(read).toThrow(EITHER);
  });

  it.each(['Garage Bezug L1 (kWh)', 'Garage Bezug (kWh)'])(
    'counts both once, and adds a chosen %s',
    (name) => {
      const headings = `${HEADINGS},${name}`;
      const { read } = start({ flat: writeFlows(headings, ...tariffs, ...splitPhases(use), night) });

      expect(read(choose(headings.split(',')))).toEqual({ stop: '', energy: [[USE_WH + NIGHT_WH, 0]] });
    },
  );

  it('adds chosen phases that follow the tariffs in time', () => {
    const onDay = (day) => (flow) => (hour) => (Math.floor(hour / 24) === day ? flow(hour) : 0);
    const flows = [...tariffs.map(onDay(0)), ...splitPhases(use).map(onDay(1))];
    const { read } = start({ flat: writeFlows(HEADINGS, ...flows) });

    expect(read(choose(HEADINGS.split(',')))).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });

  it('adds a chosen route to the tariffs', () => {
    const headings = 'Bezug HT (kWh),Bezug NT (kWh),Grid to battery (kWh)';
    const { read } = start({ flat: writeFlows(headings, ...tariffs, night) });

    expect(read(choose(headings.split(',')))).toEqual({ stop: '', energy: [[USE_WH + NIGHT_WH, 0]] });
  });

  it("is not asked about a submeter's phase", () => {
    const headings = 'Bezug HT (kWh),Bezug NT (kWh),Garage Bezug L1 (kWh)';
    const { read } = start({ flat: writeFlows(headings, ...tariffs, (hour) => 20 + (hour % 5)) });

    expect(read()).toEqual({ stop: '', energy: [[USE_WH, 0]] });
  });
});

it('takes an import of Fluvius for one, even if it follows the sun', () => {
  const at = (hour) => `0${1 + Math.floor(hour / 24)}-06-2026;${String(hour % 24).padStart(2, '0')}:00:00`;
  const rows = range(0, 72).map(
    (hour) =>
      `${at(hour)};${at(hour + 1)};540000000000000001;Afname Dag;${kwh(sun(hour)).replace('.', ',')};kWh`,
  );
  const header = 'Van datum;Van tijdstip;Tot datum;Tot tijdstip;EAN;Register;Volume;Eenheid';
  const { read } = start({ flat: [header, ...rows].join('\n') }, [
    { name: 'Flat', meter: '540000000000000001' },
  ]);

  expect(read()).toEqual({ stop: '', energy: [[SUN_WH, 0]] });
});

it("lets a study and its variants follow the entries of a member's two meters", () => {
  const files = { roof: writeFlows('Verbrauch in kWh', sun), flat: writeFlows('Verbrauch in kWh', use) };
  const path = start(files, [{ name: 'Flat', meter: ['flat', 'roof'] }]).save({
    meterChoices: [{ meter: 'roof', layout: 'Start | Verbrauch in kWh', direction: 'export' }],
    variants: [{ name: 'Battery', changeMembers: [{ name: 'Flat', battery: { kwh: 5 } }] }],
  });

  for (const variant of [undefined, 'Battery']) {
    const [{ series }] = loadVariant(path, variant).models;
    expect(totalWh({ wh: series.loadWh }) - totalWh({ wh: series.pvWh })).toBe(USE_WH - SUN_WH);
  }
});
