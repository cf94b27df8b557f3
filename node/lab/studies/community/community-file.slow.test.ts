import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { Genesis } from '../../../chain/protocol/types.ts';
import { pastOf } from '../../../daemon/roles/member/household-history.ts';
import { presetOf } from '../../../inputs/community/configured.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { buildGenesis } from '../../../inputs/community/genesis.ts';
import { parseManifest } from '../../../inputs/community/manifest-file.ts';
import { loadRunPrices } from '../../../inputs/community/prices.ts';
import { drawCommunity } from '../market/drawn-community.ts';
import { simulateCommunity } from './run.ts';
import { communityOf } from './simulated-community.ts';

const source = (file: string) => ({ file, column: 'energy_kwh' });
const MEMBERS = [
  { name: '=1+1', export: source('a.csv') },
  { name: 'Müller & Söhne', load: source('b.csv'), creditLimit: 12.5 },
];
const FILES = { 'a.csv': meterCsv([1, 3], 30), 'b.csv': meterCsv([2, 2], 30) };

it.each([15, 30, 60])('builds a genesis of %i-minute steps with ten miners and no names', (stepMinutes) => {
  const community = loadCommunity(writeCommunity(MEMBERS, FILES, { stepMinutes }));
  const { genesis, manifest } = drawCommunity('demo', '1', null, { community });
  expect(genesis.miners).toHaveLength(10);
  expect(genesis.grantNanoEur).toBe(0n);
  expect(genesis.members.slice(0, 3)).toMatchObject([
    { latitudeMicroDeg: 34_090_000, longitudeMicroDeg: -117_440_000, creditLimitNanoEur: 10n ** 18n },
    { creditLimitNanoEur: 12_500_000_000n },
    { connectionW: 0 },
  ]);
  expect(new TextDecoder().decode(Genesis.serialize(genesis))).not.toMatch(/Müller|=1\+1|Elm Street|\.csv/);
  expect(buildGenesis(parseManifest(JSON.stringify(manifest), 'manifest.json'))).toEqual(genesis);
});

it('settles the measured energy of the households alone', async () => {
  const community = loadCommunity(writeCommunity(MEMBERS, FILES, { stepMinutes: 30 }));
  const given = { preset: 'demo', seed: '1', steps: undefined, community };
  const { files, summary } = await simulateCommunity(given, new AbortController().signal);
  expect(summary.checks.filter(({ ok }) => !ok)).toEqual([]);
  const rows = parse<Record<string, string>>(files['prosumer_stats.csv']!, { columns: true });
  expect(rows.map((row) => [row.hour, row.name, row.import_wh, row.export_wh])).toEqual([
    ['0', "'=1+1", '0', '1000'],
    ['0', 'Müller & Söhne', '2000', '0'],
    ['0', "'=1+1", '0', '3000'],
    ['0', 'Müller & Söhne', '2000', '0'],
  ]);
  // 1 kWh bought at 0.30 and 1 kWh sold at 0.08.
  expect(rows.reduce((sum, row) => sum + Number(row.cost_nano_eur), 0)).toBe(220_000_000);
});

it('counts the change of level from the charge with which a battery begins', async () => {
  const battery = { kwh: 10, kw: 10, initialKwh: 6, roundTripEfficiency: 1 };
  const community = loadCommunity(writeCommunity([{ ...MEMBERS[1], battery }], FILES, { stepMinutes: 30 }));
  const given = { preset: 'demo', seed: '1', steps: undefined, community };
  const { files, summary } = await simulateCommunity(given, new AbortController().signal);
  const rows = parse<Record<string, string>>(files['prosumer_stats.csv']!, { columns: true });

  // Without losses, the level falls by what the battery gave.
  const changeWh = Number(rows.at(-1)!.battery_level_wh) - 6000;
  expect(changeWh).toBeLessThan(0);
  expect(summary.overview).toMatchObject({ batteryLevelChangeWh: changeWh, netChargedWh: changeWh });
});

it('gives a synthetic home in Canberra its local sun and winter', () => {
  const week = (from: string) => {
    const terms = {
      timeZone: 'Australia/Sydney',
      location: { latitude: -35.28, longitude: 149.13 },
      period: { from },
    };
    const community = loadCommunity(
      writeCommunity([{ name: 'a', pv: { kwp: 1 }, home: { heating: 'electric' } }], {}, terms),
    );
    const {
      document: { genesis },
      nodes,
    } = communityOf('demo', '1', null, { community });
    return pastOf({ ...nodes[0]!, genesis, member: genesis.members[0]! }, 0);
  };
  const [july, january] = [week('2025-07-15'), week('2025-01-15')];
  const load = (steps: typeof july) => steps.reduce((sum, { loadWh }) => sum + loadWh, 0);
  expect(load(july)).toBeGreaterThan(2 * load(january));
  const pv = july.map(({ pvWh }) => pvWh);
  expect(Math.max(...pv)).toBeGreaterThan(400);
  expect([10, 11, 12, 13]).toContain(pv.indexOf(Math.max(...pv)) % 24);
});

async function simulateFlows(members: object[], files: Record<string, string>, terms: object) {
  const community = loadCommunity(writeCommunity(members, files, terms));
  const prices = await loadRunPrices(presetOf({ preset: 'demo', config: null, community: community.plan }), {
    community,
  });
  const run = await simulateCommunity(
    { preset: 'demo', seed: '1', steps: 4, community, prices },
    new AbortController().signal,
  );
  expect(run.summary.checks.filter(({ ok }) => !ok)).toEqual([]);

  const rows = parse<Record<string, string>>(run.files['prosumer_stats.csv']!, { columns: true });
  return rows
    .filter(({ name }) => name === 'Store')
    .map((row) => Number(row.import_wh) - Number(row.export_wh));
}

it('lets a battery cancel the flow at the main meter', async () => {
  const members = [
    { name: 'Flat', load: source('a.csv') },
    { name: 'Store', load: null, connectionKw: 20, battery: { kwh: 200, kw: 10, initialKwh: 200 } },
  ];
  const flowsWh = await simulateFlows(members, { 'a.csv': meterCsv([3, 0.1, 2, 1]) }, { mainMeter: true });

  expect(flowsWh).toEqual([-3000, -100, -2000, -1000]);
});

it('lets a battery charge for a published price peak', async () => {
  const members = [
    { name: 'Flat', load: source('a.csv') },
    { name: 'Store', load: null, battery: { kwh: 2, kw: 2, roundTripEfficiency: 1, initialKwh: 0 } },
  ];
  const files = {
    'a.csv': meterCsv([0, 0, 0, 0]),
    'p.csv': meterCsv([300, 200, 300, 900, ...Array(20).fill(300)]).replace('energy_kwh', 'price_eur_mwh'),
  };
  const tariff = { wholesale: { buyFactor: 1, feedInFactor: 1 }, networkPerKwh: 0.2 };
  const prices = { file: 'p.csv', timeZone: 'America/Los_Angeles' };

  expect(await simulateFlows(members, files, { tariff, prices })).toEqual([0, 2000, 0, -2000]);
});
