import { expect, it } from 'vitest';
import { BID } from '../../../chain/market/clearing/interface.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { knowledgeOf, pricingOf, studyCommunity } from '../market/community.ts';
import { runStudy } from '../market/run.ts';
import { summariseStudy } from '../summary.ts';

it('prices a study under seasons, own tariffs, monthly charges and an export limit', async () => {
  const series = (kwh: number) => meterCsv(new Array(48).fill(kwh), 60, '2024-06-30');
  const members = [
    { name: 'roof', load: null, pv: { file: 'pv.csv', column: 'energy_kwh' }, exportLimitKw: 1 },
    { name: 'flat', load: { file: 'load.csv' } },
    {
      name: 'shop',
      load: { file: 'load.csv' },
      tariff: { buyPerKwh: 0.2, standingPerMonth: 9.3, peakPerKwMonth: 4.65 },
    },
  ];
  const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.1, bands: [{ months: 'jul', buyPerKwh: 0.5 }] };
  const community = loadCommunity(
    writeCommunity(members, { 'pv.csv': series(3), 'load.csv': series(2) }, { tariff }),
  );
  const studied = studyCommunity({ preset: 'demo', config: null, seed: '1', steps: 48, community });
  // The replay also checks the buffered state against the plain one.
  const options = {
    forecast: undefined,
    sizing: undefined,
    battery: undefined,
    replay: true,
    optimum: false,
  };
  const { savings } = await summariseStudy(studied, options, new AbortController().signal);
  const eur = (nanoEur: string) => Number((Number(nanoEur) / 1e9).toFixed(2));
  // The shop: 96 kWh at 0.20, and 18.60 a month for one day of June and one of July.
  expect(savings.members.map((row) => eur(row.standAloneCostNanoEur))).toEqual([-4.8, 38.4, 20.42]);
  // Each consumer receives 12 kWh a day: the flat saves 0.20 and 0.40 on them, the shop 0.10.
  expect(eur(savings.total.savingNanoEur)).toBe(9.6);
  expect(eur(savings.nettedCostNanoEur)).toBe(44.42);
  expect(savings.members.map((row) => row.curtailedWh)).toEqual([96_000, 0, 0]);
});

it('places no bid for a plant without consumption', async () => {
  const series = (kwh: number) => meterCsv(new Array(24).fill(kwh), 60, '2024-06-30');
  const members = [
    { name: 'roof', load: null, pv: { kwp: 3 } },
    { name: 'flat', load: { file: 'load.csv' } },
  ];
  const community = loadCommunity(writeCommunity(members, { 'load.csv': series(1) }));
  const studied = studyCommunity({ preset: 'demo', config: null, seed: '1', steps: 24, community });
  const bidders = new Set<number>();
  await runStudy({
    ...studied,
    ...knowledgeOf(studied, { forecast: 'own', sizing: undefined, battery: undefined }),
    pricing: pricingOf(studied, null),
    replay: false,
    onStep({ orders }) {
      for (const { account, side } of orders) if (side === BID) bidders.add(account);
    },
  });
  expect([...bidders]).toEqual([1]);
});
