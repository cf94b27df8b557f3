/** Drives a paced testnet by hand: an order to its bill, killed miners, and a killed supervisor. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parse } from 'csv-parse/sync';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { signalProcess, waitForExit } from '../launcher/processes.ts';
import { livingSupervisor, readClock } from '../launcher/state.ts';
import { launchWattmesh, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';

const LIMIT_MS = 600_000;
const DAY_MS = 86_400_000;

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);

const type = (line) => ask(...line.split(' '));
const readCsv = (name) => parse(readFileSync(join(dir, name), 'utf8'), { columns: true });

it('advances to a bill, outlives killed miners and its supervisor, and passes its report', {
  timeout: LIMIT_MS,
}, async () => {
  const size = '--miners 4 --prosumers 2 --warm-up-days 0 --seed 117'.split(' ');
  const { nodes } = await ask('testnet', 'up', '--single-process', ...size, '--dir', dir);
  const call = callOf({ url: nodes[2].rpc });

  const times = [];
  const noteTime = async () => times.push((await call('node_info')).pacedClock.nowMs);
  await noteTime();

  const follower = launchWattmesh('chain', 'blocks', '--follow', '--from', '1', '--json', '--node', 'n03');
  const followed = text(follower.child.stdout);
  onTestFinished(() => follower.child.kill());

  const order = await type('market order buy --kwh 1 --max 0.18 --node n03');
  expect((await type(`testnet advance --to-step ${order.step}`)).settledStep).toBeGreaterThanOrEqual(
    order.step,
  );
  expect((await wattmesh('chain', 'tx', order.id)).out).toMatch(/^\[x\] billed /m);
  await noteTime();

  // Two of four miners mine on, but make nothing final.
  expect((await wattmesh('testnet', 'kill', 'n02', 'n03')).code).toBe(0);
  const short = await type('testnet advance --blocks 4');
  expect(short.height).toBeGreaterThanOrEqual(short.from.height + 4);

  // A bare `up` restarts them on this testnet's clock.
  expect((await type('testnet up')).nodes).toEqual(nodes);
  await type('testnet advance --steps 2');
  await noteTime();

  // The supervisor dies while the clock runs fast.
  const cutShort = wattmesh('testnet', 'advance', '--steps', '1000');
  await until(
    'the advance is under way',
    async () => (await noteTime()) && times.at(-1) > times[2] + 20_000,
    {
      timeoutMs: LIMIT_MS,
    },
  );
  const supervisor = livingSupervisor(dir);
  signalProcess(supervisor, 'SIGKILL');
  await waitForExit([supervisor], LIMIT_MS);
  expect((await cutShort).err).toContain(`resume it: wattmesh testnet up --dir ${dir}`);
  times.push(readClock(dir));

  await ask('testnet', 'up', '--dir', dir);
  await noteTime();
  await type('testnet advance --steps 8');
  await noteTime();

  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(Date.now() - times.at(-1)).toBeGreaterThan(6 * DAY_MS);

  const summary = await type('testnet report --all');
  expect(summary.checks.filter(({ ok }) => !ok)).toEqual([]);

  // n03 is p-0002.
  const named = (member) => (member === 'aggregator' ? '' : `n0${Number(member.slice(2)) + 1}`);
  const trades = readCsv('trades.csv');
  expect(trades.length).toBeGreaterThan(0);
  for (const row of trades)
    expect(row).toMatchObject({ seller_name: named(row.seller), buyer_name: named(row.buyer) });
  expect(new Set(readCsv('prosumer_stats.csv').map(({ name }) => name))).toContain('n03');

  // The follower's node was killed twice. Its lines still add up to the chain.
  const final = await call('chain_getBlock', { height: 'final' });
  follower.child.kill('SIGINT');
  expect(await follower.exit).toBe(0);

  const chain = [];
  for (const event of (await followed)
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))) {
    if (event.event === 'reorg') chain.length = event.forkHeight;
    if (event.event === 'block') expect(chain.push(event.hash)).toBe(event.height);
    if (event.event === 'final') expect(chain[event.height - 1]).toBe(event.hash);
  }
  expect(chain[final.height - 1]).toBe(final.hash);
});
