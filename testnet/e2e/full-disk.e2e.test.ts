/**
 * A full and a light node, made by `init` and run by `start` with default settings, meet their computer's failures.
 * A file size limit fills the disk, because it needs no privilege and can hit one node at a time.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { setDiskFull } from '../../node/platform/files/testing/full-disk.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { BUILT_COMMAND, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';

const LIMIT_MS = 300_000;
const LIGHT = ['--set', 'roles=["prosumer","light"]'];
const root = mkdtempSync(join(tmpdir(), 'wattmesh-full-disk-'));
const started = [];
const nodes = {};

const buildStart = (name) => [
  process.execPath,
  BUILT_COMMAND,
  'start',
  '--data-dir',
  join(root, name),
  ...(name === 'light' ? LIGHT : []),
];

async function run(name, ...argv) {
  const result = await wattmesh(...argv, '--data-dir', join(root, name));
  expect(result.code, result.err).toBe(0);
}

/** Starts a node whose output nobody reads, through the commands in `prefix`. */
async function start(name, prefix = []) {
  const folder = dataFolder(join(root, name));
  const [command, ...argv] = [...prefix, ...buildStart(name), '--die-with-parent'];
  const child = spawn(command, argv, { env: { ...process.env, _: undefined } });
  child.stdout.destroy();
  child.stderr.destroy();
  const exit = once(child, 'exit');
  started.push({ child, exit });

  await until(`the ${name} node is up`, () => readRunningFile(folder.root) !== null);
  const { url, p2p, pid } = readRunningFile(folder.root);
  const { call } = clientOf({ url, token: readToken(folder.root), timeoutMs: 30_000 });
  nodes[name] = { folder, call, exit, pid, address: p2p[0] };
  return nodes[name];
}

const readHeight = async ({ call }) => (await call('chain_getInfo')).height;
const readLog = ({ folder }) =>
  readFileSync(folder.log, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
const untilReady = ({ call }) => until('the node is ready', async () => (await call('node_health')).ready);

async function untilMined(node, blocks) {
  const goal = (await readHeight(node)) + blocks;
  await until(`block ${goal}`, async () => (await readHeight(node)) >= goal);
}

/** The home's agent may have taken the other side of the step. */
function order({ call }) {
  const submit = (side) => call('market_submitOrder', { side, energyWh: 70, limitMicroEurPerKwh: 150_000 });
  return submit('buy').catch(() => submit('sell'));
}

beforeAll(async () => {
  await run('full', 'init');
  const { address } = await start('full');
  await run('light', 'init', '--join', address, '--dev');
  await untilReady(await start('light'));

  const { full, light } = nodes;
  const { registration } = await light.call('member_register', {});
  await until(
    'the registration',
    async () => (await full.call('regulator_listRegistrations')).items.length > 0,
  );
  await run('full', 'regulator', 'admit', registration);
  await until('the admission', async () => (await light.call('member_status')).status === 'admitted');
  await until("the light home's first step", () => existsSync(light.folder.household));
}, LIMIT_MS);

afterAll(async () => {
  for (const { child } of started) child.stdin.destroy();
  await Promise.all(started.map(({ exit }) => exit));
  removeNetworkFolder(root);
});

it.each(['light', 'full'])('takes a %s node through a full disk', { timeout: LIMIT_MS }, async (name) => {
  const node = nodes[name];
  const { call } = node;
  const { id } = await order(node);

  setDiskFull(true, node.pid);
  await expect(call('market_cancelOrder', { id })).rejects.toMatchObject({
    code: 'TX_NOT_SAVED',
    remedy: expect.stringContaining('keep the node running'),
  });

  await until('a block waits for space', async () => {
    const { checks } = await call('node_health');
    return checks.some(({ detail }) => /\/(chain|headers) has no space left/.test(detail));
  });
  const refusal = { code: 'STORE_NO_SPACE', remedy: expect.stringContaining('free at least') };
  await expect(order(node)).rejects.toMatchObject(refusal);
  expect(await call('node_health')).toMatchObject({
    ready: false,
    warnings: expect.arrayContaining([expect.objectContaining(refusal)]),
  });

  // The node still answers reads, and takes no blocks that it would have to hold in memory.
  const height = await readHeight(node);
  expect((await call('market_listOrders')).items).toContainEqual(expect.objectContaining({ id }));
  expect(await call('chain_verify', { to: 1 })).toMatchObject({ ok: true });
  if (name === 'light') await untilMined(nodes.full, 4);
  expect(await readHeight(node)).toBe(height);

  setDiskFull(false, node.pid);
  await untilReady(node);
  await untilMined(node, 2);
  expect(await order(node)).toMatchObject({ status: 'pending' });
  expect(await call('chain_verify')).toMatchObject({ ok: true });
  expect(readLog(node).filter(({ droppedLines }) => droppedLines > 0)).toHaveLength(1);
  expect(existsSync(join(node.folder.root, 'bugs.json'))).toBe(false);
});

it.each(['light', 'full'])('keeps a %s node running through a log rotation with a hang-up', async (name) => {
  const node = nodes[name];
  const { folder, pid, exit } = node;
  renameSync(folder.log, `${folder.log}.old`);
  process.kill(pid, 'SIGHUP');

  const isLogged = () => readLog(node).some(({ msg }) => msg.includes('the node has no terminal'));
  await until('the hang-up is in a new log', () => existsSync(folder.log) && isLogged());
  await untilMined(node, 1);

  process.kill(pid, 'SIGTERM');
  expect(await exit).toEqual([0, null]);
  expect([folder.token, folder.running].filter((path) => existsSync(path))).toEqual([]);
});

it.each(['light', 'full'])('refuses to start a %s node without space', (name) => {
  const { status, stderr } = spawnSync('prlimit', ['--fsize=0', ...buildStart(name)], {
    encoding: 'utf8',
    timeout: 60_000,
  });
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/start the node again\n {2}code STORE_NO_SPACE/),
  ]);
});

it('outlives a hang-up under nohup, and stops cleanly on a full disk', { timeout: LIMIT_MS }, async () => {
  const node = await start('full', ['bash', '-c', 'nohup "$@"; exit', 'bash']);
  process.kill(node.pid, 'SIGHUP');
  await until('the hang-up is logged', () => readLog(node).some(({ msg }) => msg.includes('under nohup')));
  await untilMined(node, 1);

  setDiskFull(true, node.pid);
  await until('the node notices', async () => !(await node.call('node_health')).ready);
  process.kill(node.pid, 'SIGTERM');
  expect(await node.exit).toEqual([0, null]);
});

/** Runs a node in a terminal, without `--die-with-parent`, and closes the terminal when its own input ends. */
const IN_TERMINAL = `
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[1], sys.argv[1:-1])
sys.stdin.read()
os.close(terminal)
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))`;

it('exits with 0 when its terminal is closed', async () => {
  const node = await start('full', ['python3', '-c', IN_TERMINAL]);
  started.at(-1).child.stdin.end();
  expect(await node.exit).toEqual([0, null]);
  expect(readLog(node).filter(({ msg }) => msg.startsWith('stopping after a hang-up'))).toHaveLength(1);
});
