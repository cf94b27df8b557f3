/** Two batteries on real nodes follow a simulated main meter over MQTT, and plan on published prices. */
import { expect, it, onTestFinished } from 'vitest';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { meterCsv, writeCommunity } from '../../node/inputs/community/file/testing/files.ts';
import type { UpNode } from '../launcher/up.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';
import { untilChain } from '../testing/until-chain.ts';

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
  const { dir, remove } = makeTestnetHome();
  onTestFinished(remove);
  const options = ['--dir', dir, '--community', writeCommunity(MEMBERS, FILES, TERMS), '--miners', '3'];
  const { nodes } = await ask<{ nodes: UpNode[] }>('testnet', 'up', ...options);
  const { call } = clientOf({ url: nodes[1]!.rpc, timeoutMs: 60_000 });

  const fetchReading = async (id: string, fromStep: number) =>
    (await call('prosumer_getStatement', { id, fromStep })).readings[0];
  const exportsWh: number[][] = [];
  const isCovered = ([a = 0, b = 0]: number[]) =>
    Math.min(a, b) > 1000 && Math.abs(a + b - 1000 * LOAD_KWH) < 600;
  // A busy machine can make a node miss a step.
  for (let step = 0; step < 4 && !exportsWh.some(isCovered); step++) {
    await untilChain(
      { call },
      `step ${step} is settled`,
      async () => (await fetchReading('p-0001', step)) !== undefined,
    );
    const readings = await Promise.all(['p-0001', 'p-0002'].map((id) => fetchReading(id, step)));
    exportsWh.push(readings.map((reading) => reading!.exportWh - reading!.importWh));
  }
  expect(exportsWh.some(isCovered), JSON.stringify(exportsWh)).toBe(true);

  const { out } = await wattmesh('status', '--data-dir', nodes[1]!.dataDir);
  expect(out).toMatch(/prices +published until 2024-06-11/);
}, 600_000);
