import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createRng } from '../../../node/platform/util/rng.ts';
import { compareAnswers } from '../storm/answers.ts';
import { drawActions } from '../storm/draw.ts';
import { checkNodes, isWrite, readPlan } from '../storm/plan.ts';
import { storm } from './storm.ts';

const dir = mkdtempSync(join(tmpdir(), 'wattmesh-storm-'));
const path = join(dir, 'plan.json');
afterAll(() => rmSync(dir, { recursive: true }));

const nodes = [
  { name: 'n01', roles: ['miner', 'prosumer'] },
  { name: 'n02', roles: ['miner', 'prosumer', 'regulator'] },
  { name: 'n03', roles: ['light', 'prosumer'] },
];
const drawFrom = (seed, canPause = true) => drawActions({ rng: createRng(seed), nodes, canPause }, 20);

/** Returns the calls that the storm makes on its network. */
async function play(options) {
  const calls = [];
  const net = new Proxy(
    {},
    {
      get:
        (_, name) =>
        async (...args) =>
          void calls.push([name, ...args]),
    },
  );

  await storm.run(net, {
    testnet: { dir, manifest: { nodes } },
    names: nodes.map(({ name }) => name),
    seed: 7n,
    rng: createRng(7n),
    minutes: 20,
    clock: 'paced',
    log() {},
    topHeight: async () => 9,
    ...options,
  });
  return calls;
}

describe('a plan', () => {
  it('follows from its seed, fills its minutes, and has every kind of action', () => {
    const actions = drawFrom(7n);
    expect(drawFrom(7n)).toEqual(actions);
    expect(drawFrom(8n)).not.toEqual(actions);

    expect(actions.reduce((sum, { seconds = 0 }) => sum + seconds, 0)).toBe(1200);
    expect([...new Set(actions.map((action) => action.do))].sort().join(' ')).toBe(
      'blackHole cancel connect contract corrupt heal kill order partition pause pay resume skew slow start throttle wait',
    );
    expect(drawFrom(7n, false).map((action) => action.do)).not.toContain('pause');
  });

  it('is stored as it was played, without writes unless they are allowed, and plays the same again', async () => {
    const calls = await play({});
    const plan = readPlan(path);

    expect(plan).toMatchObject({ seed: '7', miners: 2, clock: 'paced' });
    expect(plan.actions).toEqual(drawFrom(7n).filter((action) => !isWrite(action)));
    expect(await play({ plan, rng: createRng(8n) })).toEqual(calls);
  });

  it('runs with any line deleted, and undoes what is left', async () => {
    const actions = [
      { do: 'start', node: 'n01' },
      { do: 'skew', node: 'n02', offsetMs: 900 },
      { do: 'kill', node: 'n02' },
      { do: 'kill', node: 'n02' },
    ];
    expect(await play({ plan: { actions } })).toEqual([
      ['skew', 'n02', 900],
      ['kill', 'n02'],
      ['start', 'n02'],
      ['skew', 'n02', 0],
      ['heal'],
    ]);
  });

  it.each([
    ['{ "do": "explode" }', 'actions.0.do: expected an action'],
    ['{ "do": "wait", "seconds": -1 }', 'actions.0.seconds'],
    ['{ "do": ', 'line 1: not JSON'],
    ['{ "do": "kill", "node": "n09" },', 'it names n09'],
  ])('is refused with %s', (action, cause) => {
    writeFileSync(path, `{ "seed": "1", "miners": 1, "clock": "paced", "actions": [${action}] }`);
    expect(() => checkNodes(readPlan(path), ['n01'])).toThrow(cause);
  });
});

describe('an answer', () => {
  const asked = { write: { node: 'n02' }, terms: 'order of p-0001 to buy 40 Wh at 150001' };
  const mine = (id, energyWh = 40) => ({
    id,
    kind: 'order',
    account: 'p-0001',
    step: 3,
    payload: { side: 0, energyWh, limitMicroEurPerKwh: 150_001 },
  });

  it.each([
    [{ id: 'a', step: 3 }, [mine('a')], /^$/],
    [{ code: 'RPC_TIMEOUT' }, [mine('a')], /^$/],
    [{ code: 'ORDER_CREDIT' }, [mine('b', 41)], /^$/],
    [{ code: 'ORDER_CREDIT' }, [mine('a')], /on n02 was answered with ORDER_CREDIT, and the chain holds 1/],
    [{ id: 'a' }, [mine('a'), mine('b')], /accepted, and the chain holds 2/],
    [{ id: 'a' }, [mine('a', 41)], /in the chain as the order of p-0001 to buy 41 Wh/],
    [{ id: 'a', step: 4 }, [mine('a')], /for step 3/],
    [{ code: 'RPC_INTERNAL' }, [], /failed with RPC_INTERNAL/],
  ])('%j is compared with the chain (%#)', (answer, chain, failure) => {
    expect(compareAnswers([{ ...asked, ...answer }], chain).failure).toMatch(failure);
  });
});
