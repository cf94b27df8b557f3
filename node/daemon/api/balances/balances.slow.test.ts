/** Balance changes and past balances against the states of the blocks, and members' transactions against their bodies. */
import { describe, expect, it, vi } from 'vitest';
import { balanceOf, decree } from '../../../chain/market/testing/helpers.ts';
import {
  AGGREGATOR,
  accountName,
  FUND,
  NETWORK_OPERATOR,
  TREASURY,
} from '../../../chain/protocol/accounts.ts';
import { kindOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { snapshotKey } from '../../../platform/storage/layout.ts';
import { buildPayloadSchema } from '../../rpc/schema/payloads.ts';
import { listMemberTransactions } from '../member-transactions.ts';
import { queriesOf } from '../queries.ts';
import { callersOf, VERSIONS } from '../testing/access.ts';
import { createBusyChain, JOINER, type Mined } from '../testing/busy-chain.ts';
import { followLightly } from '../testing/light-follower.ts';

const MEMBERS = [0, 1, 2, 3, JOINER];
const ACCOUNTS = [...MEMBERS, AGGREGATOR, NETWORK_OPERATOR, FUND, TREASURY];
const MINERS = [0, 1, 2];
const FORK = 50;

function readBalance(mined, account) {
  const state = mined?.execution.state;
  return !state || (account === JOINER && state.memberCount() <= JOINER) ? 0n : balanceOf(state, account);
}

/** Compares each block's changes with its state and its parent's, and returns all lines. */
async function checkChanges({ call }, branch, from = 0) {
  const lines = [];
  for (const mined of branch.slice(from)) {
    const { height, idHex: hash } = mined.node;
    const { balanceChanges } = await call('chain_getBlock', { hash, balanceChanges: true });

    const expected = ACCOUNTS.map((account) => [
      accountName(account),
      String(readBalance(mined, account) - readBalance(branch[height - 1], account)),
    ]);
    const changed = balanceChanges.map(({ account, amountNanoEur }) => [account, amountNanoEur]);
    const isChange = ([, amount]) => amount !== '0';
    expect(changed.filter(isChange), `block ${height}`).toEqual(expected.filter(isChange));

    lines.push(...balanceChanges.flatMap(({ account, lines }) => lines.map((line) => ({ account, line }))));
  }
  return lines;
}

async function checkBalances({ call }, branch, members = MEMBERS, from = 0) {
  for (const mined of branch.slice(from)) {
    const { height, idHex } = mined.node;
    for (const member of members) {
      expect(
        await call('prosumer_getBalance', { id: String(member), height }),
        `${member} at ${height}`,
      ).toMatchObject({
        balanceNanoEur: String(readBalance(mined, member)),
        blockHash: idHex,
      });
    }
  }
}

/** Ids of the transactions that a member signed, newest first. */
function listSigned(branch, member, kinds = ['order', 'sealedOrder', 'reveal', 'contract', 'reading']) {
  return branch
    .flatMap(({ block }) => block.transactions)
    .filter(
      ({ body }) => kinds.includes(kindOf(body)) && [body.account, body.payload.value.buyer].includes(member),
    )
    .map(transactionIdHex)
    .reverse();
}

async function readPages(read) {
  const pages = [await read(undefined)];
  while (pages.at(-1).nextCursor !== null) pages.push(await read(pages.at(-1).nextCursor));
  return pages;
}

const listIds = (pages) => pages.flatMap(({ items }) => items.map(({ id }) => id));

/** Replaces the blocks up to a height by the state there. */
async function prune(access, { node, execution }) {
  const value = execution.state.serialize();
  await access.store.raw.write([{ type: 'put', key: snapshotKey(node.height, node.id), value }], {
    sync: true,
  });

  const chain = { ...access.core.chain, baseHeight: () => node.height, block: () => undefined };
  const block = async (height, id) => (height > node.height ? access.store.block(height, id) : null);
  return callersOf({ ...access, core: { ...access.core, chain }, store: { ...access.store, block } });
}

function changeFeeShare({ core }, sequence) {
  const policy = { ...core.chain.rules.genesis.policy, minerFeeShareBps: 9000 };
  return decree('policy', { step: 8, sequence }, { policy, fromStep: 10 });
}

const CASES = VERSIONS.flatMap((version) => [false, true].map((isSealed) => ({ version, isSealed })));

describe.each(CASES)('on protocol $version, sealed: $isSealed', (options) => {
  const { version, isSealed } = options;
  const { access, start, extend } = createBusyChain(options);
  const node = callersOf(access);
  const trunk = extend(start, FORK, MINERS);

  // The first two tests mine these.
  let lost: Mined[];
  let main: Mined[];

  it("gives every block's changes on a branch that changes the share of fees", async () => {
    lost = extend(trunk, 90, [1], [changeFeeShare(access, version - 4)]);
    expect(lost.at(-1).execution.state.policy().minerFeeShareBps).toBe(9000);

    const lines = await checkChanges(node, lost);
    await checkBalances(node, lost);

    expect(lines.map(({ line }) => line.kind)).toEqual(
      expect.arrayContaining([
        'network-fee-share',
        'contract-purchase',
        'auction-sale',
        'aggregator-sale',
        ...(isSealed ? ['deposit'] : []),
        ...(version >= 6
          ? ['sharing-charges', 'payment', 'payout', 'correction-debit', 'reward', 'penalty']
          : []),
        ...(version >= 7 ? ['import-levy', 'shared-reward'] : []),
      ]),
    );
    expect(lines.map(({ account }) => account)).toContain('p-0004');
  });

  it('gives the changes of both branches after a reorganisation, and refuses a cursor of the lost one', async () => {
    const { nextCursor: cursor } = await node.call('prosumer_listTransactions', { id: '1', limit: 1 });
    main = extend(trunk, 140, [2]);
    expect(access.core.chain.tip().idHex).toBe(main.at(-1).node.idHex);

    await checkChanges(node, main);
    await checkChanges(callersOf({ ...access }), lost, FORK);
    await checkBalances(node, main);
    expect((await node.fail('prosumer_listTransactions', { id: '1', cursor })).data.reason).toBe(
      'CURSOR_CONFLICT',
    );
  });

  it('has the lines of the statements', async () => {
    const all = await checkChanges(node, main);

    for (const id of MEMBERS.map(accountName)) {
      const { lines } = await node.call('prosumer_getStatement', { id });
      const own = all.filter(({ account }) => account === id).map(({ line }) => line);
      expect(own).toEqual(expect.arrayContaining(lines));
      expect(own).toHaveLength(lines.length);
    }
  });

  it("lists a member's transactions with its negotiated purchases, in pages of any size", async () => {
    for (const member of MEMBERS) {
      for (const limit of [1, 7, 500]) {
        const read = (cursor) =>
          node.call('prosumer_listTransactions', { id: String(member), limit, cursor });
        expect(listIds(await readPages(read))).toEqual(listSigned(main, member));
      }
    }

    const { items } = await node.call('prosumer_listTransactions', { id: '1', kind: 'contract' });
    expect(listIds([{ items }])).toEqual(listSigned(main, 1, ['contract']));
    expect(items[0]).toMatchObject({ account: 'p-0000', parties: ['p-0000', 'p-0001'] });
  });

  it('names no party of a decree, observation or registration, and describes every payload', async () => {
    const partiesByKind = {};
    for (const { node: header } of lost) {
      const { transactions } = await node.call('chain_getBlock', {
        hash: header.idHex,
        transactions: 'full',
      });
      for (const { kind, payload, parties } of transactions) {
        expect(buildPayloadSchema(kind).parse(payload)).toEqual(payload);
        partiesByKind[kind] = parties.length;
      }
    }

    expect(partiesByKind).toMatchObject({
      register: 0,
      admit: 0,
      policy: 0,
      observation: 0,
      reading: 1,
      contract: 2,
    });
  });

  it('answers on a pruned node from its first block, and says why not below', async () => {
    const pruned = await prune(access, main[64]);

    const lines = await checkChanges(pruned, main, 65);
    expect(lines.some(({ line }) => line.receiptId === null)).toBe(isSealed);
    await checkBalances(pruned, main, MEMBERS, 65);
    await checkChanges(pruned, start);
    await checkBalances(pruned, start);

    const page = await pruned.call('prosumer_listTransactions', { id: '1', limit: 500 });
    expect(page).toMatchObject({ nextCursor: null, firstHeight: 65 });
    expect(listIds([page])).toEqual(listSigned(main.slice(65), 1));

    for (const [method, params] of [
      ['chain_getBlock', { height: 64, balanceChanges: true }],
      ['prosumer_getBalance', { id: '1', height: 64 }],
      ['prosumer_listTransactions', { id: '1', cursor: `64.0.${main[64].node.idHex}` }],
    ]) {
      expect((await pruned.fail(method, params)).data).toMatchObject({
        reason: 'HISTORY_NOT_KEPT',
        firstHeight: 65,
      });
    }
  });

  it('answers on a light node for its own member only', async () => {
    const light = await followLightly(access, 2);

    await checkBalances(light, main, [2]);
    const page = await light.call('prosumer_listTransactions', { id: '2', limit: 500 });
    expect(listIds([page])).toEqual(listSigned(main, 2));

    for (const method of ['prosumer_getBalance', 'prosumer_listTransactions'])
      expect((await light.fail(method, { id: '1' })).data.reason).toBe('LIGHT_DISABLED');
  });
});

describe('a light node that began at a checkpoint', () => {
  it('derives its balances from the proven one', async () => {
    const { access, start, extend } = createBusyChain();
    const main = extend(start, 140, [0, 1]);

    await checkBalances(await followLightly(access, 2, 64), main, [2], 65);
  });

  it('refuses the heights below a forfeit that it cannot see', async () => {
    const { access, start, extend } = createBusyChain({ isSealed: true });
    const main = extend(start, 140, [0, 1]);
    const light = await followLightly(access, 2, 64);

    const { data } = await light.fail('prosumer_getBalance', { id: '2', height: 65 });
    expect(data).toMatchObject({ reason: 'HISTORY_NOT_KEPT', firstHeight: 128 });
    await checkBalances(light, main, [2], 128);
  });
});

it("refuses on a light node the balances below its member's blocks, once the policy has changed", async () => {
  const { access, start, extend } = createBusyChain();
  const mined = extend(extend(start, FORK, MINERS), 90, [1], [changeFeeShare(access, 3)]);
  const main = extend(mined, 100, [0]);
  const light = await followLightly(access, 1);

  expect((await light.fail('prosumer_getBalance', { id: '1', height: 89 })).message).toContain(
    'share of fees',
  );
  await checkBalances(light, main, [1], 90);
});

describe('on one chain', () => {
  const { access, start, extend } = createBusyChain();
  const main = extend(start, 60, MINERS);
  const { call, fail } = callersOf(access);

  it('shows the grant in block 0, and no changes unless asked', async () => {
    expect((await call('chain_getBlock', [0, null, 'ids', true])).balanceChanges).toEqual([
      { account: 'fund', amountNanoEur: '1000000000', lines: [] },
      { account: 'treasury', amountNanoEur: '-1000000000', lines: [] },
    ]);
    expect(await call('chain_getBlock', { height: 21 })).not.toHaveProperty('balanceChanges');
  });

  it('has no changes for a block that it did not execute', async () => {
    const chain = { ...access.core.chain, lowestFork: () => 60 };
    const store = { ...access.store, receipts: async () => null };
    const node = callersOf({ ...access, core: { ...access.core, chain }, store });

    expect(
      (await node.call('chain_getBlock', { height: 21, balanceChanges: true })).balanceChanges,
    ).toBeNull();
  });

  it('takes the latest block by default, and refuses a later one and a system account', async () => {
    expect(await call('prosumer_getBalance', { id: '1' })).toMatchObject({
      member: 'p-0001',
      blockHeight: 60,
    });
    expect((await fail('prosumer_getBalance', { id: '1', height: 61 })).data.reason).toBe('BLOCK_NOT_FOUND');

    for (const method of ['prosumer_getBalance', 'prosumer_listTransactions'])
      expect((await fail(method, { id: 'fund' })).data.reason).toBe('PROSUMER_NOT_FOUND');
  });

  it.each([
    { blocks: 2, transactions: 1000 },
    { blocks: 1000, transactions: 1 },
  ])('continues after an empty page when a call may scan %j', async (limits) => {
    const params = { id: '3', limit: 500 };
    const pages = await readPages((cursor) =>
      listMemberTransactions(queriesOf(access), { ...params, cursor }, limits),
    );

    expect(listIds(pages)).toEqual(listSigned(main, 3));
    expect(pages.slice(0, -1).some(({ items }) => items.length === 0)).toBe(true);
  });
});

it('reads as many records on a chain ten times as old', async () => {
  const { access, start, extend } = createBusyChain();

  /** The reads of a node that has its stored totals, and empty caches. */
  async function countReads(ask) {
    await callersOf({ ...access }).call('prosumer_getBalance', { id: '1' });
    const store = {
      ...access.store,
      block: vi.fn(access.store.block),
      receipts: vi.fn(access.store.receipts),
    };
    const chain = { ...access.core.chain, block: () => undefined };

    await ask({ ...access, core: { ...access.core, chain }, store }, chain.tip().height - 7);
    return store.block.mock.calls.length + store.receipts.mock.calls.length;
  }

  const limits = { blocks: 100, transactions: 1000 };
  const countAll = async () => [
    await countReads((own, height) =>
      callersOf(own).call('chain_getBlock', { height, balanceChanges: true }),
    ),
    await countReads((own, height) => callersOf(own).call('prosumer_getBalance', { id: '1', height })),
    await countReads((own) =>
      listMemberTransactions(queriesOf(own), { id: '1', kind: 'appeal', limit: 1 }, limits),
    ),
  ];

  // Both tips lie equally far above a record of the totals, and above a clearing.
  const young = extend(start, 192 + 22, MINERS);
  const counts = await countAll();
  extend(young, 12 * 192 + 22, MINERS);

  expect(await countAll()).toEqual(counts);
  expect(Math.min(...counts)).toBeGreaterThan(0);
}, 120_000);
