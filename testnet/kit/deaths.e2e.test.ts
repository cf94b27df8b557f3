/** Nodes that a test kills with its own tools. */
import { rmSync } from 'node:fs';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

const DEATHS = 'no node dies by itself';
const ABRUPT = 'ended abruptly, such as by kill -9, lack of memory or a reboot';

beforeAll(build);

async function start(options) {
  const net = await startTestnet({ warmUpDays: 0, ...options });
  onTestFinished(async () => {
    await net.close();
    rmSync(net.dir, { recursive: true, force: true });
  });
  return net;
}

async function signal(net, name, what = 'SIGKILL') {
  process.kill((await net.node(name).call('node_info')).pid, what);
}

const listFailures = ({ checks }) => checks.filter(({ ok }) => !ok).map(({ name, detail }) => [name, detail]);

async function listExits(net) {
  const { events } = await net.history();
  return events.flatMap(({ fault, nodes, text }) =>
    fault === 'exit' ? nodes.map((node) => [node, text]) : [],
  );
}

it('fails one check for three killed miners, of which one stays dead, until each is declared', async () => {
  const net = await start({ miners: 4, prosumers: 0, seed: 1751 });
  await net.advance({ steps: 2 });

  for (const name of ['n02', 'n03', 'n04']) await signal(net, name);
  await net.start('n04');
  await net.advance({ blocks: 3 });
  await net.start('n03');

  const verdict = await net.check({ awaitWrites: true });
  expect(listFailures(verdict)).toEqual([[DEATHS, expect.any(String)]]);
  expect(listFailures(verdict)[0][1].split('; ').sort()).toEqual(
    ['n02', 'n03', 'n04'].map((name) => `${name} ${ABRUPT}`),
  );
  expect(verdict.checks).toContainEqual(
    expect.objectContaining({ name: 'no transaction was lost', status: 'passed' }),
  );
  expect((await listExits(net)).sort()).toEqual(['n02', 'n03', 'n04'].map((name) => [name, ABRUPT]));

  await net.expectExit('n02');
  await net.expectExit('n03');
  await expect(net.check({ assert: true })).rejects.toMatchObject({
    code: 'CHECK_FAILED',
    message: expect.stringContaining(`FAILED ${DEATHS}: n04 ${ABRUPT}\nthe logs are in ${net.dir}`),
  });

  await net.expectExit('n04');
  expect((await net.check({ assert: true })).status).toBe('passed');
});

it('excuses one exit for each declaration, and no crash', async () => {
  const net = await start({ miners: 1, prosumers: 2, nodesPerProcess: 1, agents: false, seed: 1752 });
  await net.advance({ steps: 1 });

  await net.expectExit('n02');
  await signal(net, 'n02', 'SIGTERM');
  await net.start('n02');
  await signal(net, 'n02');

  await net.expectExit('n03');
  await signal(net, 'n03', 'SIGBUS');
  await net.start('n03');

  const [[name, detail], ...others] = listFailures(await net.check());
  expect([name, others]).toEqual([DEATHS, []]);
  expect(detail.split('; ').sort()).toEqual([
    `n02 ${ABRUPT}`,
    'n03 crashed with SIGBUS, which expectExit does not excuse',
  ]);
  await expect(net.expectExit('n09')).rejects.toMatchObject({ code: 'NODE_UNKNOWN' });
});

it('judges the other homes of a process in which one has ended', async () => {
  const net = await start({ miners: 1, prosumers: 3, nodesPerProcess: 3, agents: false, seed: 1757 });
  await net.advance({ steps: 1 });

  await net.expectExit('n02');
  await net.node('n02').call('node_shutdown');
  await net.start('n02');
  await net.node('n03').call('node_shutdown');

  expect(listFailures(await net.check())).toEqual([[DEATHS, 'n03 stopped, and logged no error']]);
});
