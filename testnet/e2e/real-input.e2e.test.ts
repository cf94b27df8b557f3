/** Four miners bill a replayed Tasmota meter at the prices of an ENTSO-E quarter-hour file. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { connectAsync } from 'mqtt';
import { expect, it, onTestFinished } from 'vitest';
import { deliveryStartMs, stepAt } from '../../node/chain/market/windows.ts';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { readGenesis } from '../../node/daemon/store/chain/open-chain.ts';
import type { UpNode } from '../launcher/up.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';
import { untilChain } from '../testing/until-chain.ts';

const MEMBER = 'p-0005';
/** Two days of quarter-hours from local midnight, in EUR/MWh. Step 0 of the demo is the hour from 09:00. */
const QUARTERS = Array.from({ length: 192 }, (_, i) => 60 + 40 * (i % 4) + Math.floor(i / 4));
const PRICES = `<Publication_MarketDocument xmlns="urn:iec62325.351:tc57wg16:451-3:publicationdocument:7:3">
<type>A44</type><TimeSeries><in_Domain.mRID codingScheme="A01">10Y1001A1001A73I</in_Domain.mRID>
<currency_Unit.name>EUR</currency_Unit.name><price_Measure_Unit.name>MWH</price_Measure_Unit.name>
<Period><timeInterval><start>2025-08-14T22:00Z</start><end>2025-08-16T22:00Z</end></timeInterval>
<resolution>PT15M</resolution>
${QUARTERS.map((price, i) => `<Point><position>${i + 1}</position><price.amount>${price}</price.amount></Point>`).join('\n')}
</Period></TimeSeries></Publication_MarketDocument>`;

/** Wh used in three consecutive hours. The meter spikes in the second and resets in the third. */
const USED_WH = [411, 633, 519];
/** Tasmota's default: one message every 300 s. */
const PER_STEP = 12;

/** The register of each message, Wh. Energy flows mid-step, so that a delayed message stays within its step. */
function registers(): number[] {
  let totalWh = 4_210_000;
  return USED_WH.flatMap((usedWh, hour) =>
    Array.from({ length: PER_STEP }, (_, i) => {
      if (hour === 2 && i === 2) totalWh = 0;
      if (i >= 3 && i < 6) totalWh += usedWh / 3;
      return hour === 1 && i === 4 ? totalWh + 700_000 : totalWh;
    }),
  );
}

it('bills the energy of a used meter at the hourly means of a price file', async () => {
  await build();
  const { dir, remove } = makeTestnetHome();
  onTestFinished(remove);
  const file = join(dir, '..', 'entsoe.xml');
  writeFileSync(file, PRICES);
  const options = [
    ...['--dir', dir, '--miners', '4', '--prosumers', '2', '--seed', '90912'],
    ...['--prices', file, '--date', '2025-08-15', '--meter', 'n06=tasmota:plug'],
  ];
  const { nodes } = await ask<{ nodes: UpNode[] }>('testnet', 'up', ...options);
  const { dataDir, rpc } = nodes[5]!;
  const { genesis } = readGenesis(join(dataDir, 'genesis.json'), { development: true });
  expect(genesis.miners).toHaveLength(4);
  const { call } = clientOf({ url: rpc, timeoutMs: 60_000 });
  const { password } = await ask<{ password: string }>('meters', 'password', MEMBER, '--data-dir', dataDir);
  const device = await connectAsync((await call('meters_list')).broker!, { username: MEMBER, password });

  // A real meter follows the wall clock. It idles for a whole step first, and again until the test ends.
  const first = Math.max(0, stepAt(genesis, Date.now()) + 1) + 1;
  const series = registers();
  let isDone = false;
  const replay = (async () => {
    for (let i = -PER_STEP; !isDone; i++) {
      await delay(Math.max(0, deliveryStartMs(genesis, first + i / PER_STEP) - Date.now()));
      const Total = series[Math.min(Math.max(i, 0), series.length - 1)]! / 1000;
      await device.publishAsync('tele/plug/SENSOR', JSON.stringify({ ENERGY: { Total, Power: 0 } }));
    }
  })();
  onTestFinished(async () => {
    isDone = true;
    await replay.finally(() => device.endAsync());
  });

  // Settlement follows the wall clock. Finality takes a random number of blocks from there, so it has its own wait.
  const last = first + USED_WH.length - 1;
  const fetchReading = async (fromStep: number) =>
    (await call('prosumer_getStatement', { id: MEMBER, fromStep })).readings[0];
  for (let step = first; step <= last; step++) {
    await untilChain(
      { call },
      `step ${step} is settled`,
      async () => (await fetchReading(step)) !== undefined,
    );
  }
  await untilChain({ call }, `step ${last} is final`, async () => (await fetchReading(last))?.final === true);

  const command = ['prosumer', 'statement', '--dir', dir, '--member'];
  const statement = await ask<Result<'prosumer_getStatement'>>(...command, MEMBER);
  expect(statement).toMatchObject({ simulated: false, residualNanoEur: '0' });
  const billed = statement.readings.filter(({ importWh, exportWh }) => importWh + exportWh > 0);
  expect(billed).toMatchObject(
    USED_WH.map((importWh, hour) => ({
      step: first + hour,
      importWh,
      exportWh: 0,
      substituted: false,
      final: true,
    })),
  );
  for (const { step, importWh, outcome, sharing } of billed) {
    const lines = statement.lines.filter((line) => line.step === step);
    const sumWh = (kind: RegExp) =>
      lines.reduce((sum, line) => sum + (kind.test(line.kind) ? line.energyWh : 0), 0);
    // What the member did not trade with neighbours settles at the hour's mean, with the aggregator's margin of 5 %.
    const restWh =
      importWh - sumWh(/(contract|auction|netting)-purchase/) + sumWh(/(contract|auction|netting)-sale/);
    const meanEurPerMwh = QUARTERS.slice((9 + step) * 4, (10 + step) * 4).reduce((a, b) => a + b) / 4;
    const priceMicroEurPerKwh = meanEurPerMwh * (restWh > 0 ? 1050 : 950);
    expect(outcome!.standAloneNanoEur).toBe(String(importWh * meanEurPerMwh * 1050));
    expect(sharing!.poolMicroEurPerKwh).toBe(meanEurPerMwh * 1000);
    const line = {
      energyWh: Math.abs(restWh),
      priceMicroEurPerKwh,
      valueNanoEur: String(-restWh * priceMicroEurPerKwh),
    };
    expect(lines.filter(({ kind }) => kind.startsWith('aggregator'))).toMatchObject(
      restWh === 0 ? [] : [line],
    );
  }

  expect((await wattmesh(...command, 'p-0004')).out).toContain('Simulated home');
  for (const node of nodes) {
    const health = () => clientOf({ url: node.rpc, timeoutMs: 60_000 }).call('node_health');
    const notices = node.name === 'n06' ? [] : [{ code: 'HOME_SIMULATED' }];
    await expect.poll(health, { timeout: 60_000 }).toMatchObject({ warnings: [], notices });
  }

  // A price file that breaks is reported by the oracles that read it.
  writeFileSync(file, PRICES.slice(0, 500));
  const oracle = clientOf({
    url: nodes.find(({ roles }) => roles.includes('oracle'))!.rpc,
    timeoutMs: 60_000,
  });
  await expect
    .poll(() => oracle.call('node_health'), { timeout: 60_000 })
    .toMatchObject({ warnings: [{ code: 'PRICE_FILE_UNREADABLE' }] });
});
