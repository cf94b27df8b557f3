/** What a testnet stores, serves and reports of a community file's private fields. */

import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { findMethod, METHOD_NAMES } from '../../node/daemon/rpc/schema/methods.ts';
import { isMeasured } from '../../node/home/household/model.ts';
import { loadCommunity } from '../../node/inputs/community/file/load.ts';
import {
  SECRET_MARKS,
  TOKEN_MARKS,
  writeMarkedCommunity,
} from '../../node/inputs/community/file/testing/marked.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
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
