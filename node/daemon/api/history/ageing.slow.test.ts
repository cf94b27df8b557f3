import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Chain } from '../../../chain/core/chain.ts';
import {
  createTestMember,
  decree,
  register,
  regulatorSigner,
} from '../../../chain/market/testing/helpers.ts';
import { bodyRoot } from '../../../chain/protocol/codec.ts';
import { buildAmendment, POSTING_KINDS, type PostingKind } from '../../../chain/protocol/membership.ts';
import { readTop } from '../../../cli/commands/top/actions.ts';
import { run, serve } from '../../../cli/testing/served-chain.ts';
import {
  BLOCKCHAIN_HEADER,
  blockchainCsv,
  blockchainParts,
} from '../../../outputs/reports/chain/blockchain-csv.ts';
import { type ChainData, collectFrom } from '../../../outputs/reports/chain/collect.ts';
import { PROSUMER_HEADER, prosumerCsv, prosumerParts } from '../../../outputs/reports/chain/csv.ts';
import { exportCsv } from '../../../outputs/reports/chain/export.ts';
import { streamChain } from '../../../outputs/reports/chain/stream.ts';
import { milestoneKey, receiptsKey, snapshotKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { Regulator } from '../../roles/policy/regulator.ts';
import type { RpcClient } from '../../rpc/client.ts';
import type { RpcCall } from '../../rpc/client-pool.ts';
import { makeLongChain, openFull, stalling, syncTo } from '../../store/chain/testing/long-chain.ts';
import { queriesOf } from '../queries.ts';
import { followChain } from '../regulator/policy-follower.ts';
import { simulatePolicy } from '../regulator/simulate-policy.ts';
import { statementHandlers } from '../statements/statement.ts';
import { createEvents } from '../subscriptions.ts';
import { callersOf } from '../testing/access.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import { blocksFrom } from './branch.ts';

const STEPS = 64;
const [LEAVER, IDLE, JOINER] = ['p-0002', 'p-0003', 'p-0004'];
const posting = (kind: PostingKind, account: number, step: number, reference = 0n) => ({
  kind: POSTING_KINDS.indexOf(kind),
  account,
  amountNanoEur: 50_000_000n,
  reference,
  fromStep: step,
  untilStep: step + 1,
  importWh: 0,
  exportWh: 0,
});
const application = register(56, createTestMember(4));
const decrees = [
  decree('amend', { step: 4, sequence: 0 }, buildAmendment(2, { leaveStep: 6 })),
  decree(
    'post',
    { step: 20, sequence: 1 },
    { entries: [posting('penalty', 0, 16), posting('payment', 1, 16, 1n)] },
  ),
  // The two cancel out in the totals.
  decree(
    'post',
    { step: 50, sequence: 2 },
    { entries: [posting('correction-debit', 2, 46, 2n), posting('payment', 2, 46, 3n)] },
  ),
  application,
  decree('admit', { step: 57, sequence: 3 }, { registration: bodyRoot(application), miner: false }),
];
const planned = plannedChain(
  Array.from({ length: STEPS }, (_, step) => ({
    flowsWh: [1045, -404, step < 6 ? 100 : 0, 0],
    bodies: step === 0 ? decrees : [],
    silent: step < 6 ? [] : [2],
  })),
).access;
const { chain } = planned.core;
chain.persisted(0);
const BASE = chain.tip().height - 120;

/** A node with empty caches that counts the receipts it reads. */
function nodeOf(given: {
  core: Partial<Omit<NodeAccess['core'], 'chain'>> & { chain: Chain };
  store: NodeAccess['store'];
}) {
  const receipts = vi.fn(given.store.receipts);
  const access = {
    core: {
      stats: () => ({ reorganisations: 0, deepestReorganisation: 0, blocksReplaced: 0 }),
      ...given.core,
    },
    store: { ...given.store, receipts },
    config: { name: 'n01', member: null, lab: null, roles: [] },
    network: { peerId: 'self', addresses: () => [], peers: () => [] },
    dataDir: '/data/n01',
    version: '0.1.0',
    startedMs: 0,
    reorgs: () => [],
    regulator: regulatorSigner(0),
  } as unknown as NodeAccess;
  return { ...callersOf(access), access, receipts };
}

const clockMs = () => chain.tip().timestampMs;
const archive = () => nodeOf({ core: { chain, clockMs }, store: planned.store });

async function joinedAt(height: number) {
  const node = chain.mainChainAt(height)!;
  const value = chain.execution(node).state.serialize();
  await planned.store.raw.write([{ type: 'put', key: snapshotKey(height, node.id), value }], { sync: true });
  const joined = { ...chain, baseHeight: () => height, block: () => undefined };
  const block = async (at: number, id: Uint8Array) => (at > height ? planned.store.block(at, id) : null);
  return nodeOf({ core: { chain: joined, clockMs }, store: { ...planned.store, block } });
}

async function exported(node: ReturnType<typeof nodeOf>) {
  const [server, folder] = [await serve(node), mkdtempSync(join(tmpdir(), 'wattmesh-export-'))];
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  const { files, fromStep } = await exportCsv(server.url, {
    folder,
    steps: null,
    timeoutMs: 60_000,
  });
  const [members, blocks, trades] = files.map((file) =>
    parse<Record<string, string>>(readFileSync(file), { columns: true }),
  );
  return { fromStep, members: members!, blocks: blocks!, trades: trades! };
}

describe('a statement', () => {
  it.each([
    [JOINER, 0.5],
    [LEAVER, 0.7],
  ])('of %s skips the time outside the membership', async (id, share) => {
    const founder = archive();
    await archive().call('community_getKpis', {});
    await founder.call('prosumer_getStatement', { id: '0' });
    const node = archive();
    const statement = await node.call('prosumer_getStatement', { id });
    expect(statement.residualNanoEur).toBe('0');
    expect(statement.readings.length).toBeGreaterThan(2);
    expect(statement.lines.filter(({ posting }) => posting)).toHaveLength(id === LEAVER ? 2 : 0);
    expect(node.receipts.mock.calls.length).toBeLessThan(share * founder.receipts.mock.calls.length);
  });

  it('is limited by its lines, not by its readings', async () => {
    const { prosumer_getStatement } = statementHandlers(queriesOf(archive().access), 20);
    const asked = (toStep: number) =>
      prosumer_getStatement({ id: IDLE, fromStep: 0, toStep }, undefined as never);
    expect((await asked(29)).readings).toHaveLength(30);
  });
});

it('finds a departure without reading the blocks of other actions', async () => {
  const { call, receipts } = archive();
  const { items } = await call('regulator_listActions', { kind: 'left' });
  expect(items.map(({ member }) => member)).toEqual([LEAVER]);
  const { blockHeight } = (await archive().call('regulator_listActions', { kind: 'leave' })).items[0]!;
  expect(receipts).not.toHaveBeenCalledWith(chain.mainChainAt(blockHeight)!.id);
});

describe('the CSV export', () => {
  const source = () => ({ url: '', call: archive().call as RpcCall });
  const range = { from: 1, to: chain.tip().height, fromStep: 0, untilStep: Number.POSITIVE_INFINITY };
  const limits = { pageBlocks: 7, heldSteps: 4 };

  it('has each trade of the settled steps once, as the node lists it', async () => {
    const node = archive();
    const { blocks, trades } = await exported(node);

    const listed = [];
    for (const { step } of blocks) {
      const { items } = await node.call('market_listTrades', { step: Number(step), limit: 500 });
      listed.push(...items.reverse());
    }

    expect(listed.length).toBeGreaterThan(50);
    expect(trades).toMatchObject(
      listed.map(({ id, step, kind, seller, buyer, energyWh, priceMicroEurPerKwh }) => ({
        id,
        step: String(step),
        step_start_utc: blocks.find((row) => row.step === String(step))!.step_start_utc,
        kind,
        seller,
        buyer,
        energy_wh: String(energyWh),
        price_micro_eur_per_kwh: String(priceMicroEurPerKwh),
      })),
    );
  });

  it('holds few steps at a time and writes the same rows', async () => {
    const whole = await collectFrom(source(), { height: range.to, steps: range.untilStep });
    const calendar = { startMs: 0, stepMs: 3_600_000 };
    const parts: ChainData[] = [];
    for await (const part of streamChain(source(), range, limits)) parts.push(part);
    expect(Math.max(...parts.map(({ blocks }) => blocks.length))).toBeLessThan(range.to / 6);
    expect(PROSUMER_HEADER + parts.map(prosumerParts(whole.prosumers, calendar, [], {})).join('')).toBe(
      prosumerCsv(whole, calendar, []),
    );
    expect(BLOCKCHAIN_HEADER + parts.map(blockchainParts(calendar, [])).join('')).toBe(
      blockchainCsv(whole, calendar, []),
    );
  });

  it('stops soon after the last step that was asked for', async () => {
    let height = 0;
    for await (const { blocks } of streamChain(source(), { ...range, untilStep: 3 }, limits))
      height = blocks.at(-1)!.height;
    expect(height).toBeLessThan(range.to / 4);
  });

  it('covers the steps that a node without the oldest blocks holds', async () => {
    const [whole, part] = [await exported(archive()), await exported(await joinedAt(BASE))];
    const isHeld = ({ step }: { step: string }) => Number(step) >= part.fromStep;
    expect(part.blocks.length).toBeGreaterThan(2);
    expect(part.blocks).toEqual(whole.blocks.filter(isHeld));
    // A suspension from a block that the node lacks could still apply.
    expect(part.members).toEqual(whole.members.filter(isHeld).map((row) => ({ ...row, status: '' })));
  });
});

describe('a policy replay', () => {
  const asked = { change: { objective: 'maximum-chaos' as const }, fromStep: 0 };

  it('is limited by its own length, not by that of the chain', async () => {
    const { access } = archive();
    const { blocks } = await simulatePolicy(access, { ...asked, toStep: 2 });
    expect((await simulatePolicy(access, { ...asked, toStep: 2 }, 60)).blocks).toBe(blocks);
    await expect(simulatePolicy(access, asked, 60)).rejects.toMatchObject({
      code: 'POLICY_REPLAY_TOO_LARGE',
    });
  });

  it('begins at a milestone, with the result of a replay from the genesis', async () => {
    const late = { ...asked, fromStep: STEPS - 8 };
    const whole = await simulatePolicy(archive().access, late);
    const heights = Array.from({ length: Math.floor(chain.tip().height / 64) }, (_, i) => 64 * (i + 1));
    const raw = createMemoryStore();
    for (const node of heights.map((height) => chain.mainChainAt(height)!)) {
      const value = chain.execution(node).state.serialize();
      await raw.write([{ type: 'put', key: milestoneKey(node.height, node.id), value }], { sync: true });
    }
    const { access } = nodeOf({ core: { chain, clockMs }, store: { ...planned.store, raw } });
    const part = await simulatePolicy(access, late);
    expect(part).toEqual({ ...whole, exact: true, blocks: part.blocks });
    expect(heights).toContain(whole.blocks - part.blocks);
    expect(part.settledSteps).toBeGreaterThan(2);
  });

  it('begins at the base of a node without the oldest blocks', async () => {
    const { access } = await joinedAt(BASE);
    const part = await simulatePolicy(access, asked);
    const whole = await simulatePolicy(archive().access, { ...asked, fromStep: part.fromStep });
    expect(part).toEqual({ ...whole, exact: true, blocks: whole.blocks - BASE });
    expect(part.settledSteps).toBeGreaterThan(2);
    await expect(simulatePolicy(access, { ...asked, toStep: 2 })).rejects.toMatchObject({
      code: 'HISTORY_NOT_KEPT',
    });
  });
});

describe('a node that has just joined', () => {
  it('is shown by top', async () => {
    const { call } = await joinedAt(chain.tip().height - 1);
    const batch = async (calls) => calls.map(() => ({ ok: true, result: { points: [] } }));
    expect((await readTop({ call, batch } as unknown as RpcClient)).steps.length).toBeGreaterThan(0);
  });

  it('announces the steps that it has', async () => {
    const { access } = await joinedAt(chain.tip().height - 1);
    const first = new Promise((resolve, reject) => {
      const server = { emit: resolve, stats: () => ({ clients: 1 }) } as unknown as Parameters<
        typeof createEvents
      >[1];
      createEvents(access, server, reject).onTip({
        type: 'tip',
        connected: [],
        disconnected: [],
        finalHeight: 0,
      });
    });
    expect(await first).toBe('newStep');
  });

  it('answers with an empty book for an earlier step, and says why', async () => {
    const { call } = await joinedAt(BASE);
    expect(await call('market_getOrderBook', { step: 0 })).toMatchObject({
      bids: [],
      asks: [],
      unavailable: expect.stringMatching(/^step 0 is unavailable.*archive node/),
    });
  });

  it('reports that it lacks an earlier departure', async () => {
    const { fail } = await joinedAt(BASE);
    const refused = await fail('regulator_priceFinalReading', {
      member: LEAVER,
      closing: { importWh: 1, exportWh: 0 },
    });
    expect(refused.data.reason).toBe('HISTORY_NOT_KEPT');
  });
});

it('gives chain verify time for every block', async () => {
  const { call, fail } = archive();
  const info = { ...(await call('chain_getInfo')), height: 1_000_000 };
  const old = ((method, params) =>
    method === 'chain_getInfo' ? Promise.resolve(info) : call(method, params)) as typeof call;
  const server = await serve({ call: old, fail });
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => {
    timers.mockRestore();
    server.close();
  });
  await run('chain', 'verify', '--rpc', server.url);
  expect(Math.max(...timers.mock.calls.map(([, ms]) => ms ?? 0))).toBeGreaterThan(10 * 3_600_000);
});

it('gives the requests of export csv the time that --timeout allows', async () => {
  const [server, folder] = [await serve(archive()), mkdtempSync(join(tmpdir(), 'wattmesh-export-'))];
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => {
    timers.mockRestore();
    server.close();
    rmSync(folder, { recursive: true });
  });

  const options = ['--rpc', server.url, '--timeout', '123'];
  const { code } = await run('export', 'csv', '--out', folder, '--steps', '1', ...options);

  expect(code).toBe(0);
  expect(timers.mock.calls.map(([, ms]) => ms)).toContain(123_000);
});

describe('an old chain without finality', () => {
  const TIP = 1800;
  const { peerAt } = makeLongChain(TIP + 1, stalling);
  async function stalled(keepBlocks: number | null = null) {
    const opened = await openFull(createMemoryStore(), keepBlocks);
    opened.store.index.enable();
    await syncTo(opened, TIP, peerAt(TIP));
    return { ...nodeOf(opened), opened };
  }

  it('proves balances from the states that it has', async () => {
    const { call, fail } = await stalled();
    const balance = (height?: number) => ({ balance: { account: '1', height } });
    expect((await call('chain_getProof', balance())).blockHeight).toBe(TIP);
    expect((await call('chain_getProof', balance(TIP - 720))).blockHeight).toBe(TIP - 720);
    expect((await fail('chain_getProof', balance(TIP - 721))).data.reason).toBe('RPC_INVALID_PARAMS');
  });

  it('refuses a certificate whose state it no longer has', async () => {
    const { data, message } = await (await stalled()).fail('market_getCertificate', { step: 0 });
    expect([data.reason, message]).toEqual(['CERTIFICATE_NOT_FOUND', expect.stringContaining('pruned')]);
  });

  it('reports lost receipts that it cannot execute again', async () => {
    const { access, opened } = await stalled();
    const node = opened.core.chain.mainChainAt(500)!;
    await opened.store.raw.write([{ type: 'del', key: receiptsKey(node.id) }], { sync: true });
    await expect(queriesOf(access).walk.receipts(node)).rejects.toMatchObject({ code: 'RECEIPTS_MISSING' });
  });

  it('reads only new blocks for a policy file', async () => {
    const { access, opened, receipts } = await stalled();
    const follow = followChain(access, { observe() {}, decrees: () => [] });
    await follow();
    expect(receipts).toHaveBeenCalledTimes(720);
    await syncTo(opened, TIP + 1, peerAt(TIP + 1));
    await follow();
    expect(receipts).toHaveBeenCalledTimes(721);
  });

  it('lists the headers that are left after pruning', async () => {
    const { call, fail, opened } = await stalled(128);
    await opened.archive.prune();
    const heights = async (params: { from?: number; order: 'asc' | 'desc' }) => {
      const { items, nextFrom } = await call('chain_getHeaders', { ...params, limit: 3 });
      return [...items.map(({ height }) => height), nextFrom];
    };
    expect(await heights({ order: 'asc' })).toEqual([65, 66, 67, 68]);
    expect(await heights({ order: 'desc', from: 66 })).toEqual([66, 65, null]);
    expect((await fail('chain_getHeaders', { from: 64 })).data.reason).toBe('HISTORY_NOT_KEPT');
  });
});

it('shows a policy the actions of the unconfirmed blocks of its branch', async () => {
  const all = [...blocksFrom(chain, 1)];
  let [tip, final] = [chain.genesis, chain.genesis];
  const { state } = chain.execution(chain.tip());
  const moving = {
    ...chain,
    tip: () => tip,
    final: () => final,
    execution: () => ({ state }),
  } as unknown as Chain;
  const { access } = nodeOf({
    core: { chain: moving, clockMs, mempool: { list: () => [] } as never },
    store: planned.store,
  });
  const decrees = vi.fn<Regulator['decrees']>(() => []);
  const follow = followChain(access, { observe() {}, decrees });
  const actionsBetween = async (from: number, to: number) => {
    [final, tip] = [chain.mainChainAt(from)!, chain.mainChainAt(to)!];
    await follow();
    const receipts = await Promise.all(all.slice(from, to).map(({ id }) => planned.store.receipts(id)));
    const expected = receipts.flatMap((each) => each!.actions);
    expect(decrees.mock.lastCall![2]).toEqual(expected);
    return expected.length;
  };
  const whole = await actionsBetween(0, all.length);
  expect(await actionsBetween(0, all.length >> 1)).toBeLessThan(whole);
  expect(await actionsBetween(all.length >> 1, all.length)).toBeGreaterThan(0);
});
