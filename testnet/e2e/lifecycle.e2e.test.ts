/** Small testnets under a user's mistakes: copies, closed pipes, half-done starts and forgotten processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  watch,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { inspectTestnet, listTestnets } from '../launcher/inventory.ts';
import { currentTestnet } from '../launcher/locate.ts';
import { birthOf } from '../launcher/processes.ts';
import type { TestnetStatus } from '../launcher/status.ts';
import { build, launchWattmesh, spawnDaemon, startDaemon, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';

const SMALL = ['--miners', '1', '--prosumers', '1', '--warm-up-days', '0'];
const home = makeTestnetHome();
const { dir } = home;

const readStatus = (folder: string) => ask<TestnetStatus>('testnet', 'status', '--dir', folder);
const readName = async (...options: string[]) =>
  (await ask<Result<'node_info'>>('rpc', 'node_info', ...options)).name;

/** Runs a command whose reader leaves after the first output, as `head -1` does. */
function runIntoHead(stream: 'stdout' | 'stderr', ...argv: string[]): Promise<number | null> {
  const { child, exit } = launchWattmesh(...argv);
  child[stream]!.once('data', () => child[stream]!.destroy());
  return exit;
}

beforeAll(build);
afterEach(() => vi.unstubAllEnvs());
afterAll(async () => {
  for (const left of listTestnets())
    if (left.state !== 'stopped') await wattmesh('testnet', 'down', '--dir', left.dir);
  await home.remove();
});

it('completes a start that a closed pipe and then SIGKILL cut short', async () => {
  expect(await runIntoHead('stderr', 'testnet', 'up', ...SMALL, '--dir', dir)).toBe(130);
  expect(inspectTestnet(dir).state).toBe('stopped');

  const { child, exit } = launchWattmesh('testnet', 'up', '--dir', dir);
  child.stderr!.on('data', (text) => String(text).includes('nodes started') && child.kill('SIGKILL'));
  await exit;
  expect((await readStatus(dir)).faults.join()).toContain('the testnet has not finished starting');

  await ask('testnet', 'up', '--dir', dir);
  const { faults, community } = await readStatus(dir);
  expect(faults).toEqual([]);
  expect(community!.height).toBeGreaterThan(0);
});

it('lets flags outrank WATTMESH_RPC', async () => {
  vi.stubEnv('WATTMESH_RPC', readRunningFile(nodeFolder(dir, 'n02'))!.url);

  expect(await readName()).toBe('n02');
  expect(await readName('--node', 'n01')).toBe('n01');
  expect(await readName('--data-dir', nodeFolder(dir, 'n01'))).toBe('n01');
});

it('ends a read-only command with 0 when its reader leaves', async () => {
  const { child, exit } = launchWattmesh('testnet', 'logs', '--follow');
  child.stdout!.destroy();
  expect(await exit).toBe(0);
});

it('shows stopped meters, and a bare up restarts them', async () => {
  await wattmesh('testnet', 'kill', 'meters');
  expect((await wattmesh('testnet', 'status')).out).toContain('the meters are down');
  expect((await wattmesh('testnet', 'logs', 'meters')).out).toMatch(/meters INFO +2 meters from/);

  await ask('testnet', 'up');
  expect((await readStatus(dir)).meters?.state).toBe('up');
  expect(listTestnets()).toHaveLength(1);
});

it('leaves the original running when its copy is stopped, and names it', async () => {
  const copy = `${dir}-copy`;
  // Only the files that the running processes never delete.
  cpSync(dir, copy, {
    recursive: true,
    filter: (path) => /(?:net|nodes|meters|n\d+|token|\.json)$/.test(path),
  });

  const { code, out } = await wattmesh('testnet', 'down', '--dir', copy);
  expect(code).toBe(0);
  expect(out).toContain(`still running; to stop it: wattmesh testnet down --dir ${dir}\n`);
  expect(out).not.toContain('nothing left running');
  expect(inspectTestnet(dir).nodesRunning).toBe(2);
  expect((await wattmesh('rpc', 'node_info', '--dir', copy)).err).toContain('NODE_NONE');
});

it('stops a node that was started by hand', async () => {
  await wattmesh('testnet', 'kill', 'n02');
  const daemon = await startDaemon(nodeFolder(dir, 'n02'));

  expect((await wattmesh('testnet', 'down')).out).toBe('Stopped the testnet; nothing left running.\n');
  expect((await daemon.exit).code).toBe(0);
});

it('cleans up after a SIGTERM that arrives while a miner starts', async () => {
  const folder = nodeFolder(dir, 'n01');
  const { child, exit } = spawnDaemon(folder);

  // The node announces itself before its mining thread is ready.
  const watcher = watch(folder, () => readRunningFile(folder)?.pid === child.pid && child.kill('SIGTERM'));
  const { code } = await exit;
  watcher.close();

  expect(code).toBe(0);
  expect(existsSync(join(folder, 'running.json'))).toBe(false);
});

it('gets meter readings in a folder that has moved', async () => {
  const moved = `${dir}-moved`;
  renameSync(dir, moved);
  await ask('testnet', 'up', '--dir', moved);

  const { child, exit } = launchWattmesh('meters', 'watch', '--dir', moved);
  expect(String(await once(child.stdout!, 'data'))).toContain('p-000');
  child.kill();
  await exit;

  await wattmesh('testnet', 'down');
  renameSync(moved, dir);
});

it('serves a stopped testnet without warnings, and leaves it unchanged', async () => {
  const listFiles = () =>
    readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((name) => [
      name,
      statSync(join(dir, name)).mtimeMs,
    ]);
  const before = listFiles();
  const { child, exit } = launchWattmesh('testnet', 'open', '--dir', dir);
  await once(child.stdout!, 'data');

  const { hash } = await ask<Result<'chain_getInfo'>>('rpc', 'chain_getInfo');
  expect(await ask('rpc', 'node_health')).toMatchObject({ ready: true, warnings: [] });
  expect((await wattmesh('chain', 'block', '1', '--dir', dir)).code).toBe(0);
  expect((await wattmesh('market', 'order', 'buy', '--kwh', '1', '--max', '0.2')).err).toContain(
    'TESTNET_ENDED',
  );
  expect(await ask('rpc', 'chain_getInfo')).toMatchObject({ hash });

  child.kill('SIGINT');
  expect(await exit).toBe(0);
  expect(listFiles()).toEqual(before);
});

it.each(['SIGTERM', 'SIGKILL'] as const)('leaves no node when npm gets %s', async (signal) => {
  // In the checkout itself, npx would first build the whole package.
  const project = join(dir, '..', `project-${signal}`);
  const commands = join(project, 'node_modules/.bin');
  mkdirSync(commands, { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../scripts/wattmesh.mjs'), join(commands, 'wattmesh'));

  const root = nodeFolder(dir, 'n01');
  const npm = spawn('npx', ['--offline', 'wattmesh', 'start', '--data-dir', root], {
    cwd: project,
    stdio: 'ignore',
  });
  onTestFinished(async () => {
    npm.kill('SIGKILL');
    await wattmesh('testnet', 'down', '--dir', dir);
  });

  await expect.poll(() => readRunningFile(root)).not.toBeNull();
  const { pid } = readRunningFile(root)!;

  npm.kill(signal);
  await expect.poll(() => birthOf(pid)).toBeNull();
});

it('fails a run whose reader leaves, and cleans only its folder', async () => {
  expect(await runIntoHead('stdout', 'testnet', 'run', ...SMALL, '--steps', '2')).toBe(130);
  const run = currentTestnet()!;
  expect((await wattmesh('testnet', 'list')).out).toMatch(/stopped +0\/2 +\d+\.\d MB .* \(most recent\)/);

  expect((await wattmesh('testnet', 'clean')).out).toContain(run);
  expect(existsSync(run)).toBe(true);

  await wattmesh('testnet', 'clean', '--yes');
  expect([existsSync(run), existsSync(dir), currentTestnet()]).toEqual([false, true, null]);
});

it('gives a development node neighbours, and leaves nothing behind', async () => {
  const { child, exit } = launchWattmesh('dev', '--prosumers', '2', '--rpc-port', '0', '--json');
  const started = JSON.parse(String(await once(child.stdout!, 'data')));
  expect(await ask('rpc', 'net_peers', '--rpc', started.url)).toHaveLength(2);

  child.kill('SIGINT');
  expect(await exit).toBe(0);
  expect(existsSync(started.dir)).toBe(false);
  for (const { pid } of started.nodes) expect(birthOf(pid)).toBeNull();
});
