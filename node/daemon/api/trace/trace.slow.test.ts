import { describe, expect, it } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import { State } from '../../../chain/protocol/state.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { milestoneKey, snapshotKey } from '../../../platform/storage/layout.ts';
import { listFields } from '../../../platform/util/field-paths.ts';
import { createDispatcher } from '../../rpc/dispatch.ts';
import { DEFAULT_LIMITS } from '../../rpc/limits.ts';
import { createHandlers } from '../index.ts';
import { callersOf, VERSIONS } from '../testing/access.ts';
import { createMixedNetwork } from '../testing/mixed-network.ts';

const tabulate = (state) =>
  new Map(listFields(State.deserialize(state.serialize())).map(({ path, value }) => [path, value]));

async function describeNode(net) {
  const chain = net.chain(0);
  const records = await Array.fromAsync(net.access(0).store.raw.range(Uint8Array.of(0), Uint8Array.of(255)));
  const stateRoot = chain.execution(chain.tip()).state.root();
  return {
    records: records.map(({ key, value }) => key.toHex() + value.toHex()),
    memory: [chain.version(), chain.sizes(), chain.tip().idHex, stateRoot, net.access(0).refusedBlocks()],
  };
}

describe.each(VERSIONS)('on protocol %i', (version) => {
  it('reproduces every block of a run, lists all changes of the state, and changes nothing', async () => {
    const net = await createMixedNetwork({ version });
    await net.runUntil(() => net.chain(0).tip().height >= 150);
    const chain = net.chain(0);
    const { call } = net.connect(0);
    const before = await describeNode(net);
    expect(chain.keptState(chain.mainChainAt(10).idHex)).toBeUndefined();

    const fields = tabulate(createGenesisState(chain.rules.genesis));
    let trades = 0;
    for (let height = 1; height <= chain.tip().height; height++) {
      const block = await call('chain_getBlock', { height });
      const trace = await call('chain_traceBlock', { height });

      expect(trace).toMatchObject({ hash: block.hash, mainChain: true, violation: null });
      expect(trace.receipts).toEqual(block.receipts);
      for (const [name, root] of Object.entries(trace.roots)) {
        expect(root).toEqual({ header: block[name], computed: block[name] });
      }
      for (const { path, before, after } of trace.changes) {
        expect(fields.get(path) ?? null, path).toBe(before);
        if (after === null) fields.delete(path);
        else fields.set(path, after);
      }
      trades += trace.receipts.trades.length;
    }

    expect(trades).toBeGreaterThan(50);
    expect(fields).toEqual(tabulate(chain.execution(chain.tip()).state));
    expect(await describeNode(net)).toEqual(before);
  });
});

describe('a node with an old and a pruned history', async () => {
  const net = await createMixedNetwork({ nodes: { 1: { keepBlocks: 64 } } });
  await net.runUntil(() => net.chain(1).baseHeight() >= 128);
  const base = net.chain(1).baseHeight();

  it('traces an old block from the genesis, and lets other work in between', async () => {
    let turns = 0;
    let timer = setImmediate(function count() {
      turns++;
      timer = setImmediate(count);
    });
    const { violation } = await net.connect(0).call('chain_traceBlock', { height: 60 });
    clearImmediate(timer);

    expect(violation).toBeNull();
    expect(turns).toBeGreaterThanOrEqual(60);
  });

  it('traces the first block that it keeps, and says why not the one before', async () => {
    await net.restartOn(1, 'aaaaaaaa', net.simulation.world.rules);
    const { call, fail } = net.connect(1);
    expect((await call('chain_traceBlock', { height: base + 1 })).violation).toBeNull();

    const { raw } = await net.connect(0).call('chain_traceBlock', { height: base, raw: true });
    for (const params of [{ height: base }, { block: raw.block }]) {
      expect(await fail('chain_traceBlock', params)).toMatchObject({
        message: `block ${base} is unavailable: this node stores blocks from height ${base + 1}`,
        data: { reason: 'HISTORY_NOT_KEPT' },
      });
    }
  });

  it('takes no stored state whose root is wrong', async () => {
    const access = net.access(0);
    const { id } = net.chain(0).mainChainAt(64);
    const wrong = createGenesisState(net.chain(0).rules.genesis).serialize();
    const planted = [snapshotKey(64, id), milestoneKey(64, id)].map((key) => key.toHex());
    const get = async (key) => (planted.includes(key.toHex()) ? wrong : access.store.raw.get(key));

    const { call } = callersOf({ ...access, store: { ...access.store, raw: { get } } });
    expect((await call('chain_traceBlock', { height: 66 })).violation).toBeNull();
  });

  it('runs one trace at a time, and refuses a ninth', async () => {
    const handlers = createHandlers(net.access(0));
    const ended = [];
    const traces = [100, 1, 2, 3, 4, 5, 6, 7, 8].map((height) =>
      handlers.chain_traceBlock({ height }).then(
        () => ended.push(height),
        ({ code }) => ended.push(code),
      ),
    );
    await Promise.all(traces);
    expect(ended).toEqual(['TRACE_BUSY', 100, 1, 2, 3, 4, 5, 6, 7]);
  });

  it.each(['all', 'readings', 'none'])(
    'needs the read key where blocks do, with %s withheld',
    async (withheld) => {
      const handlers = createHandlers(net.access(0));
      const dispatcher = createDispatcher({ handlers, limits: DEFAULT_LIMITS, log() {}, checkResults: true });
      const context = { access: 'read', withheld, subscriptions: null };

      for (const method of ['chain_getBlock', 'chain_traceBlock']) {
        const answer = await dispatcher.handle(JSON.stringify({ jsonrpc: '2.0', id: 1, method }), context);
        expect(JSON.parse(answer).error?.data.reason).toBe(
          withheld === 'all' ? 'RPC_UNAUTHORISED' : undefined,
        );
      }
    },
  );
});

describe('a block from elsewhere', async () => {
  const net = await createMixedNetwork();
  await net.runUntil(() => net.chain(0).tip().height >= 12 && net.chain(0).tip() === net.chain(4).tip());
  const { height: forkHeight } = net.chain(0).tip();
  net.simulation.network.cut([4], [0, 1, 2, 3]);
  net.simulation.network.cut([0, 1, 2, 3], [4]);
  await net.runUntil(() => net.chain(4).tip().height >= forkHeight + 2);

  const [first, second] = await Promise.all(
    [1, 2].map((above) => net.connect(4).call('chain_traceBlock', { height: forkHeight + above, raw: true })),
  );
  const alter = (change) => {
    const block = Block.clone(decode(Block, Uint8Array.fromHex(first.raw.block)));
    change(block);
    return encode(Block, block).toHex();
  };

  it('is traced on its parent, which may have just been traced, and is not added to the node', async () => {
    const { call, fail } = net.connect(0);
    const before = await describeNode(net);
    expect((await fail('chain_traceBlock', { block: second.raw.block })).data.reason).toBe('BLOCK_NOT_FOUND');

    for (const { asOf, ...trace } of [first, second]) {
      const carried = await call('chain_traceBlock', { block: trace.raw.block, raw: true });
      expect(carried).toEqual({ ...trace, mainChain: false, asOf: carried.asOf });
    }

    expect(net.chain(0).node(first.hash)).toBeUndefined();
    expect(await describeNode(net)).toEqual(before);
  });

  it.each([
    ['BLOCK_WORK', (block) => block.signedHeader.header.nonce.fill(7)],
    ['BLOCK_SIGNATURE', (block) => block.signedHeader.signature.fill(7)],
    ['BLOCK_TARGET', (block) => Object.assign(block.signedHeader.header.body, { target: 0n })],
    ['BLOCK_BODY', (block) => block.transactions.push(net.community.upgradeFile(9))],
  ])('is not executed if it breaks %s', async (rule, change) => {
    const { data } = await net.connect(0).fail('chain_traceBlock', { block: alter(change) });
    expect(data).toMatchObject({ reason: 'TRACE_BLOCK_REFUSED', rule });
  });

  it.each([{ block: 'abc' }, { block: '00'.repeat(400) }, { height: 0 }, { height: 1, block: '00' }])(
    'refuses parameters %#',
    async (params) => {
      expect((await net.connect(0).fail('chain_traceBlock', params)).data.reason).toBe('RPC_INVALID_PARAMS');
    },
  );

  it('is traced by its hash once the node has it on a side branch', async () => {
    net.simulation.network.heal();
    await net.runUntil(() => net.chain(4).mainChainAt(second.height)?.idHex !== second.hash);

    const trace = await net.connect(4).call('chain_traceBlock', { hash: second.hash });
    expect(trace).toMatchObject({ mainChain: false, violation: null, changes: second.changes });
  });
});
