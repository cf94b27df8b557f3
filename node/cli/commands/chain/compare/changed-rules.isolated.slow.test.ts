/** One miner runs a build with a changed rule. The mocks apply a change only under that node's own `ChainRules`. */
import { beforeEach, expect, it, vi } from 'vitest';
import { checkExecution, executeBody, isViolation } from '../../../../chain/consensus/apply-block.ts';
import { createGenesisState } from '../../../../chain/consensus/genesis.ts';
import { marketClockMs } from '../../../../chain/consensus/header-chain.ts';
import { explainDrop } from '../../../../chain/core/outbox/entry.ts';
import { kindOf, transactionIdHex } from '../../../../chain/protocol/codec.ts';
import { createMixedNetwork, NODES } from '../../../../daemon/api/testing/mixed-network.ts';
import { updatePeers } from '../../../../lab/simulation/engine/machine.ts';
import { enterSandbox } from '../../../testing/sandbox.ts';
import { compare, compareAsJson, runWith } from './testing/run.ts';

const builds = vi.hoisted(() => ({ changes: new WeakMap(), executing: undefined }));
const LARGEST_ORDER_WH = 2500;

vi.mock('../../../../chain/market/pipeline.ts', async (load) => {
  const real = await load();
  const executeBlock = (input, include) => {
    builds.executing = builds.changes.get(input.genesisRoot);
    try {
      const executed = real.executeBlock(input, include);
      const { state, receipts } = executed;
      if (receipts.settlements.length === 0) return executed;

      if (builds.executing === 'crash') throw new Error('planted');
      if (builds.executing === 'state') state.setUsageWh(5, state.usageWh(5) + 1);
      return executed;
    } finally {
      builds.executing = undefined;
    }
  };
  return { ...real, executeBlock };
});

vi.mock('../../../../chain/market/fees.ts', async (load) => {
  const real = await load();
  const contractFeeMicroEurPerKwh = (...given) =>
    real.contractFeeMicroEurPerKwh(...given) + Number(builds.executing === 'fee');
  return { ...real, contractFeeMicroEurPerKwh };
});

vi.mock('../../../../chain/market/order-book.ts', async (load) => {
  const real = await load();
  const callAuction = (params, book, terms) => {
    const changed = { clearingRule: 1, thinMarketMembers: 0 };
    return real.callAuction(builds.executing === 'clearing' ? changed : params, book, terms);
  };
  return { ...real, callAuction };
});

vi.mock('../../../../chain/market/sharing/netting.ts', async (load) => {
  const real = await load();
  const net = (...given) => (builds.executing === 'settlement' ? undefined : real.net(...given));
  return { ...real, net };
});

vi.mock('../../../../chain/market/transactions.ts', async (load) => {
  const real = await load();
  const limitOrders = (rule) => (context, body) => {
    const isStrict = builds.changes.get(context.genesisRoot) === 'validity';
    if (!isStrict || !isLargeOrder(body)) return rule(context, body);
    return { code: 'ORDER_ENERGY', message: `an order may have at most ${LARGEST_ORDER_WH} Wh` };
  };
  return {
    checkTransaction: limitOrders(real.checkTransaction),
    applyTransaction: limitOrders(real.applyTransaction),
  };
});

function isLargeOrder(body) {
  return kindOf(body) === 'order' && body.payload.value.energyWh > LARGEST_ORDER_WH;
}

function changeRules(net, change) {
  const { rules } = net.simulation.world;
  const genesisRoot = rules.genesisRoot.slice();
  builds.changes.set(genesisRoot, change);
  return { ...rules, genesisRoot };
}

/** Executes a node's chain from the genesis under other rules, and returns the first block that fails. */
async function findFirstInvalid(net, index, rules) {
  let parentState = createGenesisState(rules.genesis);
  for (let height = 1; height <= net.chain(index).tip().height; height++) {
    const node = net.chain(index).mainChainAt(height);
    const block = await net.access(index).store.block(height, node.id);
    const input = { parentState, clockMs: marketClockMs(node.parent), height, author: node.author };
    const result = executeBody(rules, input, { transactions: block.transactions, isKnown: () => true });
    if (isViolation(result) || checkExecution(block, result) !== null) return { node, block };
    parentState = result.state;
  }
  return null;
}

function liftBans({ simulation: { machines } }) {
  for (const machine of machines) Object.assign(machine, { bans: [], points: new Map() });
  for (const machine of machines) updatePeers(machine);
}

/** Records every write that a node acknowledges, and the outbox's last word on it. */
function watchWrites(net, writes) {
  for (const { core } of net.simulation.machines) {
    for (const entry of core.outbox.list()) writes.set(transactionIdHex(entry.transaction), { ...entry });
  }
}

async function listFinalIds(net) {
  const ids = new Set();
  for (let height = 1; height <= net.chain(0).final().height; height++) {
    const { transactions } = await net.access(0).store.block(height, net.chain(0).mainChainAt(height).id);
    for (const transaction of transactions) ids.add(transactionIdHex(transaction));
  }
  return ids;
}

const CHANGED = 3;
const hasRefusal = (net) => [0, CHANGED].some((index) => net.access(index).refusedBlocks().length > 0);
const listPaths = (result, part) =>
  result.differences.filter((one) => one.part === part).map(({ path }) => path);
const subtract = ({ values }) => BigInt(values[1]) - BigInt(values[0]);

const CHECKS = {
  fee(result) {
    const fees = result.differences.filter(({ path }) => path.endsWith('.feeMicroEurPerKwh'));
    expect(fees[0].path).toMatch(/^steps\[\d+\]\.contracts\[\d+\]\.feeMicroEurPerKwh$/);
    expect(fees.map(subtract)).toEqual(fees.map(() => 1n));
  },
  clearing(result) {
    expect(result.differences.find(({ path }) => path === 'clearings[0].rule').values[1]).toBe(
      'pairwise-midpoint',
    );
  },
  settlement(result) {
    const netted = result.differences.filter(({ path }) => /^settlements\[\d\]\.sharing\.netted/.test(path));
    expect(netted.length).toBeGreaterThan(1);
    expect(netted.map(({ values }) => values[1])).toEqual(netted.map(() => '0'));
  },
  state(result) {
    expect([listPaths(result, 'receipts'), listPaths(result, 'state')]).toEqual([[], ['usageWh[5]']]);
    expect(subtract(result.differences[0])).toBe(1n);
  },
  validity(result, { transactions }) {
    const transactionIndex = transactions.findIndex(({ body }) => isLargeOrder(body));
    const transaction = { id: transactionIdHex(transactions[transactionIndex]), kind: 'order' };
    expect(result.block.violations).toMatchObject([
      null,
      { rule: 'ORDER_ENERGY', transactionIndex, transaction },
    ]);
    expect(result.differences).toEqual([]);
  },
};

const PRINTED = {
  fee: /^ {2}steps\[\d+\]\.contracts\[\d+\]\.feeMicroEurPerKwh +n01 \d+ +n04 \d+/m,
  clearing: /^ {2}trades\[0\]\.priceMicroEurPerKwh +n01 \d+ +n04 \d+[\s\S]*^trades\[0\] is a trade of step/m,
  settlement: /^ {2}trades\.length +n01 \d+ +n04 \d+$[\s\S]*^ {2}settlements\[\d\]\.sharing\.netted/m,
  state: /^State that differs after the block:\n {2}usageWh\[5\] {2}n01 \d+ {2}n04 \d+\n\n/m,
  validity: /^n04 {2}refuses it: .*\(ORDER_ENERGY\)\n\ntransaction {2}[\da-f]{64}\nfrom +p-\d+, step/m,
};

beforeEach(() => void enterSandbox());

it.each(Object.keys(CHECKS))('finds a changed %s, and the miner then recovers', async (change) => {
  const writes = new Map();
  const net = await createMixedNetwork();
  const runUntil = (isDone) => net.runUntil(() => watchWrites(net, writes) ?? isDone());
  const { rules } = net.simulation.world;
  const changed = changeRules(net, change);

  await net.restartOn(CHANGED, 'bbbbbbbb', changed);
  await runUntil(() => hasRefusal(net));
  const { height: partedAt } = net.chain(0).tip();
  await runUntil(
    () => net.chain(0).final().height > partedAt && net.chain(CHANGED).tip().height > partedAt + 1,
  );

  const found = [await findFirstInvalid(net, 0, changed), await findFirstInvalid(net, CHANGED, rules)];
  const [first] = found.filter(Boolean).sort((a, b) => a.node.height - b.node.height);
  const result = await compareAsJson(net.connect(0), net.connect(CHANGED));
  expect(result).toMatchObject({ code: 7, outcome: 'disagree', untraced: [] });
  expect(result.block).toMatchObject({ height: first.node.height, hash: first.node.idHex });
  CHECKS[change](result, first.block);

  const { out } = await compare(net.connect(0), net.connect(CHANGED));
  expect(out).toContain(`n01 and n04 disagree on block ${first.node.height} (`);
  expect(out).toMatch(PRINTED[change]);
  expect(out.split('\n').length).toBeLessThan(45);

  const whole = (await compare(net.connect(0), net.connect(CHANGED), '--full')).out;
  expect(result.differences.filter(({ path }) => !whole.includes(`  ${path} `))).toEqual([]);

  const acknowledged = [...writes.keys()];
  const finalBefore = net.chain(CHANGED).final();
  const { height: restartedAt } = net.chain(0).tip();
  await net.restartOn(CHANGED, 'aaaaaaaa', rules);
  liftBans(net);

  const listFinalAuthors = () =>
    Array.from({ length: Math.max(0, net.chain(0).final().height - restartedAt) }, (_, i) => {
      return net.chain(0).mainChainAt(restartedAt + 1 + i).author;
    });
  const isOnOneTip = () => net.chain(0).tip().idHex === net.chain(CHANGED).tip().idHex;
  const isSettled = () => acknowledged.every((id) => writes.get(id).isSettled);
  await runUntil(() => listFinalAuthors().includes(CHANGED) && isSettled() && isOnOneTip());

  expect(net.chain(0).mainChainAt(finalBefore.height).idHex).toBe(finalBefore.idHex);
  expect(await compareAsJson(net.connect(0), net.connect(CHANGED))).toMatchObject({
    code: 0,
    outcome: 'agree',
  });

  const finalIds = await listFinalIds(net);
  const isAccountedFor = (id) => (explainDrop(writes.get(id)) === null) === finalIds.has(id);
  expect(acknowledged.length).toBeGreaterThan(20);
  expect(acknowledged.filter((id) => !isAccountedFor(id))).toEqual([]);
});

it('finds the change behind valid blocks, on branches that never met', async () => {
  const net = await createMixedNetwork();
  const changed = changeRules(net, 'state');
  await net.restartOn(CHANGED, 'bbbbbbbb', changed);
  net.simulation.network.cut([CHANGED], [0, 1, 2, 4]);
  net.simulation.network.cut([0, 1, 2, 4], [CHANGED]);
  await net.runUntil(() => net.chain(0).tip().height > 40);

  const { node } = await findFirstInvalid(net, 0, changed);
  const own = await findFirstInvalid(net, CHANGED, net.simulation.world.rules);
  const result = await compareAsJson(net.connect(0), net.connect(CHANGED));

  expect(hasRefusal(net)).toBe(false);
  expect(result).toMatchObject({ outcome: 'disagree', lastShared: { height: 0 } });
  expect(result.block.height).toBe(Math.min(node.height, own?.node.height ?? Infinity));
  expect(result.tracedAlike).toBeGreaterThan(2);
});

it('does not call a node behind that refuses the next block', async () => {
  const net = await createMixedNetwork({ nodes: { [CHANGED]: { hashesPerSecond: 0 } } });
  await net.restartOn(CHANGED, 'bbbbbbbb', changeRules(net, 'clearing'));
  await net.runUntil(() => hasRefusal(net));

  const { height, hash } = net.access(CHANGED).refusedBlocks()[0];
  const result = await compareAsJson(net.connect(CHANGED), net.connect(0));
  expect(result).toMatchObject({
    outcome: 'disagree',
    block: { height, hash },
    lastShared: { height: height - 1 },
  });

  const traced = await runWith([net.connect(CHANGED)], ([url]) => [
    'chain',
    'trace',
    hash.slice(0, 10),
    '--rpc',
    url,
  ]);
  expect(traced.code).toBe(7);
  expect(traced.out).toMatch(/^result +INVALID: .*BLOCK_RECEIPTS_ROOT[\s\S]*^receiptsRoot .* DIFFERENT$/m);
});

it('finds a disagreement of nodes with one tip, about a block that lost', async () => {
  const net = await createMixedNetwork();
  const strict = changeRules(net, 'validity');
  for (let index = 0; index < NODES; index++)
    if (index !== CHANGED) await net.restartOn(index, 'bbbbbbbb', strict);
  await net.runUntil(() => {
    liftBans(net);
    return hasRefusal(net) && net.chain(0).tip().idHex === net.chain(CHANGED).tip().idHex;
  });

  const { hash } = net.access(0).refusedBlocks().at(-1);
  expect(await compareAsJson(net.connect(0), net.connect(CHANGED))).toMatchObject({
    outcome: 'disagree',
    block: { hash, violations: [{ rule: 'ORDER_ENERGY' }, null] },
  });
  expect(await compareAsJson(net.connect(0), net.connect(1))).toMatchObject({ outcome: 'agree' });
});

it("names the earlier block that a changed build refuses on a sound chain, and survives the build's crash", async () => {
  const net = await createMixedNetwork();
  await net.runUntil(() => net.chain(0).tip().height > 110);
  const { node } = await findFirstInvalid(net, 0, changeRules(net, 'state'));

  // The start executes only the blocks above its snapshot, so the build is changed under the running node.
  const { genesisRoot } = net.chain(0).rules;
  builds.changes.set(genesisRoot, 'state');
  expect((await net.connect(0).fail('chain_traceBlock', { height: node.height + 3 })).data).toMatchObject({
    reason: 'TRACE_ANCESTOR_INVALID',
    hash: node.idHex,
    rule: 'BLOCK_STATE_ROOT',
  });

  const client = net.connect(0);
  builds.changes.set(genesisRoot, 'crash');
  expect((await client.fail('chain_traceBlock', { height: node.height })).data.reason).toBe('RPC_INTERNAL');
  builds.changes.delete(genesisRoot);
  expect((await client.call('chain_traceBlock', { height: node.height })).violation).toBeNull();
});
