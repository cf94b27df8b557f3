/** A new name, entry or time zone in the community file leaves a meter's answers and the closed months as they were. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  BOTH,
  closesWith,
  JUNE,
  kwh,
  listReadings,
  startJune,
  TRUE_WH,
  use,
  writeRows,
} from './testing/flat.ts';

const JULY_WH = 297_680;

function edit(lane, keys) {
  const file = JSON.parse(readFileSync(lane.at('community.json5'), 'utf8'));
  lane.write('community.json5', JSON.stringify({ ...file, ...keys }));
}

it.each([
  ['a former name', {}, { name: 'Flat Ltd', account: 'Flat' }, 'Flat Ltd'],
  ['a member number', { number: '7' }, { name: 'Flat Ltd', number: '7', account: 'Flat' }, 'Flat Ltd'],
  ['a new meter id', {}, { name: 'Flat', meter: 'm-1' }, 'm-1'],
])('stops at the factor that a member with %s has left behind', async (_, before, after, id) => {
  const readings = listReadings();
  const register = writeRows('Import meter reading (kWh)', (hour) => kwh(readings[hour]), [0, BOTH + 1]);
  const files = { import: { file: 'd/flat-2026-06.csv' } };
  const factor = { meter: 'Flat', registerFactor: 10 };
  const settings = { readings: undefined, meterChoices: [factor] };
  const lane = startJune(register, { meter: undefined, ...files, ...before }, settings);
  expect(await lane.book()).toBe(10 * TRUE_WH);

  edit(lane, { members: [{ ...after, ...files }] });
  expect(lane.read(undefined, '2026-07').stop).toContain(`for "Flat" reach no meter; write "${id}" as their`);

  edit(lane, { meterChoices: [{ ...factor, meter: id }] });
  expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(10 * JULY_WH));
});

it("keeps a closed month's one direction once the meter has both", async () => {
  const [drawn, fed] = ['Import', 'Export'].map((heading) => `Start | ${heading} (kWh)`);
  const plant = { meter: 'flat', layout: drawn, direction: 'export' };
  const write = (heading, flow, hours) => writeRows(`${heading} (kWh)`, (hour) => kwh(flow(hour)), hours);
  const lane = startJune(write('Import', use, [0, JUNE]), {}, { meterChoices: [plant] });
  await lane.book();

  lane.write(
    'd/flat-2026-07.csv',
    write('Import', (hour) => 10 + (hour % 2), [JUNE, BOTH]),
  );
  lane.write('d/flat-2026-07 (1).csv', write('Export', use, [JUNE, BOTH]));
  edit(lane, { meterChoices: [plant, { meter: 'flat', layout: [drawn, fed], direction: 'both' }] });

  const [june, july] = ['2026-06', '2026-07'].map((month) => lane.read(undefined, month));
  expect([june.wh, june.totals.members[0].exportWh]).toEqual([0, TRUE_WH]);
  expect([july.stop, july.wh, july.totals.members[0].exportWh]).toEqual(['', 744 * 10.5, JULY_WH]);
});

it('takes the day of a replacement between two months, and no other day', async () => {
  const readings = listReadings();
  const write = (hours, addedWh) =>
    writeRows('Import meter reading (kWh)', (hour) => kwh(readings[hour] + addedWh), hours);
  const lane = startJune(write([0, JUNE + 1], 0));
  await lane.book();

  lane.write('d/flat-2026-06.csv', write([JUNE, BOTH + 1], 20_000));
  const entry = JSON.parse(/replaced, append (\{.*\})/.exec(lane.read(undefined, '2026-07').stop)[1]);

  edit(lane, { meterChoices: [{ ...entry, replacedOn: '2026-06-20' }] });
  expect(lane.read(undefined, '2026-07').stop).toContain('counted 20.000 kWh more than was billed');
  edit(lane, { meterChoices: [{ ...entry, replacedOn: '2026-07-01' }] });
  expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(JULY_WH));
});

const IMPORT = writeRows('Import (kWh)', (hour) => kwh(use(hour)), [-24, BOTH]);

it("reads a closed month's local times in the zone that closed it", async () => {
  const lane = startJune(IMPORT.replaceAll(':00.000Z', ''), {}, { timeZone: 'Asia/Dhaka' });
  expect(await lane.book()).toBe(TRUE_WH);

  edit(lane, { timeZone: 'Europe/London' });
  expect(lane.read()).toMatchObject(closesWith(TRUE_WH));
  expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(JULY_WH));
});

it.each([
  ['Asia/Dhaka', 'Europe/London', '5 h are billed in neither 2026-06 nor 2026-07'],
  ['Europe/London', 'Asia/Dhaka', '5 h are billed in both 2026-06 and 2026-07'],
])('names the hours between a month in %s and the next in %s', async (before, after, hours) => {
  const lane = startJune(IMPORT, {}, { timeZone: before });
  await lane.book();

  edit(lane, { timeZone: after });
  expect((await lane.billing('preview', '--month', '2026-07')).err).toContain(hours);
});
