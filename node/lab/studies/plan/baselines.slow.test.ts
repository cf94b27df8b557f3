import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { loadVariant } from '../../../inputs/community/file/variants.ts';
import { plan } from '../../../library/plan.ts';
import { simulate } from '../../../library/simulate.ts';
import { sum } from '../../../platform/util/sums.ts';
import { communityOf } from '../community/simulated-community.ts';
import { studyCommunity } from '../market/community.ts';
import { loserSentences } from './tables.ts';

const day = (of: (hour: number) => number) => meterCsv(Array.from({ length: 24 }, (_, hour) => of(hour)));
const FILES = { 'load.csv': day(() => 1), 'pv.csv': day((hour) => (hour >= 10 && hour < 14 ? 3 : 0)) };
const load = { file: 'load.csv', stamp: 'start' };
const pv = { file: 'pv.csv', stamp: 'start', kwp: 3 };
const FARM = { name: 'Farm', load, pv };
const FLAT = { name: 'Flat', load };
const FIXED = { buyPerKwh: 0.3, feedInPerKwh: 0.08 };
const CHEAP_NIGHT = { ...FIXED, bands: [{ from: '02:00', until: '05:00', buyPerKwh: 0.1 }] };
const ev = { from: '00:00', until: '06:00', kwhPerDay: 4, kw: 4 };

it('prints each saving beside the cost that it is measured against', async () => {
  const community = writeCommunity([FARM, { ...FLAT, ev }], FILES, { tariff: CHEAP_NIGHT });
  const out = join(dirname(community), 'plan');
  await plan({ community, out });
  const text = readFileSync(join(out, 'report.html'), 'utf8').replace(/(<[^>]+>|\s)+/g, ' ');
  // A day alone costs 4.76 and 7.80. Sharing saves 0.88, and charging the car later 0.80.
  expect(text).toContain('electric car 2,847.00 160.60 5.6 % 292.00');
  expect(text).toContain('Total 4,584.40 321.20 7.0 % 292.00 Total, at best 4,292.40 321.20 7.5 %');
  expect(text).toContain('7.0 % of the 4,584.40 EUR');
  expect(text).not.toContain('already includes it');
});

it('does not credit the first battery with curtailing a plant', async () => {
  const battery = { kwh: 1, roundTripEfficiency: 1 };
  const variants = [{ name: 'v', changeMembers: [{ name: 'Farm', battery }] }];
  const prices = day(() => -100)
    .replace('energy_kwh', 'price_eur_mwh')
    .replaceAll(',-', '-07:00,-');
  const tariff = { buyPerKwh: 0.4, wholesale: { feedInFactor: 1 } };
  const community = writeCommunity(
    [{ ...FARM, exportLimitKw: 5 }],
    { ...FILES, 'prices.csv': prices },
    { variants, tariff, prices: { file: 'prices.csv' } },
  );
  const report = await plan({ community, sweep: 'member=Farm,battery=1' });
  // One kWh a day is used at 0.30 instead of exported at -0.10. Curtailing would gain 292 a year.
  expect(report.variants[1]!.comparison!.optimum.yearlyGain).toBe(146);
  expect(report.sweep!.points.at(-1)!.yearlyGain.optimum).toBe(146);
  expect(report.warnings).toContainEqual(expect.stringContaining('energy left in a battery'));
});

it("pays a community of one nothing of Italy's incentive", async () => {
  const quarters = (of: (i: number) => number) =>
    meterCsv(
      Array.from({ length: 96 }, (_, i) => of(i)),
      15,
    );
  const files = {
    'load.csv': quarters(() => 0.25),
    'pv.csv': quarters((i) => (i >= 40 && i < 56 ? i % 2 : 0)),
  };
  const tariff = { ...FIXED, incentive: { scheme: 'italy', zone: 'north' } };
  const community = writeCommunity([FARM], files, { stepMinutes: 15, tariff });
  expect((await plan({ community })).variants[0]!.saving).toEqual({ netted: 0, optimum: 0 });
  const study = await simulate({ community });
  expect(study.total).toMatchObject({ savingNanoEur: '0', incentiveNanoEur: '0' });
  expect(study.optimum!.costNanoEur).toBe(study.total.standAloneCostNanoEur);
});

it('names the member whose devices gain less under another tariff', async () => {
  const variants = [{ name: 'v', tariff: { ...FIXED, buyPerKwh: 0.27 } }];
  const community = writeCommunity(
    [
      { ...FLAT, ev },
      { name: 'Shop', load },
    ],
    FILES,
    { tariff: CHEAP_NIGHT, variants },
  );
  const { comparison } = (await plan({ community })).variants[1]!;
  // A day at 0.27 costs the flat 7.56, against 7.80 today, or 7.00 with the car charged later.
  expect(comparison!.members[0]!.yearlyGain).toEqual({ netted: 87.6, optimum: -204.4 });
  expect(comparison!.possibleLosers).toEqual(['Flat']);
});

it('reports that a loss from coordination can fall on any member', async () => {
  const store = { name: 'Store', load: null, battery: { kwh: 4, roundTripEfficiency: 1 } };
  const community = writeCommunity([FARM, FLAT, store], FILES, {
    variants: [{ name: 'v', removeMembers: ['Store'] }],
  });
  const variant = (await plan({ community })).variants[1]!;
  expect(variant.comparison).toMatchObject({
    netted: { yearlyGain: 0 },
    optimum: { yearlyGain: -321.2 },
    possibleLosers: ['Farm', 'Flat', 'Store'],
  });
  expect(loserSentences(variant)[0]).toContain('Farm (a part of the undivided loss)');
});

const STREET = {
  period: { from: '2024-06-10', to: '2024-06-11' },
  variants: [{ name: 'v', removeMembers: ['A'], addMembers: [{ name: 'D' }] }],
};
const modelledStreet = () => writeCommunity([{ name: 'A' }, { name: 'B' }, { name: 'C' }], {}, STREET);

it("gives a variant's homes the same habits in the plan and in its test command", async () => {
  const path = modelledStreet();
  const loadsOf = (variant: string) => {
    const community = loadVariant(path, variant);
    return [
      ...studyCommunity({ preset: 'demo', config: null, seed: '42', steps: 48, community }).exogenous.loadWh,
    ];
  };
  const [today, changed] = [loadsOf('today'), loadsOf('v')];
  expect(changed.slice(0, 96)).toEqual(today.slice(48));
  expect(changed.slice(96)).not.toEqual(today.slice(96));
  expect((await plan({ community: path })).variants[1]!.loadKwh).toBe(sum(changed) / 1000);
});

it("keeps today's seeds in a full simulation, and gives a newcomer its own", () => {
  const path = modelledStreet();
  const seedsOf = (variant: string) =>
    communityOf('demo', '42', null, { community: loadVariant(path, variant) }).nodes.map(
      ({ config }) => config.household?.seed,
    );
  const [today, changed] = [seedsOf('today'), seedsOf('v')];
  expect(changed.slice(0, 2)).toEqual(today.slice(1, 3));
  expect(today).not.toContain(changed[2]);
});
