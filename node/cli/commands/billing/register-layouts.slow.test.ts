/** Registers that are read seldom or late, or that stand beside rounded values, power or another meter. */

import { expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import {
  BOTH,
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

const readSun = (hour) => Math.max(0, Math.sin((((hour % 24) - 6) / 12) * Math.PI));
const sumJune = (flow) => listReadings(flow)[JUNE] - 5_000_000;
const findDay = (hour) => hour - (hour % 24);
const omitRows = (file, hours) =>
  file
    .split('\n')
    .filter((_, line) => !isIn(line - 1, hours))
    .join('\n');

function drawFlow(seed, max) {
  const rng = createRng(BigInt(seed));
  const draws = Array.from({ length: JUNE }, () => rng.below(max + 1));
  return (hour) => draws[hour] ?? 0;
}

it('stops at an outage between the daily readings of a register without a direction', () => {
  const net = (hour) =>
    use(hour) - Math.round((2000 + 450 * ((5 * Math.floor(hour / 24)) % 9)) * readSun(hour));
  const [draw, feed] = [1, -1].map((sign) => (hour) => Math.max(0, sign * net(hour)));
  const readings = listReadings(draw);
  const toCells = (hour) => [
    hour % 24 === 0 ? kwh(readings[hour]) : '',
    ...[draw, feed].map((flow) => kwh(isIn(hour, [252, 284]) ? 0 : flow(hour))),
  ];
  const june = startJune(
    writeRows('Meter reading (kWh),Import (kWh),Export (kWh)', toCells),
    {},
    choose({ registerDirection: 'import' }),
  );

  expect(june.read().stop).toContain('no valid import');
  expect(june.read('similar-days').wh).toBe(sumJune(draw));
});

it('takes no empty cells for zero, although rounding would explain what the register counted', () => {
  const readings = listReadings((hour) => 60 + (hour % 3));
  const findTenths = (hour) => Math.floor(readings[hour + 1] / 100) - Math.floor(readings[hour] / 100);
  const toCells = (hour) => [kwh(readings[hour]), isIn(hour, [240, 312]) ? '' : findTenths(hour) / 10];
  const june = startJune(writeRows('Import meter reading (kWh),Import (kWh)', toCells));

  expect(june.read().stop).toContain('from 2026-06-11 00:00 to 2026-06-14');
  expect(Math.abs(june.read('similar-days').wh - 61 * JUNE)).toBeLessThanOrEqual(200);
});

it("bills the total of missing rows beside a day's closing reading", () => {
  const readings = listReadings();
  const toCells = (hour) => [readings[findDay(hour) + 24], use(hour)].map(kwh);
  const june = startJune(omitRows(writeRows('Meter reading (kWh),Import (kWh)', toCells), [250, 300]));

  expect(june.read().stop).toContain('no valid import');
  expect(june.read('similar-days').wh).toBe(TRUE_WH);
});

it.each([2, 4, 15])(
  "closes beside a balcony's closing reading, which is too coarse to prove its timing (%i)",
  (seed) => {
    const draw = drawFlow(seed, 130);
    const feed = (hour) => (hour % 24 === 12 ? Math.round(draw(hour) ** 2 / 9) : 0);
    const readings = listReadings(feed);
    const toCells = (hour) => [
      Math.floor(readings[findDay(hour) + 24] / 1000),
      kwh(use(hour)),
      kwh(feed(hour)),
    ];
    const { stop, totals } = startJune(
      writeRows('Export meter reading (kWh),Import (kWh),Export (kWh)', toCells),
    ).read();

    expect([stop, totals.members[0].exportWh]).toEqual(['', sumJune(feed)]);
  },
);

it('closes beside a register that is read late now and then', () => {
  const flow = (hour) => (isIn(hour % 24, [9, 15]) ? 0 : use(hour));
  const readings = listReadings(flow);
  const isLate = (hour) => (hour < 200 && hour % 48 === 3) || hour >= 495;
  const toCells = (hour) => [readings[hour] + (isLate(hour) ? 80 : 0), flow(hour)].map(kwh);

  expect(startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells)).read()).toMatchObject(
    closesWith(sumJune(flow)),
  );
});

it("stops at a second meter's register, until it is said to count something else", () => {
  const garage = listReadings(drawFlow(5, 320));
  const toCells = (hour) => [kwh(use(hour)), Math.floor(garage[findDay(hour)] / 1000)];
  const file = writeRows('Import (kWh),Meter reading garage (kWh)', toCells);

  expect(startJune(file).read().stop).toContain('only if the register is wrong or counts something else');
  expect(startJune(file, {}, choose({ checkTotals: false })).read()).toMatchObject(closesWith(TRUE_WH));
});

it.each([
  ['behind a transformer', (wh) => kwh(wh / 40), { registerFactor: 40 }],
  ['that stands still', () => '5000.000', {}],
])('bills no register %s instead of the power beside it', (_, show, options) => {
  const readings = listReadings();
  const toCells = (hour) => [show(readings[hour]), kwh(use(hour))];
  const file = writeRows('Import meter reading (kWh),Import (kW)', toCells, [0, JUNE + 1]);
  const read = (chosen) => startJune(file, {}, choose(chosen)).read();

  const entry = JSON.parse(/; (\{[^{]*\}) if only the power is right/.exec(read({}).stop)[1]);
  const meterChoices = [{ ...entry, ...options }];
  expect(startJune(file, {}, { meterChoices }).read()).toMatchObject(closesWith(TRUE_WH));
  expect(read({ importColumn: 'Import (kW)', ...options })).toMatchObject(closesWith(TRUE_WH));
  expect(read({ checkTotals: false }).stop).toBe('');
});

it('multiplies a billed register by its stated factor', () => {
  const readings = listReadings();
  const file = writeRows('Import meter reading (kWh)', (hour) => kwh(readings[hour] / 40), [0, JUNE + 1]);
  expect(startJune(file, {}, choose({ registerFactor: 40 })).read()).toMatchObject(closesWith(TRUE_WH));
});

it('closes a month beside the faulty downloads of others', () => {
  const readings = listReadings();
  const write = (heading, share, hours) =>
    writeRows(
      `Import meter reading (kWh),${heading}`,
      (hour) => [readings[hour], share * use(hour)].map(kwh),
      hours,
    );
  const lane = startJune(write('Import (kWh)', 1));

  const remainder = writeRows('Restverbrauch (kWh)', (hour) => kwh(use(hour)), [JUNE, BOTH]);
  for (const july of [write('Import (kWh)', 0.1, [JUNE, BOTH]), remainder]) {
    lane.write('d/flat-2026-07.csv', july);
    expect(lane.read()).toMatchObject(closesWith(TRUE_WH));
    expect(lane.read('similar-days', '2026-07').stop).toMatch(/flat-2026-07.csv/);
  }
});

it('does not check a file with checkTotals: false by the readings of its neighbours', () => {
  const readings = listReadings();
  const write = (share, hours) =>
    writeRows(
      'Import meter reading (kWh),Import (kWh)',
      (hour) => [readings[hour], share * use(hour)].map(kwh),
      hours,
    );
  const lane = startJune(
    write(1, [0, 240]),
    {},
    { fileChoices: [{ files: 'flat-2026-06-11.csv', checkTotals: false }] },
  );
  lane.write('d/flat-2026-06-11.csv', write(0.5, [240, 384]));
  lane.write('d/flat-2026-06-17.csv', write(1, [384, JUNE]));

  expect(lane.read()).toMatchObject(closesWith((230_200 + TRUE_WH) / 2));
});

it.each([
  ['Import peak power (kW)', '4.2'],
  ['Höchstleistung Bezug (kW)', '4.2'],
  ['Import power (W)', '3'],
])('bills a vacant flat nothing beside "%s" of %s', (heading, power) => {
  const file = writeRows(`Import meter reading (kWh),${heading}`, () => ['5000.123', power], [0, JUNE + 1]);
  expect(startJune(file).read()).toMatchObject(closesWith(0));
});

it('adds up short outages beside a register that is read late now and then', () => {
  const readings = listReadings();
  const toCells = (hour) =>
    [
      readings[hour] + (hour < 200 && hour % 48 === 3 ? 80 : 0),
      hour > 240 && hour % 24 === 20 ? 0 : use(hour),
    ].map(kwh);
  const june = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells));

  expect(june.read().stop).toContain('no valid import');

  // The last few stay within the tolerance.
  expect(TRUE_WH - june.read('similar-days').wh).toBeLessThan(3000);
});

it.each([
  ['in a weekly file', '', 7 * 24],
  ['whose headings name a person', 'Max Roth ', JUNE],
])('bills no still register instead of the power %s', (_, name, hours) => {
  const headings = `${name}Import meter reading (kWh),${name}Import (kW)`;
  const file = writeRows(headings, (hour) => ['5000.123', kwh(use(hour))], [0, hours]);
  expect(startJune(file, { meter: name ? `${name}meter` : 'flat' }).read().stop).toContain(
    'but the power beside it',
  );
});

it("checks each member of a wide file against its own register, and no other's", () => {
  const readings = listReadings();
  const write = (share) =>
    writeRows('Flat 1 import (kWh),Flat 1 reading (kWh),Flat 2 import (kWh)', (hour) =>
      [share * use(hour), readings[hour], 2 * use(hour + 3)].map(kwh),
    );
  const members = [1, 2].map((i) => ({ name: `Flat ${i}`, meter: `Flat ${i}` }));

  expect(startJune(write(1), {}, { members }).read()).toMatchObject(closesWith(TRUE_WH));
  expect(startJune(write(0.5), {}, { members }).read().stop).toMatch(
    /^"Flat 1"[^\n]*its register counted[^\n]*$/,
  );
});
