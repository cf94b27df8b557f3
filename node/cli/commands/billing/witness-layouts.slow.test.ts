/** Registers that are read seldom or late, or that stand beside rounded values, power or another meter. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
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
  const draws = fc.sample(fc.noBias(fc.nat(max)), { seed, numRuns: JUNE });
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
  const june = startJune(writeRows('Meter reading (kWh),Import (kWh),Export (kWh)', toCells));

  expect(june.read().stop).toContain('no valid import');
  expect(june.read('similar-days').wh).toBe(sumJune(draw));
});

it('takes no empty cells for zero, although rounding would explain what the register counted', () => {
  const readings = listReadings((hour) => 60 + (hour % 3));
  const findTenths = (hour) => Math.floor(readings[hour + 1] / 100) - Math.floor(readings[hour] / 100);
  const toCells = (hour) => [kwh(readings[hour]), isIn(hour, [240, 312]) ? '' : findTenths(hour) / 10];
  const june = startJune(writeRows('Import meter reading (kWh),Import (kWh)', toCells));

  expect(june.read().stop).toContain('from 2026-06-11 00:00 to 2026-06-14 00:00');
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

it("estimates only one night's export for a gap in a battery's long standstill", () => {
  const feed = (hour) => (isIn(hour % 24, [9, 17]) ? 1000 : 0);
  const draw = (hour) =>
    hour < 120 || hour > 600 || isIn(hour, [480, 484]) ? (feed(hour) > 0 ? 0 : use(hour)) : 0;
  const readings = listReadings(draw);
  const toCells = (hour) => [readings[hour], isIn(hour, [480, 484]) ? 0 : draw(hour), feed(hour)].map(kwh);
  const { stop } = startJune(
    writeRows('Import meter reading (kWh),Import (kWh),Export (kWh)', toCells),
  ).read();

  expect(stop).toMatch(/no export of meter flat from [\d :-]+ to [\d :-]+$/m);
});

it("calls a second meter's register unread, although its days are like the flat's", () => {
  const garage = listReadings(drawFlow(5, 320));
  const toCells = (hour) => [kwh(use(hour)), Math.floor(garage[findDay(hour)] / 1000)];

  expect(startJune(writeRows('Import (kWh),Meter reading garage (kWh)', toCells)).read()).toMatchObject({
    ...closesWith(TRUE_WH),
    warnings: expect.arrayContaining([expect.stringContaining('not read: "Meter reading garage (kWh)"')]),
  });
});

it.each([
  ['behind a transformer', (wh) => kwh(wh / 40)],
  ['that stands still', () => '5000.000'],
])('bills no register %s instead of the power beside it', (_, show) => {
  const readings = listReadings();
  const toCells = (hour) => [show(readings[hour]), kwh(use(hour))];
  const file = writeRows('Import meter reading (kWh),Import (kW)', toCells, [0, JUNE + 1]);
  const fileChoices = [{ files: 'flat-*.csv', importColumn: 'Import (kW)' }];

  expect(() => startJune(file).read()).toThrow('"Import (kW)" has many times the energy of the register');
  expect(startJune(file, {}, { fileChoices }).read().wh).toBe(TRUE_WH);

  const unchecked = [{ files: 'flat-*.csv', checkTotals: false }];
  expect(startJune(file, {}, { fileChoices: unchecked }).read().stop).toBe('');
});

it('bills a register beside the peak power of each hour', () => {
  const [readings, peak] = [listReadings(), drawFlow(7, 6000)];
  const toCells = (hour) => [readings[hour], use(hour) + peak(hour)].map(kwh);
  const file = writeRows('Import meter reading (kWh),Import (kW)', toCells, [0, JUNE + 1]);

  expect(startJune(file).read()).toMatchObject(closesWith(TRUE_WH));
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
  expect(june.read('similar-days').wh).toBe(TRUE_WH);
});

it.each([
  ['in a weekly file', '', 7 * 24],
  ['whose headings name a person', 'Max Roth ', JUNE],
])('bills no still register instead of the power %s', (_, name, hours) => {
  const headings = `${name}Import meter reading (kWh),${name}Import (kW)`;
  const file = writeRows(headings, (hour) => ['5000.123', kwh(use(hour))], [0, hours]);
  expect(() => startJune(file).read()).toThrow('has many times the energy');
});
