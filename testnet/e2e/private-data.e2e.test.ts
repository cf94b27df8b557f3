/** What a testnet stores, serves and reports of a community file's private fields, and a node of its meters. */

import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { connectAsync } from 'mqtt';
import { expect, it, onTestFinished } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { findMethod, METHOD_NAMES } from '../../node/daemon/rpc/schema/methods.ts';
import { initNode } from '../../node/daemon/setup/init.ts';
import { isMeasured } from '../../node/home/household/model.ts';
import { loadCommunity } from '../../node/inputs/community/file/load.ts';
import {
  SECRET_MARKS,
  TOKEN_MARKS,
  writeMarkedCommunity,
} from '../../node/inputs/community/file/testing/marked.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { askRecords } from '../checks/records.ts';
import { launchWattmesh, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';

const PATHS = ['/home.json', '/evcc/grid', '/evcc/feedin', '/metrics', '/readyz'];

/** What a node answers without its token, by path and method. */
async function askOpenly(url: string): Promise<Map<string, string>> {
  const answers = new Map<string, string>();
  for (const path of PATHS) answers.set(path, await (await fetch(url + path)).text());

  // The API's description is the same for every node.
  for (const method of METHOD_NAMES.filter((name) => name !== 'rpc.discover')) {
    const body = JSON.stringify({
      jsonrpc: '2.0',
      id: 1,
      method,
      params: findMethod(method)!.example().params,
    });
    const response = await fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    answers.set(method, await response.text());
  }

  return answers;
}

async function expectNoMarkServed(url: string): Promise<void> {
  const answers = await askOpenly(url);
  expect(answers.get('lab_getTestnet')).toContain('"withheldTariffs":1');
  expect(answers.get('lab_getRecord')).toContain('"withheld":["supplier","loadWh","pvWh"]');
  expect(answers.get('/evcc/grid')).toContain('RPC_UNAUTHORISED');
  for (const [name, text] of answers) {
    for (const mark of [SECRET_MARKS, ...TOKEN_MARKS]) expect(text, name).not.toMatch(mark);
  }
}

function expectNoSecretStored(dir: string): void {
  expect(statSync(dir).mode & 0o777).toBe(0o700);
  for (const name of readdirSync(dir, { recursive: true, encoding: 'utf8' })) {
    const path = join(dir, name);
    if (statSync(path).isFile()) expect(readFileSync(path, 'latin1'), name).not.toMatch(SECRET_MARKS);
  }
}

it('neither stores nor serves private fields, also from a folder of an earlier release', async () => {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-private-'));
  onTestFinished(() => removeNetworkFolder(root));
  const community = writeMarkedCommunity(root);
  const dir = join(root, 'n01');
  const options = [
    '--community',
    community,
    '--hosts',
    '127.0.0.1',
    '--genesis-time',
    new Date().toISOString(),
  ];
  const writeFolder = () => ask('testnet', 'folder', ...options, '--node', 'n01', '--out', dir);

  await writeFolder();
  expectNoSecretStored(dir);

  const node = await startDaemon(dir, {
    settings: ['rpc.port=0', 'p2p.port=0', 'p2p.host=127.0.0.1', 'p2p.seeds=[]'],
  });
  onTestFinished(async () => void (await node.kill()));

  // The node surveys its testnet's addresses, which must all be its own.
  const path = join(dir, 'testnet.json');
  const stored = JSON.parse(readFileSync(path, 'utf8'));
  stored.urls.fill(node.url);
  writeFileSync(path, JSON.stringify(stored));
  await expectNoMarkServed(node.url);

  // A report has no token, and completes the home from its own manifest.
  const manifest = { ...stored.manifest, nodes: stored.manifest.nodes.slice(0, 1) };
  const { nodes } = await askRecords(
    { manifest, fromStep: 0, steps: 1 },
    [{ name: 'n01', url: node.url }],
    (url) => callOf({ url, timeoutMs: 60_000 }),
  );
  expect(nodes[0].model.supplier.tariff.buyPerKwh).toBe(0.4173);
  expect(isMeasured(nodes[0].model)).toBe(true);

  // Release 0.3.0 stored the whole file.
  stored.manifest.community = loadCommunity(community).plan;
  writeFileSync(path, JSON.stringify(stored));
  writeFileSync(join(dir, 'manifest.json'), JSON.stringify(stored.manifest));
  await expectNoMarkServed(node.url);

  const owned = JSON.stringify([
    await node.call('lab_getTestnet'),
    await node.call('lab_getRecord', { steps: 5 }),
  ]);
  expect(owned).not.toMatch(SECRET_MARKS);
  for (const mark of TOKEN_MARKS) expect(owned).toMatch(mark);

  await node.stop();
  await writeFolder();
  expectNoSecretStored(dir);
});

it("keeps own prices and limits out of a run's report, summary and open methods", async () => {
  const { dir, remove } = makeTestnetHome();
  const community = `${scratchFile().path}.json5`;
  writeFileSync(
    community,
    JSON.stringify({
      name: 'Own tariffs',
      // Midnight in this time zone is noon at this longitude, so the homes trade from step 0.
      timeZone: 'Pacific/Auckland',
      location: { latitude: 45, longitude: 0 },
      period: { from: '2025-06-10', to: '2025-06-10' },
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08 },
      members: [
        {
          name: 'Farm',
          home: { residents: 3 },
          pv: { kwp: 12 },
          tariff: { buyPerKwh: 0.2713, feedInPerKwh: 0.1937 },
        },
        { name: 'Bakery', home: { kwhPerYear: 30_000 }, tariff: { buyPerKwh: 0.2291, feedInPerKwh: 0.0517 } },
      ],
    }),
  );
  let opened: ReturnType<typeof launchWattmesh> | undefined;
  onTestFinished(async () => {
    await Promise.all([wattmesh('testnet', 'down', '--dir', dir), opened?.exit]);
    await remove();
  });

  const run = await wattmesh(
    'testnet',
    'run',
    '--community',
    community,
    '--single-process',
    '--steps',
    '3',
    '--dir',
    dir,
  );
  expect(run.code, run.out + run.err).toBe(0);
  opened = launchWattmesh('testnet', 'open', '--dir', dir, '--json');
  const { url } = JSON.parse(String(await Promise.race([once(opened.child.stdout!, 'data'), opened.exit])));

  const read = (name: string) => readFileSync(join(dir, name), 'utf8');
  const { seller, buyer, moves } = JSON.parse(read('negotiation.json'));
  expect([seller.plan, buyer.plan, ...new Set(moves.map(({ reason }) => reason))]).toEqual([
    null,
    null,
    null,
  ]);

  // An auction order puts its limit on the chain.
  const readRows = (name: string) => parse<Record<string, string>>(read(name), { columns: true });
  const ordered = readRows('prosumer_stats.csv').map((row) => row.trading_price_micro_eur_per_kwh);
  const limits = readRows('decisions.csv')
    .filter(({ event }) => event === 'plan-buy' || event === 'plan-sell')
    .map((row) => row.price_micro_eur_per_kwh)
    .filter((limit) => !ordered.includes(limit));
  expect(limits).not.toEqual([]);

  const micros = ['271300', '193700', '229100', '51700', ...limits];
  const prices = [...micros, ...micros.map((micro) => `0\\${String(Number(micro) / 1e6).slice(1)}`)];
  const secret = new RegExp(`(?<![\\w.])(${prices.join('|')})(?!\\w)|drawn at random`);

  const texts = await askOpenly(url);
  for (const name of ['report.html', 'summary.json', 'negotiation.json']) texts.set(name, read(name));
  for (const [name, text] of texts) expect(secret.exec(text)?.[0], name).toBeUndefined();
  expect(read('decisions.csv')).toMatch(secret);
});

/** In every faulty value. The boundaries keep a hash or a time from matching by chance. */
const METER_MARK = /\b765432\d+\b/;

/** What a node found before its restart, since a mismatch takes an hour to find. */
function noteMismatches(path: string): void {
  const found = {
    countedWh: 7654321,
    shownWh: 7654322,
    register: 'importWh',
    isOneWay: false,
    atMs: Date.now(),
  };
  const mismatches = {
    main: { ...found, isShort: true },
    steady: { ...found, isShort: true, steadyW: 7654323 },
    frozen: { ...found, isShort: false, steadyW: 7654324, frozen: 'always' },
  };
  writeFileSync(path, JSON.stringify({ mismatches }));
}

function listMeterFaults(): [topic: string, payload: unknown, shown: string][] {
  const reading = (fields) => ({ meterId: 'main', importWh: 7654325, ...fields });
  const report = (fields) => ({ atMs: Date.now(), loadWh: 7654326, storedWh: 7654327, ...fields });

  return [
    ['main', '{"importWh":7654325', 'malformed'],
    ['main', reading({ padding: 'x'.repeat(5000) }), 'oversized'],
    ['main', '{"importWh":7654325,"powerW":NaN}', 'not-finite'],
    ['main', reading({ importWh: -7654325 }), 'negative'],
    ['main', reading({ powerW: 76543250000 }), 'out-of-range'],
    ['main', reading({ importWh: undefined, powerW: 7654325 }), 'no-register'],
    ['main', reading({ meterId: '7654325' }), 'wrong-meter'],
    ['main', reading({}), 'implausible'],
    ['main', reading({ importWh: 1, powerW: 7654325 }), 'backwards'],
    ['main', reading({ sequence: 1 }), 'conflict'],
    ['main/home', report({ loadWh: 7654326.5 }), '7654326.5'],
    ['main/home', report({ loadWh: '7654328' }), '7654328'],
    ['main/home', 'load=7654329', '7654329'],
    ['main/home', report({ atMs: 7654320000000 }), '7654320000000'],
    ['main/home', report({ atMs: 7654320 }), 'not in milliseconds'],
  ];
}

it('quotes no value of a faulty meter or report without the read key, and all to its owner', async () => {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-private-'));
  onTestFinished(() => removeNetworkFolder(root));
  const folder = dataFolder(join(root, 'node'));
  await initNode({ preset: 'demo', dataDir: folder.root, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });

  const others = ['steady', 'frozen'].map((id) => ({ id, payload: 'tasmota', device: id }));
  const metering = { port: 0, meters: [{ id: 'main' }, ...others] };
  writeFileSync(
    folder.config,
    JSON.stringify({ ...JSON.parse(readFileSync(folder.config, 'utf8')), metering }),
  );
  noteMismatches(folder.meterNotes);
  const node = await startDaemon(folder.root);
  onTestFinished(node.stop);

  const { password } = await ask<{ password: string }>(
    'meters',
    'password',
    'main',
    '--data-dir',
    folder.root,
  );
  const device = await connectAsync((await node.call('meters_list')).broker!, { username: 'main', password });
  onTestFinished(() => device.endAsync());
  const publish = (topic, payload) =>
    device.publishAsync(
      `energy/meters/${topic}`,
      typeof payload === 'string' ? payload : JSON.stringify(payload),
      { qos: 1 },
    );

  const withKey = callOf({ url: node.url, token: readFileSync(folder.readKey, 'utf8').trim() });
  const readOwned = async () => JSON.stringify((await withKey('node_health', {})).warnings);
  for (const mark of ['7654321', '7654323', '7654324']) expect(await readOwned()).toContain(mark);

  await publish('main', { meterId: 'main', sequence: 1, importWh: 5000 });
  for (const [topic, payload, shown] of listMeterFaults()) {
    await publish(topic, payload);
    await until(`the owner to see ${shown}`, async () => (await readOwned()).includes(shown));

    const answers = await askOpenly(node.url);
    expect(answers.get('node_health')).toContain(topic === 'main' ? 'METER_REFUSED' : 'HOME_REPORT_REFUSED');
    for (const [name, text] of answers) expect(text, `${name} after ${shown}`).not.toMatch(METER_MARK);
  }
});
