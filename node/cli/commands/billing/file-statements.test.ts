/** A file's title and its own values outrank one word of a heading. */
import { describe, expect, it } from 'vitest';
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

const sumJuly = (flow) => sumWh(flow, EARLY_JULY);

describe('a title that states feed-in above a heading of consumption', () => {
  /** A battery feeds in at night too. */
  const fed = (hour) => sun(hour) + 600 + (hour % 3) * 50;
  const writeTitled = (title, flow = fed, hours = EARLY_JULY) =>
    `${title}\n\n${writeTable({ 'Verbrauch (kWh)': flow }, hours)}`;

  it.each([
    'Energierichtung,Einspeisung gemessen',
    'Kennzahl,1-1:2.9.0 P.01',
    'Direction: Export',
    'Mein Verbrauch\nEnergierichtung,Erzeugung',
    'Feed-in to the grid (battery and PV)',
  ])('stops at %j until the meter has a direction for that layout', (title) => {
    const { set, read } = startLane({ flat: writeTitled(title) });
    const [exported, imported] = listEntries(read('2026-07').stop);

    set({ meterChoices: [exported] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[0, sumJuly(fed)]] });
    set({ meterChoices: [imported] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(fed), 0]] });
  });

  it.each([
    'Energierichtung,Verbrauch gemessen',
    'Bezug und Einspeisung',
    'Data export',
    'Einspeisetarif,8 ct',
    'Einspeisung,nein',
    'Einspeiseleistung,8 kW',
    'Version 2.8.1',
    'PV Huber',
  ])('does not stop at %j', (title) => {
    const { read } = startLane({ flat: writeTitled(title, use) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), 0]] });
  });

  it('stops for a member who was billed before, whatever was answered to other questions', async () => {
    const { add, set, read, close } = startLane({ 'flat-2026-06': writeTitled('Lastgang', fed, LATE_JUNE) });
    await close('2026-06');
    add({ 'flat-2026-07': writeTitled('Energierichtung,Einspeisung') });
    set({
      meterChoices: [{ meter: 'flat', direction: 'import' }],
      fileChoices: [{ layout: 'Start | Verbrauch (kWh)', importColumn: 'Verbrauch (kWh)' }],
    });

    expect(read('2026-07').stop).toContain('has the title "Energierichtung Einspeisung"');
  });

  it("reads a meter's two downloads as its two directions, once that is confirmed", () => {
    const { set, read, remove } = startLane({
      'flat (1)': writeTitled('Energierichtung,Einspeisung'),
      flat: writeTitled('Energierichtung,Verbrauch', use),
    });

    set({ meterChoices: listEntries(read('2026-07').stop) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), sumJuly(fed)]] });

    remove('flat');
    expect(read('2026-07').stop).toContain('has the title');
  });

  it('does the same if the feed-in begins late, and its download reaches far into the next days', () => {
    const { set, read } = startLane({
      'flat (1)': writeTitled('Energierichtung,Einspeisung', fed, [778, 900]),
      flat: writeTitled('Energierichtung,Verbrauch', use),
    });

    const directions = listEntries(read('2026-07').stop).slice(0, 1);
    set({ meterChoices: [...directions, { meter: 'flat', exportFrom: '2026-07-03' }] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), sumWh(fed, [778, 816])]] });
  });

  it('takes two downloads that agree where they overlap for one direction, although only one has the title', () => {
    const { set, read } = startLane({
      'flat (1)': writeTitled('Energierichtung,Einspeisung', fed, [792, 900]),
      flat: writeTitled('Lastgang', fed),
    });

    set({ meterChoices: listEntries(read('2026-07').stop).slice(0, 1) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[0, sumJuly(fed)]] });
  });

  it('names the import that is missing beside it, if an earlier title states consumption', () => {
    const { add, set, read } = startLane({
      'flat-2026-06': writeTitled('Energierichtung,Verbrauch', use, LATE_JUNE),
      'flat-2026-07 (1)': writeTitled('Energierichtung,Einspeisung'),
    });

    set({ meterChoices: listEntries(read('2026-07').stop) });
    expect(read('2026-07').stop).toMatch(/^"Flat": no import of meter flat from 2026-07-01[^\n]*$/);

    add({ 'flat-2026-07': writeTitled('Energierichtung,Verbrauch', use) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), sumJuly(fed)]] });
  });

  it('first asks for the import, if an earlier download has no such title', () => {
    const { read } = startLane({
      'flat-2026-06': writeTitled('Lastgang', use, LATE_JUNE),
      'flat-2026-07': writeTitled('Energierichtung,Einspeisung'),
    });
    expect(read('2026-07').stop).toContain('consumption; if the meter has both directions, add the download');
  });

  it('does not let its answer turn a later download whose title states consumption', () => {
    const { add, set, read } = startLane({
      'flat-2026-06': writeTitled('Energierichtung,Einspeisung', fed, LATE_JUNE),
    });
    set({ meterChoices: listEntries(read('2026-06').stop).slice(0, 1) });
    expect(read('2026-06')).toMatchObject({ stop: '', energy: [[0, sumWh(fed, LATE_JUNE)]] });

    add({ 'flat-2026-07': writeTitled('Energierichtung,Verbrauch', use) });
    expect(read('2026-07').stop).toContain('holds the import of meter flat, but');
  });

  it('needs no answer from a member who names the file as its export', () => {
    const members = [{ name: 'Flat', export: { file: 'd/flat.csv' } }];
    const { set, read } = startLane({ flat: writeTitled('Energierichtung,Einspeisung') }, members);
    set({ readings: undefined });

    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[0, sumJuly(fed)]] });
  });
});

describe("a heat pump's column", () => {
  const pump = (hour) => (hour % 6 < 2 ? 1500 + (hour % 5) * 11 : 3);
  const both = (hour) => use(hour) + pump(hour);
  const write = (whole, part = pump) =>
    writeTable({ 'Bezug (kWh)': whole, 'Bezug Wärmepumpe (kWh)': part }, EARLY_JULY);

  it('is asked about if it often exceeds the consumption', () => {
    const { set, read } = startLane({ flat: write(use) });
    const { stop } = read('2026-07');
    expect(stop).toContain('several columns could hold the import');

    const [added, alone] = listEntries(stop);
    set({ meterChoices: [added] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(both), 0]], warnings: '' });
    set({ meterChoices: [alone] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), 0]] });
  });

  it('is asked about again if it was added, and new feed-in changes the layout', () => {
    const columns = { 'Bezug (kWh)': use, 'Bezug Wärmepumpe (kWh)': pump };
    const { add, set, read } = startLane({ 'flat-2026-06': writeTable(columns, LATE_JUNE) });
    const [june] = listEntries(read('2026-06').stop);
    set({ meterChoices: [june] });
    add({ 'flat-2026-07': writeTable({ ...columns, 'Einspeisung (kWh)': sun }, EARLY_JULY) });

    const [added, alone] = listEntries(read('2026-07').stop);
    set({ meterChoices: [june, added] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(both), sumJuly(sun)]] });
    set({ meterChoices: [june, alone] });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), sumJuly(sun)]] });
  });

  it("is added although the consumption's register does not count it", () => {
    const register = (hour) => 5_000_000 + sumWh(use, [EARLY_JULY[0], hour]);
    const columns = {
      'Bezug (kWh)': use,
      'Zählerstand Bezug (kWh)': register,
      'Bezug Wärmepumpe (kWh)': pump,
    };
    const { set, read } = startLane({ flat: writeTable(columns, EARLY_JULY) });

    set({ meterChoices: listEntries(read('2026-07').stop).slice(0, 1) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(both), 0]] });
  });

  it.each([
    ['in step', pump],
    ['an interval late', (hour) => pump(hour - 1)],
    ['in whole kWh', (hour) => (hour % 2 === 0 ? 1000 : 0)],
  ])('stays a part if a submeter counts it %s', (_, part) => {
    const { read } = startLane({ flat: write(both, part) });
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(both), 0]] });
  });

  it.each([
    ['the same meter', 'flat-export', 'flat'],
    ['another meter', 'roof', ['flat', 'roof']],
  ])('stays a part in a solar home whose feed-in is in a second file, of %s', (_, name, meter) => {
    // A battery covers most of what the home uses.
    const drawn = (hour) => (sun(hour) ? 0 : use(hour));
    const files = { flat: write(drawn), [name]: writeTable({ 'Export (kWh)': sun }, EARLY_JULY) };

    const { read } = startLane(files, [{ name: 'Flat', meter }]);
    expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(drawn), sumJuly(sun)]] });
  });
});

function listThrownEntries(read) {
  try {
    read();
  } catch (error) {
    return listEntries(error.remedy);
  }
  return [];
}

it('counts a tariff that was empty when the tariffs were chosen', () => {
  const write = (night, hours) =>
    writeTable(
      {
        'Import T1 (kWh)': (hour) => (hour % 24 >= 6 || night === undefined ? use(hour) : 0),
        'Import T2 (kWh)': (hour) => night?.(hour),
        'Import L1 (kWh)': use,
        'Import L2 (kWh)': (hour) => 100 + (hour % 3),
      },
      hours,
    );
  const { add, set, read } = startLane({ 'flat-2026-06': write(undefined, LATE_JUNE) });
  set({ fileChoices: listThrownEntries(() => read('2026-06')).slice(0, 1) });
  add({ 'flat-2026-07': write((hour) => (hour % 24 < 6 ? use(hour) : 0), EARLY_JULY) });

  expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(use), 0]] });
});

it('prints one entry for the tariffs of both directions, if they differ from the phases', () => {
  const net = (hour) => use(hour) - sun(hour);
  const [drawn, fed] = [1, -1].map((sign) => (hour) => Math.max(0, sign * net(hour)));
  const inTariff = (flow, isHigh) => (hour) => (hour % 24 >= 12 === isHigh ? flow(hour) : 0);
  const columns = {
    'Import T1 (kWh)': inTariff(drawn, false),
    'Import T2 (kWh)': inTariff(drawn, true),
    'Export T1 (kWh)': inTariff(fed, false),
    'Export T2 (kWh)': inTariff(fed, true),
    'Import L1 (kWh)': (hour) => use(hour) - 100,
    'Import L2 (kWh)': (hour) => (sun(hour) ? 0 : 100),
    'Export L2 (kWh)': (hour) => Math.max(0, sun(hour) - 100),
  };
  const { set, read } = startLane({ 'flat-2026-07': writeTable(columns, EARLY_JULY) });

  const [tariffs] = listThrownEntries(() => read('2026-07'));
  expect(tariffs).toMatchObject({ files: 'd/flat-*.csv', layout: expect.stringContaining('Import T1') });

  set({ fileChoices: [tariffs] });
  expect(read('2026-07')).toMatchObject({ stop: '', energy: [[sumJuly(drawn), sumJuly(fed)]] });
});
