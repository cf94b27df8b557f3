import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { plan } from '../../../library/plan.ts';

const at = (latitude: number, longitude: number) => ({
  timeZone: 'Europe/Berlin',
  location: { latitude, longitude },
});
const HAMBURG = at(53.55, 9.99);
const planFor = async (members: object[], terms: object = HAMBURG) =>
  (await plan({ community: writeCommunity(members, {}, terms) })).variants;
const expectWithin = (value: number, expected: number, percent: number) =>
  expect(Math.abs((100 * value) / expected - 100), `${value} against ${expected}`).toBeLessThan(percent);

describe('the local climate', () => {
  // PVGIS, (c) European Union, at 14 % losses. Berlin and Porto are converted from 17.51 %.
  it.each([
    ['Edinburgh', 55.95, -3.19, 42, 909],
    ['Manchester', 53.48, -2.24, 39, 888],
    ['Berlin', 52.52, 13.4, 35, 1049],
    ['London', 51.51, -0.13, 40, 1023],
    ['Paris', 48.85, 2.35, 39, 1146],
    ['Linz', 48.31, 14.29, 30, 1134],
    ['Graz', 47.07, 15.44, 30, 1211],
    ['Turin', 45.07, 7.68, 40, 1430],
    ['Porto', 41.16, -8.63, 35, 1509],
    ['Oslo', 59.91, 10.75, 54, 948],
    ['Warsaw', 52.23, 21.01, 47, 1045],
    ['Madrid', 40.42, -3.7, 36, 1620],
    ['Lisbon', 38.72, -9.14, 35, 1579],
  ])('gives a south roof in %s the yield of PVGIS', async (_, latitude, longitude, tilt, kwh) => {
    const [today] = await planFor(
      [{ name: 'Roof', load: null, pv: { kwp: 1, tilt } }],
      at(latitude, longitude),
    );
    expectWithin(today.pvKwh, kwh, 10);
  });

  it('gives Seville more sun and less heating than Hamburg', async () => {
    const home = [{ name: 'D', home: { residents: 4, areaM2: 130, heating: 'heat_pump' }, pv: { kwp: 1 } }];
    const [[hamburg], [seville]] = [await planFor(home), await planFor(home, at(37.39, -5.99))];
    expectWithin(hamburg.pvKwh, 950, 7);
    expect(seville.pvKwh).toBeGreaterThan(1500);
    expect(seville.loadKwh).toBeLessThan(0.8 * hamburg.loadKwh);
  });
});

describe('modelled homes', () => {
  it('use and yield the same if they are equal', async () => {
    const [{ members }] = await planFor([...'ABCD'].map((name) => ({ name, pv: { kwp: 3 } })));
    for (const { loadKwh, pvKwh } of members) {
      expectWithin(loadKwh, members[0].loadKwh, 0.5);
      expect(pvKwh).toBe(members[0].pvKwh);
    }
  });

  it('give the same result under other names and in another order', async () => {
    const outcome = async (members: object[], name: string) => {
      const roof = {
        name: 'Roof',
        changeMembers: [{ name, pv: { addKwp: 5 } }],
        investment: 7000,
        lifetimeYears: 25,
      };
      const period = { from: '2025-05-01', to: '2025-05-14' };
      return (await planFor(members, { ...HAMBURG, period, variants: [roof] }))[1].comparison.netted;
    };
    const first = await outcome([{ name: 'A' }, { name: 'B' }, { name: 'C', home: { residents: 1 } }], 'A');
    const second = await outcome([{ name: 'X', home: { residents: 1 } }, { name: 'Y' }, { name: 'Z' }], 'Z');
    expect(second.yearlyGain).toBe(first.yearlyGain);
    expectWithin(second.ownersYearlyGain, first.ownersYearlyGain, 0.01);
  });

  it.each([
    [600, 'natural_gas'],
    [9000, 'heat_pump'],
    [60_000, 'electric'],
  ])('use a stated %i kWh a year with %s', async (kwhPerYear, heating) => {
    const [today] = await planFor([{ name: 'A', home: { kwhPerYear, heating } }], at(59.91, 10.75));
    expectWithin(today.loadKwh, kwhPerYear, 0.5);
  });

  it("add a variant's heat pump to today's bill, and its panels to today's yield", async () => {
    const change = {
      name: 'A',
      home: { heating: 'heat_pump' },
      pv: { addKwp: 2, azimuth: 90, kwhPerKwp: 700 },
    };
    const [today, variant] = await planFor(
      [{ name: 'A', home: { kwhPerYear: 3000 }, pv: { kwp: 5, kwhPerKwp: 1100 } }],
      {
        ...HAMBURG,
        variants: [{ name: 'v', changeMembers: [change] }],
      },
    );
    expectWithin(today.pvKwh, 5500, 0.2);
    expectWithin(variant.pvKwh, 5500 + 1400, 0.2);
    expect(variant.loadKwh).toBeGreaterThan(3000 + 1500);
  });
});

describe('a roof that one of six neighbours pays for', () => {
  const day = (of: (hour: number) => number) => meterCsv(Array.from({ length: 24 }, (_, hour) => of(hour)));
  const files = { 'load.csv': day(() => 0.5), 'pv.csv': day((hour) => (hour >= 9 && hour < 15 ? 3 : 0)) };
  const members = [...'ABCDEF'].map((name) => ({ name, load: { file: 'load.csv', stamp: 'start' } }));
  const pv = { kwp: 6, file: 'pv.csv', stamp: 'start' };

  it("leads the page with the owner's payback, and states the assumptions", async () => {
    const variants = [
      { name: 'Roof', changeMembers: [{ name: 'A', pv }], investment: 12_000, lifetimeYears: 25 },
    ];
    const community = writeCommunity(members, files, { variants });
    const out = join(dirname(community), 'plan');
    const report = await plan({ community, out });

    // Each day the owner uses 3 kWh at 0.30 and sells 15 at 0.19; pessimistically 3 at 0.24 and 13.2 at 0.152.
    expect(report.variants[1].comparison).toMatchObject({
      netted: {
        yearlyGain: 1971,
        paybackYears: 6.0883,
        ownersYearlyGain: 1368.75,
        ownersPaybackYears: 8.7671,
      },
      pessimistic: { ownersYearlyGain: expect.closeTo(995.14, -0.5) },
    });
    expect(report.variants[0]).toMatchObject({ uncontrolledCost: 21.6 });

    const [page] = readFileSync(join(out, 'report.html'), 'utf8').split('class="appendix"');
    expect(page).toMatch(/class="headline">[^<]*after 8.8 years/);
    for (const text of ['1,095 kWh per kWp', 'no charges', 'Upkeep: none', 'Uncontrolled cost'])
      expect(page).toContain(text);
    expect(page).not.toMatch(/save nothing|Cost alone/);
  });

  it('deducts upkeep in a sweep', async () => {
    const community = writeCommunity([{ ...members[0], pv }, ...members.slice(1)], files);
    const { sweep } = await plan({ community, sweep: 'member=A,pv=6,pvCost=1000,pvUpkeep=20' });
    // 18 more kWh a day are sold at 0.08.
    expect(sweep.points[0]).toMatchObject({
      yearlyGain: { netted: 405.6 },
      ownersPaybackYears: { netted: 14.7929 },
    });
  });
});

it.each([{}, { battery: { kwh: 5 } }])(
  'charges the fee to a first roof, beside a home with %j',
  async (devices) => {
    const members = [
      { name: 'Farm', ...devices },
      { name: 'Flat', home: { kwhPerYear: 600 } },
    ];
    const planWith = (feePerMonth: number) =>
      planFor(members, {
        ...HAMBURG,
        billing: { model: 'own-suppliers', buyPerKwh: 0.2, sellPerKwh: 0.1, feePerMonth, vatPercent: 20 },
        variants: [{ name: 'Roof', changeMembers: [{ name: 'Farm', pv: { addKwp: 12 } }] }],
      });
    const [[, free], [today, { comparison }]] = [await planWith(0), await planWith(2)];

    // Twelve fees of 2.00 with VAT are 28.80.
    expect(today.saving).toEqual({ netted: 0, optimum: 0 });
    expect(
      free.comparison.members[1].yearlyGain.netted - comparison.members[1].yearlyGain.netted,
    ).toBeCloseTo(28.8, 1);
    expect(free.comparison.optimum.yearlyGain - comparison.optimum.yearlyGain).toBeCloseTo(57.6, 1);
    expect(comparison.losers).toEqual(['Flat']);
  },
);
