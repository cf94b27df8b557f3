/** Testnets whose nodes and meters share one process. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { runningMeters } from '../launcher/meters.ts';
import { birthOf } from '../launcher/processes.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome, pidsOf } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const { dir, remove } = makeTestnetHome();
beforeAll(build);
afterAll(remove);

async function start(options) {
  const net = await startTestnet({ singleProcess: true, warmUpDays: 0, ...options });
  onTestFinished(net.close);
  return net;
}

const readInfo = (net, name) => net.node(name).call('chain_getInfo');

it('runs and verifies a testnet, and says how', async () => {
  const size = ['--miners', '2', '--prosumers', '1', '--steps', '2', '--warm-up-days', '0'];
  const { code, out, err } = await wattmesh('testnet', 'run', '--single-process', ...size, '--dir', dir);

  expect(code, out + err).toBe(0);
  expect(out).toMatch(/^All nodes share one process[\s\S]*^Chain +All 3 nodes agree/m);
  expect(out).not.toContain('not mining');
  expect(JSON.parse(readFileSync(join(dir, 'summary.json'), 'utf8'))).toMatchObject({
    singleProcess: true,
    staleShare: null,
    timeToFinality: null,
  });
  expect(new Set(pidsOf(dir)).size).toBe(1);
  expect(pidsOf(dir).filter(birthOf)).toEqual([]);
});

it('gives the stale share without the start, and the time to finality, in a longer run', async () => {
  const longDir = `${dir}-long`;
  onTestFinished(() => wattmesh('testnet', 'down', '--dir', longDir));
  const size = '--miners 2 --prosumers 0 --no-agents --steps 32 --warm-up-days 0'.split(' ');
  const summary = await ask('testnet', 'run', '--single-process', ...size, '--dir', longDir);

  expect(summary.staleShare).toBeTypeOf('number');
  expect(summary.staleShare * (summary.blocks - 100)).toBeLessThanOrEqual(summary.blocksStale);
  expect(summary.timeToFinality.medianMs).toBeGreaterThan(0);
  expect(summary.timeToFinality.p95Ms).toBeGreaterThan(summary.timeToFinality.medianMs);
});

it('passes its checks after each fault, and refuses a pause', async () => {
  const net = await start({ miners: 3, prosumers: 1 });
  const { pid } = runningMeters(net.dir);
  await net.advance({ steps: 2 });

  await expect(net.pause('n02')).rejects.toMatchObject({
    code: 'NODE_SHARED',
    remedy: expect.stringContaining('black hole'),
  });

  await net.partition([['n01']]);
  await net.advance({ blocks: 4 });
  expect((await readInfo(net, 'n01')).hash).not.toBe((await readInfo(net, 'n02')).hash);
  await net.heal();

  const { peerId } = await net.node('n03').call('node_info');
  await net.kill('n03');
  await net.kill('meters');
  await expect(readInfo(net, 'n03')).rejects.toMatchObject({ code: 'NODE_NOT_RUNNING' });
  await expect
    .poll(() => net.node('n02').call('net_peers'))
    .not.toContainEqual(expect.objectContaining({ peerId }));
  expect(runningMeters(net.dir)).toBeNull();

  await net.advance({ blocks: 2 });
  await net.start('n03');
  await net.start('meters');
  await net.corrupt('n02');
  await net.start('n02');
  await net.advance({ blocks: 2 });

  await net.skew('n04', 500);
  await net.slow('n01', { delayMs: 50 });
  await net.advance({ blocks: 1 });
  await net.skew('n04', 0);
  await net.heal();

  expect((await net.check()).checks.filter(({ ok }) => !ok)).toEqual([]);
  expect([...new Set([...pidsOf(net.dir), runningMeters(net.dir).pid])]).toEqual([pid]);

  await net.close();
  expect(birthOf(pid)).toBeNull();
  expect(existsSync(net.dir)).toBe(false);
});

it('judges its last write when asked to wait for it, and otherwise counts it', async () => {
  const net = await start({ miners: 1, prosumers: 1, agents: false });
  const { settledStep } = await net.advance({ steps: 1 });
  await expect(net.check({ awaitWrite: true })).rejects.toMatchObject({ code: 'USAGE' });

  await net.node('n01').call('mining_stop');
  await net
    .node('n02')
    .call('market_submitOrder', { side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 });
  expect(await net.check({ awaitWrites: true })).toMatchObject({
    unjudgedWrites: 1,
    lastJudgedStep: settledStep,
    notAwaited: 'no running node is mining',
  });

  await net.node('n01').call('mining_start');
  const { step } = await net.setMeter('n02', { importWh: 500 });
  const verdict = await net.check({ awaitWrites: true });
  expect(verdict).toMatchObject({ status: 'passed', unjudgedWrites: 0, droppedWrites: [] });
  expect(verdict.lastJudgedStep).toBeGreaterThanOrEqual(step);

  const { history } = await net.node('n01').call('lab_getActivity', { steps: 1 });
  expect(history.miningStopsMs).toHaveLength(1);
});

it('measures the propagation of a slow miner with a wrong clock, and names it until the heal', async () => {
  const net = await start({ miners: 3, prosumers: 1, agents: false });
  const survey = () => ask('testnet', 'status', '--dir', net.dir);
  await net.advance({ blocks: 20 });
  expect((await survey()).findings).toEqual([]);

  await ask('testnet', 'slow', 'n03', '--delay', '700', '--dir', net.dir);
  await ask('testnet', 'skew', 'n03', '+3s', '--dir', net.dir);
  for (let blocks = 0; blocks < 60 && (await survey()).findings.length === 0; blocks += 3)
    await net.advance({ blocks: 3 });

  const { findings, nodes } = await survey();
  expect(findings).toMatchObject([{ kind: 'slow', nodes: ['n03'] }]);
  // The model adds 40 to 120 ms to each hop.
  expect(nodes[2].gossip.ownBlocksMs).toBeGreaterThanOrEqual(740);
  expect(nodes[3].gossip).toMatchObject({ otherBlocksMs: null, receivedBytesPerSecond: expect.any(Number) });

  await ask('testnet', 'heal', '--dir', net.dir);
  expect((await survey()).findings).toEqual([]);
});

it("takes other terminals' commands, and outlives a node that cannot start", async () => {
  const net = await start({ miners: 1, prosumers: 1, agents: false, dir: `${dir}-commands` });
  const { height } = await net.advance({ blocks: 3 });

  const { rpc } = await ask('testnet', 'add', '--dir', net.dir);
  expect(new Set(pidsOf(net.dir)).size).toBe(1);
  await net.advance({ blocks: 2 });
  await expect.poll(async () => (await ask('chain', 'info', '--rpc', rpc)).height).toBe(height + 2);
  await ask('testnet', 'rm', 'x01', '--dir', net.dir);

  expect((await wattmesh('testnet', 'kill', 'n02', '--dir', net.dir)).out).toContain('connections reset');
  writeFileSync(join(net.dir, 'nodes/n02/node.json'), '{');
  await expect(net.start('n02')).rejects.toMatchObject({
    code: 'NODE_CRASHED',
    details: { logLines: expect.arrayContaining([expect.stringContaining('node.json')]) },
  });
  expect((await net.advance({ blocks: 1 })).height).toBe(height + 3);
});
