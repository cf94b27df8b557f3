/** A month of one flow in two forms, in which one day is less than their tolerance. */
import { expect, it } from 'vitest';
import {
  choose,
  closesWith,
  isIn,
  JUNE,
  kwh,
  listReadings,
  startJune,
  TRUE_WH,
  use,
  writeRows,
} from './testing/flat.ts';

const NAMES = ['Bezug HT (kWh)', 'Bezug NT (kWh)', 'Bezug L1 (kWh)', 'Bezug L2 (kWh)'];
const DAY = [240, 264];

const isLow = (hour) => hour % 24 < 6;
const splitTariffs = (flow) => (hour) => (isLow(hour) ? [0, flow(hour)] : [flow(hour), 0]).map(kwh);
const splitPhases = (wh) => [wh - Math.min(wh, 20), Math.min(wh, 20)].map(kwh);
const write = (toTariffs, flow = use) =>
  writeRows(NAMES.join(), (hour) => [...toTariffs(hour), ...splitPhases(flow(hour))]);
const during = (hours, wh) => (hour) => (isIn(hour, hours) ? wh : use(hour));

it.each([
  ['are zero', splitTariffs(during(DAY, 0))],
  ['are empty', (hour) => (isIn(hour, DAY) ? ['', ''] : splitTariffs(use)(hour))],
  ['lack the high one', splitTariffs(during([246, 264], 0))],
  ['are zero at night', splitTariffs(during([240, 243], 0))],
  ['are zero in the morning', splitTariffs(during([249, 252], 0))],
  ['are zero at the end', splitTariffs(during([696, JUNE], 0))],
])('asks for the phases if the tariffs %s', (_, toTariffs) => {
  const file = write(toTariffs);
  for (const keys of [{}, choose({ importColumn: NAMES })])
    expect(startJune(file, {}, keys).read).toThrow(/only the phases have energy from 2026-06-(11|30)T/);

  const { read } = startJune(file, {}, choose({ importColumn: NAMES.slice(2) }));
  expect(read()).toMatchObject(closesWith(TRUE_WH));
});

const listEntries = (stop) => stop.match(/\{"meter".*?\}/g).map((text) => JSON.parse(text));

const FORMS = {
  whole: [['Bezug (kWh)'], (flow) => (hour) => [kwh(flow(hour))]],
  tariffs: [NAMES.slice(0, 2), splitTariffs],
  phases: [NAMES.slice(2), (flow) => (hour) => splitPhases(flow(hour))],
  power: [['Bezug (W)'], (flow) => (hour) => [flow(hour)]],
  'unnamed power': [['Leistung (W)'], (flow) => (hour) => [flow(hour)]],
  'power by phase': [['Bezug L1 (W)', 'Bezug L2 (W)'], (flow) => (hour) => [flow(hour) - 20, 20]],
};

it.each([
  ['whole', 'tariffs'],
  ['whole', 'phases'],
  ['whole', 'power'],
  ['whole', 'unnamed power'],
  ['tariffs', 'power'],
  ['tariffs', 'power by phase'],
  ['phases', 'power'],
])('asks if there are zeros in the %s, but not in the %s', (counted, other) => {
  const [[names, toCounted], [otherNames, toOther]] = [FORMS[counted], FORMS[other]];
  const writeZeros = (hours) =>
    writeRows([names, otherNames].join(), (hour) => [toCounted(during(hours, 0))(hour), toOther(use)(hour)]);

  expect(startJune(writeZeros([0, 0])).read()).toMatchObject(closesWith(TRUE_WH));
  for (const hours of [[240, 243], DAY])
    expect(startJune(writeZeros(hours)).read().stop).toContain('is zero from 2026-06-11 00:00');

  const [zeros] = listEntries(startJune(writeZeros(DAY)).read().stop);
  const readWith = (entry) => startJune(writeZeros(DAY), {}, { meterChoices: [entry] }).read();
  expect(readWith({ meter: 'flat', importColumn: otherNames })).toMatchObject(closesWith(TRUE_WH));
  expect(readWith(zeros)).toMatchObject(closesWith(TRUE_WH - 9600));
});

const writeWithPower = (flow) => writeRows('Bezug (kWh),Bezug (W)', (hour) => [kwh(flow(hour)), use(hour)]);

it.each([
  [200, closesWith(TRUE_WH)],
  [263, { stop: expect.stringContaining('is zero') }],
])('takes a later download from hour %i only for what it covers', (from, expected) => {
  const lane = startJune(writeWithPower(during(DAY, 0)));
  lane.write(
    'd/flat-2026-07.csv',
    writeRows('Bezug (kWh)', (hour) => kwh(use(hour)), [from, JUNE + 24]),
  );

  expect(lane.read()).toMatchObject(expected);
});

it('reports empty cells beside power as a gap', () => {
  const file = writeRows('Bezug (kWh),Bezug (W)', (hour) => [
    isIn(hour, DAY) ? '' : kwh(use(hour)),
    use(hour),
  ]);
  expect(startJune(file).read().stop).toContain('no import of meter flat from 2026-06-11 00:00');
});

/** 9 kWh a day. */
const sun = (hour) => [100, 400, 900, 1300, 1800, 1800, 1300, 900, 400, 100][(hour % 24) - 7] ?? 0;

it('finds zeros in the export beside a net flow', () => {
  const draw = (hour) => (sun(hour) ? 0 : 500 + (hour % 7));
  function read(faulty) {
    const toCells = (hour) => [
      kwh(draw(hour)),
      isIn(hour, DAY) ? faulty : kwh(sun(hour)),
      draw(hour) - sun(hour),
    ];
    return startJune(writeRows('Import (kWh),Export (kWh),Power (W)', toCells)).read();
  }

  expect(read(0).stop).toMatch(/export.* is zero from .* to 2026-06-12 07:00.*or empty them/);
  expect(read('').stop).toContain('no export of meter flat from 2026-06-11 00:00');
});

it('lets no PV explain zeros in the load', () => {
  const toCells = (hour) => [kwh(during([248, 256], 0)(hour)), use(hour), kwh(sun(hour))];
  const { read } = startJune(writeRows('Consumption (kWh),Consumption (W),PV (kWh)', toCells));

  expect(read().stop).toContain('is zero from 2026-06-11 08:00');
});

it("asks only about the faulty meter of a file, and takes that meter's answer", () => {
  const toCells = (hour) => [kwh(during(DAY, 0)(hour)), use(hour), kwh(use(hour + 1)), use(hour + 1)];
  const file = writeRows('Flat 1 (kWh),Flat 1 (W),Flat 2 (kWh),Flat 2 (W)', toCells);
  const read = (meter, keys = {}) => startJune(file, { meter }, keys).read();

  expect(read('Flat 2').stop).not.toContain('is zero');
  const meterChoices = listEntries(read('Flat 1').stop);
  expect(read('Flat 1', { meterChoices })).toMatchObject(closesWith(TRUE_WH - 9600));
});

const isEvening = (hour) => hour % 24 >= 19 || hour % 24 < 2;
const isHeating = (hour) => hour % 24 < 3;
const heat = (hour) => 2400 + 40 * (hour % 5);

it.each([
  [
    'a battery on one signed phase',
    'Import (kWh),Power L1 (W),Power L2 (W)',
    (hour) => (isEvening(hour) ? [0, -200, 200] : [kwh(use(hour)), use(hour) - 20, 20]),
  ],
  [
    'such a battery beside PV',
    'Import (kWh),Export (kWh),Power L1 (W),Power L2 (W)',
    (hour) => {
      if (isEvening(hour)) return [0, 0, -200, 200];
      return sun(hour)
        ? [0, kwh(2 * sun(hour)), -sun(hour), -sun(hour)]
        : [kwh(use(hour)), 0, use(hour) - 20, 20];
    },
  ],
  [
    'netted phases that are read as load and PV',
    'Consumption (kWh),Production (kWh),Consumption L1 (W),Consumption L2 (W)',
    (hour) => {
      const netWh = use(hour) - sun(hour);
      return [kwh(Math.max(0, netWh)), kwh(Math.max(0, -netWh)), Math.max(0, netWh - 60), 60];
    },
  ],
  [
    'a load that names no direction',
    'Import (kWh),Export (kWh),Power (W)',
    (hour) => [isEvening(hour) ? 0 : kwh(use(hour)), 0, use(hour)],
  ],
  [
    'standby that the meter does not count',
    'Import (kWh),Power (W)',
    (hour) => (isHeating(hour) ? [kwh(heat(hour) + 1), heat(hour) + 1] : [0, 3]),
  ],
  [
    'standby between the steps of a counter',
    'Import (kWh),Power (W)',
    (hour) => (isHeating(hour) ? [kwh(heat(hour)), heat(hour)] : [hour % 3 ? 0 : 0.04, 14]),
  ],
])('takes %s for no outage', (_, headings, toCells) => {
  expect(startJune(writeRows(headings, toCells)).read().stop).toBe('');
});

it("takes a vacant day's standby power, and a load beside the import, for no outage", () => {
  const toCells = (hour) => [(during(DAY, 0)(hour) / 1000).toFixed(2), during(DAY, 4)(hour), 300 + use(hour)];
  const { read } = startJune(writeRows('Bezug (kWh),Bezug (W),Hausverbrauch (W)', toCells));

  expect(read()).toMatchObject(closesWith(TRUE_WH - 9600));
});

it('reports an hour without rows for the tariffs as a gap, and does not add the phases', () => {
  const rows = NAMES.flatMap((name, i) => {
    const toCells = (hour) => [
      name.replace(' (kWh)', ''),
      [...splitTariffs(use)(hour), ...splitPhases(use(hour))][i],
    ];
    const own = writeRows('', toCells).split('\n').slice(1);
    return i < 2 ? own.toSpliced(242, 1) : own;
  });
  const { wh, stop } = startJune(['Start,Register,Value (kWh)', ...rows].join('\n')).read();

  expect(wh).toBe(TRUE_WH - 200);
  expect(stop).not.toBe('');
});

it('reports two hours of empty tariffs as a gap', () => {
  const file = write((hour) => (isIn(hour, [240, 242]) ? ['', ''] : splitTariffs(use)(hour)));
  const { wh, stop } = startJune(file).read();

  // These hours use 320 and 480 Wh.
  expect(wh).toBe(TRUE_WH - 800);
  expect(stop).toContain('2026-06-11 00:00');
});

/** The eleventh day uses 24 times 200 Wh, and 120 times 40 Wh. */
const WITHOUT_DAY_WH = TRUE_WH - 9600;
/** These hours use 360, 200 and 560 Wh. */
const atNoon = (wh) => (hour) => ([12, 33, 60].includes(hour) ? wh : use(hour));

it.each([
  ['round an idle day to zero', during(DAY, 0), during(DAY, 4), WITHOUT_DAY_WH],
  ['resume an hour late', during(DAY, 0), during([239, 263], 0), WITHOUT_DAY_WH],
  ['net the phases at noon on three days', atNoon(0), atNoon(60), TRUE_WH - 1120],
])('keeps the tariffs if they only %s', (_, tariffs, phases, wh) => {
  expect(startJune(write(splitTariffs(tariffs), phases)).read()).toMatchObject(closesWith(wh));
});

it('keeps the tariffs on the only day on which a phase feeds in', () => {
  const SUNNY = [246, 260];
  const toCells = (hour) => [
    ...splitTariffs(during(SUNNY, 0))(hour),
    ...splitPhases(during(SUNNY, 60)(hour)),
    kwh(isIn(hour, SUNNY) ? 500 : 0),
  ];
  const { read } = startJune(writeRows(`${NAMES},Einspeisung L3 (kWh)`, toCells));

  expect(read()).toMatchObject(closesWith(TRUE_WH - 5640));
});

it('keeps the whole in a night in which a battery on one phase supplies the others', () => {
  const NIGHT = [236, 246];
  const toCells = (hour) => [
    kwh(during(NIGHT, 0)(hour)),
    ...splitPhases(during(NIGHT, 60)(hour)),
    kwh(isIn(hour, NIGHT) ? 59 : 0),
  ];
  const { read } = startJune(writeRows(`Bezug (kWh),${NAMES.slice(2)},Einspeisung L3 (kWh)`, toCells));

  // Eleven hours use 4400 Wh, and the one before these uses 400.
  expect(read()).toMatchObject(closesWith(TRUE_WH - 4000));
});

it('keeps registers of whole kWh that stand still on a quiet day', () => {
  const flow = during(DAY, 30);
  const [high, low] = [false, true].map((own) =>
    listReadings((hour) => (isLow(hour) === own ? flow(hour) : 0)),
  );
  const phases = [listReadings((hour) => flow(hour) - 20), listReadings(() => 20)];
  const toCells = (hour) => [
    ...[high, low].map((readings) => Math.floor(readings[hour] / 1000)),
    ...phases.map((readings) => kwh(readings[hour])),
  ];
  const headings = NAMES.map((name) => `Zählerstand ${name}`).join();
  const { wh, stop } = startJune(writeRows(headings, toCells, [0, JUNE + 1])).read();

  expect({ wh, stop }).toEqual(closesWith(278_000));
});
