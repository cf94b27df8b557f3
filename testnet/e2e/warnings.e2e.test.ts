/** Warnings and the simulated label on a real daemon, on every surface and across restarts. */
import { readFileSync, writeFileSync } from 'node:fs';
import { connectAsync } from 'mqtt';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { build, type Daemon, wattmesh } from '../testing/daemon.ts';
import { editGenesis } from '../testing/edit-genesis.ts';
import { paceDaemons } from '../testing/paced-daemons.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';

const { startMs, startDaemon, untilChain } = paceDaemons(1);

beforeAll(build);

async function activeCodes(node: Daemon): Promise<string[]> {
  const { warnings = [], notices = [] } = await node.call('node_health');
  return [...warnings, ...notices].map(({ code }) => code);
}

async function expectEverywhere(node: Daemon, dir: string, causes: Record<string, string>): Promise<void> {
  const codes = Object.keys(causes);
  try {
    await untilChain(node, 'the warnings', async () => `${await activeCodes(node)}` === `${codes}`);
  } finally {
    // After a timeout, this shows which warnings differ.
    expect(await activeCodes(node)).toEqual(codes);
  }

  const texts = [readFileSync(dataFolder(dir).log, 'utf8')];
  for (const command of [['status'], ['meters', 'list'], ['doctor']]) {
    const { code, out } = await wattmesh(...command, '--data-dir', dir);
    expect(code).toBe(0);
    texts.push(out);
  }
  const metrics = await (await fetch(`${node.url}/metrics`)).text();
  for (const [code, cause] of Object.entries(causes)) {
    expect(metrics).toContain(`{code="${code}"} 1`);
    for (const text of texts) expect(text).toMatch(new RegExp(`${code}.*${cause}|${cause}.*${code}`));
  }
}

it('follows a home from simulation through a faulty meter to a working one', async () => {
  const { dir, remove } = makeTestnetHome();
  onTestFinished(remove);
  expect((await wattmesh('init', '--data-dir', dir)).out).toContain('this home is simulated');
  editGenesis(dir, (genesis) => ({ ...genesis, timeMs: startMs }));
  let node = await startDaemon(dir);
  onTestFinished(async () => void (await node.stop()));
  const restart = async () => {
    await node.stop();
    node = await startDaemon(dir);
  };
  await untilChain(node, 'a settled reading', async () => {
    const { readings } = await node.call('prosumer_getStatement', { id: 'p-0000' });
    return readings.some(({ substituted }) => !substituted);
  });
  await expectEverywhere(node, dir, { PRICE_DEFAULT: '2 oracles', HOME_SIMULATED: 'no metering' });

  const { config } = dataFolder(dir);
  writeFileSync(
    config,
    JSON.stringify({ ...JSON.parse(readFileSync(config, 'utf8')), metering: { port: 0 } }),
  );
  await restart();
  const { password } = await ask<{ password: string }>('meters', 'password', 'p-0000', '--data-dir', dir);
  const publish = async (payload: string) => {
    const device = await connectAsync((await node.call('meters_list')).broker!, {
      username: 'p-0000',
      password,
    });
    await device.publishAsync('energy/meters/p-0000', payload, { qos: 1 });
    await device.endAsync();
  };
  await publish('{"importWh":');
  await restart();
  // An unsettled reading of the simulated home would clear READING_SUBSTITUTED without any meter.
  const { step } = await node.call('market_getStep', {});
  await untilChain(
    node,
    'the simulated steps settle',
    async () => (await node.call('market_getStep', { step })).settled,
  );
  await expectEverywhere(node, dir, {
    METER_REFUSED: 'malformed',
    READING_SUBSTITUTED: 'malformed',
    PRICE_DEFAULT: '115 EUR/MWh',
  });

  let importWh = 1_843_021;
  await untilChain(node, 'the meter warnings clear', async () => {
    await publish(JSON.stringify({ meterId: 'p-0000', importWh: importWh++, exportWh: 0 }));
    return (await activeCodes(node)).join() === 'PRICE_DEFAULT';
  });
  const { out } = await wattmesh('prosumer', 'statement', '--member', 'p-0000', '--data-dir', dir);
  expect(out).toMatch(/Simulated home.* simulated .* metered /s);
});
