/** Dates in the names of files and in headings, and members whose names look like dates. */
import { describe, expect, it } from 'vitest';
import { findFolderMeters } from '../../../inputs/meter-exports/folder.ts';
import { ProfileReader } from '../../../inputs/meter-exports/reader.ts';
import { use } from './testing/flat.ts';
import { EARLY_JULY, LATE_JUNE, startLane, sumWh, sun, writeTable } from './testing/solar-lane.ts';
import { testLane } from './testing/test-lane.ts';

const HOMES = [use, (hour) => 3 * use(hour + 5)];
const write = (home, hours) => writeTable({ 'Import (kWh)': HOMES[home] }, hours);
const listEnergy = (hours) => HOMES.map((flow) => [sumWh(flow, hours), 0]);
const toMembers = (names) => names.map((name) => ({ name }));

describe("a member's name", () => {
  // The files of the first member in June and July, then those of the second.
  it.each([
    ['Otto,Jan', 'Otto/Lastgang_2026-06,Otto/Lastgang_2026-07,Jan/Lastgang_2026-06,Jan/Lastgang_2026-07'],
    ['April,Marco', 'April 2026-06,april_Juli,2026-06/Marco,2026-07/Marco'],
    ['Jan Huber,Huber', 'Jan Huber 2026-06,Jan Huber 2026-07,Huber Juni,Huber Juli'],
    ['June,Huber', 'June/June,July/June,June/Huber,July/Huber'],
    ['June,Huber', 'June/June,June/July,Huber/June,Huber/July'],
    ['June,Otto', 'June/June,July/June,June/Otto,July/Otto'],
    ['Jan,July', 'Jan June 2026,Jan July 2026,July June 2026,July July 2026'],
    ['Jan Otto,Otto', 'Jan Otto 2026-06,Jan Otto 2026-07,Otto 2026-06,Otto 2026-07'],
    ['Huber,meier', 'Huber,huber_Juli,MEIER/2026-06,Meier/2026-07'],
  ])('finds the files of %s among %s', (names, paths) => {
    const files = paths.split(',').map((path, i) => [path, write(i >> 1, i % 2 ? EARLY_JULY : LATE_JUNE)]);
    const { read } = startLane(Object.fromEntries(files), toMembers(names.split(',')));

    expect(read('2026-06')).toMatchObject({ stop: '', energy: listEnergy(LATE_JUNE) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: listEnergy(EARLY_JULY) });
  });

  it("does not continue Jan's June with Otto's July", () => {
    const files = { 'Jan/Lastgang': write(0, LATE_JUNE), 'Otto/Lastgang': write(1, EARLY_JULY) };
    const { stop, energy } = startLane(files, toMembers(['Jan', 'Otto'])).read('2026-07');

    expect(stop).toMatch(/^"Jan": no import from 2026-07-01[^\n]*$/);
    expect(energy).toEqual([[0, 0], listEnergy(EARLY_JULY)[1]]);
  });

  it.each([
    { 'July/Huber': write(0, EARLY_JULY), 'July/inverter': write(1, EARLY_JULY) },
    {
      Huber: write(0, EARLY_JULY),
      'inverter/June': write(1, LATE_JUNE),
      'inverter/July': write(1, EARLY_JULY),
    },
  ])("gives a member July no month's file of another meter (%#)", (files) => {
    const { stop } = startLane(files, toMembers(['Huber', 'July'])).read('2026-07');
    expect(stop).toMatch(/^"July": no import .*none found at all\)$/);
  });

  it.each([
    ['July/Gruber', EARLY_JULY],
    ['Gruber/July', EARLY_JULY],
    ['July/Otto', EARLY_JULY],
    ['July/Gruber_2026-07', [-1500, 816]],
  ])('does not give a member July the lone file %s', (path, hours) => {
    const files = { Huber: write(0, EARLY_JULY), [path]: writeTable({ 'Import (kWh)': () => 300 }, hours) };
    const { stop } = startLane(files, toMembers(['Huber', 'July'])).read('2026-07');

    expect(stop).toMatch(/^"July": no import .*none found at all\)$/);
  });

  it("takes a folder July for the member's if it also holds April's download", () => {
    const april = writeTable({ 'Import (kWh)': () => 300 }, [-1400, -1300]);
    const files = { 'July/Lastgang_2026-04': april, 'July/Lastgang_2026-07': write(0, EARLY_JULY) };

    const { read } = startLane(files, toMembers(['July']));
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [listEnergy(EARLY_JULY)[0]] });
  });

  it('is kept in a new community, unless it may be the month of the readings', () => {
    const lane = testLane();
    for (const path of ['Jan/Lastgang_2026-06', 'April 2026-06', 'Huber Juni'])
      lane.write(`d/${path}.csv`, write(0, LATE_JUNE));
    for (const path of ['Otto/Lastgang_2026-07', 'April 2026-07', 'Huber Juli'])
      lane.write(`d/${path}.csv`, write(1, EARLY_JULY));

    const folder = lane.at('d');
    const { meters } = findFolderMeters(folder, new ProfileReader({ folder, timeZone: 'UTC' }));
    expect(meters.map(({ name }) => name)).toEqual(['April', 'Huber', 'Jan', 'Otto']);
  });

  it('still asks for the import of that name once the member lists only a feed-in meter', () => {
    const files = { Anna: write(0, EARLY_JULY), roof: writeTable({ 'Export (kWh)': sun }, EARLY_JULY) };
    const { set, read } = startLane(files, [{ name: 'Anna', meter: 'roof' }]);
    expect(read('2026-07').stop).toMatch(/^"Anna": no import /);

    set({ members: [{ name: 'Anna', meter: ['Anna', 'roof'] }] });
    expect(read('2026-07')).toMatchObject({
      stop: '',
      energy: [[sumWh(use, EARLY_JULY), sumWh(sun, EARLY_JULY)]],
    });
  });

  it("takes a folder July for a month if it holds Otto's file", () => {
    const files = { 'July/Otto': write(0, EARLY_JULY), 'July/neighbour': write(1, EARLY_JULY) };
    const { stop } = startLane(files, toMembers(['Otto', 'July'])).read('2026-07');

    expect(stop).toMatch(/^"July": no import .*none found at all\)$/);
  });
});

describe('a heading with a date', () => {
  const start = (june, july) =>
    startLane({
      'flat-2026-06': writeTable({ [june]: use }, LATE_JUNE),
      'flat-2026-07': writeTable({ [july]: use }, EARLY_JULY),
    });
  const [JUNE_WH, JULY_WH] = [LATE_JUNE, EARLY_JULY].map((hours) => sumWh(use, hours));

  it.each([
    ['Bezug ab 28.06.2026 00:15', 'Bezug ab 1.7.2026 00:15'],
    ['Bezug 2026-06-28T00:00:00Z', 'Bezug 2026-07-01T00:00:00Z'],
    ['Bezug 28.06.26 - 30.06.26', 'Bezug 01.07.26 - 04.07.26'],
    ['Bezug Juni 2026', 'Bezug Juli 2026'],
  ])('keeps the answers of %j for %j', (june, july) => {
    const { set, read } = start(june, july);
    const layout = `Start | ${june}`;
    expect(read('2026-07').stop).toContain('In which unit');

    set({ fileChoices: [{ layout, unit: 'kWh', importColumn: june }] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[JULY_WH, 0]], guesses: [] });

    set({ fileChoices: [], meterChoices: [{ meter: 'flat', layout, unit: 'kWh', direction: 'export' }] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[0, JULY_WH]] });
  });

  it.each([
    ['Bezug 1.9.1', 'Bezug 1.9.2'],
    ['Bezug 2019-01', 'Bezug 2019-02'],
    ['Bezug 1/2019', 'Bezug 2/2019'],
  ])("is not one with an OBIS code or a meter's id, such as %j", (june, july) => {
    const { set, read } = start(june, july);
    set({ fileChoices: [{ layout: `Start | ${june}`, unit: 'kWh' }] });
    expect(read('2026-07').stop).toContain('In which unit');
  });

  it('is asked for its direction if the entries of other dates disagree', () => {
    const { set, read } = start('Wert ab 28.06.2026 (kWh)', 'Wert ab 01.07.2026 (kWh)');
    const toEntry = (day, direction) => ({ layout: `Start | Wert ab ${day}.2026 (kWh)`, direction });

    set({ fileChoices: [toEntry('28.06', 'import'), toEntry('05.06', 'export')] });
    expect(read('2026-07').stop).toContain('In which direction');
  });

  it.each([
    ['fileChoices', {}],
    ['meterChoices', { meter: 'flat' }],
  ])("does not let July's unit in %s replace June's own", (list, keys) => {
    const { set, read } = start('Bezug ab 28.06.2026', 'Bezug ab 01.07.2026');
    const june = { layout: 'Start | Bezug ab 28.06.2026', unit: 'kWh' };
    const july = { ...keys, layout: 'Start | Bezug ab 01.07.2026', unit: 'Wh' };

    set({ [list]: [{ ...keys, ...june }, july] });
    expect(read('2026-06').energy).toEqual([[JUNE_WH, 0]]);
    expect(read('2026-07').energy).toEqual([[Math.round(JULY_WH / 1000), 0]]);

    set({ [list]: [july], fileChoices: list === 'fileChoices' ? [june, july] : [june] });
    expect(read('2026-06').energy).toEqual([[JUNE_WH, 0]]);
  });

  it.each([
    ['fileChoices', {}],
    ['meterChoices', { meter: 'flat' }],
  ])('is asked for its unit if the entries of other dates in %s disagree', (list, keys) => {
    const { set, read } = start('Bezug ab 28.06.2026', 'Bezug ab 01.07.2026');
    const toEntry = (day, unit) => ({ ...keys, layout: `Start | Bezug ab ${day}.2026`, unit });
    const entries = [toEntry('01.05', 'kWh'), toEntry('28.06', 'Wh')];

    set({ [list]: entries });
    expect(read('2026-07').stop).toContain('In which unit');

    set({ [list]: [...entries, toEntry('28.06', 'kWh')] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[JULY_WH, 0]] });
  });
});
