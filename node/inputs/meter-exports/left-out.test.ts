/** Empty cells beside a register, the Dutch high tariff, and parts that are not read. All values are invented. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { attachDownloads } from '../community/file/downloads.ts';
import { readMeasurements } from '../community/file/measurements.ts';
import { readCommunityFile } from '../community/file/read.ts';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { workbook } from '../tables/testing/workbook.ts';
import { ProfileReader } from './reader.ts';
import { totalWh } from './series.ts';

const write = tempFiles();
const read = (content, options = {}, rules = {}) =>
  new ProfileReader({ timeZone: 'UTC', ...rules }).meters({ file: write(content), ...options });

const stampAt = (hour: number) => new Date(Date.UTC(2026, 5, 1, hour)).toISOString();

describe('empty cells beside a register', () => {
  const USE = [300, 650, 450, 800, 600, 400, 750, 550, 350, 700, 500];
  const isIdle = (hour: number) => hour % 24 >= 10 && hour % 24 < 16 && hour > 24 && hour < 72;

  /** Four days of hours, with a register in Wh. Each row is changed by `edit`. */
  function buildFile({ stamp = 'end', edit = (row) => row } = {}) {
    let register = 4_200_000;
    const rows = Array.from({ length: 96 }, (_, hour) => {
      const wh = isIdle(hour) ? 0 : USE[hour % 11];
      register += wh;
      const row = stamp === 'end' ? [stampAt(hour + 1), register] : [stampAt(hour), register - wh];
      return edit([...row, wh / 1000 || '', ''], hour).join(';');
    });
    return ['Time;Meter reading import (Wh);Import (kWh);Status', ...rows].join('\n');
  }

  const readImport = (...args) => read(...args).meters[0].channels.import.series;
  const countHours = (...args) => readImport(...args).wh.length;

  it.each([
    ['end', {}],
    ['start', {}],
    ['end', { importColumn: 'Import (kWh)' }],
  ])('are zeros where it stands still, with times at the %s and %j', (stamp, options) => {
    const series = readImport(buildFile({ stamp }), options);
    expect([series.wh.length, totalWh(series)]).toEqual([96, 45_800]);
  });

  it.each([
    ['it moves', 95, (row, hour) => (hour === 42 ? row.with(2, '') : row)],
    ['its next movement has no value', 89, (row, hour) => (hour === 40 ? row.with(2, '') : row)],
    ['it is empty too', 94, (row, hour) => (hour === 36 ? row.with(1, '') : row)],
    ['a status marks them', 95, (row, hour) => row.with(3, hour === 36 ? 'missing' : 'ok')],
    ['it catches up afterwards', 90, (row, hour) => (hour >= 40 ? row.with(1, row[1] + 3000) : row)],
    ['it reads 0', 90, (row, hour) => (hour >= 34 && hour <= 39 ? row.with(1, 0) : row)],
  ])('stay gaps where %s', (_, hours, edit) => {
    expect(countHours(buildFile({ edit }))).toBe(hours);
  });

  it("stay gaps beside the other direction's register", () => {
    const text = buildFile({
      edit: (row, hour) => row.with(3, isIdle(hour) ? '' : USE[(3 * hour) % 11] / 1000),
    });
    const { channels } = read(text.replace('Status', 'Export (kWh)')).meters[0];
    expect([channels.import.series.wh.length, channels.export.series.wh.length]).toEqual([96, 84]);
  });
});

describe('the heading "hoog"', () => {
  const listMeters = (headings: string[], rules = {}, options = {}) => {
    const days = [0, 24, 48].map((hour) => [stampAt(hour), ...headings.map((_, i) => 6 * (i + 1))]);
    const { meters } = read(workbook([['Dagen', [['Start', ...headings], ...days]]]), options, rules);
    return meters.map(({ id, channels }) => [id, totalWh(channels.import.series) / 1000]);
  };
  const TARIFFS = ['Verbruik laag tarief (kWh)', 'Verbruik hoog tarief (kWh)'];
  const APART = [
    ['tarief', 18],
    ['hoog tarief', 36],
  ];

  it.each([[TARIFFS], [['levering_dal_kwh', 'levering_hoog_kwh']]])(
    'is added to the low tariff in %j',
    (headings) => expect(listMeters(headings)).toEqual([[expect.any(String), 54]]),
  );

  it('names a meter if a member lists it', () => {
    expect(listMeters(TARIFFS, { knownIds: ['tarief', 'hoog tarief'] })).toEqual(APART);
  });

  it('names a meter if an option chooses it', () => {
    expect(listMeters(TARIFFS, {}, { meter: 'hoog tarief' })).toEqual([['hoog tarief', 36]]);
  });

  it.each([
    ['sources', (file, meter) => ({ import: { file, meter } })],
    ['a folder', (_, meter) => ({ meter })],
  ])('is counted once if two members share the columns, in a study from %s', (_, describeData) => {
    const days = [0, 24, 48].map((hour) => [stampAt(hour), 6, 12]);
    const folder = mkdtempSync(join(dirname(write('')), 'community-'));
    const file = join(folder, 'd', 'days.xlsx');
    mkdirSync(dirname(file));
    writeFileSync(file, workbook([['Dagen', [['Start', ...TARIFFS], ...days]]]));

    const members = APART.map(([meter], i) => ({ name: `Home ${i}`, ...describeData(file, meter) }));
    const path = join(folder, 'community.json5');
    const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.05 };
    writeFileSync(path, JSON.stringify({ name: 'Two', timeZone: 'UTC', tariff, readings: 'd', members }));

    const ignore = () => undefined;
    const measurements = readMeasurements(attachDownloads(readCommunityFile(path), ignore), ignore);
    expect(measurements.map(({ series }) => totalWh(series))).toEqual([18_000, 36_000]);
  });

  it('is a floor without a low tariff', () => {
    const flats = ['Verbruik 1 hoog (kWh)', 'Verbruik 2 hoog (kWh)'];
    expect(listMeters(flats)).toEqual([
      ['1 hoog', 18],
      ['2 hoog', 36],
    ]);
  });
});

describe('notices', () => {
  const buildRows = (headings: string[], ...cells) => [
    ['Start', 'Import (kWh)', ...headings],
    ...[0, 1, 2].map((hour) => [stampAt(hour), 1, ...cells]),
  ];
  const listNotices = (...sheets) => read(workbook(sheets)).notices.join('\n');

  it('name a column of numbers, also without a heading, unless it is marked', () => {
    expect(listNotices(['S', buildRows(['Cost (EUR)'], 2)])).toMatch(
      /not read: "Cost \(EUR\)";.*"importColumn"/,
    );
    expect(listNotices(['S', buildRows(['Mobile home'], 2)])).toContain('not read: "Mobile home"');
    expect(listNotices(['S', buildRows([], 2)])).toContain('not read: "column C"');
    expect(listNotices(['S', buildRows(['# Cost (EUR)'], 2)])).toBe('');
  });

  it("name a sheet beside EDA's, but not the report's own", () => {
    const sheets = ['Energiedaten', 'Energiedaten-TF', 'Detailübersicht', 'Energiedaten (2)'];
    expect(listNotices(...sheets.map((name) => [name, buildRows([])]))).toContain(
      'but not "Energiedaten (2)";',
    );
  });
});
