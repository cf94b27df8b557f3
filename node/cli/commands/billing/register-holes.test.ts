/** Values that are a tenth of their register stop the close, however seldom that is read. Sound ones do not. */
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

const HEADINGS = 'Import (kWh),Import meter reading (kWh)';
const MISMATCH = expect.stringContaining('but its register counted');
const readings = listReadings();

it.each([
  [-2, MISMATCH],
  [-1999, MISMATCH],
  [-2001, ''],
])('compares an import unless it is a net flow; negative values total %i Wh', (negativeWh, stop) => {
  const toCells = (hour) => [hour === 30 ? negativeWh : use(hour) / 10, readings[hour]].map(kwh);
  expect(startJune(writeRows(HEADINGS, toCells, [0, 72]), { left: '2026-06-02' }).read().stop).toEqual(stop);
});

it('closes a sound import with one negative value, and calls its register read', () => {
  const toCells = (hour) => [hour === 30 ? -2 : use(hour), readings[hour]].map(kwh);
  const { stop, wh, warnings } = startJune(writeRows(HEADINGS, toCells)).read();

  expect([stop, wh]).toEqual(['', TRUE_WH - use(30)]);
  expect(warnings.join()).not.toContain('not read');
});

/** Each month's last row has a reading. */
const writeMonth = (hours, share, headings = HEADINGS, read = (hour) => readings[hour + 1]) =>
  writeRows(
    headings,
    (hour) => [kwh(share * use(hour)), hour === hours[1] - 1 ? kwh(read(hour)) : ''],
    hours,
  );

it.each([
  [1, closesWith(297_680)],
  [0.1, { stop: MISMATCH }],
])("joins the single readings of two months' files, at %d times the values", async (share, july) => {
  const lane = startJune(writeMonth([0, JUNE], 1));
  await lane.book();

  lane.write('d/flat-2026-07.csv', writeMonth([JUNE, BOTH], share));
  expect(lane.read(undefined, '2026-07')).toMatchObject(july);
});

it("takes a file's single total for no reading", () => {
  const headings = 'Import (kWh),Total import (kWh)';
  const lane = startJune(writeMonth([0, JUNE], 1, headings, () => TRUE_WH));

  lane.write(
    'd/flat-2026-07.csv',
    writeMonth([JUNE, BOTH], 1, headings, () => 297_680),
  );
  expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(297_680));
});

/** A site of 94 kW, whose register is read at these hours. */
function writeSite(hours, share, jumpWh = 0, rows = [0, JUNE]) {
  const flow = (hour) => 90_000 + 10 * use(hour);
  const own = listReadings(flow);
  const read = (hour) => (hours.includes(hour) ? kwh(own[hour] + (hour === hours.at(-1) ? jumpWh : 0)) : '');
  return writeRows(HEADINGS, (hour) => [kwh(share * flow(hour)), read(hour)], rows);
}

it.each([
  ['its only step', [100, 300], MISMATCH],
  ['a step of over 27 days', [0, 24, 24 + 27 * 24 + 2], MISMATCH],
  ['a shorter step', [0, 24, 24 + 27 * 24 - 2], ''],
])('takes a jump in %s for a mismatch, or else for a new meter', (_, hours, stop) => {
  expect(startJune(writeSite(hours, 1, 900_000_000)).read().stop).toEqual(stop);
});

it('checks the next month of a meter that was replaced, even in a file of the same name', async () => {
  const june = writeSite([0, JUNE - 1], 1, 900_000_000);
  const entry = JSON.parse(
    /; or (\{.*\}) only if the meter was replaced/.exec(startJune(june).read().stop)[1],
  );
  const lane = startJune(june, {}, { meterChoices: [{ ...entry, replacedOn: '2026-06-17' }] });
  await lane.book();

  lane.write('d/flat-2026-06.csv', writeSite([JUNE, BOTH - 1], 0.1, 0, [JUNE, BOTH]));
  expect(lane.read(undefined, '2026-07').stop).toEqual(MISMATCH);
});
