/** Two batteries on real nodes follow a simulated main meter over MQTT, and plan on published prices. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { meterCsv, writeCommunity } from '../../node/inputs/community/file/testing/files.ts';
import { startTestnet } from '../kit/index.ts';
import { build, wattmesh } from '../testing/daemon.ts';

/** Far more than the flat is forecast to use in its first hours, so trades alone cannot cover it. */
const LOAD_KWH = 6;
const STORE = { load: null, connectionKw: 20, battery: { kwh: 200, kw: 10, initialKwh: 200 } };
const MEMBERS = [
  { name: 'Flat', connectionKw: 20, load: { file: 'flat.csv', column: 'energy_kwh' } },
  { name: 'Cellar', ...STORE },
  { name: 'Garage', ...STORE },
];
const FILES = {
  'flat.csv': meterCsv(Array(24).fill(LOAD_KWH)),
  'prices.csv': meterCsv(Array(48).fill(100)).replace('energy_kwh', 'price_eur_mwh'),
};
const TERMS = {
  mainMeter: true,
  timeZone: 'UTC',
  tariff: { wholesale: { buyFactor: 1, feedInFactor: 0.5 }, networkPerKwh: 0.2 },
  prices: { file: 'prices.csv', timeZone: 'UTC' },
};

it('covers a load that was not traded', async () => {
  await build();
  const net = await startTestnet({
    community: writeCommunity(MEMBERS, FILES, TERMS),
    miners: 3,
    singleProcess: true,
  });
  onTestFinished(net.close);
  const { call } = net.node('n02');

  const fetchReading = async (id: string, fromStep: number) =>
    (await call('prosumer_getStatement', { id, fromStep })).readings[0];
  const exportsWh: number[][] = [];
  const isCovered = ([a = 0, b = 0]: number[]) =>
    Math.min(a, b) > 1000 && Math.abs(a + b - 1000 * LOAD_KWH) < 600;
  for (let step = 0; step < 4 && !exportsWh.some(isCovered); step++) {
    await net.advance({ toStep: step });
    const readings = await Promise.all(['p-0001', 'p-0002'].map((id) => fetchReading(id, step)));
    exportsWh.push(readings.map((reading) => reading!.exportWh - reading!.importWh));
  }
  expect(exportsWh.some(isCovered), JSON.stringify(exportsWh)).toBe(true);

  const { out } = await wattmesh('status', '--data-dir', join(net.dir, 'nodes/n02'));
  expect(out).toMatch(/prices +published until 2024-06-11/);
});
