import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { replaceReadKey } from '../daemon/rpc/read-key.ts';
import { exampleHandlers, startTestServer, temporaryFolder } from '../daemon/rpc/testing/server.ts';
import { createClient } from './client.ts';

const ORDER = { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 150_000 };
let starts = 0;

/** A node in `dataDir` that counts its orders. Its `server.stop` leaves `running.json` behind, as a kill does. */
async function startNode(dataDir, { port = 0, genesisHash = 'g', onOrder = () => {} } = {}) {
  const identity = { peerId: 'peer', startedMs: ++starts };
  const orders = [];
  const handlers = exampleHandlers({
    node_info: () => ({ ...identity, genesisHash }),
    async market_submitOrder(order) {
      orders.push(order);
      await onOrder();
      return { id: 'order' };
    },
    tx_get: () => ({ status: 'final' }),
  });

  const node = await startTestServer({
    handlers,
    port,
    checkResults: false,
    tokenPath: join(dataDir, 'token'),
  });
  writeFileSync(
    join(dataDir, 'running.json'),
    JSON.stringify({ ...identity, url: node.url, p2p: [], pid: 1, provesToken: true }),
  );
  return { ...node, orders };
}

function openClient(options) {
  const client = createClient(options);
  onTestFinished(client.close);
  return { ...client, order: () => client.call('market_submitOrder', ORDER) };
}

it.each(['the same', 'another'])('writes after a restart on %s port', async (where) => {
  const dataDir = await temporaryFolder();
  const client = openClient({ dataDir });
  await expect(client.order()).rejects.toMatchObject({ code: 'NODE_UNREACHABLE', details: { dataDir } });

  const first = await startNode(dataDir);
  await client.order();
  await first.server.stop();
  await expect(client.order()).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' });

  rmSync(join(dataDir, 'running.json'));
  const waited = client.waitForTransaction('ab'.repeat(32));
  const second = await startNode(dataDir, { port: where === 'another' ? 0 : first.port });
  await Promise.all([client.order(), client.order()]);

  expect([first.orders.length, second.orders.length]).toEqual([1, 2]);
  expect(await waited).toEqual({ status: 'final' });
});

it('repeats a refused call only if the token file has changed', async () => {
  const dataDir = await temporaryFolder();
  const node = await startNode(dataDir);

  /** The file changes after the client has read it, as when a restart overtakes the call. */
  const orderWith = (first, later) => {
    writeFileSync(join(dataDir, 'token'), first);
    const ordered = openClient({ dataDir }).order();
    writeFileSync(join(dataDir, 'token'), later);
    return ordered;
  };

  await expect(orderWith('old', 'old')).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' });
  await expect(orderWith('older', 'old')).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' });
  expect(node.orders).toHaveLength(0);

  expect(await orderWith('old', node.token)).toEqual({ id: 'order' });
  expect(node.orders).toHaveLength(1);
});

it('does not repeat a write that may have arrived, although the token has changed', async () => {
  const dataDir = await temporaryFolder();
  const answer = Promise.withResolvers();
  const first = await startNode(dataDir, { onOrder: () => answer.promise });
  const client = openClient({ dataDir });
  const failure = client.order().catch((error) => error);
  await expect.poll(() => first.orders).toHaveLength(1);

  const second = await startNode(dataDir);
  await client.call('node_info');
  expect(await failure).toMatchObject({ details: { mayHaveArrived: true } });
  expect(second.orders).toEqual([]);
  answer.resolve();
});

it('sends nothing to another chain in the same folder, even if it had only read before', async () => {
  const dataDir = await temporaryFolder();
  const first = await startNode(dataDir);
  const client = openClient({ dataDir });
  await client.waitForTransaction('ab'.repeat(32));
  await first.server.stop();

  const other = await startNode(dataDir, { port: first.port, genesisHash: 'other' });
  await expect(client.order()).rejects.toMatchObject({ code: 'CHAIN_CHANGED' });
  await expect(client.call('chain_getInfo')).rejects.toMatchObject({ code: 'CHAIN_CHANGED' });
  expect(other.orders).toEqual([]);

  await openClient({ dataDir }).order();
  expect(other.orders).toHaveLength(1);
});

it("does not take the node on a killed node's port for its own", async () => {
  const dataDir = await temporaryFolder();
  const killed = await startNode(dataDir);
  await killed.server.stop();
  await startNode(await temporaryFolder(), { port: killed.port });

  await expect(openClient({ dataDir }).call('chain_getInfo')).rejects.toMatchObject({
    code: 'NODE_UNREACHABLE',
    message: expect.stringContaining(`no node is running in ${dataDir}`),
  });
});

it("prefers a given address to the folder's", async () => {
  const dataDir = await temporaryFolder();
  const { url, orders } = await startNode(dataDir);
  const inContainer = { peerId: 'peer', startedMs: starts, url: 'http://127.0.0.1:0', p2p: [], pid: 1 };
  writeFileSync(join(dataDir, 'running.json'), JSON.stringify({ ...inContainer, provesToken: true }));

  await openClient({ dataDir, url }).order();
  expect(orders).toHaveLength(1);
});

it("keeps the token's subscriptions when the read key is replaced", async () => {
  const dataDir = await temporaryFolder();
  const { server, readKeyPath } = await startNode(dataDir);
  const client = openClient({ dataDir });
  const heights = [];
  await client.subscribe('newBlock', ({ data }) => heights.push(data.height));

  replaceReadKey(readKeyPath);
  await client.call('node_info');
  server.emit('newBlock', { height: 7 });
  await expect.poll(() => heights).toEqual([7]);
});

it('opens no subscription after it was closed', async () => {
  const dataDir = await temporaryFolder();
  await startNode(dataDir);
  const client = openClient({ dataDir });
  await client.call('node_info');

  const subscribing = client.subscribe('newBlock', () => {});
  client.close();
  await expect(subscribing).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' });
});

it.each([{ dataDir: '' }, { dataDir: 7 }, { dataDir: 'node', token: 'ab' }, { datadir: 'node' }])(
  'rejects the options %j',
  (options) => expect(() => createClient(options)).toThrow(expect.objectContaining({ code: 'USAGE' })),
);
