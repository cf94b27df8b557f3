import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ask } from '../../chain/market/testing/helpers.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { until } from '../../platform/util/testing/until.ts';
import { genesisOf } from '../access/node-access.ts';
import { createSealedOrders } from '../roles/member/sealed-orders.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { createMemberEvents } from './member-feed.ts';
import * as orderList from './orders/list.ts';
import { createEvents } from './subscriptions.ts';
import { startWritingNode } from './testing/writing-node.ts';

const ORDER = { side: 'buy', energyWh: 1000, limitMicroEurPerKwh: 250_000, step: 0 };

function openFeed({ access }) {
  const errors = [];
  const feed = createMemberEvents(access, (error) => errors.push(error));
  onTestFinished(feed.stop);

  const follow = (hasToken = false) => {
    const updates = [];
    const stop = feed.follow(hasToken, (update) => updates.push(update));
    const next = async () => {
      const count = updates.length;
      feed.refresh();
      await until('the next reading', () => updates.length > count);
      return updates.at(-1);
    };
    return { next, stop };
  };
  return { feed, follow, errors };
}

const readSteps = (update) => JSON.parse(update.changes).steps;

it('sends each changed step whole, and nothing for a block that changes none', async () => {
  const node = await startWritingNode();
  const { next } = openFeed(node).follow();
  const first = await next();
  expect(JSON.parse(first.getSnapshot())).toMatchObject({
    member: 'p-0003',
    snapshot: true,
    fromStep: 0,
    steps: [{ step: 0, orders: [], lines: [], readings: [] }],
  });

  await node.mine(1, [ask({ step: 0, account: 0, energyWh: 800, limit: 150_000 })]);
  const unchanged = await next();
  expect([unchanged.version, JSON.parse(unchanged.getSnapshot()).asOf.height]).toEqual([first.version, 1]);

  // No block follows the order.
  const { id } = await node.call('market_submitOrder', ORDER);
  const placed = await next();
  expect(placed.version).toBe(first.version + 1);
  expect(JSON.parse(placed.changes)).toMatchObject({
    snapshot: false,
    steps: [{ step: 0, orders: [{ id, state: 'pending' }] }],
  });

  await node.mine(27);
  const [settled] = readSteps(await next());
  expect(settled.orders).toMatchObject([{ id, state: 'partly-filled', filledWh: 800 }]);
  expect(settled.readings).toMatchObject([{ step: 0, boughtWh: 800, final: false }]);
  // 0.8 kWh at 0.25 EUR.
  expect(settled.lines[0]).toMatchObject({ kind: 'auction-purchase', valueNanoEur: '-200000000' });

  // Finality reaches the disk after its block.
  const { chain } = node.access.core;
  vi.spyOn(chain, 'finalOnDisk').mockReturnValue(chain.tip());
  expect(readSteps(await next())[0].readings).toMatchObject([{ step: 0, final: true }]);
});

/** Six blocks are a step. */
async function followStalledChain(blocks) {
  const node = await startWritingNode();
  const { chain } = node.access.core;
  const finalOnDisk = vi.spyOn(chain, 'finalOnDisk').mockReturnValue(chain.tip());
  const { next } = openFeed(node).follow();
  await next();
  await node.mine(1, [ask({ step: 0, account: 0, energyWh: 800, limit: 150_000 })]);
  await node.call('market_submitOrder', ORDER);
  await node.mine(blocks);

  return {
    next: async () => JSON.parse((await next()).changes),
    finalise: () => finalOnDisk.mockReturnValue(chain.tip()),
  };
}

it('keeps a step beyond the latest 24 until an event has reported it as final', async () => {
  const { next, finalise } = await followStalledChain(6 * 32);
  const stalled = await next();
  expect([stalled.fromStep, stalled.steps[0].readings]).toMatchObject([0, [{ step: 0, final: false }]]);

  finalise();
  const final = await next();
  expect([final.fromStep, final.steps[0].readings]).toMatchObject([0, [{ step: 0, final: true }]]);

  const moved = await next();
  expect([moved.fromStep, moved.steps]).toEqual([stalled.steps.at(-1).step - 23, []]);
});

it('keeps at most 192 steps while finality stalls', async () => {
  const node = await startWritingNode();
  const { chain } = node.access.core;
  vi.spyOn(chain, 'finalOnDisk').mockReturnValue(chain.tip());
  vi.spyOn(orderList, 'findRecentSteps').mockReturnValue({ first: 176, end: 200 });
  onTestFinished(() => vi.restoreAllMocks());

  const { fromStep, steps } = JSON.parse((await openFeed(node).follow().next()).changes);
  expect([fromStep, steps.length]).toEqual([8, 192]);
});

it('reads once for all subscribers, only the steps that can have changed, and nothing without one', async () => {
  const node = await startWritingNode();
  const { chain } = node.access.core;
  await node.mine(28);
  vi.spyOn(chain, 'finalOnDisk').mockReturnValue(chain.tip());
  const { feed, follow } = openFeed(node);
  const [one, other] = [follow(), follow(true)];
  const [update, same] = await Promise.all([one.next(), other.next()]);
  expect(same).toBe(update);

  const lookUps = vi.spyOn(node.access.store.index, 'heights');
  const countLookUps = async () => {
    lookUps.mockClear();
    await one.next();
    return lookUps.mock.calls.filter(([term]) => equalBytes(term, TERMS.transactionsOfStep(0))).length;
  };
  await node.mine(1);
  expect(await countLookUps()).toBe(0);

  // A light node reports an old block again if a peer had omitted part of it.
  feed.onTip({ connected: [{ node: chain.mainChainAt(3) }] });
  expect(await countLookUps()).toBeGreaterThan(0);

  one.stop();
  other.stop();
  const readOutbox = vi.spyOn(node.access.core.outbox, 'list');
  feed.refresh();
  await follow().next();
  expect(readOutbox).toHaveBeenCalledTimes(1);
});

it("shows a sealed order's terms only with the token", async () => {
  const node = await startWritingNode({ params: { sealedOrders: true, revealWindowMs: 6000 } });
  node.access.sealed = createSealedOrders({
    genesis: genesisOf(node.access),
    file: { load: () => [], save() {} },
    salt: (length) => new Uint8Array(length),
  });
  await node.call('market_submitOrder', ORDER);

  const { follow } = openFeed(node);
  const updates = await Promise.all([follow(true).next(), follow(false).next()]);
  expect(updates.map((update) => readSteps(update)[0].orders[0].energyWh)).toEqual([1000, null]);
});

it('reports a failed reading once, and makes up for it', async () => {
  const node = await startWritingNode();
  await node.call('market_submitOrder', ORDER);
  const damaged = vi.spyOn(node.access.store.index, 'heights').mockRejectedValue(new Error('damaged'));
  const { feed, follow, errors } = openFeed(node);
  const { next } = follow();

  await until('two attempts', () => feed.refresh() ?? damaged.mock.calls.length > 1);
  damaged.mockRestore();
  expect(readSteps(await next())[0].orders).toHaveLength(1);
  expect(errors).toMatchObject([{ message: 'damaged' }]);
});

it('lists no steps between the tip and an order of the outbox while the node syncs again', async () => {
  const earlier = await startWritingNode();
  await earlier.mine(27);
  const { step } = await earlier.call('market_submitOrder', { ...ORDER, step: undefined });
  expect(step).toBeGreaterThan(1);

  const { next } = openFeed(await startWritingNode({}, earlier.records)).follow();
  expect(readSteps(await next()).map((rows) => rows.step)).toEqual([0, step]);
});

it('waits without a warning for the block that admits its member', async () => {
  const node = await startWritingNode();
  const { config, core } = node.access;
  config.member = 4;
  const readOutbox = vi.spyOn(core.outbox, 'list');
  const { feed, follow, errors } = openFeed(node);
  follow();

  await until('two attempts', () => feed.refresh() ?? readOutbox.mock.calls.length > 1);
  expect(errors).toEqual([]);
});

it('newStep fires when a step clears, although its phase stays', async () => {
  const node = await startWritingNode();
  const stages = [];
  const emit = (_, { step, phase, cleared }) => step === 0 && stages.push([phase, cleared]);
  const { onTip } = createEvents(node.access, { emit, stats: () => ({ clients: 1 }) }, (error) =>
    stages.push(error),
  );

  for (let block = 0; block < 17; block++) {
    await node.mine(1);
    onTip({ connected: [], disconnected: [] });
    await setImmediate();
  }
  await expect
    .poll(() => stages)
    .toEqual([
      ['orders', false],
      ['delivery', false],
      ['delivery', true],
    ]);
});

it('newStep reports a step that the first tip after a start settles', async () => {
  const node = await startWritingNode();
  const events = [];
  const emit = (topic, { step, phase }) => topic === 'newStep' && events.push([step, phase]);
  const { onTip } = createEvents(node.access, { emit, stats: () => ({ clients: 1 }) }, (error) =>
    events.push(error),
  );

  while ((await node.call('market_getStep', { step: 0 })).phase !== 'settled') await node.mine(1);
  onTip({ connected: [], disconnected: [] });

  await expect.poll(() => events[0]).toEqual([0, 'settled']);
});
