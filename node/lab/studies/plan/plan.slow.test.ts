import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { loadVariant } from '../../../inputs/community/file/variants.ts';
import { plan } from '../../../library/plan.ts';

const day = (of: (hour: number) => number) => meterCsv(Array.from({ length: 24 }, (_, hour) => of(hour)));
const isNoon = (hour: number) => hour >= 10 && hour < 14;
const FILES = { 'load.csv': day(() => 1), 'pv.csv': day((hour) => (isNoon(hour) ? 3 : 0)) };
const load = { file: 'load.csv', stamp: 'start' };
const pv = { file: 'pv.csv', stamp: 'start', kwp: 3 };
/** Each draws 1 kWh an hour. For four hours the farm exports 2, which the other two take: 8 kWh x 0.22 saved. */
const MEMBERS = [
  { name: 'Farm', load, pv },
  { name: 'Flat', load },
  { name: '<b>Shop', load },
];

const fileWith = (variants: object[], terms = {}, members: object[] = MEMBERS) =>
  writeCommunity(members, FILES, { variants, ...terms });
const planOf = async (variant: object, terms = {}, members: object[] = MEMBERS) =>
  (await plan({ community: fileWith([{ name: 'v', ...variant }], terms, members) })).variants[1]!;
const gains = ({ comparison }, name = 'netted') => comparison.members.map((each) => each.yearlyGain[name]);

describe("today's community", () => {
  it('matches the costs computed by hand, and is flagged as seasonal', async () => {
    const report = await plan({ community: fileWith([]) });
    expect(report).toMatchObject({ days: 1, isSeasonal: true, currency: 'EUR' });
    expect(report.variants).toMatchObject([
      {
        name: 'today',
        uncontrolledCost: 19.76,
        bestAloneCost: 19.76,
        nettedCost: 18,
        optimumCost: 18,
        saving: { netted: 1.76, optimum: 1.76 },
        selfSufficiency: { netted: 0.1667 },
        members: [{ saving: 0.88 }, { saving: 0.44 }, { saving: 0.44 }],
      },
    ]);
  });

  it('saves nothing with one member, whatever its devices gain', async () => {
    const ev = { from: '06:00', until: '16:00', kwhPerDay: 4, kw: 4 };
    const [today] = (await plan({ community: fileWith([], {}, [{ ...MEMBERS[0], ev }]) })).variants;
    expect(today).toMatchObject({ bestAloneCost: 6.56, controlledAloneCost: 5.68, optimumCost: 5.68 });
    expect(today!.saving).toEqual({ netted: 0, optimum: 0 });
  });

  it('names a producer whose feed-in price is above the pool price', async () => {
    const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.25, standingPerMonth: 30 };
    const members = [{ ...MEMBERS[0], tariff }, ...MEMBERS.slice(1)];
    const [today] = (await plan({ community: fileWith([], {}, members) })).variants;
    expect(today!.losers).toEqual(['Farm']);
    expect(today!.members[0]).toMatchObject({ uncontrolledCost: 6 - 2 + 1, saving: -0.48 });
  });
});

describe('a variant', () => {
  it("has a spreadsheet's payback and net present value, and divides the return among its owners", async () => {
    const changeMembers = [{ name: 'Farm', pv: { kwp: 6 } }];
    const terms = { investment: 3000, lifetimeYears: 20, runningCostPerYear: 50.4 };
    const owners = { Farm: 25, Flat: 75 };
    const variant = await planOf({ changeMembers, ...terms, owners }, { planning: { discountPercent: 5 } });
    // 12 kWh a day are sold at 0.08. PV(5%, 20, -300) is 3738.66.
    expect(variant.comparison!.netted).toMatchObject({
      yearlyGain: 300,
      paybackYears: 10,
      netPresentValue: 738.66,
      co2AvoidedKgPerYear: 919.8,
    });
    expect(gains(variant)).toEqual([75, 225, 0]);
    expect(variant.comparison!.members.map(({ investment }) => investment)).toEqual([750, 2250, 0]);
  });

  it('counts a community battery in the optimum only, for equal owners', async () => {
    const store = { name: 'Store', load: null, battery: { kwh: 4, roundTripEfficiency: 1 } };
    const variant = await planOf(
      { addMembers: [store], investment: 900, lifetimeYears: 10 },
      {},
      MEMBERS.slice(0, 2),
    );
    expect(variant.comparison).toMatchObject({
      netted: { yearlyGain: 0, paybackYears: null, netPresentValue: -900 },
      optimum: { yearlyGain: 321.2 },
      losers: [],
      possibleLosers: ['Farm', 'Flat'],
    });
    expect(gains(variant, 'optimum')).toEqual([160.6, 160.6, 0]);
  });

  it('compares the same people when members join or leave', async () => {
    const joined = await planOf({ addMembers: [MEMBERS[2]] }, {}, MEMBERS.slice(0, 2));
    expect(gains(joined)).toEqual([160.6, 0, 160.6]);
    expect(joined.comparison!.netted).toMatchObject({ yearlyGain: 321.2, co2AvoidedKgPerYear: 0 });
    const left = await planOf({ removeMembers: ['<b>Shop'] });
    expect(gains(left)).toEqual([-160.6, 0, -160.6]);
    expect(left.comparison!.losers).toEqual(['Farm', '<b>Shop']);
  });

  it('adds PV and a battery to a member with only import and export data', async () => {
    const farm = { name: 'Farm', import: load, export: { file: 'pv.csv', stamp: 'start' } };
    const changeMembers = [{ name: 'Farm', pv: { addKwp: 5 }, battery: { kwh: 5 } }];
    const variant = await planOf({ changeMembers }, {}, [farm, MEMBERS[1]!]);
    expect(variant.pvKwh).toBeGreaterThan(12 + 5);
    expect(variant.comparison!.netted.yearlyGain).toBeGreaterThan(365 * 5 * 0.08);
  });

  it('is an ordinary community for a simulation', () => {
    const path = fileWith([{ name: 'v', changeMembers: [{ name: 'Farm', pv: { addKwp: 3 } }] }]);
    expect(loadVariant(path, 'v').models[0]!.series!.pvWh![10]).toBe(6000);
    expect(() => loadVariant(path, 'w')).toThrow('has no variant "w"');
  });

  it.each([
    [{}, 'variants[0]: changes nothing'],
    [{ removeMembers: ['Nobody'] }, 'removeMembers[0]: no member is named "Nobody"'],
    [{ removeMembers: ['Flat'], investment: 1 }, 'investment: needs a lifetime'],
    [{ removeMembers: ['Flat'], owners: { Farm: 0.5, Flat: 0.5 } }, 'the shares add up to 1'],
    [{ removeMembers: ['Flat'], owners: { Bank: 100 } }, 'owners.Bank: no member is named'],
    [{ changeMembers: [{ name: 'Farm', pv: { kwp: 3 } }] }, 'changeMembers[0].pv: has no effect'],
    [{ changeMembers: [{ name: 'Farm', pv: { kwp: 2 } }] }, "is below the measured plant's 3 kWp"],
    [{ changeMembers: [{ name: 'Flat', battery: null }] }, 'changeMembers[0].battery: has no effect'],
    [{ changeMembers: [{ name: 'Flat', battery: { kw: 3 } }] }, 'changeMembers[0].battery.kwh: is missing'],
    [{ addMembers: [{ name: 'Flat' }] }, '"Flat" is a member already'],
    [{ tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08 } }, 'variants[0].tariff: has no effect'],
  ])('refuses %j', async (variant, message) => {
    await expect(planOf(variant)).rejects.toThrow(message);
  });

  it('warns when it changes no cost', async () => {
    const variants = [{ name: 'v', changeMembers: [{ name: 'Farm', exportLimitKw: 50 }] }];
    expect((await plan({ community: fileWith(variants) })).warnings).toContain(
      'variant "v": it changes no cost',
    );
  });
});

describe('a sweep', () => {
  it('values every size, reports progress, and writes a chart with names as text', async () => {
    const community = fileWith([]);
    const out = join(dirname(community), 'plan');
    const completed: number[] = [];
    const sweep = 'pv=0:3:3,battery=4,member=Farm,pvCost=1000,batteryCost=100,pvYears=10,batteryYears=1';
    const report = await plan({ community, out, sweep, onProgress: (now) => completed.push(now.completed) });
    expect(completed).toEqual([1, 2, 3, 4, 5]);
    // PV(3%, 10, -350.4) is 2988.98.
    expect(report.sweep!.points[2]).toMatchObject({
      pvKwp: 3,
      batteryKwh: 0,
      yearlyGain: { netted: 350.4, optimum: 350.4 },
      netPresentValue: { netted: -11.02 },
    });
    const page = readFileSync(join(out, 'report.html'), 'utf8');
    expect([page.includes('&lt;b&gt;Shop'), page.includes('<b>'), page.includes('<svg')]).toEqual([
      true,
      false,
      true,
    ]);
    await plan({ community, out });
    expect(existsSync(join(out, 'sweep.csv'))).toBe(false);
  });

  it.each([
    ['pv=10:0:5', 'is not a range'],
    ['pv=ten', 'where a number belongs'],
    ['pv=5,battery=5,pvCost=1', 'batteryCost is missing'],
    ['pv=5,batteryCost=1,pvCost=1', 'batteryCost has no effect'],
    ['pv=5,member=Mill', 'no member is named "Mill"'],
  ])('refuses %s', async (sweep, message) => {
    await expect(plan({ community: fileWith([]), sweep })).rejects.toThrow(message);
  });
});
