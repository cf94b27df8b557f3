/** Writes and their repeats while the outbox's disk hangs. */
import { request } from 'node:http';
import { describe, expect, it } from 'vitest';
import { Transaction } from '../../../chain/protocol/types.ts';
import { until } from '../../../platform/util/testing/until.ts';
import { callBody, rpc, startTestServer } from '../../rpc/testing/server.ts';
import { client } from '../../rpc/testing/socket-client.ts';
import { createHandlers } from '../index.ts';
import { startWritingNode } from '../testing/writing-node.ts';

const ORDER = { side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 };
const withId = (requestId) => ({ ...ORDER, requestId });

async function startNode() {
  const node = await startWritingNode();
  await node.mine(9);
  const { access } = node;

  const handlers = createHandlers(access);
  const calls = { begun: 0, ended: 0 };
  const market_submitOrder = (...call) => {
    calls.begun++;
    return handlers.market_submitOrder(...call).finally(() => calls.ended++);
  };
  const { url, token } = await startTestServer({ handlers: { ...handlers, market_submitOrder } });
  const auth = { authorization: `Bearer ${token}` };

  const countEntries = () => access.core.outbox.list().length;
  const reportStall = (store = 'outbox') => {
    access.listPendingWrites = () => (store === null ? [] : [{ store, count: 1, waitedSeconds: 30 }]);
  };
  const send = (method, params) => rpc(url, callBody(method, params), auth);
  return { ...node, url, auth, calls, countEntries, reportStall, send };
}

/** Each returns the function with which its client leaves. */
const TRANSPORTS = {
  async HTTP({ url, auth }, body) {
    const headers = { ...auth, 'content-type': 'application/json' };
    const sent = request(url, { method: 'POST', agent: false, headers }).on('error', () => {});
    sent.end(JSON.stringify(body));
    return () => sent.destroy();
  },
  async WebSocket({ url, auth }, body) {
    const { socket } = await client(url, auth);
    socket.send(JSON.stringify(body));
    return () => socket.terminate();
  },
};

describe.each(Object.entries(TRANSPORTS))('over %s', (_, begin) => {
  const body = callBody('market_submitOrder', withId('a'));

  it('a repeat stops waiting when its client leaves, and the first call gets its answer', async () => {
    const node = await startNode();
    const release = node.holdOutbox();
    const first = node.send('market_submitOrder', withId('a'));
    await until('the first call waits', () => node.calls.begun === 1);

    const leave = await begin(node, body);
    await until('the repeat waits', () => node.calls.begun === 2);
    leave();
    await until('the repeat has ended', () => node.calls.ended === 1);

    release();
    expect((await first).result.status).toBe('pending');
    expect(node.countEntries()).toBe(1);
  });

  it('a first call whose client has left stops waiting once the stall is known, and its write goes on', async () => {
    const node = await startNode();
    const release = node.holdOutbox();
    const leave = await begin(node, body);
    await until('the call waits', () => node.calls.begun === 1);
    leave();
    node.reportStall();
    await until('the call has ended', () => node.calls.ended === 1);

    node.reportStall(null);
    release();
    expect(await node.call('market_submitOrder', withId('a'))).toMatchObject({ repeated: true });
    expect(node.countEntries()).toBe(1);
  });
});

it('tells a new write, an open repeat and a finished one apart', async () => {
  const node = await startNode();
  const { id } = await node.call('market_submitOrder', withId('done'));
  const release = node.holdOutbox();
  const first = node.call('market_submitOrder', withId('open'));
  const waiting = node.fail('market_submitOrder', withId('open'));
  node.reportStall();

  const open = { reason: 'WRITE_PENDING', mayHaveArrived: true };
  expect((await waiting).data).toMatchObject(open);
  expect((await node.fail('market_submitOrder', withId('open'))).data).toMatchObject(open);
  expect(await node.call('market_submitOrder', withId('done'))).toMatchObject({ id, repeated: true });
  for (const params of [ORDER, withId('new')])
    expect((await node.fail('market_submitOrder', params)).data.reason).toBe('STORE_STALLED');
  expect(node.countEntries()).toBe(2);

  node.reportStall(null);
  release();
  await first;
  expect(await node.call('market_submitOrder', withId('new'))).not.toHaveProperty('repeated', true);
});

it('accepts a cancellation during a stall, and tells its repeat that it is open', async () => {
  const node = await startNode();
  const { id } = await node.call('market_submitOrder', ORDER);
  const release = node.holdOutbox();
  node.reportStall();

  const cancel = node.call('market_cancelOrder', { id });
  await until('the cancellation is in the outbox', () => node.countEntries() === 2);
  expect((await node.fail('market_cancelOrder', { id })).data.reason).toBe('WRITE_PENDING');

  release();
  expect(await cancel).toMatchObject({ orderId: id, status: 'pending' });
});

it("treats a client's own transactions alike", async () => {
  const other = await startNode();
  const { id } = await other.call('market_submitOrder', ORDER);
  await other.call('market_submitOrder', ORDER);
  await other.call('market_cancelOrder', { id });
  const [order, second, cancel] = other.access.core.outbox
    .list()
    .map(({ transaction }) => ({ transaction: Transaction.serialize(transaction).toHex() }));

  const node = await startNode();
  await node.call('tx_submit', order);
  const release = node.holdOutbox();
  node.reportStall();

  expect(await node.call('tx_submit', order)).toEqual({ id, status: 'pending' });
  expect((await node.fail('tx_submit', second)).data.reason).toBe('STORE_STALLED');
  const cancelled = node.call('tx_submit', cancel);
  expect((await node.fail('tx_submit', cancel)).data.reason).toBe('WRITE_PENDING');

  release();
  expect((await cancelled).status).toBe('pending');
});

it('refuses a write if the chain is stalled, but not if only the readings are', async () => {
  const node = await startNode();
  node.reportStall('chain');
  expect((await node.fail('market_submitOrder', ORDER)).data.reason).toBe('STORE_STALLED');

  node.reportStall('readings');
  expect((await node.call('market_submitOrder', ORDER)).status).toBe('pending');
});
