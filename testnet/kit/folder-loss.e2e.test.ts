/** No process outlives its folder, or touches what stands at its path afterwards. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { initNode } from '../../node/daemon/setup/init.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { runningMeters } from '../launcher/meters.ts';
import { birthOf } from '../launcher/processes.ts';
import { livingSupervisor } from '../launcher/state.ts';
import { build, startDaemon, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome, pidsOf } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const SMALL = ['--miners', '1', '--prosumers', '0', '--warm-up-days', '0'];
const describeLoss = (dir) => `the folder ${dir} was deleted, moved or replaced`;

beforeAll(build);

function makeFolder() {
  const { dir, remove } = makeTestnetHome();
  onTestFinished(remove);
  return dir;
}

function listPids(dir) {
  return [...pidsOf(dir), runningMeters(dir).pid, livingSupervisor(dir)?.pid ?? []]
    .flat()
    .filter((pid) => pid !== process.pid);
}

const untilEnded = (pids) => until('the end of every process', () => !pids.some(birthOf));
const remove = (dir) => rmSync(dir, { recursive: true, maxRetries: 5 });

async function createNode() {
  const dataDir = makeFolder();
  await initNode({ preset: 'demo', dataDir, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
  return dataDir;
}

async function expectLoss(exit, text) {
  const { code, err } = await exit;
  expect({ code, err }).toMatchObject({ code: 1, err: expect.stringContaining('code FOLDER_GONE') });
  expect(err.replace(/\s+/g, ' ')).toContain(text);
}

it.each([
  ['.', 'because the folder'],
  ['chain', "with the chain, and a miner's record"],
  ['outbox', 'with the orders and other writes'],
])('ends a node with exit code 1 when %s is deleted', async (name, text) => {
  const dataDir = await createNode();
  const { exit } = await startDaemon(dataDir);
  remove(join(dataDir, name));

  await expectLoss(exit, text);
  expect((await exit).err).toContain(join(dataDir, name));
  expect(existsSync(join(dataDir, name))).toBe(false);
});

it('ends a node whose readings are emptied behind a link', async () => {
  const [dataDir, disk] = [await createNode(), join(makeFolder(), 'disk')];
  const path = join(dataDir, 'node.json');
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), metering: { port: 0 } }));
  mkdirSync(disk, { recursive: true });
  symlinkSync(disk, join(dataDir, 'readings'), 'junction');

  const { exit } = await startDaemon(dataDir);
  for (const name of readdirSync(disk)) remove(join(disk, name));
  await expectLoss(exit, 'with the stored meter readings');
});

it('ends a deleted testnet, also its paused node, and starts another at the same path at once', async () => {
  const dir = makeFolder();
  await ask('testnet', 'up', ...SMALL, '--dir', dir);
  const pids = listPids(dir);
  await ask('testnet', 'pause', 'n01', '--dir', dir);
  remove(dir);

  await ask('testnet', 'up', ...SMALL, '--manual-clock', '--single-process', '--dir', dir);
  await untilEnded(pids);
  await ask('testnet', 'advance', '--blocks', '2', '--dir', dir);
});

it('ends a moved testnet, which resumes at its new path with its pending order', async () => {
  const [dir, moved] = [makeFolder(), makeFolder()];
  await ask('testnet', 'up', ...SMALL, '--manual-clock', '--single-process', '--dir', dir);
  const { id } = await ask('market', 'order', 'buy', '--kwh', '1', '--max', '0.18', '--dir', dir);
  const pids = listPids(dir);
  renameSync(dir, moved);

  await untilEnded(pids);
  expect(existsSync(dir)).toBe(false);
  for (const log of ['supervisor.log', 'output.log'])
    expect(readFileSync(join(moved, log), 'utf8')).toContain(describeLoss(dir));

  await ask('testnet', 'up', '--dir', moved);
  expect((await wattmesh('market', 'orders', '--dir', moved)).out).toContain(id);
});

it.each([false, true])(
  "rejects the kit's calls, and leaves the new folder empty; one process: %s",
  async (singleProcess) => {
    const net = await startTestnet({ miners: 1, prosumers: 0, warmUpDays: 0, singleProcess });
    onTestFinished(() => net.close().finally(() => remove(net.dir)));
    const pids = listPids(net.dir);
    const gone = { code: 'FOLDER_GONE', message: expect.stringContaining(describeLoss(net.dir)) };

    const advancing = net.advance({ steps: 1000 }).catch((error) => error);
    const away = makeFolder();
    renameSync(net.dir, away);
    mkdirSync(net.dir);

    expect(await advancing).toMatchObject(gone);
    await expect(net.node('n01').call('chain_getInfo')).rejects.toMatchObject(gone);
    await expect(net.check()).rejects.toMatchObject(gone);
    await untilEnded(pids);

    // The moved folder still names this process as its owner, and `down` must not end it.
    expect(livingSupervisor(away)).toBeNull();
    await net.close();
    expect(readdirSync(net.dir)).toEqual([]);
  },
);

it('stops only the node of a shared process whose chain is deleted', async () => {
  const net = await startTestnet({
    miners: 1,
    prosumers: 1,
    warmUpDays: 0,
    singleProcess: true,
    dir: makeFolder(),
  });
  onTestFinished(net.close);
  const headers = join(net.dir, 'nodes/n02/headers');
  remove(headers);

  await expect
    .poll(
      () =>
        net
          .node('n02')
          .call('node_info')
          .catch(({ code }) => code),
      { timeout: 60_000 },
    )
    .toBe('NODE_NOT_RUNNING');
  expect(readFileSync(join(net.dir, 'output.log'), 'utf8')).toContain(`the database ${headers} was deleted`);

  await net.start('n02');
  await net.advance({ blocks: 2 });
});
