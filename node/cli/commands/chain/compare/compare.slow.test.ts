import { beforeEach, expect, it } from 'vitest';
import { callersOf } from '../../../../daemon/api/testing/access.ts';
import { createMixedNetwork } from '../../../../daemon/api/testing/mixed-network.ts';
import { enterSandbox } from '../../../testing/sandbox.ts';
import { compare, compareAsJson, runWith } from './testing/run.ts';

beforeEach(() => void enterSandbox());

/** Nodes 0 to 2 are on one branch, and 3 on another. Node 4 was cut off before they parted. */
const split = await (async () => {
  const net = await createMixedNetwork({ nodes: { 4: { hashesPerSecond: 0 } } });
  const isolate = (index) => {
    const others = [0, 1, 2, 3, 4].filter((other) => other !== index);
    net.simulation.network.cut([index], others);
    net.simulation.network.cut(others, [index]);
  };
  const reach = (height, nodes) =>
    net.runUntil(
      () =>
        nodes.every((i) => net.chain(i).tip() === net.chain(0).tip()) && net.chain(0).tip().height >= height,
    );

  await reach(10, [4]);
  isolate(4);
  await reach(20, [3]);
  const shared = net.chain(0).tip();
  isolate(3);
  await net.runUntil(() => net.chain(3).tip().height >= shared.height + 3);
  await reach(shared.height + 6, [1]);
  return { ...net, shared };
})();

const countAbove = (index, { height }) => split.chain(index).tip().height - height;

/** Lets a node fail the first calls of these methods. */
function failing(node, methods, reason, times = Infinity) {
  let left = times;
  const error = { code: -32000, message: 'planted', data: { reason, hint: '' } };
  return {
    call: (method, params) =>
      methods.includes(method) && left-- > 0 ? Promise.reject(error) : node.call(method, params),
    fail: async () => error,
  };
}

it('says that two nodes agree', async () => {
  const { height, idHex: hash } = split.chain(0).tip();
  const nodes = [split.connect(0), split.connect(1)];

  expect(await compareAsJson(...nodes)).toMatchObject({
    code: 0,
    outcome: 'agree',
    lastShared: { height, hash },
    block: null,
  });
  expect((await compare(...nodes)).out).toMatch(
    `n01 and n02 agree: both chains end with block ${height} (${hash.slice(0, 12)}).\n`,
  );
});

it('says that a node is merely behind, after it has accepted what it lacks', async () => {
  const tip = split.chain(4).tip();
  const expected = {
    code: 8,
    outcome: 'behind',
    lastShared: { hash: tip.idHex },
    tracedAlike: countAbove(0, tip),
  };

  expect(await compareAsJson(split.connect(0), split.connect(4))).toMatchObject(expected);
  expect(await compareAsJson(split.connect(4), split.connect(0))).toMatchObject(expected);
  expect((await compare(split.connect(4), split.connect(0))).out).toMatch(
    `n05 is ${countAbove(0, tip)} blocks behind n01, on the same chain.\nBoth accept those blocks.\n`,
  );
  expect(split.chain(4).tip()).toBe(tip);
});

it('says that two branches are valid, and how far it has traced them', async () => {
  const { shared } = split;
  const nodes = [split.connect(0), split.connect(3)];

  expect(await compareAsJson(...nodes)).toMatchObject({
    code: 9,
    outcome: 'branches',
    lastShared: { height: shared.height, hash: shared.idHex },
    tracedAlike: countAbove(0, shared) + countAbove(3, shared),
  });
  expect((await compare(...nodes)).out).toMatch(
    `n01 has ${countAbove(0, shared)} blocks and n04 has ${countAbove(3, shared)}.\nBoth accept every block of both branches.\n`,
  );

  expect((await compareAsJson(...nodes, '--depth', '2')).tracedAlike).toBe(4);
  expect((await compare(...nodes, '--depth', '2')).out).toContain(
    `Both accept the blocks up to height ${shared.height + 2}. Add --depth ${countAbove(0, shared)} to trace the rest.`,
  );
});

it('reports a disagreement if both final blocks lie above the fork, even where it cannot trace', async () => {
  const finalAt = (index, above) => {
    const node = split.connect(index);
    const call = async (method, params) => {
      const result = await node.call(method, params);
      return method === 'chain_getInfo' ? { ...result, finalHeight: split.shared.height + above } : result;
    };
    return { ...node, call };
  };
  const pruned = failing(finalAt(3, 1), ['chain_traceBlock'], 'HISTORY_NOT_KEPT');

  expect((await compareAsJson(finalAt(0, 2), finalAt(3, 0))).outcome).toBe('branches');
  for (const second of [finalAt(3, 1), pruned]) {
    expect(await compareAsJson(finalAt(0, 2), second)).toMatchObject({
      code: 7,
      outcome: 'disagree',
      block: null,
    });

    const { out } = await compare(finalAt(0, 2), second);
    expect(out).toContain(
      `n01 and n04 disagree on which blocks are final: after block ${split.shared.height} (`,
    );
    expect(out).toMatch(/wattmesh status --rpc '?URL1'?\n +wattmesh status --rpc '?URL2/);
    expect(out.includes('Both accept every block')).toBe(second !== pruned);
  }
});

it('prints the fork, both builds and any refusal if a node cannot trace', async () => {
  const { height, idHex: hash, author, signed } = split.chain(3).tip();
  const refusal = {
    block: { signedHeader: signed, transactions: [] },
    height,
    hash,
    author,
    violation: { code: 'BLOCK_STATE_ROOT', message: 'planted' },
    refusedAtMs: 0,
    source: 'peer',
    isResolved: false,
  };
  const current = callersOf({ ...split.access(0), refusedBlocks: () => [refusal] });
  const pruned = failing(
    callersOf({ ...split.access(3), version: '1.1.0', build: undefined }),
    ['chain_traceBlock'],
    'HISTORY_NOT_KEPT',
  );

  expect(await compareAsJson(current, pruned)).toMatchObject({
    code: 10,
    outcome: 'untraced',
    nodes: [{ build: '1.0.0+aaaaaaaa', refusedBlocks: [{ hash }] }, { build: '1.1.0' }],
    lastShared: { hash: split.shared.idHex },
    untraced: [{ node: 'n04', code: 'HISTORY_NOT_KEPT' }, { node: 'n04' }],
  });

  const { out } = await compare(current, pruned);
  expect(out).toContain(`the cause is unknown: after block ${split.shared.height} (`);
  expect(out).toMatch(/^n01 +1\.0\.0\+aaaaaaaa .*\nn04 +1\.1\.0 /m);
  expect(out).toMatch(new RegExp(`^n01 refused block ${height} .*BLOCK_STATE_ROOT`, 'm'));
  expect(out).toMatch(/^n04 cannot trace block \d+ .*: planted \(HISTORY_NOT_KEPT\)\.$/m);
});

it('lets a new block arrive before it calls a node behind', async () => {
  const { parent } = split.chain(1).tip();
  const node = split.connect(1);
  const lagging = (times) => {
    let left = times;
    const call = async (method, params) => {
      const result = await node.call(method, params);
      const isLate = method === 'chain_getInfo' && left-- > 0;
      return isLate ? { ...result, height: parent.height, hash: parent.idHex } : result;
    };
    return { call };
  };

  expect((await compareAsJson(split.connect(0), lagging(1))).outcome).toBe('agree');
  expect((await compareAsJson(split.connect(0), lagging(Infinity))).outcome).toBe('behind');
});

it('asks a busy node again', async () => {
  const busy = failing(split.connect(3), ['chain_traceBlock'], 'TRACE_BUSY', 1);
  expect((await compareAsJson(split.connect(0), busy)).outcome).toBe('branches');
});

it("reports a node's refusal of a carried header as its verdict", async () => {
  const access = split.access(4);
  const { chain } = access.core;
  const strict = { ...chain, rules: { ...chain.rules, hasWork: () => false } };
  const result = await compareAsJson(
    split.connect(0),
    callersOf({ ...access, core: { ...access.core, chain: strict } }),
  );

  expect(result).toMatchObject({
    outcome: 'disagree',
    block: { height: chain.tip().height + 1, violations: [null, { rule: 'BLOCK_WORK' }] },
  });
});

it('starts again if a reorganisation changes a chain during the search', async () => {
  const [before, after] = [3, 1].map(split.connect);
  let hasSwitched = false;
  const switching = {
    call(method, params) {
      hasSwitched ||= method === 'chain_getHeaders';
      return (hasSwitched ? after : before).call(method, params);
    },
  };
  expect((await compareAsJson(split.connect(0), switching)).outcome).toBe('agree');
});

it('refuses what is not two full nodes of one chain', async () => {
  const node = split.connect(0);
  const light = callersOf({ ...split.access(1), config: { ...split.access(1).config, roles: ['light'] } });
  const stranger = (await createMixedNetwork({ seed: 2n })).connect(1);
  const locked = failing(split.connect(1), ['node_info'], 'RPC_UNAUTHORISED');

  const failures = [];
  for (const other of [node, light, stranger, locked]) failures.push(await compare(node, other));
  expect(failures.map(({ code, err }) => [code, err.split('\n')[0]])).toEqual([
    [2, 'error: URL1 and URL2 are the same node (USAGE)'],
    [2, 'error: URL2 is a light node, which executes no blocks (USAGE)'],
    [2, 'error: URL1 and URL2 are on different chains: their genesis blocks differ (USAGE)'],
    [5, 'error: the node at URL2 needs its read key (RPC_UNAUTHORISED)'],
  ]);
});

it('prints a trace on one screen, and every field with --full', async () => {
  const node = split.connect(0);
  let height = 1;
  while ((await node.call('chain_getBlock', { height })).receipts.settlements.length === 0) height++;
  const trace = (...flags) =>
    runWith([node], ([url]) => ['chain', 'trace', String(height), '--rpc', url, ...flags]);

  const short = await trace();
  expect(short.code).toBe(0);
  expect(short.out).toMatch(/^result +valid\n[\s\S]*^ {2}market\.nextToSettle +0 +-> +1$[\s\S]*^Add --full/m);
  expect(short.out.split('\n').length).toBeLessThan(32);

  const { changes } = JSON.parse((await trace('--json')).out);
  const { out } = await trace('--full');
  expect(out.match(/ -> /g)).toHaveLength(changes.length);
  expect(out).toMatch(/^ {2}settlements\[4\]\.member +p-0004$/m);
});
