/** A flat gets solar panels on 3 July at 10:00, and its meter keeps its id. */
import { expect, it } from 'vitest';
import { use } from './testing/flat.ts';
import {
  EARLY_JULY,
  LATE_JUNE,
  listEntries,
  startLane,
  sumWh,
  sun,
  writeTable,
} from './testing/solar-lane.ts';

const START = 778;
const END = EARLY_JULY[1];
const net = (hour) => use(hour) - (hour >= START ? sun(hour) : 0);
const drawn = (hour) => Math.max(0, net(hour));
const fed = (hour) => (hour >= START ? Math.max(0, -net(hour)) : undefined);

const ENTRY = { meter: 'flat', exportFrom: '2026-07-03' };
const BILLED = { stop: '', energy: [[sumWh(drawn, EARLY_JULY), sumWh(fed, EARLY_JULY)]] };
const JUNE = { 'flat-import-2026-06': writeTable({ 'Import (kWh)': drawn }, LATE_JUNE) };
const JULY = {
  'flat-import-2026-07': writeTable({ 'Import (kWh)': drawn }, EARLY_JULY),
  'flat-export-2026-07': writeTable({ 'Export (kWh)': fed }, [START, END]),
};

it.each([
  ['a second file', JULY],
  [
    'a new column',
    { 'flat-2026-07': writeTable({ 'Import (kWh)': drawn, 'Export (kWh)': fed }, EARLY_JULY) },
  ],
])(
  'bills an export that begins in %s with the printed entry, and keeps the month before',
  async (_, july) => {
    const { add, set, read, close } = startLane(JUNE);
    await close('2026-06');
    const june = read('2026-06');
    add(july);

    const { stop } = read('2026-07');
    expect(stop).not.toContain('meterDates');
    expect(listEntries(stop)).toEqual([ENTRY]);
    expect(listEntries(read('2026-06').stop)).toEqual([ENTRY]);

    set({ meterChoices: [ENTRY] });
    expect(read('2026-07')).toMatchObject({ ...BILLED, totals: { members: [{ estimate: null }] } });
    expect(read('2026-07', 'similar-days')).toMatchObject(BILLED);
    expect(read('2026-06')).toMatchObject({ stop: '', totals: june.totals });
  },
);

it('does the same for named files', () => {
  const sources = {
    import: { file: 'd/flat-import-2026-07.csv' },
    export: { file: 'd/flat-export-2026-07.csv' },
  };
  const { set, read } = startLane(JULY, [{ name: 'Flat', ...sources }]);
  set({ readings: undefined });

  set({ meterChoices: listEntries(read('2026-07').stop) });
  expect(read('2026-07')).toMatchObject(BILLED);
});

it("leaves another member's gap, and the meter's later ones, open", () => {
  const except = (flow) => (hour) => (hour === 804 ? undefined : flow(hour));
  const { set, read } = startLane(
    {
      ...JULY,
      'flat-export-2026-07': writeTable({ 'Export (kWh)': except(fed) }, [START, END]),
      shop: writeTable({ 'Import (kWh)': except((hour) => 3 * use(hour + 5)) }, EARLY_JULY),
    },
    [{ name: 'Flat', meter: 'flat' }, { name: 'shop' }],
  );

  set({ meterChoices: listEntries(read('2026-07').stop) });
  expect(read('2026-07').stop.split('\n')).toEqual([
    '"Flat": no export of meter flat from 2026-07-04 12:00 to 2026-07-04 13:00',
    '"shop": no import from 2026-07-04 12:00 to 2026-07-04 13:00',
  ]);
});

it('drops no reading for a late day, and leaves the days after an early one missing', () => {
  const { set, read } = startLane(JULY);

  set({ meterChoices: [{ ...ENTRY, exportFrom: '2026-07-20' }] });
  expect(read('2026-07')).toMatchObject(BILLED);

  set({ meterChoices: [{ ...ENTRY, exportFrom: '2026-07-02' }] });
  expect(read('2026-07').stop).toBe(
    '"Flat": no export of meter flat from 2026-07-02 00:00 to 2026-07-03 10:00',
  );
});

it('offers nothing for a short download of a meter that has fed in, by its files or by the books', async () => {
  const { add, remove, read, close } = startLane({
    ...JUNE,
    'flat-export-2026-06': writeTable({ 'Export (kWh)': sun }, LATE_JUNE),
  });
  await close('2026-06');
  add(JULY);
  const gap = '"Flat": no export of meter flat from 2026-07-01 00:00 to 2026-07-03 10:00';

  expect(read('2026-07').stop).toBe(gap);
  remove('flat-export-2026-06');
  expect(read('2026-07').stop).toBe(gap);
});

it.each([
  [0, [ENTRY]],
  [900_000, []],
])('takes an export register that begins at %i Wh as evidence', (firstWh, entries) => {
  const register = (hour) => firstWh + sumWh(fed, [START, hour]);
  const { read } = startLane({
    ...JULY,
    'flat-export-2026-07': writeTable({ 'Export meter reading (kWh)': register }, [START, END + 1]),
  });

  expect(listEntries(read('2026-07').stop)).toEqual(entries);
});

it("counts the grid operator's allocation as zero too", () => {
  const supplied = (hour) => Math.floor(fed(hour) / 100);
  const { set, read } = startLane({
    ...JULY,
    'flat-export-2026-07': writeTable({ 'Export (kWh)': fed, 'Shared (kWh)': supplied }, [START, END]),
    'flat-import-2026-07': writeTable({ 'Import (kWh)': drawn, 'Shared (kWh)': () => 0 }, EARLY_JULY),
  });
  const fileChoices = [
    { files: 'flat-export-*.csv', suppliedColumn: 'Shared (kWh)' },
    { files: 'flat-import-*.csv', receivedColumn: 'Shared (kWh)' },
  ];

  set({ fileChoices, meterChoices: [ENTRY] });
  const members = [{ suppliedWh: sumWh(supplied, [START, END]) }];
  expect(read('2026-07')).toMatchObject({ ...BILLED, totals: { members } });
});

it('names "meterDates" only if both directions begin late', () => {
  const both = writeTable({ 'Import (kWh)': drawn, 'Export (kWh)': fed }, [START, END]);
  const { stop } = startLane({ flat: both }).read('2026-07');

  expect(stop.match(/meterDates/g)).toHaveLength(2);
  expect(listEntries(stop)).toEqual([]);
});
