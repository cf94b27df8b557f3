/** What a members-only node shows to a stranger on its computer, to a holder of its read key, and to its owner. */
import { chmodSync, cpSync, existsSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { findMethod, METHOD_NAMES } from '../../node/daemon/rpc/schema/methods.ts';
import { TOPICS } from '../../node/daemon/rpc/schema/rpc.ts';
import { callBody, http, rpc } from '../../node/daemon/rpc/testing/server.ts';
import { client as connect } from '../../node/daemon/rpc/testing/socket-client.ts';
import { initNode } from '../../node/daemon/setup/init.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { createClient } from '../../node/library/client.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { findBrowser, launchBrowser, screenshot } from '../testing/browser.ts';
import { build, type Daemon, launchWattmesh, startDaemon, wattmesh } from '../testing/daemon.ts';
import { editGenesis } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';

const OPEN_METHODS = ['rpc.discover', 'rpc_methods', 'rpc_proveToken', 'web3_clientVersion'];
/** The home's own purchase price and the limit of its sealed order, in any unit. */
const SECRETS = /\b(0\.4173|417300|0\.5291|529100)\b/;

const root = mkdtempSync(join(tmpdir(), 'wattmesh-read-key-'));
const folder = dataFolder(join(root, 'node'));
const here = ['--data-dir', folder.root];
const browserPath = findBrowser();
let node: Daemon;

const readKey = () => readFileSync(folder.readKey, 'utf8').trim();
const bearer = (secret = readKey()) => ({ authorization: `Bearer ${secret}` });
const modeOf = (path) => statSync(path).mode & 0o777;

async function init(dataDir, settings) {
  await initNode({ preset: 'demo', dataDir, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
  const { config } = dataFolder(dataDir);
  const given = JSON.parse(readFileSync(config, 'utf8'));
  writeFileSync(config, JSON.stringify({ ...given, ...settings(given) }));
}

async function restart() {
  await node.stop();
  node = await startDaemon(folder.root, { settings: [`rpc.port=${new URL(node.url).port}`] });
}

/** The response to each method's example. */
async function callAll(send) {
  const answers = [];
  for (const name of METHOD_NAMES) answers.push([name, await send(name, findMethod(name).example().params)]);
  return answers;
}

const post = (headers) => (name, params) => rpc(node.url, callBody(name, params), headers);
const listAdmitted = (answers) =>
  answers.filter(([, { error }]) => error?.data.reason !== 'RPC_UNAUTHORISED').map(([name]) => name);

beforeAll(async () => {
  await build();
  await init(folder.root, ({ household }) => ({
    household: { ...household, tariffFile: 'tariff.json' },
    metering: { port: 0 },
  }));
  writeFileSync(join(folder.root, 'tariff.json'), JSON.stringify({ buyPerKwh: 0.4173, feedInPerKwh: 0.05 }));

  // Orders stay sealed for longer than these tests take.
  const windows = {
    stepMs: 900_000,
    orderWindowMs: 1_800_000,
    revealWindowMs: 60_000,
    readingWindowMs: 900_000,
  };
  const sealed = {
    ...windows,
    firstStepDelayMs: 1_800_000,
    sealedOrders: true,
    depositNanoEur: 1_000_000n,
    orderQuota: 8,
  };
  editGenesis(folder.root, (genesis) => ({
    ...genesis,
    membersOnly: true,
    params: { ...genesis.params, ...sealed },
  }));

  // As an earlier release left it.
  chmodSync(folder.root, 0o755);
  node = await startDaemon(folder.root);
});
afterAll(async () => {
  await node?.stop();
  removeNetworkFolder(root);
});

it('answers only the open methods, topics and paths without a key, and closes its folder', async () => {
  const socket = await connect(node.url);

  expect(listAdmitted(await callAll(post({})))).toEqual(OPEN_METHODS);
  expect(listAdmitted(await callAll(socket.call))).toEqual(OPEN_METHODS);
  for (const name of OPEN_METHODS.filter((open) => open !== 'rpc_proveToken'))
    expect(await post({})(name)).toHaveProperty('result');
  for (const params of [...TOPICS.map((topic) => [topic]), ['newBlock', 0]])
    expect((await socket.call('sub_subscribe', params)).error.data.reason).toBe('RPC_UNAUTHORISED');

  const [asset] = /\/assets\/[^"]+/.exec((await http(node.url)).text);
  for (const path of ['/', '/home', '/live', '/healthz', asset])
    expect((await http(node.url + path)).status, path).toBe(200);
  expect(JSON.parse((await http(`${node.url}/readyz`)).text)).toHaveProperty('ready');
  for (const path of ['/metrics', '/home.json', '/evcc/grid', '/evcc/feedin'])
    expect((await http(node.url + path)).status, path).toBe(401);

  expect(socket.events()).toEqual([]);
  expect([modeOf(folder.root), modeOf(folder.readKey)]).toEqual([0o700, 0o600]);
});

it('lets the read key write nothing, and shows it no sealed order and no private tariff', async () => {
  const order = ['market', 'order', 'sell', '--kwh', '0.2', '--min', '0.5291', '--wait', '--json'];
  const placed = await wattmesh(...order, ...here);
  expect(placed.code, placed.err).toBe(0);
  const { id, step } = JSON.parse(placed.out);

  const answers = await callAll(post(bearer()));
  expect(listAdmitted(answers)).toEqual(METHOD_NAMES.filter((name) => findMethod(name).access === 'read'));
  for (const name of ['market_submitOrder', 'tx_submit', 'node_shutdown', 'prosumer_getDecisions'])
    expect(listAdmitted(answers)).not.toContain(name);

  const readAbout = async (headers) => [
    await post(headers)('market_listOrders', { step }),
    await post(headers)('tx_get', { id }),
    await post(headers)('tx_getTimeline', { id }),
    ...(await Promise.all(
      ['/metrics', '/home.json', '/evcc/grid'].map(
        async (path) => (await http(node.url + path, { headers })).text,
      ),
    )),
  ];
  const shown = await readAbout(bearer());
  expect(shown[0].result.items).toContainEqual(expect.objectContaining({ id, energyWh: null }));
  expect(JSON.parse(shown[4]).prices).toBe('private');
  expect(JSON.parse(shown[5]).error.data.reason).toBe('RPC_UNAUTHORISED');
  expect(JSON.stringify([answers, shown])).not.toMatch(SECRETS);

  const owned = await readAbout(bearer(readFileSync(folder.token, 'utf8').trim()));
  expect(JSON.stringify(owned[0])).toMatch(SECRETS);
  expect(JSON.parse(owned[4]).prices).not.toBe('private');
  expect(JSON.parse(owned[5])[0]).toHaveProperty('value');
});

it('serves the commands that know the folder or are given the key', async () => {
  const keyFile = ['--rpc', node.url, '--read-key-file', folder.readKey];
  for (const argv of [
    ['status', ...here],
    ['meters', 'list', ...keyFile],
    ['export', 'csv', '--out', join(root, 'csv'), ...keyFile],
    ['prosumer', 'statement', '--format', 'csv', '--out', join(root, 'statement.csv'), ...here],
    ['key', 'rotate', ...here],
  ]) {
    const { code, out, err } = await wattmesh(...argv);
    expect(code, `${argv}: ${err}`).toBe(0);
    expect(out + err).not.toContain(readKey());
  }

  for (const name of ['csv/prosumer_stats.csv', 'statement.csv'])
    expect(modeOf(join(root, name)), name).toBe(0o600);

  const { findings } = JSON.parse((await wattmesh('doctor', '--json', ...here)).out);
  expect(findings.map(({ name }) => name)).toContain('sync');

  const refused = await wattmesh('status', '--rpc', node.url);
  expect([refused.out, refused.err]).toEqual(['', expect.stringContaining('--read-key-file')]);
});

it('keeps the key, and so its followers, over a restart', async () => {
  const key = readKey();
  const { child, exit } = launchWattmesh('chain', 'blocks', '--follow', '--json', ...here);
  const heights = [0, 0, 0];
  child.stdout.on('data', (text) => {
    heights[0] = Number([...String(text).matchAll(/"height":(\d+)/g)].at(-1)?.[1] ?? heights[0]);
  });
  onTestFinished(() => child.kill() && exit);

  for (const [i, options] of [{ dataDir: folder.root }, { url: node.url, readKey: key }].entries()) {
    const client = createClient(options);
    onTestFinished(client.close);
    await client.subscribe('newBlock', ({ data }) => heights.splice(i + 1, 1, data.height), { resume: true });
  }
  await until('the command to follow', () => heights[0] > 0);

  await restart();
  const { height } = await node.call('chain_getInfo');
  await until('all to pass the restart', () => heights.every((seen) => seen > height));
  expect(readKey()).toBe(key);
});

it('keeps the waits for a transaction over a restart', async () => {
  const client = createClient({ dataDir: folder.root });
  onTestFinished(client.close);
  const listPending = async () => (await client.call('tx_getPending', {})).items.map(({ id }) => id);

  await client.call('mining_stop');
  const before = await listPending();
  const command = wattmesh(...'market order sell --kwh 0.01 --min 0.09 --wait --json'.split(' '), ...here);
  const findNew = async () => (await listPending()).find((id) => !before.includes(id));
  await until('the order to be sent', async () => (await findNew()) !== undefined);

  const id = await findNew();
  const byKey = createClient({ url: node.url, readKey: readKey() });
  onTestFinished(byKey.close);
  const waits = Promise.all([client.waitForTransaction(id), byKey.waitForTransaction(id)]);

  await restart();
  await node.call('mining_start');
  const { code, out, err } = await command;
  expect(code, err).toBe(0);
  for (const found of [JSON.parse(out), ...(await waits)]) expect(found.blockHeight).toBeGreaterThan(0);
});

it('serves the commands of a folder that holds only the token', async () => {
  const copy = dataFolder(join(root, 'token-only'));
  cpSync(folder.token, copy.token);

  for (const argv of [
    'market order sell --kwh 0.01 --min 0.09 --wait'.split(' '),
    ['export', 'csv', '--out', join(root, 'csv-by-token')],
  ]) {
    const { code, err } = await wattmesh(...argv, '--rpc', node.url, '--data-dir', copy.root);
    expect(code, `${argv}: ${err}`).toBe(0);
  }
});

it('waits for a transaction with the token alone', async () => {
  const client = createClient({ url: node.url, token: readFileSync(folder.token, 'utf8') });
  onTestFinished(client.close);

  const { id } = await client.call('market_submitOrder', {
    side: 'sell',
    energyWh: 10,
    limitMicroEurPerKwh: 90_000,
  });
  expect((await client.waitForTransaction(id)).status).not.toBe('pending');
});

it.skipIf(browserPath === null)(
  'lets a browser in by the link, until the key is forgotten or replaced',
  async () => {
    const browser = await launchBrowser(browserPath);
    onTestFinished(() => browser.close());
    const context = await browser.newContext({ locale: 'en' });
    const [home, dashboard] = [await context.newPage(), await context.newPage()];
    const expectLocked = async () => {
      await home.getByText('This page is private').waitFor();
      await dashboard.getByText('This node is private').waitFor();
    };
    const expectOpen = async () => {
      await home.getByRole('button', { name: 'Log out' }).waitFor();
      await home.locator('.cards').waitFor();
      await dashboard.getByRole('status').getByText('live', { exact: true }).waitFor();
    };

    await home.goto(node.url);
    await dashboard.goto(`${node.url}/member`);
    await expectLocked();
    await screenshot(home, 'home-locked');
    await screenshot(dashboard, 'dashboard-locked');

    const { code } = await rpc(`${node.url}/link/code`, JSON.stringify(readKey()));
    await home.goto(`${node.url}/#code=${code}`);
    await expectOpen();
    expect(home.url()).toBe(`${node.url}/`);

    // A used code and a wrong key leave the browser's key in place.
    await home.goto(`${node.url}/#code=${code}`);
    await dashboard.goto(`${node.url}/live#key=${'0'.repeat(32)}`);
    await home.getByText('You are still logged in').waitFor();
    await dashboard.getByText('This browser keeps the key that it had').waitFor();
    await expectOpen();
    await screenshot(home, 'home-with-key');
    await screenshot(dashboard, 'dashboard-with-key');

    // The restart voids the token, and the dashboard goes on with the key.
    await dashboard.getByLabel('RPC token').fill(readFileSync(folder.token, 'utf8').trim());
    await restart();
    await dashboard.getByPlaceholder('Token refused').waitFor();
    await home.reload();
    await expectOpen();

    await dashboard.getByRole('button', { name: 'Forget the key' }).click();
    await expectLocked();

    await dashboard.goto(`${node.url}/member#code=${code}`);
    await dashboard.getByText('The link did not work').waitFor();
    await expectLocked();

    await dashboard.goto(`${node.url}/member#key=${readKey()}`);
    await expectOpen();
    expect(await dashboard.getByText('The link did not work').count()).toBe(0);
    const replaced = readKey();
    const readStorage = () => home.evaluate('JSON.stringify(localStorage)');
    expect(await readStorage()).toContain(replaced);
    expect((await wattmesh('key', 'read-key', '--replace', ...here)).out.trim()).toBe(readKey());
    await expectLocked();
    expect(await readStorage()).not.toContain(replaced);
  },
);

it.each([
  ['nothing without a meter', {}, []],
  ['its readings with a meter', { metering: { port: 0 } }, ['meters_list']],
  ['all with p2p.membersOnly', { p2p: { port: 0, membersOnly: true } }, ['chain_getInfo', 'meters_list']],
])('a node of an open genesis withholds %s', async (name, settings, withheld) => {
  const dataDir = join(root, name);
  await init(dataDir, () => settings);
  expect(modeOf(dataDir)).toBe(0o700);

  const other = await startDaemon(dataDir);
  onTestFinished(() => other.stop());

  const answers = await rpc(
    other.url,
    ['chain_getInfo', 'meters_list'].map((method) => callBody(method, {}, method)),
  );
  expect(answers.filter(({ error }) => error).map(({ id }) => id)).toEqual(withheld);
  expect(existsSync(dataFolder(dataDir).readKey)).toBe(true);
});
