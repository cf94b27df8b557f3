import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { registeredHome } from './homes.ts';
import { loadCommunity } from './load.ts';
import { readCommunityFile } from './read.ts';
import { meterCsv, writeCommunity } from './testing/files.ts';

const A = { file: 'a.csv', column: 'energy_kwh' };
const B = { file: 'b.csv', column: 'energy_kwh' };
const FILES = { 'a.csv': meterCsv([1, 2, 3]), 'b.csv': meterCsv([0.5, 0, 4]) };
const load = (members: object[], files = {}, terms = {}) =>
  loadCommunity(writeCommunity(members, { ...FILES, ...files }, terms));

describe('members', () => {
  it.each([
    ['load', { load: A }, [1000, 2000, 3000], [0, 0, 0]],
    ['load and PV per kWp', { load: A, pv: { ...B, kwp: 2, unit: 'W/kWp' } }, [1000, 2000, 3000], [1, 0, 8]],
    ['import and export', { import: A, export: B, pv: { kwp: 5 } }, [1000, 2000, 3000], [500, 0, 4000]],
    ['import, export and PV', { import: A, export: B, pv: A }, [1500, 4000, 2000], [1000, 2000, 3000]],
    ['export alone', { export: B }, [0, 0, 0], [500, 0, 4000]],
    ['a PV plant', { load: null, pv: B }, [0, 0, 0], [500, 0, 4000]],
    ['synthetic PV', { load: A, pv: { kwp: 3 } }, [1000, 2000, 3000], undefined],
    ['synthetic load', { home: {}, pv: B }, undefined, [500, 0, 4000]],
  ])('reads %s', (_, entry, loadWh, pvWh) => {
    expect(load([{ name: 'a', ...entry }]).models[0]!.series).toMatchObject({ loadWh, pvWh });
  });

  it('warns of a meter that two members have', () => {
    const files = { 'a.csv': meterCsv(Array.from({ length: 24 }, (_, hour) => 1 + ((hour * 7) % 24) / 10)) };
    const { warnings } = load(
      [
        { name: 'a', load: A },
        { name: 'b', load: A },
      ],
      files,
    );
    expect(warnings.join()).toContain('load of "a" and load of "b" have the same readings');
  });

  it('refuses a deeply nested file', () => {
    const path = writeCommunity([]);
    writeFileSync(path, `{name: ${'['.repeat(200_000)}${']'.repeat(200_000)}}`);
    expect(() => loadCommunity(path)).toThrow('nested more than 64 deep');
  });

  it('splits battery losses evenly', () => {
    const battery = { kwh: 10, kw: 3, roundTripEfficiency: 0.81, initialKwh: 2, wearPerKwh: 0.01 };
    const { models, plan } = load([{ name: 'a', battery }]);
    expect(plan.homes[0]!.batteryWh).toBe(10_000);
    expect(models[0]!.battery).toEqual({
      capacityWh: 9000,
      initialWh: 1800,
      powerW: 3000,
      efficiencyBps: 8100,
      wearMicroEurPerKwh: 10_000,
    });
  });

  it('enlarges a connection that the data exceed, and reports it', () => {
    const { plan, warnings } = load([{ name: 'a', connectionKw: 2, load: A }]);
    expect(plan.homes[0]!.connectionW).toBe(3000);
    expect(warnings.join()).toContain('raised from 2 to 3');
  });

  it('keeps a connection that only scheduled devices or brief synthetic peaks would exceed', () => {
    const ev = { from: '18:00', until: '07:00', kwhPerDay: 20, kw: 11 };
    const { plan, models, warnings } = load([
      { name: 'a', connectionKw: 7, load: A, ev, highImportCostPerKwh: 0 },
      { name: 'b', connectionKw: 3, battery: { kwh: 15, kw: 7 } },
    ]);
    expect(plan.homes.map(({ connectionW }) => connectionW)).toEqual([7000, 3000]);
    expect(models).toMatchObject([
      { connectionLimitW: 7000, highImportCostMicroEurPerKwh: 0 },
      { connectionLimitW: 3000, loadLimitW: 3000 },
    ]);
    expect(warnings.join()).not.toContain('raised');
  });

  it('holds devices to the stated connection where the load has raised it', () => {
    const { plan, models } = load([{ name: 'a', connectionKw: 2, load: A, battery: { kwh: 10 } }]);
    expect([plan.homes[0]!.connectionW, models[0]!.connectionLimitW]).toEqual([3000, 2000]);
  });

  it('reports filled gaps', () => {
    const { models, warnings } = load([{ name: 'a', load: A }], { 'a.csv': meterCsv([2, 2, null, 2]) });
    expect(models[0]!.series!.loadWh).toEqual([2000, 2000, 2000, 2000]);
    expect(warnings.join()).toContain('gaps in 1 of 4 steps');
  });
});

describe('period', () => {
  it('is the overlap of data of different resolutions', () => {
    const members = [
      { name: 'a', load: A },
      { name: 'b', load: B },
    ];
    const { plan, models, warnings } = load(
      members,
      { 'b.csv': meterCsv([1, 2, 3, 4, 5], 15) },
      { stepMinutes: 30 },
    );
    expect(plan.startMs).toBe(Date.parse('2024-06-10T07:00Z'));
    expect(models.map(({ series }) => series!.loadWh)).toEqual([
      [500, 500],
      [3000, 7000],
    ]);
    expect(warnings.join()).toContain('only 2024-06-10 00:00 to 2024-06-10 01:15 is used');
  });

  it('follows local days and hours', () => {
    const period = { from: '2024-11-03', to: '2024-11-03' };
    expect(load([{ name: 'a' }], {}, { period }).plan.steps).toBe(25);
    expect(load([{ name: 'a', load: A }], {}, { timeZone: 'Asia/Kolkata' }).plan).toMatchObject({
      startMs: Date.parse('2024-06-09T18:30Z'),
      steps: 3,
    });
  });

  it('refuses more steps than the data have', () => {
    expect(() => loadCommunity(writeCommunity([{ name: 'a', load: A }], FILES), { steps: 4 })).toThrow(
      'covers 3 steps',
    );
  });
});

describe('weather', () => {
  const withWeather = (values: object) => {
    const time = ['18', '19', '20'].map((hour) => `2024-06-10T${hour}:00`);
    const text = JSON.stringify({
      utc_offset_seconds: 0,
      hourly: { time, temperature_2m: [30, 31, 32], ...values },
    });
    return load([{ name: 'a', pv: { kwp: 1 } }], { 'w.json': text }, { weather: { file: 'w.json' } });
  };

  it('warns about synthetic homes where the built-in climate is unreliable', () => {
    const warningsAt = (latitude: number, longitude: number) =>
      load([{ name: 'a' }], {}, { location: { latitude, longitude } }).warnings.join();
    expect(warningsAt(34, -117)).toContain('coarse outside Europe');
    expect(warningsAt(47.26, 11.39)).toContain('Alpine valleys');
    expect(warningsAt(45, -30)).toContain('no place within 300 km');
    expect(load([{ name: 'a', load: A }]).warnings.join()).not.toContain('climate');
    expect(load([{ name: 'a' }], {}, { location: { latitude: 45, longitude: 7.6 } }).warnings).toEqual([]);
  });

  it.each([
    ['Europe/Berlin', 'as those of Berlin', 52, 13],
    ['Europe/Kiev', 'as those of Kyiv', 50, 30],
    ['US/Eastern', 'as those of New York', 40, -74],
    ['UTC', 'from the time zone;', 45, 0],
  ])('fits %s without a location', (timeZone, warning, north, east) => {
    const { plan, warnings } = load([{ name: 'a' }], {}, { timeZone, location: undefined });
    const [{ latitudeMicroDeg, longitudeMicroDeg }] = plan.homes;
    expect([latitudeMicroDeg / 1e6, longitudeMicroDeg / 1e6].map(Math.trunc)).toEqual([north, east]);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
  });

  it('does not move the homes of a founding file without a location', () => {
    const path = writeCommunity([{ name: 'a' }], {}, { timeZone: 'Europe/Berlin', location: undefined });
    expect(registeredHome(readCommunityFile(path).file, 0)).toMatchObject({
      latitudeMicroDeg: 45e6,
      longitudeMicroDeg: 15e6,
    });
  });

  it('comes from the file, whose irradiance is stamped at the end of its hour', () => {
    const { models, warnings } = withWeather({ shortwave_radiation: [900, 0, 500] });
    expect(warnings).toEqual([]);
    // A clear June noon at this latitude gives about 1,000 W/m2.
    expect(models[0]!.series).toMatchObject({
      temperatureCentiC: [3000, 3100],
      clearnessBps: [0, expect.closeTo(5000, -3)],
    });
  });

  it('needs irradiance', () => {
    expect(() => withWeather({})).toThrow('w.json has no shortwave_radiation');
  });
});

it.each([
  [{ name: 'a' }, {}, /line 3: members\[1\].name: duplicate member "a"/, /rename/],
  [{ name: undefined, load: A }, {}, /line 3: members\[1\].name: is missing/, /add/],
  [{ batery: {} }, {}, /line 3: .*batery: unknown key/, /battery/],
  [{ load: { ...B, unit: 'BTU' } }, {}, /line 3: .*unit: .*BTU/, /kWh/],
  [{ load: { ...B, column: 'nope' } }, {}, /line 3: .*b\.csv.*nope/, /column|energy_kwh/],
  [{ load: { file: 'absent.csv' } }, {}, /line 3: .*absent\.csv/, /path/],
  [{ load: { ...B, file: 'later.csv' } }, {}, /line 3: .*not overlap.*later\.csv.*a\.csv/, /same period/],
  [{ load: B, import: B }, {}, /line 3: .*cannot be combined/, /either/],
  [{ battery: { kwh: 5, roundTripEfficiency: 90 } }, {}, /line 3: .*roundTripEfficiency/, /fraction/],
  [{}, { timeZone: 'Europe/Turin' }, /line 1: timeZone: "Europe\/Turin" is not an IANA/, /Europe\/Rome/],
  [{}, { stepMinutes: 20 }, /line 1: stepMinutes/, /15, 30, 60/],
  [{}, { tariff: undefined }, /line 1: tariff: is missing/, /buyPerKwh/],
  [{}, { period: { from: '2030-01-01' } }, /line 1: period: does not overlap/, /within the data/],
])('names the file, the line and the fix for %j %j', (entry, terms, problem, remedy) => {
  const members = [
    { name: 'a', load: A },
    { name: 'b', ...entry },
  ];
  expect(() => load(members, { 'later.csv': meterCsv([1, 1], 60, '2025-01-01') }, terms)).toThrow(
    expect.objectContaining({
      message: expect.stringMatching(new RegExp(`community.json5, ${problem.source}`)),
      remedy: expect.stringMatching(remedy),
    }),
  );
});
