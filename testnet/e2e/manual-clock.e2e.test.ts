/** A testnet whose clock stands: what moves it, what does not, and the way back to a saved moment. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { startTestnet } from '../kit/index.ts';
import { adminCall } from '../launcher/control.ts';
import { findTestnet } from '../launcher/state.ts';
import { wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';

const LIMIT = { timeout: 900_000 };
const SIZE = '--manual-clock --single-process --warm-up-days 0';

const { dir, remove } = makeTestnetHome();
const beside = (name) => join(dirname(dir), name);
afterAll(async () => {
  await wattmesh('testnet', 'down');
  await remove();
}, LIMIT.timeout);

const run = (line) => wattmesh(...line.split(' '));
const type = (line) => ask(...line.split(' '));
const call = (method, params = {}, name = 'n01') => adminCall(findTestnet(undefined), name)(method, params);
const readClockMs = async () => (await call('node_info')).pacedClock.nowMs;

function hashFolder(folder) {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  const paths = files.map(({ parentPath, name }) => join(parentPath, name)).sort();
  return paths
    .reduce((hash, path) => hash.update(path).update(readFileSync(path)), createHash('sha256'))
    .digest('hex');
}

/** Runs a report that must ask for time, follows its remedy, and runs it again. */
async function reportAfterRemedy(line) {
  const beforeMs = await readClockMs();
  const { code, err } = await run(line);
  expect([code, await readClockMs()]).toEqual([6, beforeMs]);

  await type(/wattmesh (testnet advance.*)/.exec(err)[1]);
  return (await type(line)).checks.filter(({ ok }) => !ok);
}

it('goes back to a saved order after five miners were killed, and bills it', LIMIT, async () => {
  const saved = beside('saved');
  await type(`testnet up ${SIZE} --miners 10 --prosumers 0 --seed 1271 --dir ${dir}`);
  const order = await type('market order buy --kwh 1 --max 0.18 --step 1 --node n03');
  const savedMs = await readClockMs();
  expect(savedMs - findTestnet(dir).manifest.timeMs).toBeLessThan(24_000);

  const { out } = await run(`testnet save ${saved}`);
  expect(readdirSync(dirname(dir)).filter((name) => name.startsWith('saved'))).toEqual(['saved']);
  const hash = hashFolder(saved);

  expect((await run('testnet kill n01 n02 n03 n04 n05')).out).toMatch(/use that of n06: http/);
  expect((await run(`testnet save ${beside('faulty')}`)).err).toContain('testnet start n01 n02 n03 n04 n05');
  await type('testnet advance --blocks 3');
  await run('testnet down');

  for (const line of [
    `testnet up --dir ${saved}`,
    `testnet start n01 --dir ${saved}`,
    `start --data-dir ${saved}/nodes/n01`,
    ...['heal', 'partition n01', 'corrupt n01', 'rm n01'].map((fault) => `testnet ${fault} --dir ${saved}`),
  ])
    expect((await run(line)).err).toContain(`wattmesh testnet up --from ${saved}`);

  const { rpcPort } = findTestnet(dir).manifest.nodes[0];
  const { nodes } = await type(/wattmesh (testnet up .* --port-base .*)/.exec(out)[1]);
  expect(nodes[0].rpc).toBe(`http://127.0.0.1:${rpcPort}`);
  expect((await type('testnet status')).paced).toEqual({ singleProcess: true, manualClock: true });
  expect(await readClockMs()).toBe(savedMs);

  await type('testnet advance --to-step 1');
  expect((await run(`chain tx ${order.id}`)).out).toMatch(/^\[x\] billed +\d{4}-\d\d-\d\d /m);
  expect(await reportAfterRemedy('testnet report --all')).toEqual([]);
  expect(hashFolder(saved)).toBe(hash);
  await run('testnet down');
});

it('moves only on request, and for the commands that need time', LIMIT, async () => {
  // The timed advance below ends at any hour, and an agent that sells then would block the test's order.
  const size = { miners: 4, prosumers: 0, warmUpDays: 0, agents: false };
  const net = await startTestnet({ ...size, seed: 1272, singleProcess: true });
  await net.save(beside('by-kit')).finally(() => net.close());
  const { nodes } = await type(`testnet up --from ${beside('by-kit')} --single-process`);
  expect((await run('testnet status')).out).toContain('The manual clock is before step 0');

  const fromMs = await readClockMs();
  expect(await call('lab_advance', { seconds: 3 })).toMatchObject({ chainMs: fromMs + 3000 });
  await expect(callOf({ url: nodes[0].rpc })('lab_advance', {})).rejects.toMatchObject({
    code: 'RPC_UNAUTHORISED',
  });
  await expect(call('lab_advance', { seconds: 1e9 })).rejects.toThrow('cannot overtake real time');

  const late = await run('rpc lab_advance {"steps":9000,"waitSeconds":1} --timeout 60');
  expect(late.err).toMatch(/stopped at its limit of 1 s: .* the tip is block \d+ \(ADVANCE_TIMEOUT\)/);
  expect(await type('market order buy --kwh 0.1 --max 0.18 --wait final --node n02')).toMatchObject({
    status: 'final',
  });

  expect((await run('lesson check finality')).out).toContain('the chain advanced from block');

  // The second kill hits the dashboard that the first one named.
  expect((await type('testnet kill n01')).dashboard).toBe(`${nodes[1].rpc}/network`);
  await type('testnet start n01');
  expect((await type('testnet kill n02')).dashboard).toBe(`${nodes[0].rpc}/network`);
  await type('testnet start n02');

  await type('testnet kill n04');
  await type('testnet advance --blocks 6');
  await type('testnet start n04');
  expect((await call('chain_getInfo', {}, 'n04')).hash).toBe((await call('chain_getInfo')).hash);

  await type('testnet skew n02 +60s');
  await type('testnet advance --blocks 10');
  const { settledStep: step } = await type('testnet advance --steps 2');
  for (const name of ['n01', 'n03', 'n04'])
    expect(await call('market_getStep', { step }, name)).toMatchObject({ settled: true });

  expect((await type('testnet skew n03 +60s')).finalityStall.remedy).toBe(
    'to secure it: wattmesh testnet skew n02 0',
  );
  await type('testnet skew n02 0');
  await type('testnet skew n03 0');

  // Skewed clocks only put finality in doubt. Missing miners stop it, so that waiting is of no use.
  await type('testnet kill n03 n04');
  const stalled = await run('market order buy --kwh 0.1 --max 0.18 --wait final --node n01');
  expect(stalled.err).toMatch(/finality has stopped.*\n.*testnet start n0[34]/);
  await type('testnet start n03 n04');

  // The kit opens what the command has saved.
  await type(`testnet save ${beside('by-command')}`);
  await run('testnet down');

  const copy = await startTestnet({ from: beside('by-command'), singleProcess: true });
  const reached = await copy.advance({ steps: 1 }).finally(() => copy.close());
  expect(reached.settledStep).toBeGreaterThan(step);
});
