/** Puts a data folder into each state, and compares a real start with the findings of `doctor`. */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { startNode } from '../../../daemon/host/node.ts';
import { initNode } from '../../../daemon/setup/init.ts';
import { readKeysFile, writeKeysFile } from '../../../daemon/setup/keys/keys-file.ts';
import { explainFailedStart } from '../../../daemon/setup/start/access.ts';
import { asPathError } from '../../../platform/files/path-errors.ts';
import { IS_WINDOWS } from '../../../platform/util/testing/platform.ts';
import { freePort } from '../../../platform/util/testing/port.ts';
import { checkStart } from './actions.ts';
import { checkFolder } from './folder.ts';

/** Root runs `doctor` on the folder of a user who has no account, and starts the node as that user. */
const IS_ROOT = process.getuid?.() === 0;
const USER = 54_321;

let work: string;
let dir: string;
const at = (name: string) => join(dir, name);

const start = (dataDir: string) => startNode({ dataDir, onFatal() {}, onShutdown() {} });

/** The error that stops the start; null if the node runs. */
async function startAsOwner() {
  if (IS_ROOT) {
    process.setgroups([USER]);
    process.setegid(USER);
    process.seteuid(USER);
  }
  try {
    await (await start(dir)).stop();
    return null;
  } catch (error) {
    return asPathError(explainFailedStart(error, dir, []));
  } finally {
    if (IS_ROOT) {
      process.seteuid(0);
      process.setegid(0);
      process.setgroups([0]);
    }
  }
}

async function findBad() {
  const place = { dataDir: dir, env: {} };
  const files = checkFolder(place);
  return [files.folder, ...(await checkStart(place, files))].filter(({ state }) => state === 'bad');
}

function copyFolder() {
  dir = join(fs.mkdtempSync(join(work, 'case-')), 'node');
  fs.cpSync(join(work, 'healthy'), dir, { recursive: true });
  if (IS_ROOT) execFileSync('chown', ['-R', `${USER}:${USER}`, join(dir, '..')]);
}

function write(name: string, text: string, mode = 0o644) {
  fs.writeFileSync(at(name), text);
  fs.chmodSync(at(name), mode);
  if (IS_ROOT) fs.chownSync(at(name), USER, USER);
}

function set(settings: Record<string, unknown>) {
  const config = JSON.parse(fs.readFileSync(at('node.json'), 'utf8'));
  for (const [path, value] of Object.entries(settings)) {
    const [section, key] = path.split('.');
    config[section] = key === undefined ? value : { ...config[section], [key]: value };
  }
  write('node.json', JSON.stringify(config));
}

/** A name may end in a pattern, such as `chain/data/\.log$`. */
function locate(name: string) {
  if (!name.endsWith('$')) return at(name);
  const folder = join(at(name), '..');
  return join(
    folder,
    fs.readdirSync(folder).find((file) => RegExp(name.split('/').at(-1)).test(file)),
  );
}

const chmod = (name: string, mode: number) => () => fs.chmodSync(locate(name), mode);
const remove = (name: string) => () => fs.rmSync(at(name), { recursive: true });

async function setBusy(setting: string, others = {}) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  set({ ...others, [setting]: server.address().port });
}

async function shareOnePort() {
  const port = await freePort();
  set({ 'metering.port': port, 'rpc.port': port });
}

async function runCopy() {
  onTestFinished((await start(join(work, 'healthy'))).stop);
}

async function encrypt(passwordFile: string | null) {
  const file = await readKeysFile(at('keys.json'), () => Promise.reject());
  writeKeysFile(at('keys.json'), { ...file, password: 'right', kdf: 'pbkdf2' });
  if (passwordFile === null) return;

  write('password', passwordFile);
  set({ keysPasswordFile: 'password' });
}

beforeAll(async () => {
  work = fs.mkdtempSync(join(tmpdir(), 'wattmesh-agreement-'));
  fs.chmodSync(work, 0o755);

  dir = join(work, 'healthy');
  await initNode({
    preset: 'demo',
    dataDir: dir,
    rpcPort: 0,
    p2pPort: 0,
    p2pHost: '127.0.0.1',
    metering: { port: 0 },
  });
  set({ roles: ['prosumer', 'oracle'] });

  // The second start turns the first one's log into a table. Both load the code that the other user may not reach.
  await (await start(dir)).stop();
  await (await start(dir)).stop();

  // Some settings load further code.
  await import('../../../daemon/rpc/home/server.ts');
  await import('../../../platform/p2p/dialling/relay.ts');
});

afterAll(() => {
  if (!IS_WINDOWS) execFileSync('chmod', ['-R', 'u+rwX', work]);
  fs.rmSync(work, { recursive: true });
});

const giveToRoot = (name: string, mode: number) => () => {
  fs.chownSync(locate(name), 0, 0);
  fs.chmodSync(locate(name), mode);
};

function replace(name: string, create: (path: string) => void) {
  fs.rmSync(at(name), { recursive: true, force: true });
  create(at(name));
}

const EXTERNAL = { 'metering.broker': 'mqtts://127.0.0.1:1' };

/** The state, how to reach it, the code of the start, and a part of the finding. */
const STOPPING = [
  ['a read-only folder', chmod('.', 0o500), 'RPC_TOKEN_FILE', 'chmod u+wx'],
  ['a closed folder above', chmod('..', 0o600), 'FILE_ACCESS|CONFIG_MISSING', 'cannot enter'],
  ['unreadable settings', chmod('node.json', 0), 'FILE_ACCESS', 'node.json'],
  ['invalid settings', () => set({ name: 1 }), 'CONFIG_INVALID', 'name'],
  ['no settings', remove('node.json'), 'CONFIG_MISSING', 'node.json'],
  ['no genesis', remove('genesis.json'), 'GENESIS_MISSING', 'genesis.json'],
  ['a damaged genesis', () => write('genesis.json', '{'), 'GENESIS_FILE', 'corrupt'],
  ['a development chain without "dev"', () => set({ dev: false }), 'GENESIS_.*', 'miners'],
  ['no keys', remove('keys.json'), 'CONFIG_MISSING', 'backup'],
  ['damaged keys', () => write('keys.json', '{}', 0o600), 'CONFIG_INVALID', 'keys.json'],
  ['keys that all may read', chmod('keys.json', 0o604), 'KEYS_OPEN', 'chmod 600'],
  ['a wrong password', () => encrypt('wrong'), 'KEYS_PASSWORD', 'wrong password'],
  ['keys in use', runCopy, 'KEYS_IN_USE', 'same key'],
  ['unreadable ports', chmod('ports.json', 0), 'FILE_ACCESS', 'ports.json'],
  ['a read-only log', chmod('node.log', 0o400), 'FILE_ACCESS', 'node.log'],
  ['a closed chain', chmod('chain', 0), 'STORE_NO_PERMISSION', 'chain'],
  ['a read-only database', chmod('chain/data', 0o500), 'STORE_NO_PERMISSION', 'chain/data'],
  ['a read-only lock', chmod('outbox/lock/LOCK', 0o400), 'STORE_NO_PERMISSION', 'LOCK'],
  ['an unreadable write-ahead log', chmod('chain/data/\\.log$', 0), 'STORE_NO_PERMISSION', '.log'],
  ['unreadable readings', chmod('readings/CURRENT', 0), 'METER_STORE_FAILED', 'CURRENT'],
  [
    'a file for the chain',
    () => replace('chain', (path) => fs.writeFileSync(path, '')),
    'STORE_NOT_A_FOLDER',
    'not a folder',
  ],
  [
    'a chain on a missing disk',
    () => replace('chain', (path) => fs.symlinkSync(at('disk/chain'), path)),
    'STORE_DAMAGED',
    'mount',
  ],
  [
    'a token on a missing disk',
    () => fs.symlinkSync(at('disk/token'), at('token')),
    'RPC_TOKEN_FILE',
    'disk is missing',
  ],
  ['a folder for a file', () => fs.mkdirSync(at('dropped.jsonl')), 'FILE_ACCESS', 'not a file'],
  ['damaged checkpoints', () => write('checkpoints.json', '{'), 'RECOVERY_FILE', 'checkpoints.json'],
  ['no tariff file', () => set({ 'household.tariffFile': 'tariff.json' }), 'CONFIG_INVALID', 'tariff.json'],
  ['no controller file', () => set({ 'household.controllerFile': 'own.mjs' }), 'CONTROLLER_FILE', 'own.mjs'],
  ['an oracle without its price file', () => set({ 'feeds.prices': at('prices.csv') }), '.+', 'prices.csv'],
  [
    'no broker password',
    () => set({ ...EXTERNAL, 'metering.passwordFile': 'secret' }),
    'METER_PASSWORD_FILE',
    'secret',
  ],
  [
    'no broker certificate',
    () => set({ ...EXTERNAL, 'metering.caFile': 'ca.pem' }),
    'METER_TLS_INVALID',
    'ca.pem',
  ],
  ['a busy broker port', () => setBusy('metering.port'), 'METER_BROKER_PORT', 'metering.port'],
  ['a busy peer port', () => setBusy('p2p.port'), 'P2P_PORT_BUSY', 'p2p.port'],
  ['a busy RPC port', () => setBusy('rpc.port'), 'RPC_PORT_BUSY', 'rpc.port'],
  ['one port for two listeners', shareOnePort, 'RPC_PORT_BUSY', 'rpc.port'],
  ['RPC on every address', () => set({ 'rpc.host': '0.0.0.0' }), 'RPC_NOT_LOOPBACK', '127.0.0.1'],
];

function linkChainWithRootFile() {
  fs.renameSync(at('chain'), at('../disk'));
  fs.symlinkSync(at('../disk'), at('chain'));
  giveToRoot('chain/data/CURRENT', 0o600)();
}

const STOPPING_ROOTS = [
  ["root's file in a linked chain", linkChainWithRootFile, 'STORE_NO_PERMISSION', `chown -R ${USER}`],
  ["root's settings", giveToRoot('node.json', 0o600), 'FILE_ACCESS', `chown -R ${USER}`],
  ["root's genesis", giveToRoot('genesis.json', 0o600), 'GENESIS_MISSING', 'genesis.json (owner root'],
  [
    "root's manifest",
    giveToRoot('chain/data/^MANIFEST.*$', 0o640),
    'STORE_NO_PERMISSION',
    `chown -R ${USER}`,
  ],
];

const TOLERATED = [
  ['a healthy folder', () => {}],
  ["keys that the node's group may read", chmod('keys.json', 0o660)],
  [
    'read-only keys and settings',
    () => ['keys.json', 'node.json', 'genesis.json'].map((name) => chmod(name, 0o400)()),
  ],
  ['encrypted keys that all may read', () => encrypt('right').then(chmod('keys.json', 0o644))],
  ['lost+found and a stray backup', () => [fs.mkdirSync(at('lost+found'), 0), write('backup.json', '', 0)]],
  ['an unreadable old log and token', () => [write('node.log.1', '', 0), write('token', '', 0)]],
  [
    'unreadable histories',
    () => ['solar.jsonl', 'home-steps.jsonl', 'meter-notes.json'].map((name) => write(name, '', 0)),
  ],
  ["LevelDB's own log, unreadable", chmod('chain/data/LOG', 0)],
  ['a closed outbox', chmod('outbox', 0)],
  ['closed readings without metering', () => [set({ metering: null }), chmod('readings', 0)()]],
  ['no databases', () => ['chain', 'outbox', 'readings'].map((name) => remove(name)())],
  [
    'a home without its price file',
    () => set({ roles: ['prosumer'], oracle: null, 'feeds.prices': at('prices.csv') }),
  ],
  ['a busy home page port', () => setBusy('homePage.port', { 'homePage.host': '127.0.0.1' })],
  ['a busy peer port that is not used', () => setBusy('p2p.port', { 'p2p.listen': false })],
];

const TOLERATED_ROOTS = [
  ["root's mounted keys", giveToRoot('keys.json', 0o644)],
  ["root's readable manifest", giveToRoot('chain/data/^MANIFEST.*$', 0o644)],
];

describe.skipIf(IS_WINDOWS)('start and doctor (needs file modes)', () => {
  beforeEach(copyFolder);

  it.each([...STOPPING, ...(IS_ROOT ? STOPPING_ROOTS : [])])(
    'both fail with %s',
    async (_, damage, code, part) => {
      await damage();

      const bad = await findBad();
      expect(bad.map(({ detail, remedy }) => `${detail}; ${remedy}`)).toEqual([
        expect.stringContaining(part),
      ]);
      expect((await startAsOwner())?.code).toMatch(RegExp(`^(${code})$`));
    },
  );

  it.each([...TOLERATED, ...(IS_ROOT ? TOLERATED_ROOTS : [])])('both pass with %s', async (_, change) => {
    await change();

    expect(await findBad()).toEqual([]);
    expect(await startAsOwner()).toBeNull();
  });

  it('give the same cause and remedy for a file that is denied', async () => {
    chmod('readings/CURRENT', 0)();

    const [{ detail, remedy }] = await findBad();
    expect(await startAsOwner()).toMatchObject({ message: detail, remedy });
  });

  it('doctor finds a damaged simulated home, which stops the node at its first block', async () => {
    set({ metering: null });
    write('household.json', '{');

    expect(await findBad()).toMatchObject([{ detail: expect.stringContaining('household.json is corrupt') }]);
  });

  it('doctor passes without the passwords that only a service gets', async () => {
    await encrypt(null);
    expect(await findBad()).toEqual([]);

    set({ keysPasswordFile: 'credentials/wattmesh' });
    set({ ...EXTERNAL, 'metering.passwordFile': '/run/credentials/wattmesh.service/broker' });
    expect(await findBad()).toEqual([]);
  });

  it("doctor does not fail for a price file in a running oracle's working directory", async () => {
    onTestFinished((await start(dir)).stop);
    if (IS_ROOT) execFileSync('chown', ['-R', `${USER}:${USER}`, dir]);

    set({ 'feeds.prices': 'prices.csv' });
    expect(await findBad()).toEqual([]);

    set({ 'feeds.prices': at('prices.csv') });
    expect(await findBad()).toHaveLength(1);
  });

  it('doctor changes no file, and finds no fault in the ports and keys that its own node holds', async () => {
    const list = () =>
      fs.readdirSync(dir, { recursive: true }).map((name) => [name, fs.statSync(at(name)).ctimeMs]);
    set({ 'rpc.port': await freePort() });
    const before = list();
    await findBad();
    expect(list()).toEqual(before);

    const node = await start(dir);
    onTestFinished(node.stop);
    if (IS_ROOT) execFileSync('chown', ['-R', `${USER}:${USER}`, dir]);
    expect(await findBad()).toEqual([]);
  });
});
