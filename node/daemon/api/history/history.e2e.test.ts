import { describe, expect, it } from 'vitest';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { createChain } from '../../../chain/core/chain.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { flatTariff } from '../../../chain/market/sharing/testing/community.ts';
import {
  bid,
  createTestMember,
  decree,
  reading,
  register,
  sealed,
} from '../../../chain/market/testing/helpers.ts';
import { stepAt } from '../../../chain/market/windows.ts';
import { bodyRoot, transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import {
  familyRange,
  indexKey,
  type KeyRange,
  parseKey,
  receiptsKey,
  snapshotKey,
} from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { createChainStore } from '../../store/chain/chain-store.ts';
import { migrateIndex } from '../../store/chain/index/migrate.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import { callersOf } from '../testing/access.ts';
import { storeOldTotals } from '../testing/old-totals.ts';
import { plannedChain } from '../testing/planned-chain.ts';

type Mined = ReturnType<typeof mineBlock>;
type Disk = Map<string, Uint8Array>;

const DEPOSIT = 1_000_000n;
const { rules, genesisNode, genesisState } = createTestChain({
  version: 6,
  members: 4,
  miners: 4,
  params: { sealedOrders: true, revealWindowMs: 12_000, depositNanoEur: DEPOSIT, authorSpacing: 0 },
  policy: { tariff: flatTariff() },
});

/** In every step each member imports `wh`, and member 1 forfeits a deposit. One author, so nothing becomes final. */
function extend(start: readonly Mined[], length: number, wh: number): Mined[] {
  const blocks = [...start];
  while (blocks.length < length) {
    const parent = blocks.at(-1)?.node ?? genesisNode;
    const now = stepAt(rules.genesis, parent.timestampMs);
    const order = (step: number) => bid({ step, account: 1, energyWh: 10, limit: 1000 });
    const bodies = [
      ...[now + 2, now + 3].flatMap((step) =>
        step < 0 ? [] : sealed(rules.genesisRoot, order(step)).commit,
      ),
      ...(now < 1 ? [] : [0, 1, 2, 3].map((member) => reading(now - 1, member, now * wh))),
    ];
    const state = blocks.at(-1)?.execution.state ?? genesisState;
    blocks.push(
      mineBlock(
        rules,
        { parent, state },
        bodies.map((body) => signTransaction(rules, body)),
      ),
    );
  }
  return blocks;
}

const MAIN = extend([], 264, 100);

function chainOf(...branches: Mined[][]) {
  const execution = { ...MAIN[0]!.execution, state: genesisState, receipts: emptyReceipts() };
  const genesis = createGenesisBlock(rules.genesis, genesisState);
  const chain = createChain(rules, { genesis, headers: [], execution, finalHeight: 0 });
  const add = (blocks: Mined[]) => {
    for (const mined of blocks) {
      const added = chain.addHeader(mined.block.signedHeader, Number.MAX_SAFE_INTEGER);
      if (added.outcome !== 'added') throw new Error(JSON.stringify(added));
      chain.addBody(added.node, mined.block);
      chain.addExecution(added.node, mined.execution);
    }
    chain.advance(() => true);
  };
  branches.forEach(add);
  return { chain, add };
}

function nodeOn(disk: Disk, blocks = MAIN, raw: Store = createMemoryStore(disk)) {
  const { chain, add } = chainOf(blocks);
  const store = createChainStore(raw, 0n);
  const access = {
    core: { chain, clockMs: () => 0, mempool: new Map() },
    store,
    config: { member: null, lab: null, roles: [] },
    transactionStatus: () => ({ status: 'unknown' }),
  } as unknown as NodeAccess;
  const log = { info() {}, warn() {} };
  return {
    ...callersOf(access),
    store,
    chain,
    add,
    migrate: (losses: KeyRange[] = []) => migrateIndex({ store, chain, losses, log }, 300),
    persist(stored: Mined[], baseHeight = 0) {
      chain.raiseBase(baseHeight);
      const base = MAIN[baseHeight - 1];
      const tip = chain.tip();
      return store.persist({
        batch: 0,
        blocks: stored.map(({ node, block, execution }) => ({ node, block, receipts: execution.receipts })),
        snapshots: base
          ? [{ height: baseHeight, id: base.node.id, state: base.execution.state.serialize() }]
          : [],
        dropSnapshots: [],
        commit: {
          tipId: tip.id,
          tipHeight: tip.height,
          finalHeight: 250,
          snapshotHeight: baseHeight,
          baseHeight,
        },
        authored: null,
        forgetAuthored: [],
      });
    },
  };
}

async function archive(blocks = MAIN) {
  const disk: Disk = new Map();
  const node = nodeOn(disk, blocks);
  await node.migrate();
  await node.persist(blocks);
  return { ...node, disk };
}

const keysOf = (disk: Disk, family: string) =>
  [...disk.keys()].filter((key) => parseKey(fromHex(key)!)?.family === family).sort();
const sum = (lines: { amountNanoEur: string }[]) =>
  lines.reduce((total, line) => total + BigInt(line.amountNanoEur), 0n);
const SETTLED = MAIN.at(-1)!.execution.state.market().nextToSettle;
const RECENT = { fromStep: SETTLED - 3, toStep: SETTLED - 2 };

describe('running totals', () => {
  it('give every step its opening balance and KPIs', async () => {
    const { call } = await archive();
    const whole = await call('prosumer_getStatement', { id: '1' });
    const { creditNanoEur, debitNanoEur } = MAIN.at(-1)!.execution.state.account(1);
    expect(sum(whole.lines)).toBe(creditNanoEur - debitNanoEur);
    expect(whole.lines.filter(({ kind }) => kind === 'deposit').length).toBeGreaterThan(SETTLED - 3);
    for (let step = 0; step < SETTLED; step++) {
      const part = await call('prosumer_getStatement', { id: '1', fromStep: step, toStep: step });
      expect(BigInt(part.openingNanoEur)).toBe(sum(whole.lines.filter((line) => line.step < step)));
      expect(part.residualNanoEur).toBe('0');
      const kpis = await call('community_getKpis', { fromStep: step });
      expect([kpis.importWh, kpis.residualWh]).toEqual([400 * (SETTLED - step), 0]);
    }
  });

  it('let a restarted node skip old receipts, and are recomputed when corrupt', async () => {
    const { call, disk } = await archive();
    const expected = await call('prosumer_getStatement', { id: '1', ...RECENT });
    for (const { node } of MAIN.slice(0, 128)) disk.delete(receiptsKey(node.id).toHex());
    disk.get(keysOf(disk, 'totals').at(-1)!)![30]! ^= 1;
    const restarted = nodeOn(disk);
    await restarted.migrate();
    expect(await restarted.call('prosumer_getStatement', { id: '1', ...RECENT })).toEqual(expected);
  });
});

it('follows a reorganisation across a stored total', async () => {
  const node = await archive();
  const before = await node.call('prosumer_getStatement', { id: '1' });
  const { transactions } = MAIN.findLast(({ block }) => block.transactions.length >= 4)!.block;
  const id = transactionIdHex(transactions.find(({ body }) => body.account === 3)!);
  expect((await node.call('tx_get', { id })).id).toBe(id);
  const other = extend(MAIN.slice(0, 230), 266, 101);
  const fresh = other.filter(({ node }, i) => node.idHex !== MAIN[i]?.node.idHex);
  node.add(fresh);
  await node.persist(fresh);
  const after = await node.call('prosumer_getStatement', { id: '1' });
  expect(after.balanceNanoEur).not.toBe(before.balanceNanoEur);
  expect(after.residualNanoEur).toBe('0');
  expect(after).toEqual(await (await archive(other)).call('prosumer_getStatement', { id: '1' }));
  expect((await node.fail('tx_get', { id })).data.reason).toBe('TX_NOT_FOUND');
});

it.each([
  ['pruned', 128],
  ['snapshot', 128],
  ['snapshot', 131],
])('responds like an archive on a %s node with base %i', async (kind, base) => {
  const full = await archive();
  const node = await archive();
  if (kind === 'pruned') await node.call('community_getKpis', {});
  await node.persist([], base);
  const below = (family: string) =>
    keysOf(node.disk, family).filter((key) => (parseKey(fromHex(key)!) as { height: number }).height < base);
  await expect.poll(() => ['block', 'index', 'totals'].flatMap(below)).toEqual([]);
  const held = await node.call('prosumer_getStatement', { id: '1' });
  const { fromStep } = held;
  expect(held.readings.length).toBeGreaterThan(5);
  expect(held).toEqual(await full.call('prosumer_getStatement', { id: '1', fromStep }));
  const kpis = await full.call('community_getKpis', { fromStep });
  expect(await node.call('community_getKpis', { fromStep })).toEqual(kpis);
  expect((await node.call('community_getOverview', {})).outcome).toEqual(kpis.outcome);
  expect((await node.call('market_listTrades', { order: 'asc' })).items[0]!.blockHeight).toBeGreaterThan(
    base,
  );
  expect((await node.call('audit_verify', {})).ok).toBe(true);
  for (const { chain } of [node, full]) {
    chain.keepFinal(264);
    chain.persisted(0);
  }
  const period = { fromStep, untilStep: fromStep + 3 };
  expect(await node.call('billing_getActivity', period)).toEqual(
    await full.call('billing_getActivity', period),
  );
  for (const refused of [
    await node.fail('billing_getActivity', { ...period, fromStep: fromStep - 1 }),
    await node.fail('prosumer_getStatement', { id: '1', toStep: fromStep - 1 }),
    await node.fail('market_getStep', { step: 1 }),
  ]) {
    expect(refused.data.reason).toBe('HISTORY_NOT_KEPT');
  }
});

it.each(['pruned', 'snapshot'])('gives all figures on a %s node of 0.4.0, despite kills', async (kind) => {
  const node = await archive();
  if (kind === 'pruned') await node.call('community_getKpis', {});
  await node.persist([], 64);
  await expect.poll(() => keysOf(node.disk, 'block')).toHaveLength(MAIN.length - 64);

  const { fromStep } = await node.call('community_getKpis', {});
  const read = async ({ call }) => [
    await call('community_getKpis', { fromStep }),
    await call('prosumer_getStatement', { id: '1', fromStep }),
  ];
  const expected = await read(await archive());
  expect(expected[0]).toMatchObject({
    importWh: 400 * (SETTLED - fromStep),
    figures: { leviesNanoEur: '0' },
  });
  await storeOldTotals(node.store.raw);

  // Each start is killed at its second write, so the records at 128, 192 and 256 take three starts.
  const restart = async () => {
    const raw = createMemoryStore(node.disk);
    let writes = 0;
    const write: Store['write'] = (...args) =>
      writes++ === 0 ? raw.write(...args) : Promise.reject(new Error('killed'));
    const restarted = nodeOn(node.disk, MAIN, { ...raw, write });
    restarted.chain.raiseBase(64);
    restarted.store.index.enable();
    return read(restarted);
  };
  await expect(restart()).rejects.toThrow();
  await expect(restart()).rejects.toThrow();
  expect(await restart()).toEqual(expected);
});

it('stores no wrong total when pruning overtakes the summing', async () => {
  const { call, fail, store, chain } = await archive();
  const { node, execution } = MAIN[127]!;
  const value = execution.state.serialize();
  await store.raw.write([{ type: 'put', key: snapshotKey(128, node.id), value }], { sync: true });
  const { receipts } = store;
  store.receipts = (id) => {
    chain.raiseBase(128);
    return receipts(id);
  };
  expect((await fail('prosumer_getStatement', { id: '1' })).data.reason).toBe('HISTORY_NOT_KEPT');
  expect((await call('prosumer_getStatement', { id: '1' })).residualNanoEur).toBe('0');
});

it('reports an admission that follows the billed period', async () => {
  const application = register(20, createTestMember(2));
  const admission = { registration: bodyRoot(application), miner: false };
  const bodies = [application, decree('admit', { step: 21, sequence: 0 }, admission)];
  const { call, access } = plannedChain(
    Array.from({ length: 22 }, (_, step) => ({ flowsWh: [100, 100], bodies: step === 0 ? bodies : [] })),
  );
  access.core.chain.persisted(0);
  const { items } = await call('billing_getActivity', { fromStep: 0, untilStep: 1 });
  expect(items[2]!.joinedStep).toBeGreaterThan(1);
});

describe('the index', () => {
  it('is completed after a kill at any write of the migration', async () => {
    const expected = keysOf((await archive()).disk, 'index');
    const disk: Disk = new Map();
    await nodeOn(disk).persist(MAIN);
    expect(keysOf(disk, 'index')).toEqual([]);
    let kills = 0;
    for (let isDone = false; !isDone && kills < 50;) {
      const raw = createMemoryStore(disk);
      let writes = 0;
      const write: Store['write'] = (...args) =>
        writes++ === 0 ? raw.write(...args) : Promise.reject(new Error('killed'));
      const node = nodeOn(disk, MAIN, { ...raw, write });
      node.chain.keepFinal(250);
      await node.migrate().catch(() => kills++);
      isDone = node.store.index.isEnabled();
    }
    expect(kills).toBeGreaterThan(2);
    expect(keysOf(disk, 'index')).toEqual(expected);
  });

  it('gains the entries of a block that is repaired after the migration', async () => {
    const disk: Disk = new Map();
    const { persist, migrate, store } = nodeOn(disk);
    await persist(MAIN);
    const { node, execution } = MAIN.find((mined) => mined.execution.receipts.trades.length > 0)!;
    disk.get(receiptsKey(node.id).toHex())![30]! ^= 1;
    await migrate();
    await store.rewrite({ height: node.height, id: node.id, receipts: execution.receipts });
    expect(keysOf(disk, 'index')).toEqual(keysOf((await archive()).disk, 'index'));
  });

  it.each(['a statement', 'the table check'])('is rebuilt when %s finds an entry lost', async (finder) => {
    const node = await archive();
    const expected = await node.call('prosumer_getStatement', { id: '1' });
    node.disk.delete(indexKey(TERMS.results, expected.readings[2]!.blockHeight).toHex());
    if (finder === 'a statement') {
      expect((await node.fail('prosumer_getStatement', { id: '1' })).data.reason).toBe('INDEX_DAMAGED');
    }
    await node.persist([]);
    const restarted = nodeOn(node.disk);
    await restarted.migrate(finder === 'a statement' ? [] : [familyRange('index')]);
    expect(await restarted.call('prosumer_getStatement', { id: '1' })).toEqual(expected);
  });
});
