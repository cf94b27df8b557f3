/** The folder keeps June's downloads while July is billed. */
import { expect, it } from 'vitest';
import { kwh, use, writeRows } from './testing/flat.ts';
import { EARLY_JULY, LATE_JUNE, startLane, sun, writeTable } from './testing/solar-lane.ts';

/** With an unread column and an operator's estimate, and in a layout that nobody has confirmed. */
const writeNoisy = (hours) =>
  writeRows(
    'Bezug (kWh),Status,Export (m3),Bezug Boiler (kWh)',
    (hour) => [kwh(use(hour)), hour % 24 === 5 ? 'estimated' : 'valid', hour % 7, kwh((hour % 5) * 20)],
    hours,
  );
const writePlain = (hours) => writeTable({ 'Import (kWh)': use }, hours);

async function closeJune(files = {}, members = undefined) {
  const lane = startLane({ 'flat-2026-06': writeNoisy(LATE_JUNE), ...files }, members);
  return { ...lane, june: await lane.close('2026-06') };
}

it("gives an old file's notices only for its own month, and when a gap stops the close", async () => {
  const { june, add, read } = await closeJune();
  expect(june.warnings).toMatch(/flat-2026-06.*estimated/);
  expect(june.warnings).toMatch(/flat-2026-06.*Boiler/);
  expect(june.guesses).toHaveLength(1);

  add({ 'flat-2026-07': writePlain(EARLY_JULY) });
  expect(read('2026-07')).toMatchObject({ stop: '', warnings: '', guesses: [] });
  expect(read('2026-06').warnings).toMatch(/flat-2026-06.*Boiler/);

  add({ 'flat-2026-07': writePlain([730, EARLY_JULY[1]]) });
  expect(read('2026-07').warnings).toMatch(/flat-2026-06.*Boiler/);
});

it.each([
  ['a folder', {}],
  [
    'named files',
    {
      readings: undefined,
      members: [{ name: 'Flat', import: { file: ['d/flat-2026-06.csv', 'd/flat-2026-07.csv'] } }],
    },
  ],
])("keeps the new file's notices in %s", async (_, keys) => {
  const { add, set, read } = await closeJune();
  add({ 'flat-2026-07': writeNoisy(EARLY_JULY) });
  set(keys);

  const { warnings } = read('2026-07');
  expect(warnings).toMatch(/flat-2026-07.csv: import .* estimated is used as given: 4 h/);
  expect(warnings).not.toContain('flat-2026-06');
});

it('keeps the notices of a file that is skipped, or reaches into an open month', async () => {
  const { add, read } = await closeJune({ notes: 'Ask the grid operator' });
  add({ 'flat-2026-06': writeNoisy([LATE_JUNE[0], 722]), 'flat-2026-07': writePlain(EARLY_JULY) });

  const { warnings } = read('2026-07');
  expect(warnings).toContain('notes.csv is skipped');
  expect(warnings).toMatch(/flat-2026-06.*Boiler/);
});

it('says that a meter is not billed only if it has energy in the month', async () => {
  const former = writeTable({ 'Import (kWh)': (hour) => 3 * use(hour + 5) }, LATE_JUNE);
  const members = [
    { name: 'Flat', meter: 'flat' },
    { name: 'former', left: '2026-06-30' },
  ];
  const { add, read } = await closeJune({ former }, members);
  add({
    'flat-2026-07': writePlain(EARLY_JULY),
    roof: writeTable({ 'Export (kWh)': sun }, [LATE_JUNE[0], EARLY_JULY[1]]),
    vacant: writeTable({ 'Import (kWh)': () => 0 }, EARLY_JULY),
  });

  expect(read('2026-07').warnings).toMatch(
    /^meter "roof" in \S+ is not billed: it has 36\.000 kWh of export in 2026-07, but no member [^\n]*$/,
  );
});
