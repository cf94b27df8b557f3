import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import JSON5 from 'json5';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import yargs from 'yargs';
import { attachDownloads } from '../../../inputs/community/file/downloads.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { readMeasurements } from '../../../inputs/community/file/measurements.ts';
import { hasPlaceholderTariff } from '../../../inputs/community/file/placeholder.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { table } from '../../../inputs/meter-exports/testing/export-variants.ts';
import { IS_WINDOWS } from '../../../platform/util/testing/platform.ts';
import { communityCommand } from './command.ts';
import { initCommunity } from './init.ts';

let folder: string;
let out: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wattmesh-init-'));
  out = join(folder, 'community.json5');
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const day = (date: number, values: string | number, headings = 'kWh') =>
  table(`time,${headings}`, new Array(24).fill(values), 60, date);

/** The members written, after checking that the file loads. */
function init(files: Record<string, string>, options = {}): { name: string }[] {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  initCommunity({
    from: folder,
    out,
    timeZone: 'Europe/Rome',
    currency: 'EUR',
    force: false,
    json: true,
    ...options,
  });
  loadCommunity(out);
  return JSON5.parse(readFileSync(out, 'utf8')).members;
}

describe('wattmesh community init', () => {
  it.skipIf(IS_WINDOWS)('writes a file that only its owner can read (needs file modes)', () => {
    init({ 'flat.csv': day(1, 0.5) });
    expect(statSync(out).mode & 0o777).toBe(0o600);
  });

  it('takes --yearly-kwh once per home', async () => {
    const words = 'community init --time-zone UTC --yearly-kwh A=900 --yearly-kwh 800 --out'.split(' ');
    await communityCommand(yargs([...words, out]).fail(false)).parseAsync();
    expect(readCommunityFile(out).file.members.map(({ home }) => home.kwhPerYear)).toEqual([900, 800]);
  });

  it('needs only yearly bills, and marks a tariff that was not given', () => {
    const bills = { from: undefined, yearlyKwh: ['O"Neill, J.=2400', '4100'], force: true };
    expect(init({}, bills)).toEqual([
      { name: 'O"Neill, J.', home: { kwhPerYear: 2400 } },
      { name: 'Home 2', home: { kwhPerYear: 4100 } },
    ]);
    expect(hasPlaceholderTariff(readCommunityFile(out))).toBe(true);

    init({}, { ...bills, buy: 0.3, feedIn: 0.08, sharedCharges: 0.18, location: '37.39,-5.99' });
    expect(hasPlaceholderTariff(readCommunityFile(out))).toBe(false);
    expect(readCommunityFile(out).file).toMatchObject({
      location: { latitude: 37.39, longitude: -5.99 },
      tariff: { shared: { networkPerKwh: 0.18 } },
    });
  });

  it.each([
    [{ yearlyKwh: undefined }, 'no members are given'],
    [{ yearlyKwh: '3,500' }, 'invalid --yearly-kwh'],
    [{ yearlyKwh: ['A=900', 'A=800'] }, 'two members are named "A"'],
    [{ location: '53,55,9,99' }, 'invalid --location'],
    [{ buy: 0.3 }, 'go together'],
    [{ buy: 35, feedIn: 8 }, 'invalid --buy'],
  ])('refuses %j', (options, message) => {
    expect(() => init({}, { from: undefined, yearlyKwh: '3000', ...options })).toThrow(message);
  });

  it("drafts the members' table as CSV", () => {
    const members = join(folder, 'members.csv');
    init(
      { 'downloads/mill.csv': day(15, '00471,1', 'POD,kWh') },
      { from: join(folder, 'downloads'), members },
    );

    expect(readFileSync(members, 'utf8').split('\n')).toEqual([
      '\uFEFFMember no.,Name,Meters,Address,E-mail,IBAN,Mandate,Mandate signed,Joined,Left,VAT %,Opening balance,Former name',
      "1,mill,'00471,,,,,,,,,,",
      '',
    ]);
  });

  it('merges the files of one meter, by number or by name', () => {
    const members = init(
      {
        'a.csv': day(15, 'IT1,1', 'POD,kWh'),
        'b.csv': day(16, 'IT1,2', 'POD,kWh'),
        'mill_01.csv': day(15, 1),
        'mill_02.csv': day(16, 2),
        'shop/ExportData_2025-01-15.csv': day(15, 1),
        'shop/ExportData_2025-01-16.csv': day(16, 2),
        'README.txt': 'Our meters',
      },
      { exportMeters: ['none'] },
    );
    expect(members).toEqual([
      { name: 'a', meter: 'IT1', import: { file: ['a.csv', 'b.csv'] } },
      { name: 'mill', import: { file: ['mill_01.csv', 'mill_02.csv'] } },
      {
        name: 'shop',
        import: { file: ['shop/ExportData_2025-01-15.csv', 'shop/ExportData_2025-01-16.csv'] },
      },
    ]);
  });

  it.each([
    ['Vorschub', 2, false],
    ['Main', 1, true],
    ['X1001', 1, false],
  ])('turns two files with the constant name %s into %i members', (name, count, hasNotice) => {
    const files = {
      'flat.csv': day(15, `${name},1`, 'Name,Import kWh'),
      'roof.csv': day(15, `${name},2`, 'Name,Export kWh'),
    };
    expect(init(files)).toHaveLength(count);
    const { notices } = JSON.parse(vi.mocked(process.stdout.write).mock.calls.at(-1)[0]);
    expect(notices.join().includes('"flat.csv", "roof.csv" are read as one meter')).toBe(hasNotice);
  });

  it('shows that meters may be merged, however many other notices there are', () => {
    const err = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const skipped = Object.fromEntries(Array.from({ length: 21 }, (_, i) => [`${i}.pdf`, '']));
    const rows = Array.from({ length: 24 }, (_, hour) => (hour < 10 ? '1,A' : '1,B'));
    init({ ...skipped, 'mill.csv': table('time,kWh,Kz', rows) }, { json: false });
    expect(err.mock.calls.join()).toContain('"A", "B" under "Kz" are read as one meter');
  });

  it('keeps similar names apart if the readings differ or cover the same days', () => {
    const files = {
      'export.csv': day(15, 1),
      'export (1).csv': day(15, 2),
      'flat_01.csv': day(15, 1),
      'flat_02.csv': day(15, 1),
    };
    expect(init(files)).toHaveLength(4);
  });

  it('pairs directions, splits wide files and keeps names as text', () => {
    const members = init({
      'Müller & "Söhne" export.csv': day(15, 2),
      'Müller & "Söhne" import.csv': day(15, 1),
      'wide.csv': day(15, '1,2,0.5', '=1+1 load kWh,<b>x</b> load kWh,<b>x</b> PV kW/kWp'),
    });
    expect(members).toMatchObject([
      {
        name: 'Müller & "Söhne"',
        import: { file: 'Müller & "Söhne" import.csv' },
        export: { file: 'Müller & "Söhne" export.csv' },
      },
      { name: '=1+1', load: { meter: '=1+1' } },
      { name: '<b>x</b>', load: { meter: '<b>x</b>' }, pv: { kwp: 1 } },
    ]);
  });

  it('leaves out an ambiguous file, names the choice, and saves it for later downloads', () => {
    const cut = (date: number) => table('time,kWh', ['', '', 1, 2, 3], 60, date).replace(/\n.*,$/gm, '');
    const files = { 'a.csv': day(15, 1), 'mill-2025-01-15.csv': cut(15) };
    expect(init(files).map(({ name }) => name)).toEqual(['a']);
    const [{ remedy }] = JSON.parse(vi.mocked(process.stdout.write).mock.calls.at(-1)[0]).leftOut;
    const choose = /--choose '(.*)\.\.\.'/.exec(remedy)[1];
    expect(choose).toBe('mill-*.csv:stamp=');
    expect(init({}, { force: true, choose: `${choose}end`, exportMeters: [] })).toHaveLength(2);
    expect(init({ 'mill-2025-01-16.csv': cut(16) }, { force: true })).toHaveLength(2);
    const { series } = readMeasurements(readCommunityFile(out), () => {})[1];
    expect([series.startMs[0], series.startMs[3]]).toEqual([Date.UTC(2025, 0, 15), Date.UTC(2025, 0, 16)]);
  });

  it('asks for a direction that no file states, and writes no guess as one', () => {
    const members = init({ 'flat.csv': day(15, 0.5, 'Import kWh'), 'mill.csv': day(15, 2.5) });
    const { questions } = JSON.parse(vi.mocked(process.stdout.write).mock.calls.at(-1)[0]);
    expect(questions.join('\n')).toMatch(/mill: 60\.000 kWh.*--export-meters/s);
    expect(members).toEqual(['flat', 'mill'].map((name) => ({ name, meter: name })));

    const answered = [{ import: { file: 'flat.csv' } }, { export: { file: 'mill.csv' } }];
    expect(init({}, { force: true, exportMeters: ['mill'] })).toMatchObject(answered);
    expect(init({}, { force: true })).toMatchObject(answered);

    const { files } = JSON.parse(vi.mocked(process.stdout.write).mock.calls.at(-1)[0]);
    expect(files.map(({ columns }) => columns[0].channels)).toEqual([['import'], ['export']]);
  });

  it('changes no saved direction with a later list', () => {
    init({ 'flat.csv': day(15, 0.5), 'mill.csv': day(15, 2.5) }, { exportMeters: ['mill'] });

    expect(init({ 'shop.csv': day(15, 1.5) }, { force: true, exportMeters: ['none'] })).toMatchObject([
      { import: { file: 'flat.csv' } },
      { export: { file: 'mill.csv' } },
      { import: { file: 'shop.csv' } },
    ]);
    expect(() => init({}, { force: true, exportMeters: ['flat'] })).toThrow('"flat" is saved as import');
  });

  it('saves that answer for a spreadsheet, and a study follows it', () => {
    const options = { from: join(folder, 'd'), members: join(folder, 'members.csv'), exportMeters: ['mill'] };
    init({ 'd/flat.csv': day(15, 0.5), 'd/mill.csv': day(15, 2.5) }, options);

    const { file } = attachDownloads(readCommunityFile(out), () => {});
    expect(file.meterChoices).toEqual([
      { meter: 'flat', direction: 'import' },
      { meter: 'mill', direction: 'export' },
    ]);
    expect(file.members.map((member) => [!!member.import, !!member.export])).toEqual([
      [true, false],
      [false, true],
    ]);
  });

  it('joins the metering points of a pair of files', () => {
    const files = {
      'mill-import.csv': day(15, 'A,1', 'POD,Import kWh'),
      'mill-export.csv': day(15, 'B,2', 'POD,Export kWh'),
    };
    expect(init(files)).toMatchObject([{ meter: ['B', 'A'], import: {}, export: {} }]);
  });

  it('names members after the holders in an EDA report', () => {
    const ids = [1, 2, 3, 4, 5].map((n) => `AT009999${String(n).padStart(25, '0')}`);
    const [draw, feed] = ['Gesamtverbrauch lt. Messung [KWH]', 'Gesamte gemeinschaftliche Erzeugung [KWH]'];
    const report = [
      ['MeteringpointID', ...ids],
      ['Name', 'Hall', 'Hall', 'Flat', 'Flat', ''],
      ['Metercode', draw, feed, draw, draw, draw],
      ...['00', '15', '30', '45'].map((minute) => [`01.06.2026 12:${minute}`, 1, 2, 3, 4, 5]),
    ];

    expect(init({ 'report.csv': report.map((cells) => cells.join(';')).join('\n') })).toMatchObject([
      { name: 'Hall', meter: ids.slice(0, 2), import: { meter: ids[0] }, export: { meter: ids[1] } },
      { name: 'Flat 000003', meter: ids[2] },
      { name: 'Flat 000004', meter: ids[3] },
      { name: ids[4] },
    ]);
  });

  it('takes the flows at the grid from an inverter that also reports load and PV', () => {
    const members = init({ 'a.csv': day(15, '1,0,3,1', 'Import kWh,Export kWh,Load kWh,PV kWh') });
    expect(members).toEqual([{ name: 'a', import: { file: 'a.csv' }, export: { file: 'a.csv' } }]);
  });

  it('gives a PV plant no synthetic load', () => {
    expect(init({ 'roof.csv': day(15, 1, 'PV kWh') })).toEqual([
      { name: 'roof', load: null, pv: { file: 'roof.csv' } },
    ]);
  });

  it.each([
    [{ 'a.csv': day(15, 1) }, { force: false }, /already exists/],
    [{ 'a.csv': day(15, 1) }, { timeZone: 'Europe/Turin' }, /not a time zone/],
    [{ 'a.csv': day(15, 1), 'b.csv': day(20, 1) }, {}, /do not overlap.*a\.csv.*b\.csv/],
    [{ 'a.csv': table('time,kWh', [1, 'x']) }, {}, /a\.csv, line 3/],
    [{ 'a.csv': day(15, 1) }, { choose: 'b.csv:stamp=end' }, /no meter export matches/],
    [{ 'a.csv': day(15, 1) }, { choose: 'a.csv:stamp=late' }, /start/],
    [{}, {}, /holds no meter exports/],
  ])('leaves an existing file untouched after fault %#', (files, options, message) => {
    writeFileSync(out, 'mine');
    expect(() => init(files, { force: true, ...options })).toThrow(message);
    expect(readFileSync(out, 'utf8')).toBe('mine');
  });
});
